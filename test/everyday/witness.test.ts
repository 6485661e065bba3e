import { expect, test } from 'vitest'
import type { JsonLogLine } from '../../api/observing/json-log.ts'
import { historyOf } from '../../chaos/faults/history-of.ts'
import { WITNESSED } from '../../chaos/runner/simulation-job.ts'
import type { WitnessedChain } from '../../sim/witness.ts'
import { healthyRun } from '../fixtures/chaos/recorded-runs.ts'
import { chainLostIn, observationCutShort, splitAtEndOf, violationIn } from '../support/witness.ts'

const finalized = (node: string, height: number, hash: string): JsonLogLine => ({
  at: 0,
  level: 'info',
  message: 'finalized',
  fields: { node, height, hash },
})
const error: JsonLogLine = { at: 0, level: 'error', message: 'gossip', fields: { node: 'a', error: 'TypeError' } }
const banned = (name: string): JsonLogLine => ({
  at: 0,
  level: 'warn',
  message: 'peer banned',
  fields: { node: 'a', name, offence: 'message-flood' },
})

test.each([
  ['a banned b for message-flood', [banned('b')]],
  [undefined, [banned('attacker-0')]],
  [undefined, [finalized('a', 4, 'x'), finalized('a', 8, 'y'), finalized('b', 4, 'x')]],
  ['b finalized a second block at height 4', [finalized('a', 4, 'x'), finalized('b', 4, 'y')]],
  ['a logged an error: gossip: TypeError', [error]],
])('the violation is: %s', (violation, log) => {
  expect(violationIn(log)).toBe(violation)
})

const seen = (moment: WitnessedChain['moment'], chain: Partial<WitnessedChain> = {}, at = 0): JsonLogLine => ({
  at,
  level: 'info',
  message: WITNESSED,
  fields: { node: 'a', moment, work: '10', justified: 8, finalized: 4, tip: ['x', 'y'], ...chain },
})

test.each([
  [undefined, [seen('started')]],
  ['a lost blocks of its chain', [seen('started', { work: '9' })]],
  [undefined, [seen('started', { work: '9', justified: 12 })]],
  ['a lost finalized blocks above height 0', [seen('started', { finalized: 0 })]],
  [undefined, [seen('wiped'), seen('started', { work: '0', finalized: 0 })]],
])('after a restart the violation is: %s', (violation, later) => {
  expect(chainLostIn([seen('ended'), ...later])).toBe(violation)
})

test.each([
  [false, ['y', 'z'], 0],
  [true, ['z'], 0],
  [false, ['z'], 59_000],
])('a pass is contradicted (%s) by a node with the blocks %j that joined at %i ms', (isSplit, tip, joinedAt) => {
  const started = [seen('started'), seen('started', { node: 'b' }, joinedAt)]
  const last = [seen('last', {}, 60_000), seen('last', { node: 'b', tip }, 60_000)]
  expect(splitAtEndOf([...started, ...last]) !== undefined).toBe(isSplit)
})

test.each([
  [1_000, undefined],
  [3_600_000, expect.stringMatching(/of observation instead of 3600000 ms$/)],
])('a run that should observe for %i ms is cut short: %s', (observeMs, violation) => {
  const record = healthyRun()
  const experiment = { ...record.experiment, heal: { ...record.experiment.heal, observeMs } }
  expect(observationCutShort(historyOf({ ...record, experiment }))).toEqual(violation)
})
