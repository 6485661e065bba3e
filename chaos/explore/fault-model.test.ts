import { expect, test } from 'vitest'
import { type PlannedCandidate, planCandidate } from '../../sdk/explore/check.ts'
import { cometbft, readSearchOf } from '../../test/fixtures/search.ts'
import { whyBeyondFaultModel } from './fault-model.ts'

/** Returns why a chain with this quorum need not survive a wipe of so many. */
function whyNotWiped(quorum: string, finality: string, count: number, members = 5): string | undefined {
  const { candidateWith } = readSearchOf({
    image: 'raft',
    chain: { protocol: 'exec', finality: { quorum }, promises: { blocks: 'leader', finality } },
    groups: [
      { name: 'member', role: 'validator', count: members, client: { exec: { command: ['a'], status: ['b'] } } },
    ],
  })
  const names = Array.from({ length: count }, (_, index) => `member-${index}`)
  const candidate = candidateWith([{ duration: '5s', select: { names }, kill: { wipe: true } }])
  const planned = planCandidate(candidate, { cluster: true }) as PlannedCandidate
  return whyBeyondFaultModel(planned, planned.storage)
}

test.each(['instant', 'reported'])('a majority with `finality: %s` must survive the wipe of a minority', finality => {
  expect(whyNotWiped('1/2', finality, 2)).toBeUndefined()
  expect(whyNotWiped('1/2', finality, 3)).toContain('quorum')
  expect(whyNotWiped('1/2', finality, 2, 4)).toContain('quorum')
})

test('stages may hit one validator each, unless an earlier one may have been removed', () => {
  const spec = cometbft(4)
  const { candidateWith } = readSearchOf({
    ...spec,
    groups: [...spec.groups, { name: 'twin', role: 'twin', twinOf: 'miner', count: 4 }],
  })
  const whyNot = (action: object) => {
    const faults = [0, 1].map(index => ({
      stage: index + 1,
      duration: '10s',
      select: { names: [`miner-${index}`] },
      ...action,
    }))
    const planned = planCandidate(candidateWith(faults), { cluster: true }) as PlannedCandidate
    return whyBeyondFaultModel(planned, planned.storage)
  }
  expect(whyNot({ kill: { wipe: true } })).toBeUndefined()
  expect(whyNot({ twins: {} })).toMatch(/without miner-0/)
})

test('two thirds need not survive as much', () => expect(whyNotWiped('2/3', 'instant', 2)).toContain('quorum'))

const pruning = { client: { args: ['--min-retain-blocks', '30'] } }
const snapshot = { sync: 'snapshot' }
const lateSnapshot = { ...snapshot, role: 'full', joins: { height: 30 } }
const longPause = { duration: '50s', pause: {} }
const wipe = { kill: { wipe: true } }

test.each([
  ['a wipe beside a node with all blocks', 'cosmos', pruning, {}, wipe, 'many-0', undefined],
  ['a wipe of the only node with all blocks', 'cosmos', pruning, {}, wipe, 'one-0', 'blocks that it needs'],
  ['a wipe of the only node with the first block', 'cosmos', snapshot, {}, wipe, 'one-0', 'blocks that it needs'],
  ['a wipe where all start from snapshots', 'cosmos', snapshot, snapshot, wipe, 'one-0', undefined],
  ['a power loss of a node that prunes', 'cosmos', pruning, {}, { powerLoss: {} }, 'many-0', undefined],
  ['a power loss of a node with snapshots', 'cometbft', snapshot, {}, { powerLoss: {} }, 'one-0', 'do not sync'],
  ['a long pause of the only node with all blocks', 'cosmos', pruning, {}, longPause, 'one-0', 'further behind'],
  ['a long pause of a node that prunes', 'cosmos', pruning, {}, longPause, 'many-0', undefined],
  [
    'a kill of all peers of a node that joins',
    'cosmos',
    lateSnapshot,
    {},
    { kill: {} },
    'one-0',
    'give up its state sync',
  ],
])('%s', (_, protocol, many, one, action, target, why) => {
  const { candidateWith } = readSearchOf({
    image: 'chain',
    chain: { protocol },
    groups: [
      { name: 'many', role: 'validator', count: 3, ...many },
      { name: 'one', role: 'validator', ...one },
    ],
  })
  const candidate = candidateWith([{ duration: '5s', select: { names: [target] }, ...action }])
  const planned = planCandidate(candidate, {}) as PlannedCandidate
  expect(whyBeyondFaultModel(planned, planned.storage)).toEqual(why && expect.stringContaining(why))
})

test.each([
  ['short', '10s', /without .*miner-0/],
  ['short', '1s', undefined],
  ['usual', '10s', undefined],
  ['usual', '50s', /without .*miner-0/],
])('with %s periods, a pause of %s decides whether a later wipe is safe', (periods, duration, why) => {
  const { candidateWith } = readSearchOf({ ...cometbft(4), chain: { protocol: 'cosmos', periods } })
  const whyNot = (action: object) => {
    const faults = [
      { stage: 1, duration, select: { names: ['miner-0'] }, pause: {} },
      { stage: 2, duration: '1s', select: { names: ['miner-1'] }, ...action },
    ]
    const planned = planCandidate(candidateWith(faults), { cluster: true }) as PlannedCandidate
    return whyBeyondFaultModel(planned, planned.storage)
  }
  expect(whyNot(wipe)).toEqual(why && expect.stringMatching(why))
  expect(whyNot({ pause: {} })).toBeUndefined()
})
