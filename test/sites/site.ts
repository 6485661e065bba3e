// What the contract needs of a site, and the commands that it types there.

import { expect } from 'vitest'
import type { OtherBuild } from '../../api/control/node-action.ts'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import type { NodeEndpoint } from '../../chaos/target/node-client.ts'
import { experimentFile, withoutWaiting } from '../clients/experiment.ts'
import type { CommandLine } from '../local/command-line.ts'

export interface SiteUnderTest {
  readonly cli: CommandLine
  /** The spec of a small testnet at this site. */
  readonly spec: Readonly<Record<string, unknown>>
  /** The nodes that get the faults, side by side. The chain goes on without them. */
  readonly victims: readonly [string, ...string[]]
  /** The flags that choose its world. */
  readonly flags?: readonly string[]
  readonly otherBuild?: OtherBuild
  /** The arguments that `replace.args` must repeat. */
  readonly ownArguments?: readonly string[]
  /** A file in the data of a node that it can do without. */
  readonly spareFile?: string
  /** Where a step finds Node.js, if it is not on this machine. */
  readonly step?: { readonly image: string; readonly program: string }
  /** Returns the administration port of a node that is not on this machine. */
  readonly endpointOf?: (node: string) => Promise<NodeEndpoint>
  /** A command that prints a version, for nodes without the Node.js of Trellis. */
  readonly versionCommand?: readonly string[]
  /** How long a cut must last to be seen, where nothing counts its packets. */
  readonly cutLasts?: string
}

export const TESTNET_FILE = 'net.yaml'

export const testnetText = (spec: object, name = 'net'): string =>
  JSON.stringify({ apiVersion: API_VERSION, kind: 'Testnet', metadata: { name }, spec })

/** Runs a command that must succeed, and returns its output. */
export async function trellis({ cli, flags = [] }: SiteUnderTest, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await cli.run(...args, ...flags)
  expect(code, stdout + stderr).toBe(0)
  return stdout
}

/** Starts the testnet, and waits until it is ready. In a cluster, the command waits only without `--detach`. */
export const up = (site: SiteUnderTest, ...more: string[]) =>
  trellis(site, 'up', TESTNET_FILE, ...(site.flags ? [] : ['--detach']), ...more)

/** Runs an experiment without waiting for a heal, and returns its record. */
export async function recordOf(
  { cli, flags = [] }: SiteUnderTest,
  spec: object,
  ...more: string[]
): Promise<RunRecord> {
  const file = experimentFile(cli, { ...withoutWaiting, ...spec })
  const record = cli.file('run.json', '')
  const { stdout, stderr } = await cli.run('chaos', 'run', file, '--record', record, ...flags, ...more)
  if (cli.read(record) === '') throw new Error(`the run has no record:\n${stdout}${stderr}`)
  return parseRunRecord(cli.read(record))
}

/** Returns the spec of one validator with two full nodes, which are the victims. */
export const smallTestnet = (chain: object, group: object = {}) => ({
  spec: {
    chain: { blockInterval: '1s', ...chain },
    network: { topology: { shape: 'full' } },
    chaos: { watchWrites: true, coverage: true },
    groups: [
      { name: 'validator', role: 'validator', ...group },
      { name: 'full', role: 'full', count: 2, ...group },
    ],
  },
  victims: ['full-0', 'full-1'] as const,
})

export const builtInTestnet = smallTestnet({ blockInterval: '250ms', finality: { checkpointInterval: 4 } })

/** An attached node that restarts alone may sync before Trellis can see what it has kept. */
export const attachedChain = { protocol: 'exec', promises: { acceptGaps: ['durability'] } }
