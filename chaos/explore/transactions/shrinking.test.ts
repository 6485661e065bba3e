// Shrinking of generated transactions, on bugs that are functions of the drafts.
// @module-tag gate
import { once } from 'node:events'
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import type { Verdict } from '../../../api/results/verdict.ts'
import { planCandidate } from '../../../sdk/explore/check.ts'
import { cancelledRun } from '../../../sdk/explore/trials.ts'
import { type DraftRow, drafted, generating } from '../../../test/fixtures/chaos/drafts.ts'
import { grows } from '../../../test/fixtures/chaos/growing-runs.ts'
import { lastWindow, runWith } from '../../../test/fixtures/chaos/record-changes.ts'
import { readSearchOf } from '../../../test/fixtures/search.ts'
import { generates, listedDrafts, type WrittenDraft } from '../../faults/transactions/action.ts'
import { recordedAsFault } from '../../faults/transactions/recorded.ts'
import { type Candidate, checkedOf, stagesIn } from '../candidate.ts'
import { search } from '../search.ts'
import { shrinkOnce } from '../shrink.ts'
import { type Confirmed, newSearch } from '../state.ts'
import type { SearchExecutor, TrialRun } from '../trial.ts'
import { asRecorded, cluesOf } from './as-recorded.ts'
import { withFewerObjects } from './fewer-objects.ts'
import { inAHurry, withJumpAtEnd } from './hurry.ts'
import { draftsIn, draftsOf, inOneStage, withShortPauses } from './lists.ts'
import { referencesWithNames, withSameNames } from './same-names.ts'
import { guessedLists, shorterLists } from './shorter.ts'

const START = 20_000
const check = (candidate: Candidate) => planCandidate(candidate, { cluster: true })
const bitcoin = { chain: { protocol: 'bitcoin' }, groups: [{ name: 'miner', role: 'miner', count: 3 }] }
const original = readSearchOf(bitcoin).candidateWith([{ name: 'fault-1', duration: '60s', transactions: {} }])

const ignore = (): void => {}
const listener = { onChange: ignore, onFailure: ignore, onFind: ignore, onDuplicate: ignore }

function verdictOf(failedAt: number | undefined): Verdict {
  const crash = { id: 'crash', value: '', passed: false, cause: 'proof', at: failedAt }
  return { result: failedAt ? 'failed' : 'passed', findings: failedAt ? [crash] : [] } as unknown as Verdict
}

const failedRun = (rows: readonly DraftRow[], failedAt: number): TrialRun => ({
  candidate: original,
  tookMs: 1_000,
  verdict: verdictOf(failedAt),
  record: runWith(generating(START, START + 60_000), drafted(rows)),
})

test('the written form has what reached a node until shortly after the failure, and ends there', () => {
  const rows: DraftRow[] = [
    { at: START + 1_230, result: 'refused' },
    { at: START + 2_000, result: 'impossible' },
    { at: START + 3_000, content: { id: '{2.id}' } },
    { at: START + 12_000, action: 'query', content: { id: '{1.id}' } },
    { at: START + 14_000, result: 'sent' },
  ]
  expect(asRecorded({ check }, failedRun(rows, START + 10_000)).candidate.experiment.spec.faults).toEqual([
    {
      name: 'fault-1',
      duration: '16s',
      transactions: {
        drafts: [
          { label: 1, at: '1.2s', type: 'Send', content: {} },
          { label: 4, at: '12s', action: 'query', type: 'Send', content: { id: '{1.id}' } },
        ],
      },
    },
  ])
})

test.each<[DraftRow[], object]>([
  [[{ result: 'sent' }], { shape: 'full-blocks', drafts: [{ label: 1, type: 'Send', content: {} }] }],
  [[], { shape: 'full-blocks', rate: 0 }],
])('a shape stays with all its time, also without any draft (%#)', (rows, transactions) => {
  const fault = { name: 'fault-1', duration: '60s', transactions: { shape: 'full-blocks' } } as const
  const run = { ...failedRun(rows, START + 10_000), candidate: readSearchOf(bitcoin).candidateWith([fault]) }
  const { candidate } = asRecorded({ check }, run)
  expect(withShortPauses(candidate, 2_000).experiment.spec.faults).toEqual([
    { ...fault, duration: '14s', transactions },
  ])
})

test('of more drafts than a file takes, it has the newest and those that they need', () => {
  const rows = Array.from({ length: 50 }, (_, index) => ({
    content: { data: 'ab'.repeat(5_000), of: index > 40 ? '{1.id}' : '' },
  }))
  const { candidate } = asRecorded({ check }, failedRun(rows, START + 10_000))
  const labels = checkedOf({ check }, candidate)
    .faults.flatMap(listedDrafts)
    .map(({ draft }) => draft.label)
  expect([labels[0], labels.at(-1), labels.includes(2)]).toEqual([1, 50, false])
})

test.each([
  { name: 'one draft and the one that it refers to', needed: [296], left: [148, 296] },
  { name: 'two drafts far apart', needed: [37, 295], left: [37, 295] },
])('400 drafts shrink to $name in few runs', async ({ needed, left }) => {
  const rows = Array.from({ length: 400 }, (_, index): DraftRow => {
    const label = index + 1
    const content = { order: label % 8 === 0 ? `{${label / 2}.id}` : '' }
    return { at: START + 100 * label, content, result: 'succeeded', ...(label % 10 === 3 && { action: 'query' }) }
  })
  const failedAt = START + 100 * Math.max(...needed)
  const labelsOf = (candidate: Candidate): number[] =>
    checkedOf({ check }, candidate)
      .faults.flatMap(listedDrafts)
      .map(({ draft }) => draft.label)
  let runs = 0
  const executor: SearchExecutor = {
    jobs: () => 1,
    isDeterministic: false,
    check,
    hasTimeFor: () => true,
    hasTimeToDraw: () => true,
    run: async (candidate, { cancel } = {}) => {
      await setImmediate()
      if (cancel?.aborted) return cancelledRun(candidate)
      if (checkedOf({ check }, candidate).faults.some(generates)) return failedRun(rows, failedAt)
      const labels = labelsOf(candidate)
      // Each run before the list has its final form counts.
      if (`${labels}` !== `${left}`) runs++
      return {
        candidate,
        tookMs: 1_000,
        verdict: verdictOf(needed.every(label => labels.includes(label)) ? failedAt : undefined),
      }
    },
  }
  const state = newSearch('seed')
  const plan = { draw: () => ({ ...checkedOf({ check }, original), values: {} }), runs: 1, finds: 1 }
  await search(state, plan, executor, listener)
  expect(state.finds.map(({ candidate }) => labelsOf(candidate))).toEqual([left])
  // A bisection tries both halves at each level, for each draft that the bug needs.
  expect(runs).toBeLessThanOrEqual(2 * needed.length * Math.ceil(Math.log2(rows.length)))
})

const listOf = (
  name: string,
  stage: number,
  drafts: readonly (readonly [label: number, at: string, of?: number])[],
) => ({
  name,
  stage,
  duration: '30s',
  transactions: {
    drafts: drafts.map(([label, at, of]) => ({
      label,
      at,
      type: `Type${label}`,
      content: { of: of ? `{${of}.id}` : '' },
    })),
  },
})
const restart = { name: 'restart', stage: 1, at: '15s', duration: '1s', select: { names: ['miner-1'] }, restart: {} }
const twoStages = readSearchOf(bitcoin).candidateWith([
  listOf('first', 1, [
    [1, '5s'],
    [2, '5.5s'],
    [3, '25s', 1],
  ]),
  restart,
  listOf('second', 2, [
    [4, '10s', 3],
    [5, '20s'],
  ]),
])
const timesOf = ({ experiment }: Candidate): string[] =>
  experiment.spec.faults.map(
    fault => `${fault.name} ${fault.at ?? '0s'}+${fault.duration}: ${draftsOf(fault).map(({ at = '0s' }) => at)}`,
  )

test('short pauses keep the order of drafts and faults, and the time after the very last draft', () => {
  expect(timesOf(withShortPauses(twoStages, 2_000))).toEqual([
    'first 0s+11.5s: 0s,0.5s,7.5s',
    'restart 4.5s+1s: ',
    'second 0s+12s: 0s,2s',
  ])
})

test('without the other faults, the lists of all stages become one', () => {
  expect(timesOf(inOneStage(twoStages))).toEqual(['first 0s+60s: 5s,5.5s,25s,40s,50s'])
})

/** Searches with a bug that needs these drafts and faults, and a clock that is ahead or the drafts `skewOr`. Returns what is left, and what the first try had. */
async function shrink(
  candidate: Candidate,
  needs: { drafts: number[]; faults: string[]; stages?: number; skewOr?: number[]; isLucky?: () => boolean },
  suspects: number[] = [],
) {
  const nameOf = (each: Candidate): string =>
    `${draftsIn(each).map(({ label }) => label)} ${each.experiment.spec.faults.flatMap(fault => (fault.transactions ? [] : fault.name))}`
  const tried: string[] = []
  const executor: SearchExecutor = {
    jobs: () => 1,
    isDeterministic: false,
    check,
    hasTimeFor: () => true,
    hasTimeToDraw: () => true,
    run: async (each, { cancel } = {}) => {
      await setImmediate()
      if (cancel?.aborted) return cancelledRun(each)
      tried.push(nameOf(each))
      const has = (label: number): boolean => draftsIn(each).some(draft => draft.label === label)
      const fails =
        (each.experiment.spec.faults.some(({ clock }) => clock && 'ahead' in clock) ||
          (needs.skewOr ?? []).every(has)) &&
        stagesIn(each).length >= (needs.stages ?? 0) &&
        needs.drafts.every(has) &&
        needs.faults.every(name => each.experiment.spec.faults.some(fault => fault.name === name))
      if (tried.length > 300) throw new Error(`the shrinking does not end: ${tried.slice(-4).join('; ')}`)
      const verdict = verdictOf(fails && (tried.length === 1 || (needs.isLucky?.() ?? true)) ? START : undefined)
      const findings = verdict.findings.map(finding => ({ ...finding, drafts: suspects, disputedBlock: 9 }))
      return { candidate: each, tookMs: 1_000, verdict: { ...verdict, findings } }
    },
  }
  const state = newSearch('seed')
  const plan = { draw: () => ({ ...checkedOf({ check }, candidate), values: {} }), runs: 1, finds: 1 }
  await search(state, plan, executor, listener)
  const [left = ''] = state.finds.map(find => nameOf(find.candidate))
  return { left, first: tried[1] }
}

test.each([
  { name: 'a draft of a later stage keeps those that it refers to', drafts: [4], faults: [], left: '1,3,4 ' },
  { name: 'a restart stays where the bug needs it', drafts: [2, 5], faults: ['restart'], left: '2,5 restart' },
  { name: 'all transactions go where the bug needs none', drafts: [], faults: ['restart'], left: ' restart' },
])('in shrinking, $name', async ({ left, ...needs }) => {
  expect((await shrink(twoStages, needs)).left).toBe(left)
})

test('the first try after a disagreement has only the suspects of its verdict and what they refer to', async () => {
  expect(await shrink(twoStages, { drafts: [4], faults: [] }, [4])).toMatchObject({ left: '1,3,4 ', first: '1,3,4 ' })
})

test('a disagreement that needs luck with the wall clock is shrunk with wrong clocks', async () => {
  expect((await shrink(twoStages, { drafts: [4], faults: [], skewOr: [2, 5] }, [4])).left).toBe('1,3,4 clock-ahead')
})

test('a find with a long list cancels the other drawn runs, which begin again once it is short', async () => {
  const rows = Array.from({ length: 40 }, (): DraftRow => ({ at: START, result: 'succeeded' }))
  const events: string[] = []
  const other = readSearchOf(bitcoin).candidateWith([{ name: 'pause', duration: '5s', pause: {} }])
  const executor: SearchExecutor = {
    jobs: () => 2,
    isDeterministic: false,
    check,
    hasTimeFor: () => true,
    hasTimeToDraw: () => true,
    run: async (candidate, { isDrawn, cancel } = {}) => {
      if (candidate === original) return failedRun(rows, START)
      if (!isDrawn) {
        const fails = draftsIn(candidate).some(({ label }) => label === 3)
        return { candidate, tookMs: 1_000, verdict: verdictOf(fails ? START : undefined) }
      }
      const [find] = state.finds
      events.push(
        `begins beside ${find ? (draftsIn(find.candidate).length <= 8 ? 'a short list' : 'a long list') : 'no find'}`,
      )
      if (events.length > 1 || !cancel) return { candidate, tookMs: 1_000, verdict: verdictOf(undefined) }
      await once(cancel, 'abort')
      events.push('cancelled')
      return cancelledRun(candidate)
    },
  }
  const state = newSearch('seed')
  const draw = (number: number) => ({ ...checkedOf({ check }, number === 0 ? other : original), values: {} })
  await search(state, { draw, runs: 2, finds: 2 }, executor, listener)
  expect(events).toEqual(['begins beside no find', 'cancelled', 'begins beside a short list'])
  expect(state.runs).toEqual({ passed: 1, failed: 1, inconclusive: 0 })
})

test('a list before a later stage shrinks to one draft, and the shrinking ends', async () => {
  const replayed = readSearchOf(bitcoin).candidateWith([
    listOf('first', 1, [
      [1, '5s'],
      [2, '5.1s'],
      [3, '5.2s'],
    ]),
    { ...restart, stage: 2, at: '0s' },
  ])
  expect((await shrink(replayed, { drafts: [2], faults: ['restart'], stages: 2 })).left).toBe('2 restart')
})

test('a bug that shows in every second run loses its needless drafts too', async () => {
  const drafts = Array.from({ length: 24 }, (_, index) => [index + 1, `${index}s`] as const)
  const long = readSearchOf(bitcoin).candidateWith([listOf('first', 1, drafts)])
  let chances = 0
  const { left } = await shrink(long, { drafts: [5, 20], faults: [], isLucky: () => chances++ % 2 === 1 })
  expect(left).toBe('5,20 ')
})

test('a draft that has waited for its block is due shortly before that block, and so is one that refers to it', () => {
  const rows: DraftRow[] = [
    { at: START + 1_000, result: 'succeeded', height: 30 },
    { at: START + 2_000, result: 'refused' },
    { at: START + 3_000, action: 'query', content: { id: '{1.id}' }, result: 'answered' },
  ]
  const record = runWith(grows(), generating(START, START + 40_000), drafted(rows))
  const { candidate } = asRecorded({ check }, { ...failedRun(rows, START + 20_000), record })
  expect(draftsIn(candidate).map(({ label, at }) => `${label} ${at}`)).toEqual(['2 2s', '1 9s', '3 9s'])
})

test('the drafts of a portable experiment keep their times on a chain with slow blocks', () => {
  const slow = { ...bitcoin, chain: { protocol: 'bitcoin', blockInterval: '2s' } }
  const { testnet, experiment } = readSearchOf(slow).candidateWith([
    { name: 'fault-1', duration: '30s', transactions: {} },
  ])
  const portable = { testnet, experiment: { ...experiment, spec: { ...experiment.spec, portable: true } } }
  const run = { ...failedRun([{ at: START + 8_000, result: 'refused' }], START + 10_000), candidate: portable }
  const { candidate } = asRecorded({ check }, run)
  expect(timesOf(candidate)).toEqual(['fault-1 0s+7s: 4s'])
  expect(checkedOf({ check }, candidate).faults.flatMap(listedDrafts)).toMatchObject([{ atMs: 8_000 }])
})

test.each([
  { type: 'Type1', finds: ['1-state'] },
  { type: 'Type2', finds: ['1-state', '1-state/1-state'] },
])(
  'a later disagreement about $type, whose drafts refer to an earlier stage, gives $finds',
  async ({ type, finds }) => {
    const { candidateWith } = readSearchOf(bitcoin)
    const later = {
      name: 'second',
      stage: 2,
      duration: '30s',
      transactions: { drafts: [{ label: 2, type, content: { of: '{1.id}' } }] },
    }
    const drawn = [
      candidateWith([listOf('first', 1, [[1, '0s']])]),
      candidateWith([listOf('first', 1, [[1, '0s']]), later]),
    ]
    const executor: SearchExecutor = {
      jobs: () => 1,
      isDeterministic: false,
      check,
      hasTimeFor: () => false,
      hasTimeToDraw: () => true,
      run: async candidate => {
        const drafts = draftsIn(candidate)
          .slice(-1)
          .map(({ label }) => label)
        const findings = [{ id: 'state', value: '', passed: false, cause: 'proof', disputedBlock: 9, drafts }]
        return { candidate, tookMs: 1_000, verdict: { result: 'failed', findings } as unknown as Verdict }
      },
    }
    const state = newSearch('seed')
    const draw = (number: number) => drawn[number] && { ...checkedOf({ check }, drawn[number]), values: {} }
    await search(state, { draw, runs: 2, finds: 2 }, executor, listener)
    expect(state.finds.map(({ name }) => name)).toEqual(finds)
  },
)

test('in a hurry, a draft waits only for those that it refers to, and passes no fault', () => {
  const list = listOf('first', 1, [
    [1, '2s'],
    [2, '6s'],
    [3, '9s', 1],
    [4, '12s', 3],
    [5, '13s', 1],
    [6, '20s'],
  ])
  const hurried = inAHurry(readSearchOf(bitcoin).candidateWith([list, restart]), 1_000)
  expect(timesOf(hurried)).toEqual(['first 0s+20s: 0s,0s,1s,1s,2s,5s', 'restart 4s+1s: '])
  expect(draftsIn(hurried).map(({ label }) => label)).toEqual([1, 2, 3, 5, 4, 6])
})

test('drafts are about the same object if they share a name, but not if they share an amount or a common word', () => {
  const drafts = Array.from({ length: 20 }, (_, label) => ({
    label,
    type: 'Pay',
    content: { to: [{ name: `name${label % 10}` }], denom: 'stake', amount: `${label % 5}` },
  }))
  expect([...withSameNames(drafts, new Set([3]))]).toEqual([3, 13])
})

test('a draft that a partition has held up keeps its own time', () => {
  const rows: DraftRow[] = [{ at: START + 1_000, result: 'succeeded', height: 30 }]
  const cut = lastWindow({ sides: [['a'], ['b']], injectedAt: START, liftedAt: START + 8_000 })
  const record = runWith(grows(), cut, generating(START, START + 40_000), drafted(rows))
  const { candidate } = asRecorded({ check }, { ...failedRun(rows, START + 20_000), record })
  expect(draftsIn(candidate).map(({ at }) => at)).toEqual(['1s'])
})

test('a draft can lose the entries that name other drafts, and a like one can stand in for another', () => {
  const drafts: WrittenDraft[] = [
    { label: 1, type: 'Open', from: 0, content: {} },
    { label: 2, type: 'Open', from: 0, content: {} },
    { label: 3, type: 'Open', from: 1, content: {} },
    { label: 4, type: 'Close', from: 1, content: { id: '{3.id}' } },
    { label: 5, type: 'Merge', from: 0, content: { parts: [{ id: '{2.id}' }, { id: '{3.id}' }], notes: ['a', 'b'] } },
  ]
  const texts = withFewerObjects(drafts).map(
    list => `${list.drafts.map(({ label }) => label)} ${JSON.stringify(list.drafts.at(-1)?.content.parts)}`,
  )
  expect(texts).toEqual([
    '1,3,4,5 [{"id":"{1.id}"},{"id":"{3.id}"}]',
    '1,3,4,5 [{"id":"{3.id}"}]',
    '1,2,5 [{"id":"{2.id}"}]',
  ])
})

test('a list keeps its written times, and a fault that repeats stays beside it', () => {
  const list = listOf('fault-1', 1, [
    [1, '2s'],
    [2, '4s'],
    [3, '15s'],
  ])
  const repeated = { ...restart, at: '1s', repeat: { every: '5s', times: 2 } }
  const rows: DraftRow[] = [{ at: START + 2_700 }, { at: START + 6_100 }, { at: START + 15_000 }]
  const record = runWith(
    generating(START, START + 20_000),
    drafted(rows),
    generating(START, START + 1_000),
    lastWindow({ fault: 'restart-1' }),
  )
  const candidate = readSearchOf(bitcoin).candidateWith([list, repeated])
  const run = asRecorded({ check }, { ...failedRun(rows, START + 7_000), candidate, record })
  expect(draftsIn(run.candidate).map(({ at }) => at)).toEqual(['2s', '4s'])
  expect(run.candidate.experiment.spec.faults.map(({ name }) => name)).toEqual(['fault-1', 'restart'])
})

test('nothing is cut after a failure that is dated by the beginning of a wait', () => {
  const rows: DraftRow[] = [{ at: START + 1_000 }, { at: START + 40_000 }]
  const lost = { id: 'transactions', value: '', passed: false, cause: 'promise', at: START + 2_000 }
  const verdict = { result: 'failed', findings: [lost] } as unknown as Verdict
  expect(draftsIn(asRecorded({ check }, { ...failedRun(rows, 0), verdict }).candidate)).toHaveLength(2)
})

/** Eight objects. Each has a first draft, and seven that refer to it. */
const objects = readSearchOf(bitcoin).candidateWith([
  listOf(
    'first',
    1,
    Array.from({ length: 64 }, (_, index) => [index + 1, '1s', index < 8 ? 0 : 1 + (index % 8)] as const),
  ),
])

test('a long list is first tried in parts with whole objects, and a part that has passed is not divided', () => {
  const firstSteps = (refused: string[]) =>
    [...shorterLists(checkedOf({ check }, objects), [], refused)].filter(({ step }) => step.startsWith('the objects'))
  const parts = firstSteps([])
  expect(parts.map(({ candidate }) => draftsIn(candidate).length)).toEqual([16, 16, 16, 8, 8])
  expect(firstSteps(parts.map(({ step }) => step))).toEqual([])
})

test('a guess has the failed transactions about the objects of the suspect, which may have left a trace', () => {
  const clues = { suspects: [57], succeeded: [1, 2, 9], failed: [17, 18], nodes: [], isDisputed: true }
  const guesses = [...guessedLists(checkedOf({ check }, objects), clues, false)]
  expect(guesses.map(({ candidate }) => draftsIn(candidate).map(({ label }) => label))).toContainEqual([1, 9, 17, 57])
})

test('a draft can lose a name, and the draft that has made it goes with what only that one needs', () => {
  const drafts: WrittenDraft[] = [
    { label: 1, type: 'Shop', content: {} },
    { label: 2, type: 'Voucher', content: { shop: '{1.id}', code: 'spring' } },
    { label: 3, type: 'Buy', content: { cart: { code: 'spring', count: '2' } } },
  ]
  expect(withFewerObjects(drafts).map(each => each.drafts)).toEqual([
    [{ ...drafts[2], content: { cart: { count: '2' } } }],
  ])
})

const labelsIn = (candidate: Candidate): number[] => draftsIn(candidate).map(({ label }) => label)

/** Returns a find on so many nodes whose bug needs these drafts, and an executor in which only the first `started` tries leave the queue. */
function findWith(nodes: number, drafts: readonly WrittenDraft[], needed: readonly number[], started = Infinity) {
  const testnet = { ...bitcoin, groups: [{ name: 'miner', role: 'miner', count: nodes }] }
  const candidate = readSearchOf(testnet).candidateWith([
    { name: 'first', duration: '30s', transactions: { drafts: [...drafts] } },
  ])
  const runOf = (each: Candidate): TrialRun => {
    const fails = needed.every(label => labelsIn(each).includes(label))
    return { candidate: each, tookMs: 1_000, verdict: verdictOf(fails ? START : undefined) }
  }
  const ends: string[] = []
  let count = 0
  const executor: SearchExecutor = {
    jobs: () => 8,
    isDeterministic: false,
    check,
    hasTimeFor: () => true,
    hasTimeToDraw: () => true,
    run: async (each, { cancel, onStart } = {}) => {
      if (count++ < started) onStart?.()
      await setImmediate()
      ends.push(cancel?.aborted ? 'cancelled' : 'ran')
      return cancel?.aborted ? cancelledRun(each) : runOf(each)
    },
  }
  const run = runOf(candidate)
  const counts = { fails: 1, of: 1, seen: 1, refusals: 0, isShrunk: false }
  const lists = { triggers: [], refusedSteps: [], refusedListSteps: [] }
  const find: Confirmed = { ...run, ...counts, ...lists, name: '1', finding: 'crash', values: {}, clues: cluesOf(run) }
  return { executor, find, ends }
}

const eightDrafts = draftsOf(
  listOf(
    'first',
    1,
    Array.from({ length: 8 }, (_, index) => [index + 1, '1s'] as const),
  ),
)

test('on one node, the drafts that all failed tries have in common are tried next', async () => {
  const { executor, find } = findWith(1, eightDrafts, [1, 4, 6])
  await shrinkOnce(executor, find)
  await shrinkOnce(executor, find)
  expect(labelsIn(find.candidate)).toEqual([1, 4, 6])
})

test.each([
  { nodes: 1, ran: 3 },
  { nodes: 3, ran: 1 },
])('on $nodes nodes, $ran of three started tries run to their end when the first fails', async ({ nodes, ran }) => {
  const { executor, find, ends } = findWith(nodes, eightDrafts, [], 3)
  await shrinkOnce(executor, find)
  expect(ends.filter(end => end === 'ran')).toHaveLength(ran)
  expect(ends).toContain('cancelled')
})

test('a changed draft lets only the refused steps of the list be tried again, and they still count', async () => {
  const drafts: WrittenDraft[] = [
    { label: 1, type: 'Open', from: 0, content: {} },
    { label: 2, type: 'Open', from: 0, content: {} },
    { label: 3, type: 'Close', from: 0, content: { id: '{2.id}' } },
  ]
  const { executor, find } = findWith(1, drafts, [1, 3])
  Object.assign(find, { refusedSteps: ['a fault'], refusedListSteps: ['a range'], refusals: 30 })
  await shrinkOnce(executor, find)
  expect(labelsIn(find.candidate)).toEqual([1, 3])
  expect(find).toMatchObject({ refusedSteps: expect.arrayContaining(['a fault']), refusedListSteps: [] })
  expect(find.refusals).toBeGreaterThan(30)
})

test('a draft that uses a name keeps the one that has made it, but not one that has the text in another field', () => {
  const drafts: WrittenDraft[] = [
    { label: 1, type: 'Shop', content: { title: 'spring' } },
    { label: 2, type: 'Shop', content: {} },
    { label: 3, type: 'Voucher', content: { shop: '{2.id}', code: 'spring' } },
    { label: 4, type: 'Buy', content: { voucher_code: 'spring' } },
    { label: 5, type: 'Buy', content: { voucher_code: 'spring' } },
  ]
  expect([...referencesWithNames(drafts).withNeeded([5])].toSorted()).toEqual([2, 3, 5])
})

test('a jump of the time comes after the last draft, and the list outlasts it', () => {
  const list = listOf('first', 1, [[1, '3s']])
  const { faults } = withJumpAtEnd(readSearchOf(bitcoin).candidateWith([list]), 2_000).experiment.spec
  expect(faults).toMatchObject([{ duration: '17s' }, { at: '7s', timeJump: { by: '30d' } }])
})

test('an object that was handed over can be made by its later user', () => {
  const drafts: WrittenDraft[] = [
    { label: 1, type: 'Open', from: 8, content: { owner: '{account.8}' } },
    { label: 2, type: 'Give', from: 8, content: { id: '{1.id}', to: '{account.9}' } },
    { label: 3, type: 'Give', from: 9, content: { id: '{1.id}', to: '{account.6}' } },
    { label: 4, type: 'Sell', from: 6, content: { id: '{1.id}' } },
  ]
  expect(withFewerObjects(drafts).map(each => each.drafts)).toEqual([
    [{ label: 1, type: 'Open', from: 6, content: { owner: '{account.6}' } }, drafts[3]],
  ])
})

test('a list lasts until its last draft, whose block may have come after the end of the fault', () => {
  const rows: DraftRow[] = [{ at: START + 4_900, result: 'succeeded', height: 30 }]
  const candidate = readSearchOf(bitcoin).candidateWith([{ name: 'fault-1', duration: '5s', transactions: {} }])
  const record = runWith(grows(), generating(START, START + 5_000), drafted(rows))
  const run = asRecorded({ check }, { ...failedRun(rows, START + 20_000), candidate, record })
  expect(timesOf(run.candidate)).toEqual(['fault-1 0s+13s: 9s'])
  expect(checkedOf({ check }, run.candidate)).toMatchObject({ warnings: [] })
})

test.each<[DraftRow['result'], number[]]>([
  ['succeeded', [1, 2, 3]],
  ['impossible', []],
])('after a first draft that was %s, the recorded list of those that wait for it has %j', (result, labels) => {
  const rows: DraftRow[] = [{ result }, { content: { id: '{1.id}' } }, { content: { id: '{2.id}' } }]
  const record = runWith(generating(START, START + 5_000), drafted(rows))
  expect(recordedAsFault(record, 'fault-1', Infinity)).toMatchObject({
    transactions: { drafts: labels.map(label => ({ label })) },
  })
})

const withCode = (label: number, type: string): WrittenDraft => ({ label, type, content: { code: 'x' } })

test.each<[string, Partial<WrittenDraft>, number[]]>([
  ['a query', { action: 'query' }, []],
  ['a simulation', { action: 'simulate' }, []],
  ['a failed transaction', {}, [1]],
])('%s makes no name', (_, first, failed) => {
  const drafts = [{ ...withCode(1, 'Check'), ...first }, withCode(2, 'Voucher'), withCode(3, 'Buy')]
  expect([...referencesWithNames(drafts, new Set(failed)).withNeeded([3])].toSorted()).toEqual([2, 3])
})

test.each<[WrittenDraft['content'], Record<string, object>]>([
  [{ '@type': 'Coin', denom: 'stake' }, {}],
  [{ codes: ['x', 'y'] }, { 'code x': { codes: ['y'] } }],
  [
    { code: 'x', name: 'x' },
    { 'code x': { name: 'x' }, 'name x': { code: 'x' } },
  ],
])('a draft with %j can lose only its names, each in a step of its own', (content, expected) => {
  const drafts: WrittenDraft[] = [
    { label: 1, type: 'Voucher', content: { '@type': 'Coin', denom: 'stake', code: 'x', name: 'x' } },
    { label: 2, type: 'Buy', content },
  ]
  expect(withFewerObjects(drafts).map(({ step, drafts: [left] }) => [step, left?.content])).toEqual(
    Object.entries(expected).map(([name, left]) => [`draft 2 without the ${name}`, left]),
  )
})

test('in a hurry, a draft waits for the one that has made its name', () => {
  const drafts = [withCode(1, 'Voucher'), { ...withCode(2, 'Buy'), at: '9s' }]
  const candidate = readSearchOf(bitcoin).candidateWith([{ name: 'first', duration: '30s', transactions: { drafts } }])
  expect(timesOf(inAHurry(candidate, 1_000))).toEqual(['first 0s+16s: 0s,1s'])
})

test('without a handover, the two accounts swap places before it, and stay different ones after it', () => {
  const drafts: WrittenDraft[] = [
    { label: 1, type: 'Open', from: 8, content: { by: '{operator.8}', agent: '{account.6}' } },
    { label: 2, type: 'Give', from: 8, content: { id: '{1.id}', to: '{account.6}' } },
    { label: 3, type: 'Sell', from: 6, content: { id: '{1.id}', buyer: '{account.8}' } },
  ]
  expect(withFewerObjects(drafts).map(each => each.drafts)).toEqual([
    [{ label: 1, type: 'Open', from: 6, content: { by: '{operator.6}', agent: '{account.8}' } }, drafts[2]],
  ])
})

test('a hurry is tried without a jump first, and gets its time back when the jump goes', () => {
  const cosmos = {
    chain: { protocol: 'cosmos', blockInterval: '1s' },
    groups: [{ name: 'node', role: 'validator', count: 1 }],
  }
  const candidate = readSearchOf(cosmos).candidateWith([listOf('first', 1, [[1, '20s']])])
  const clues = { suspects: [], succeeded: [1], failed: [], nodes: [], isDisputed: false }
  const hurries = [...guessedLists(checkedOf({ check }, candidate), clues, true)].map(each => each.candidate)
  expect(hurries.map(timesOf)).toEqual([['first 0s+30s: 0s'], ['first 0s+14s: 0s', 'time-jump 4s+undefined: ']])
  const [withoutJump] = hurries.slice(1).flatMap(each => [...shorterLists(checkedOf({ check }, each), [], [])])
  expect(withoutJump && timesOf(withoutJump.candidate)).toEqual(['first 0s+30s: 0s'])
})
