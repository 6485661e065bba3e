// What tests of testnets of other projects' clients share.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { chainFieldOf } from '../../api/check/protocol.ts'
import type { ClientName } from '../../api/protocols.ts'
import type { Testnet } from '../../api/testnet.ts'
import { clients } from '../../clients/index.ts'
import { findByArgument } from '../../operator/local/process-identity.ts'
import { goProgram } from '../../tools/go-tool.ts'

/** Builds the client if necessary. False, with the reason in the log, where that is impossible. */
export async function hasClient(name: ClientName | 'exec'): Promise<boolean> {
  if (name === 'exec') return true
  const { program, module } = clients[name]
  const found = await goProgram(program, module, line => console.log(line))
  if ('missing' in found) console.log(`skipped: ${found.missing}`)
  return 'program' in found
}

/** `client` of a group. For `exec` that of the example, whose scripts are beside it. */
export function settingsOf(client: ClientName | 'exec'): string {
  if (client !== 'exec') return client
  const example = parse(readFileSync(`${examples}/exec.yaml`, 'utf8')) as Testnet
  return JSON.stringify(example.spec.groups[0]!.client).replaceAll('"./', `"${examples}/`)
}
const examples = join(import.meta.dirname, '../../examples/clients')

/** Unless `chaos` is given, the companions inject the faults also where the tests run as root. */
export const clientYaml = (
  client: ClientName | 'exec',
  name: string,
  groups: string,
  chaos: Testnet['spec']['chaos'] = { kernel: false },
): string => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: ${name} }
spec:
  chain: { ${chainFieldOf(client)}, ${client === 'geth' ? 'blockInterval: 1s, finality: { checkpointInterval: 4 }' : 'blockInterval: 500ms'} }
  chaos: ${JSON.stringify(chaos)}
  groups:
${groups}
`

/** Live processes with an argument that names the folder: supervisor, companions and clients. */
export const processesOf = (folder: string): unknown[] => findByArgument(argument => argument.includes(folder))
