// What an application gets from a testnet (docs/guides/applications.md).
import { join } from 'node:path'
import { expect } from 'vitest'
import type { ApplicationAccount, ChainParameters, Endpoints } from '../../api/access.ts'
import type { NodeStatus } from '../../api/observing/observation.ts'
import { readRecord } from '../../local/state/record.ts'
import type { CommandLine } from '../local/command-line.ts'
import { countLoad } from './testnet.ts'

export const patiently = { interval: 250, timeout: 120_000 }

interface ChainEnvironment {
  readonly chainId: string
  readonly parameters: ChainParameters
  readonly endpoints: Endpoints
  readonly accounts: readonly ApplicationAccount[]
}

/** Returns what `trellis env` prints for the only testnet. */
export const envOf = async (cli: CommandLine): Promise<ChainEnvironment> =>
  JSON.parse((await cli.run('env', '-o', 'json')).stdout)

/** Returns the base URL of the sidecar of a node of the testnet `net`. */
export function sidecarUrl(cli: CommandLine, node: string): string {
  const { host, http } = readRecord(join(cli.home, 'net'))!.nodes.find(({ name }) => name === node)!.address
  return `http://${host}:${http}`
}

/** Fetches JSON, and rejects while the node does not answer. */
export async function getJson<Value = NodeStatus>(url: string): Promise<Value> {
  const answer = await fetch(url)
  if (!answer.ok) throw new Error(`${url}: ${await answer.text()}`)
  return (await answer.json()) as Value
}

export const expectLoad = (url: string, count: number) =>
  expect.poll(() => countLoad(url), patiently).toBeGreaterThanOrEqual(count)
