// The verdict on a beacon chain: a recorded run of examples/clients/lodestar-halves.yaml, changed as a faulty client would change it.

import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import type { Participation } from '../../api/observing/observation.ts'
import type { FindingId } from '../../api/results/verdict.ts'
import { historyOf } from '../../chaos/faults/history-of.ts'
import { distance } from '../../chaos/history/chain/slots.ts'
import type { EventOf } from '../../chaos/history/rounds.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { judge } from '../../chaos/verdict/judge.ts'

const json = gunzipSync(readFileSync(new URL('records/lodestar-halves.json.gz', import.meta.url))).toString()
const recorded = historyOf(parseRunRecord(json))
const healedAt = recorded.faults!.to
const keyOf = (name: string): string => recorded.nodeOf(name)!.validator!

type Change = (run: RunRecord) => void
type BlockEvent = { -readonly [Field in keyof EventOf<'block'>]: EventOf<'block'>[Field] }

function judgeWith(...changes: Change[]) {
  const run = parseRunRecord(json)
  // The changes rewrite events, which the old blocks would contradict.
  run.history = []
  for (const change of changes) change(run)
  const verdict = judge(run)
  return { ...verdict, finding: (id: FindingId) => verdict.findings.find(finding => finding.id === id)! }
}

const eachBlock =
  (change: (event: BlockEvent) => void): Change =>
  ({ events }) => {
    for (const { event } of events) if (event.kind === 'block') change(event)
  }

const votes = (change: (votes: Participation) => Participation | undefined): Change =>
  eachBlock(event => {
    const changed = event.participation && change(event.participation)
    if (changed) event.participation = changed
    else delete event.participation
  })

/** Each of the last `count` blocks comes a slot later than the one before, and the slots in between were those of the node. */
function missesSlots(name: string, count: number): Change {
  const [[top] = [0]] = recorded.finalChain
  return eachBlock(event => {
    // The older blocks move back, because the record ends when it does.
    const earlierMs = 3_000 * Math.min(count, Math.max(0, top - event.height))
    if (event.at < healedAt + 20_000) return
    event.receivedAt! -= earlierMs
    if (event.height > top - 2 * count - 8) event.producer = keyOf('validator-0')
    if (event.height > top - count)
      event.missed = [{ at: event.receivedAt! - event.delayMs - 3_000, producer: keyOf(name) }]
  })
}

test('the run shows who missed the slots of the partition, and the votes after it', () => {
  const { finding, phases } = judgeWith(({ experiment }) => {
    Object.assign(experiment, { limits: [{ figure: 'missedSlots', during: 'faults', atMost: 0 }] })
  })
  expect(finding('limits')).toMatchObject({ passed: false, value: expect.stringContaining('(validator-1 missed 5)') })
  expect(finding('validators').value).toContain('0 empty slots since the heal; 100 % of the stake voted in epoch 6')
  expect(phases.at(-1)).toMatchObject({ finalityLag: 47, finalityLagUnit: 'slot' })
})

test('a distance counts the empty slots too', () => {
  const blockAt = (height: number) => ({ height, hash: recorded.finalChain.get(height)! })
  expect(distance(recorded, blockAt(40), blockAt(30))).toBe(16)
})

test.each([
  ['no participation', votes(() => undefined)],
  ['no names', votes(({ absent: _, ...rest }) => rest)],
])('with %s from the clients, the validators are not tested', (_, change) => {
  expect(judgeWith(change).cause).toEqual({ finding: 'validators', kind: 'untested' })
})

test('a run cannot pass before the votes of an epoch after the heal are counted', () => {
  const { result, reason } = judgeWith(votes(each => (each.beganAt < healedAt ? each : undefined)))
  expect([result, reason]).toEqual(['inconclusive', expect.stringContaining('not counted yet')])
})

test.each([
  [1, null],
  [3, false],
])('a validator without votes in the last %i epochs gets %s', (epochs, passed) => {
  const absent = votes(each =>
    each.epoch > 6 - epochs ? { ...each, beganAt: recorded.ended, absent: [keyOf('validator-1')] } : each,
  )
  expect(judgeWith(absent).finding('validators')).toMatchObject({
    passed,
    value: expect.stringContaining(`the chain has no vote of validator-1 from the last ${epochs} epoch`),
  })
})

test.each([
  [1, true, '(validator-1 missed 1)'],
  [2, null, 'validator-1 missed its last 2 slots'],
  [4, null, 'validator-1 missed its last 4 slots'],
  [5, false, 'validator-1 missed its last 5 slots'],
])('a validator that missed its last %i slots gets %s', (count, passed, text) => {
  expect(judgeWith(missesSlots('validator-1', count)).finding('validators')).toMatchObject({
    passed,
    value: expect.stringContaining(text),
  })
})

test('empty slots whose proposers no client names are a gap', () => {
  const unnamed = eachBlock(event => delete event.missed)
  expect(judgeWith(missesSlots('validator-1', 3), unnamed).gaps).toContainEqual(
    expect.objectContaining({ reason: 'it is not known who missed 3 slots', status: 'blocking' }),
  )
})

test('a validator that chance gave no slot for a while is not blamed', () => {
  const unlucky = eachBlock(event => {
    if (event.at > recorded.ended - 30_000) event.producer = keyOf('validator-0')
  })
  expect(judgeWith(unlucky).finding('validators').passed).toBe(true)
})

test('finality that does not return fails, with the share of the votes', () => {
  const { finalized } = recorded.after[0]!.digests.get('validator-0')!
  const { result, reason } = judgeWith(
    votes(each => ({ ...each, share: 0.6 })),
    run => {
      // The record is too short to show a stall of real epochs.
      Object.assign(run.testnet, { checkpointInterval: 2, finalityDistance: 4 })
      run.events = run.events.filter(({ event }) => event.kind !== 'finalized' || event.at < healedAt)
      for (const { at, status } of run.samples) if (status && at > healedAt) status.finalized = finalized
    },
  )
  expect([result, reason]).toEqual(['failed', expect.stringMatching(/^finality stalled .*60 % of the stake voted/)])
})

test('a run does not pass while the head of a node is optimistic', () => {
  const { result, reason } = judgeWith(({ samples }) => {
    for (const { node, at, status } of samples)
      if (status && node === 'validator-1' && at > healedAt) status.problem = 'its head is optimistic'
  })
  expect([result, reason]).toEqual(['inconclusive', expect.stringContaining('validator-1: "its head is optimistic"')])
})
