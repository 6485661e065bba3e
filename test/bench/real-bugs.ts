// Public bugs of other projects, each with a release that has it and one that does not. Nothing here says how to reach one.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import type { ReleasedProgram } from '../../api/testnet/protocols.ts'
import { packageFolder } from '../../foundation/package-folder.ts'

export type RealBug = readonly [preset: ReleasedProgram, broken: string, fixed: string]

/** The search was tuned on these bugs. Each key has the project, and the number of its issue or pull request. */
export const realBugs: Readonly<Record<string, RealBug>> = {
  'tendermint-4682': ['cometbft', 'v0.33.9', 'v0.34.0'],
  'tendermint-6748': ['cometbft', 'v0.34.11', 'v0.34.12'],
  'tendermint-8079': ['cometbft', 'v0.34.16', 'v0.34.17'],
  'goleveldb-351': ['cometbft', 'v0.34.11', 'v0.34.29'],
  'cometbft-1879': ['cometbft', 'v0.38.2', 'v0.38.3'],
  'cometbft-3406': ['cometbft', 'v0.38.9', 'v0.38.10'],
  'btcd-2123': ['btcd', 'v0.24.0', 'v0.24.2'],
  'etcd-13766': ['etcd', 'v3.5.2', 'v3.5.3'],
  'etcd-14370': ['etcd', 'v3.5.4', 'v3.5.5'],
}

/**
 * Somebody who did not know the search chose these from changelogs. Nobody reads the report of one before it has been searched.
 * The first attempt at all but btcd-2480 had the search of commit 4b1ab357.
 */
export const unseenBugs: Readonly<Record<string, RealBug>> = {
  'etcd-13494': ['etcd', 'v3.5.1', 'v3.5.2'],
  'etcd-15090': ['etcd', 'v3.5.6', 'v3.5.7'],
  'etcd-17780': ['etcd', 'v3.5.13', 'v3.5.14'],
  'etcd-20418': ['etcd', 'v3.5.27', 'v3.5.30'],
  'tendermint-9518': ['cometbft', 'v0.34.21', 'v0.34.22'],
  'cometbft-386': ['cometbft', 'v0.34.24', 'v0.34.27'],
  'btcd-2358': ['btcd', 'v0.24.2', 'v0.25.0'],
  'btcd-2480': ['btcd', 'v0.25.0', 'v0.26.0'],
  'geth-34744': ['geth', 'v1.17.4', 'v1.17.5'],
  'geth-35258': ['geth', 'v1.17.4', 'v1.17.5'],
}

/** Returns the example testnet of the preset as JSON, with this release on all nodes. */
export function exampleWith(preset: ReleasedProgram, version: string): string {
  const testnet = parse(readFileSync(join(packageFolder(), 'examples/clients', `${preset}.yaml`), 'utf8'))
  for (const group of testnet.spec.groups) group.client = { preset, version }
  return JSON.stringify(testnet)
}
