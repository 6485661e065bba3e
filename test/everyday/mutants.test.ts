// Judges the recorded runs of test/mutants again: each planted bug fails by its finding, and the sound chains pass.

import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { historyOf, historySince } from '../../chaos/faults/history-of.ts'
import { changeAt } from '../../chaos/history/nodes/interruptions.ts'
import { Observations } from '../../chaos/history/observations.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { stepAfterStage } from '../../chaos/runner/phases/recovery.ts'
import { failedFindings, judge } from '../../chaos/verdict/judge.ts'
import { bugs } from '../mutants/bugs.ts'
import { withIdleFault, withLateMachine, withRestartsByHand } from '../mutants/edits.ts'
import { styles } from '../mutants/planting.ts'
import { expectOneScreen } from '../support/one-screen.ts'

const folder = join(import.meta.dirname, '../mutants/records')
const recordOf = (file: string) => parseRunRecord(gunzipSync(readFileSync(join(folder, file))).toString('utf8'))

function expectFailure(record: RunRecord, id: string, how = 'as recorded'): string {
  const verdict = judge(record)
  const finding = failedFindings(verdict).find(finding => finding.id === id)
  expect([verdict.result, finding?.id], `${how}: ${verdict.reason}`).toEqual(['failed', id])
  expectOneScreen(verdict)
  expect(failedFindings(verdict)[0]!.value).toBe(verdict.reason)
  return finding!.value
}

test.each(Object.entries(bugs))('the planted bug %s fails its run', (name, { caught: [experiment, id] }) => {
  expectFailure(recordOf(`${name}.${experiment}.json.gz`), id)
})

test.each(Object.entries(bugs))(
  'the planted bug %s also fails with a late machine, a fault without effect or a late restart',
  { tags: 'gate' },
  (name, { caught: [experiment, id] }) => {
    const record = recordOf(`${name}.${experiment}.json.gz`)
    expectFailure(withLateMachine(record), id, 'with a late machine')
    expectFailure(withIdleFault(record), id, 'with a fault without effect')
    // Between stages, the runner decides without the rounds before the last heal.
    const known = new Observations(record.testnet, record)
    const whole = historyOf(record, undefined, known)
    expect(stepAfterStage(historySince(record, known, whole.before.at(-3)!))).toBe(stepAfterStage(whole))
    const interruptions = [changeAt(whole.ended, 'miner-0', 'restarted')]
    expectFailure({ ...record, interruptions }, id, 'with a restart at the end')
  },
)

test.each([
  ['crashes-in-reorg.isolate-miner', 'crash', /miner-2 crashed .* no undo data/],
  ['transaction-twice.isolate-miner', 'transactions', /is in the blocks \d+, \d+/],
  ['never-redials.halves', 'healed', /the chain had 2 branches/],
])('the failure of %s names its cause despite both doubts', (name, id, cause) => {
  expect(expectFailure(withIdleFault(withLateMachine(recordOf(`${name}.json.gz`))), id)).toMatch(cause)
})

test.each(['keeps-reverted-state', 'state-reads-clock'])('the failure of %s names only the node with the bug', name => {
  const [lead] = failedFindings(judge(recordOf(`${name}.isolate-miner.json.gz`)))
  expect(lead!.nodes).toEqual(['miner-2'])
})

test('a halt is called a halt', () =>
  expect(judge(recordOf('votes-sent-once.halves.json.gz')).reason).toBe(
    'the chain halted at height 6 although 4 of 4 validators were connected',
  ))

test('a sound run fails when one node no longer serves one block', () => {
  const record = recordOf('sound-turns.kill-all.json.gz')
  const reading = record.history[0]!
  reading.blocks = reading.blocks.filter(({ height }) => height !== 3)
  expect(expectFailure(record, 'history')).toBe(
    `${reading.node} has lost history: it lacks block 3, but serves block 1`,
  )
})

test('a sound run fails when one node serves only its newest block, and its peers serve all', () => {
  const record = recordOf('sound-turns.kill-all.json.gz')
  const reading = record.history[0]!
  reading.blocks = reading.blocks.slice(-1)
  expect(expectFailure(record, 'history')).toContain(`${reading.node} has lost history: its oldest block is`)
})

test('a sound run fails when a node that no fault touches is silent for all of the fault', () => {
  const record = recordOf('sound-slots.isolate-miner.json.gz')
  const { injectedAt, liftedAt, sides } = record.windows[0]!
  const bystander = sides.find(side => side.length > 1)!.at(-1)!
  const isLost = (node: string, at: number): boolean => node === bystander && at > injectedAt! && at < liftedAt!
  const samples = record.samples.map(sample => (isLost(sample.node, sample.at) ? { ...sample, status: null } : sample))
  const events = record.events.filter(({ node, event }) => !isLost(node, event.at))
  expect(expectFailure({ ...record, samples, events }, 'responsive')).toContain(`${bystander} hung: it gave no answer`)
})

test('a validator has not failed when a starved machine left most slots of all validators empty', () => {
  const { findings } = judge(recordOf('starved-slots.isolate-miner.json.gz'))
  expect(findings.find(({ id }) => id === 'validators')).toMatchObject({ passed: null, cause: 'late-machine' })
})

test.each([
  ['bans-for-its-clock', 'pause-half'],
  ['tight-import-timeout', 'pause-half'],
  ['accuses-another', 'halves'],
  ['accuses-another', 'kill-all'],
])('the planted bug %s passes the older experiment %s', (name, experiment) => {
  const { result, reason } = judge(recordOf(`${name}.${experiment}.json.gz`))
  expect(result, reason).toBe('passed')
})

test.each(styles)('the sound chain with %s passes runs that begin before its first block', style => {
  const files = globSync(`sound-${style}*`, { cwd: folder })
  expect(files).not.toEqual([])
  for (const file of files) {
    const record = recordOf(file)
    // Some of the stored runs sent no transaction.
    if (!record.operations) record.testnet.acceptGaps = ['transactions']
    const verdict = judge(record)
    expectOneScreen(verdict)
    expect(record.samples[0]?.status?.head.height, file).toBe(0)
    expect(verdict.result, `${file}: ${verdict.reason}`).toBe('passed')
  }
})

test.each(Object.entries(bugs))(
  'no change hides the planted bug %s unless it can explain it',
  { tags: 'full' },
  (name, { caught: [experiment, id] }) => {
    const record = recordOf(`${name}.${experiment}.json.gz`)
    const { cause, at, nodes = [] } = judge(record).findings.find(finding => finding.id === id)!
    const names = record.testnet.nodes.map(node => node.name)
    const expectDespite = (...change: Parameters<typeof changeAt>) =>
      expectFailure({ ...record, interruptions: [changeAt(...change)] }, id, change.join(' '))
    const beginning = record.windows[0]!.plannedStart - 1_000
    const end = record.phases.at(-1)!.at
    for (const change of ['joined', 'removed', 'restarted', 'suspended', 'reconfigured'] as const) {
      const other = change === 'joined' ? 'miner-9' : names.find(node => !nodes.includes(node))
      // A check of the user runs after the end, so a change that lasts can explain it.
      if (id.startsWith('check-') && change !== 'restarted') continue
      expectDespite(end, nodes[0] ?? record.testnet.name, change)
      if (cause !== 'proof') continue
      expectDespite(at! + 2_000, nodes[0] ?? names[0]!, change)
      if (other) expectDespite(beginning, other, change)
    }
  },
)

test.each(globSync('sound-*.{back-without-data,kill-all,restart-all,rolling-kills}.*', { cwd: folder }))(
  'the run %s is inconclusive if its restarts and wipes are made by hand',
  file => {
    const { cause, reason } = judge(withRestartsByHand(recordOf(file)))
    expect(cause?.kind, reason).toBe('changed-testnet')
  },
)
