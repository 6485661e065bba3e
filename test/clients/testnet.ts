// What tests of testnets of other projects' clients share.

import { copyFileSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { chainFieldOf } from '../../api/check/clients/protocol.ts'
import { type ClientName, isPresetFile, type PresetFile } from '../../api/testnet/protocols.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { clients } from '../../clients/families/presets.ts'
import { builtProgram } from '../../foundation/programs/cache-folder.ts'
import { goProgram } from '../../foundation/programs/go-tool.ts'
import { findObstacle } from '../../local/network/support.ts'
import { findInPath } from '../../sdk/shell-line.ts'
import installTools from '../agent/tools.setup.ts'
import type { CommandLine } from '../local/command-line.ts'
import { findByArgument } from '../support/find-processes.ts'
import { debianClient } from './debian.ts'

/** The version that runs beside the pinned one in a testnet of two versions. */
export const NEWEST_COMETBFT = 'v0.40.1'

/** Builds the client if necessary. False, with the reason in the log, where that is impossible. */
export async function hasClient(name: ClientName | PresetFile | 'exec'): Promise<boolean> {
  if (name === 'exec') return true
  if (isPresetFile(name)) return await hasDebianClient(name)
  const { program, module } = clients[name]
  const found = await goProgram(program, module, line => console.log(line))
  return 'program' in found || skipped(found.missing)
}

/** Copies the client into the folder of the commands, where an ordinary user can run it, and returns that path. */
export function copyProgram({ folder }: CommandLine, name: 'cometbft' | 'geth', version?: string): string {
  const own = version === undefined ? findInPath(name, process.env) : undefined
  copyFileSync(own ?? builtProgram(name, version ?? clients[name].module.version)!, join(folder, 'client'))
  return './client'
}

const debianClients = new Map<PresetFile, object>()

async function hasDebianClient(name: PresetFile): Promise<boolean> {
  const found = await debianClient(name, line => console.log(line))
  if ('missing' in found) return skipped(found.missing)
  debianClients.set(name, found.client)
  return true
}

/** Installs the tools of the kernel if necessary. False, with the reason in the log, where clients get no namespaces. */
export async function hasNamespaces(): Promise<boolean> {
  await installTools()
  const obstacle = await findObstacle()
  return obstacle === undefined || skipped(obstacle.reason)
}

/** Logs the reason. */
export function skipped(reason: string): false {
  console.log(`skipped: ${reason}`)
  return false
}

/** `client` of a group, once `hasClient` has found it. For `exec` that of the example, whose scripts are beside it. */
export function settingsOf(client: ClientName | PresetFile | 'exec'): string {
  if (isPresetFile(client)) return JSON.stringify(debianClients.get(client))
  if (client !== 'exec') return client
  const example = parse(readFileSync(`${examples}/exec.yaml`, 'utf8')) as Testnet
  return JSON.stringify(example.spec.groups[0]!.client).replaceAll('"./', `"${examples}/`)
}
const examples = join(import.meta.dirname, '../../examples/clients')

/** Unless `chaos` is given, the sidecars inject the faults also where the tests run as root. */
export const clientYaml = (
  client: ClientName | PresetFile | 'exec',
  name: string,
  groups: string,
  chaos: Testnet['spec']['chaos'] = { kernel: false },
): string => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: ${name} }
spec:
  chain: { ${chainFieldOf(isPresetFile(client) ? 'exec' : client)}, ${client === 'geth' ? 'blockInterval: 1s, finality: { checkpointInterval: 4 }' : 'blockInterval: 500ms'}${client === 'exec' ? ', promises: { finality: none }' : ''} }
  chaos: ${JSON.stringify(chaos)}
  groups:
${groups}
`

/** Live processes with an argument that names the folder: supervisor, sidecars and clients. */
export const processesOf = (folder: string): unknown[] => findByArgument(argument => argument.includes(folder))

/** Returns the count of the transactions with this label in the metrics of the sidecar at `url`, since it started. */
export async function countLoad(url: string, label = 'result="succeeded"'): Promise<number> {
  const text = await fetch(`${url}/metrics`).then(answer => answer.text(), String)
  return Number(new RegExp(`^trellis_node_\\w*transactions\\w+\\{.*${label}.*\\} (\\d+)`, 'm').exec(text)?.[1] ?? 0)
}
