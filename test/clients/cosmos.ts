// What the tests of Cosmos SDK chains share.
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { stringify } from 'yaml'
import type { ApplicationAccount, ChainParameters, Endpoints } from '../../api/access.ts'
import { API_VERSION } from '../../api/metadata.ts'
import type { NodeStatus } from '../../api/observation.ts'
import type { FindingId, Verdict } from '../../api/verdict.ts'
import { cosmos } from '../../clients/presets/cosmos.ts'
import { goProgram } from '../../foundation/go-tool.ts'
import { readRecord } from '../../local/record.ts'
import type { CommandLine } from '../local/command-line.ts'
import { skipped } from './testnet.ts'

/** Returns the path of the example application; undefined, with the reason in the log, where it cannot be built. */
export async function exampled(): Promise<string | undefined> {
  const found = await goProgram(cosmos.program, cosmos.module, console.log)
  return 'program' in found ? found.program : void skipped(found.missing)
}

export const testnetYaml = (name: string, { chain, ...spec }: { chain?: object; [field: string]: unknown }): string =>
  stringify({
    apiVersion: API_VERSION,
    kind: 'Testnet',
    metadata: { name },
    spec: { chain: { protocol: 'cosmos', ...chain }, ...spec },
  })

export const experimentFile = (cli: CommandLine, testnet: string, spec: object): string =>
  cli.file(
    'experiment.yaml',
    stringify({
      apiVersion: API_VERSION,
      kind: 'ChaosExperiment',
      metadata: { name: 'run' },
      spec: { testnet, ...spec },
    }),
  )

/** Runs a command that prints JSON. @throws Error with its output when it prints none */
export async function jsonOf<Value>(cli: CommandLine, ...args: string[]): Promise<Value> {
  const { stdout, stderr } = await cli.run(...args, '-o', 'json')
  if (stdout === '') throw new Error(`trellis ${args.join(' ')} printed nothing:\n${stderr}`)
  return JSON.parse(stdout) as Value
}

export async function runExperiment(cli: CommandLine, file: string) {
  const verdict = await jsonOf<Verdict>(cli, 'chaos', 'run', file)
  return { ...verdict, finding: (id: FindingId) => verdict.findings.find(finding => finding.id === id)! }
}

export interface ChainEnvironment {
  readonly chainId: string
  readonly parameters: ChainParameters
  readonly endpoints: Endpoints
  readonly accounts: readonly ApplicationAccount[]
}

/** Runs a command of the example application with the operators' keys, as docs/cosmos.md does, and returns what it printed. */
export async function operate(
  { chainId, parameters, endpoints }: ChainEnvironment,
  ...args: string[]
): Promise<string> {
  const send = ['--chain-id', chainId, '--node', endpoints.rpc!, '--gas-prices', parameters.gasPrice!, '--yes']
  const more = ['--home', parameters.nodeHome!, '--keyring-backend', 'test', ...(args[0] === 'tx' ? send : [])]
  return (await promisify(execFile)((await exampled())!, [...args, ...more])).stdout.trim()
}

/** Returns the base URL of a node's sidecar. */
export function sidecarUrl(cli: CommandLine, testnet: string, node: string): string {
  const { nodes } = readRecord(join(cli.home, testnet))!
  const { host, http } = nodes.find(({ name }) => name === node)!.address
  return `http://${host}:${http}`
}

/** Rejects while the node does not answer. */
export async function getJson<Value = NodeStatus>(url: string): Promise<Value> {
  const answer = await fetch(url)
  if (!answer.ok) throw new Error(`${url}: ${await answer.text()}`)
  return (await answer.json()) as Value
}

/** Returns what has become of a node's load since its sidecar started. */
export async function loadCounts(url: string): Promise<Record<'succeeded' | 'failed', number>> {
  const text = await fetch(`${url}/metrics`).then(answer => answer.text(), String)
  const count = (result: string): number =>
    Number(
      new RegExp(`^trellis_node_load_transactions_total\\{.*result="${result}".* (\\d+)$`, 'm').exec(text)?.[1] ?? 0,
    )
  return { succeeded: count('succeeded'), failed: count('failed') }
}
