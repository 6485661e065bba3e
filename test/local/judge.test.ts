// `trellis chaos judge`: exit codes and reports, from recorded runs made by hand.
// @module-tag full

import { afterAll, beforeAll, expect, test } from 'vitest'
import { promisesOfProtocol } from '../../api/testnet/promises.ts'
import { recordFormat } from '../../chaos/journal/formats.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { callCommand } from './call-command.ts'
import { type CommandLine, commandLine } from './command-line.ts'

const names = ['miner-0', 'miner-1']

/** A run that never was steady; each node has finalized the block of the given hash at height 4. */
function record(finalized: readonly string[]): RunRecord {
  return {
    version: recordFormat.version,
    experiment: {
      name: 'cut',
      testnet: 'net',
      seed: 'cut',
      steadyState: { withinMs: 1_000, samples: 2, finalizing: true },
      faults: [
        {
          name: 'cut',
          atMs: 0,
          durationMs: 1_000,
          select: {},
          action: { kind: 'partition', shape: 'halves', direction: 'both' },
        },
      ],
      heal: { withinMs: 1_000, samples: 2, lostBlocks: 0 },
      injector: 'auto',
    },
    testnet: {
      name: 'net',
      seed: 'net',
      blockIntervalMs: 1_000,
      lacks: {},
      checkpointInterval: 4,
      load: { modestRate: 0, payloadBytes: 0 },
      quorum: { numerator: 2, denominator: 3 },
      ...promisesOfProtocol.trellis,
      nodes: names.map(name => ({
        name,
        group: 'miner',
        role: 'miner',
        region: 'here',
        weight: 1,
        peerId: name,
        host: name,
      })),
    },
    injector: 'userspace',
    phases: [
      { phase: 'preflight', at: 0 },
      { phase: 'done', at: 2_500 },
    ],
    steady: false,
    aborted: null,
    windows: [],
    samples: names.map((node, index) => ({
      round: 0,
      at: 10,
      node,
      status: {
        pid: 1,
        startedAt: 0,
        head: { hash: `head-${index}`, height: 9 },
        finalized: { hash: finalized[index] ?? '', height: 4 },
        recent: [`head-${index}`],
        peers: 1,
        mesh: {},
        pool: 0,
        reorgs: { count: 0, deepest: 0 },
      },
    })),
    events: [],
    gaps: [],
    history: [],
    usage: [],
    workload: { rate: 0, queries: [], skipped: 0, unchecked: 0, lookups: { due: 0, made: 0 } },
    notes: [],
  }
}

let cli: CommandLine
beforeAll(() => {
  cli = commandLine()
})
afterAll(() => cli.remove())

test.for([
  { result: 'inconclusive', finalized: ['a', 'a'], code: 2, says: /^○ Inconclusive: no steady state/ },
  { result: 'failed', finalized: ['a', 'b'], code: 1, says: /^✘ Failed: .*cut on net/s },
])('$result: exit code $code, and the same in every report', async ({ result, finalized, code, says }) => {
  const file = cli.file('run.json', JSON.stringify(record(finalized)))
  const text = await callCommand(cli, 'chaos', 'judge', file, '--report-json', 'verdict.json', '--junit', 'verdict.xml')
  expect(text).toMatchObject({ code, stderr: '' })
  expect(text.stdout).toMatch(says)
  expect(JSON.parse(cli.read('verdict.json'))).toMatchObject({ experiment: 'cut', result })
  expect(cli.read('verdict.xml')).toContain(`name="result" value="${result}"`)
  expect(cli.read('verdict.xml')).toContain('time="2.500"')

  const [, details] = /^Details +(.*)$/m.exec(text.stdout)!
  expect((await cli.shell(details!).ended).stdout).toContain('Validity of the test')

  const json = await callCommand(cli, 'chaos', 'judge', file, '-o', 'json')
  expect(json.code).toBe(code)
  expect(json.stdout).toBe(cli.read('verdict.json'))

  const nowhere = await callCommand(cli, 'chaos', 'judge', file, '--junit', 'no/such/folder.xml')
  expect(nowhere).toMatchObject({
    code: 3,
    stdout: '',
    stderr: expect.stringContaining('no/such/folder.xml cannot be written'),
  })
})
