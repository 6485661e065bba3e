// Bugs that only the workload can find: planted ones, and those of unchanged clients. No run has a check of the user's.

import type { Verdict } from '../../../api/results/verdict.ts'
import type { KnownBug } from '../../../api/testnet/known-bugs.ts'
import type { RunRecord } from '../../../chaos/journal/record.ts'
import { parseRunRecord } from '../../../chaos/journal/record-file.ts'
import { judge } from '../../../chaos/verdict/judge.ts'
import { debianClient } from '../../clients/debian.ts'
import { hasClient } from '../../clients/testnet.ts'
import { commandLine, realNodes } from '../../local/command-line.ts'
import { rareBugs } from '../../mutants/rare-bugs.ts'
import { runRareTrial } from '../../mutants/trial.ts'
import type { Bench, BenchOptions, Row } from '../row.ts'
import { runArguments } from '../run-cost.ts'

const failsBy = ({ result, findings }: Verdict, finding: string): boolean =>
  result === 'failed' && findings.some(({ id, passed }) => id === finding && passed === false)

/** Counts the requests. One entry may stand for many lookups. */
const operationsText = ({ operations = [] }: RunRecord): string =>
  `${operations.reduce((sum, each) => sum + ('count' in each ? each.count : 1), 0).toLocaleString('en')} operations`

export const rareBugBench =
  (bug: string): Bench =>
  async ({ say }) => {
    const { what, caught } = rareBugs[bug]!
    const { verdict, record } = await runRareTrial(bug)
    say(`${bug}: ${verdict.result}: ${verdict.reason}`)
    const note = operationsText(parseRunRecord(record))
    return [{ name: `planted: ${what}`, note, value: Number(failsBy(verdict, caught[1])), unit: 'caught', aim: '1' }]
  }

interface ClientBug {
  readonly name: string
  readonly finding: string
  readonly symptom: KnownBug['symptom']
  readonly testnet: object
  readonly faults: readonly object[]
}

/** Runs a testnet that lists no known bug, and then judges the same record with the bug listed. */
async function provoke({ name, finding, symptom, testnet, faults }: ClientBug, { say }: BenchOptions): Promise<Row[]> {
  const cli = commandLine(realNodes)
  try {
    const { stdout, stderr } = await cli.start(runArguments(cli, testnet, { faults })).ended
    if (stdout === '') throw new Error(`${name}: the run has no verdict:\n${stderr}`)
    const verdict = JSON.parse(stdout) as Verdict
    const record = parseRunRecord(cli.read('run'))
    const knownBugs = [{ symptom, versions: ['*'], issue: 'https://example.org/issues/1' }]
    const listed = judge({ ...record, testnet: { ...record.testnet, knownBugs } })
    say(`${name}: ${verdict.result}: ${verdict.reason}; when listed: ${listed.result}: ${listed.reason}`)
    const isKnown = listed.result !== 'failed' && !!listed.known?.length
    return [
      { name, note: operationsText(record), value: Number(failsBy(verdict, finding)), unit: 'caught', aim: '1' },
      { name: '… when it is listed', value: Number(isKnown), unit: 'reported as known, and not failed', aim: '1' },
    ]
  } finally {
    await cli.remove()
  }
}

export const lostIndex: Bench = async options => {
  if (!(await hasClient('cometbft'))) throw new Error('cometbft is not installed')
  const testnet = {
    chain: { protocol: 'cometbft', blockInterval: '1s', promises: { knownBugs: [] } },
    load: { rate: 20 },
    groups: [
      { name: 'validator', role: 'validator' },
      { name: 'rpc', role: 'full' },
    ],
  }
  const select = { names: ['rpc-0'] }
  const faults = [
    { name: 'slow', duration: '60s', select, disk: { delay: '20ms' } },
    { name: 'crash', at: '2s', duration: '2s', repeat: { every: '7s', times: 8 }, select, kill: {} },
  ]
  const name = 'CometBFT loses the index of a block'
  return provoke({ name, finding: 'lookups', symptom: 'index-lost-at-crash', testnet, faults }, options)
}

export const serializableReads: Bench = async options => {
  const found = await debianClient('etcd', options.say)
  if ('missing' in found) throw new Error(found.missing)
  const client = { ...found.client, exec: { read: { body: { serializable: true } } } }
  const testnet = { groups: [{ name: 'member', role: 'validator', count: 3, client }] }
  const faults = [{ name: 'cut', duration: '15s', select: { names: ['member-0'] }, partition: { shape: 'isolate' } }]
  const name = "etcd's serializable reads, declared fresh"
  return provoke({ name, finding: 'reads', symptom: 'stale-read', testnet, faults }, options)
}
