// A testnet folder with stub nodes, for tests of the supervisor.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { planAddresses } from '../../local/start/addresses.ts'
import { claimFolder } from '../../local/state/own-folder.ts'
import type { TestnetRecord } from '../../local/state/record.ts'
import { writeRecord } from '../../local/state/record.ts'
import { nodeConfigFile, nodeDataFolder, nodeFolder, testnetFolder } from '../../local/state/state-folder.ts'
import { until } from '../cluster/until.ts'

export const stub = resolve(import.meta.dirname, '../fixtures/stub-node.ts')

export function temporaryRoot(): { root: string; remove: () => void } {
  const root = mkdtempSync(join(tmpdir(), 'trellis-test-'))
  return { root, remove: () => rmSync(root, { recursive: true, force: true }) }
}

/** Creates the folder of a testnet. The name of a node decides how it behaves (test/fixtures/stub-node.ts). */
export async function makeTestnet(root: string, name: string, nodes: readonly string[]): Promise<TestnetRecord> {
  claimFolder(root, name)
  const folder = testnetFolder(root, name)
  const addresses = await planAddresses(nodes, `${root}/${name}`, new Set())
  const now = Date.now()
  const record: TestnetRecord = {
    name,
    file: 'test.yaml',
    testnet: {},
    createdAt: now,
    genesisTime: now,
    chain: { blockIntervalMs: 100, checkpointInterval: 4 },
    phase: 'starting',
    program: [process.execPath, stub],
    supervisor: null,
    nodes: nodes.map(node => ({
      name: node,
      group: node.split('-')[0] ?? node,
      role: 'full',
      region: 'here',
      peerId: node,
      address: addresses.get(node)!,
      state: 'stopped',
      process: null,
      restarts: 0,
    })),
  }
  for (const node of nodes) {
    mkdirSync(nodeFolder(folder, node), { recursive: true })
    const config = {
      name: node,
      testnet: name,
      group: 'g',
      role: 'full',
      region: 'here',
      dataDir: nodeDataFolder(folder, node),
      listen: addresses.get(node),
      genesis: { time: now, blockIntervalMs: 100 },
    }
    writeFileSync(nodeConfigFile(folder, node), JSON.stringify(config))
  }
  writeRecord(folder, record)
  return record
}

/**
 * Polls the condition, and returns its first value that is neither false nor undefined.
 * @throws Error with the text of `describe` when the deadline passes
 */
export async function eventually<T>(
  condition: () => T | undefined | false | Promise<T | undefined | false>,
  describe: () => unknown,
  deadlineMs = 20_000,
): Promise<T> {
  const state = () => JSON.stringify(describe(), null, 1) ?? ''
  return (await until(`${condition}`, { withinMs: deadlineMs, everyMs: 20, describe: state }, condition)) as T
}
