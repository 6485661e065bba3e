// The decisions of the search, on bugs that are functions of the faults. test/process/explore.test.ts runs it on nodes.
// @module-tag gate
import { expect, test } from 'vitest'
import type { Doubt, Finding, Result } from '../../api/results/verdict.ts'
import { planCandidate } from '../../sdk/explore/check.ts'
import { miners, searchOf } from '../../test/fixtures/search.ts'
import { stagesOf } from '../model/stages.ts'
import { type CheckedCandidate, kindsOf, stagesIn } from './candidate.ts'
import { search } from './search.ts'
import { simplifications } from './simplify.ts'
import type { SearchState } from './state.ts'
import { reportOf } from './summary.ts'
import type { SearchExecutor } from './trial.ts'

/** Returns the finding that fails, or the one that is unknown with its doubt. */
type Bug = (checked: CheckedCandidate, runs: number) => Finding['id'] | [Finding['id'], Doubt] | false

async function explore(
  bug: Bug,
  {
    runs = 24,
    jobs = 2,
    from = undefined as SearchState | undefined,
    stopAt = Number.POSITIVE_INFINITY,
    timeLimitAt = Number.POSITIVE_INFINITY,
    leftMs = 0,
    finds = 10,
    quote = (_runs: number): string => '',
  } = {},
) {
  const {
    check,
    plan,
    state: fresh,
  } = searchOf(miners(6), { runs, finds, faults: ['partition', 'kill', 'powerLoss', 'pause'] }, leftMs)
  const state = from ?? fresh
  let count = 0
  /** Whether each run was a drawn one. */
  const order: boolean[] = []
  const executor: SearchExecutor = {
    jobs: () => jobs,
    isDeterministic: false,
    check,
    hasTimeFor: () => count < timeLimitAt,
    hasTimeToDraw: () => count < timeLimitAt,
    run: async (candidate, { isDrawn = false } = {}) => {
      if (++count >= stopAt) throw new Error('interrupted')
      order.push(isDrawn)
      const [id, doubt] = [bug(planCandidate(candidate, { cluster: true }) as CheckedCandidate, count)].flat() as [
        string | false,
        Doubt?,
      ]
      const value = quote(count)
      const ground = id === 'pace' || id === 'halt' || id === 'healed' ? 'promise' : 'proof'
      const findings = [...new Set(['conditions', 'healed', id || 'healed'])].map(each =>
        each === id ? { id, value, passed: doubt ? null : false, cause: doubt ?? ground } : { id: each, passed: true },
      )
      const result = doubt ? 'inconclusive' : id ? 'failed' : 'passed'
      const cause = id && { finding: id, kind: doubt ?? ground }
      return {
        candidate,
        tookMs: 1_000,
        verdict: { result, reason: `${id}`, cause, findings } as never,
      }
    },
  }
  const ignore = (): void => {}
  await search(state, plan, executor, {
    onChange: ignore,
    onFailure: ignore,
    onFind: ignore,
    onDuplicate: ignore,
  }).catch(error => {
    if (error.message !== 'interrupted') throw error
  })
  const placeOf = (folder: string) => ({ folder, command: '' })
  return {
    state,
    order,
    ...reportOf(state, {
      testnet: 'net',
      goals: { states: [], kinds: [], leastFaults: 0 },
      cutShort: undefined,
      placeOf,
    }),
  }
}

const longCut: Bug = ({ faults }) =>
  faults.some(({ fault }) => fault.action.kind === 'partition' && fault.durationMs! >= 3_500) && 'state'
const anyCrash: Bug = ({ faults }) => faults.some(({ traits }) => traits.process === 'kill') && 'durability'

test('at the time limit the drawn runs still count, and no other begins', async () => {
  const { runs, finds, order } = await explore(() => 'state', { jobs: 3, timeLimitAt: 3 })
  expect(order).toEqual([true, true, true])
  expect(runs.failed).toBe(3)
  expect(finds).not.toEqual([])
})

test('a limit goes with its fault, and follows it to a new name', () => {
  const { testnet, experiment } = searchOf(miners(4)).candidateWith([
    { name: 'restart-1', duration: '5s', select: { count: 1 }, restart: {} },
    { name: 'pause-2', at: '20s', duration: '5s', select: { count: 1 }, pause: {} },
  ])
  const limits = ['restart-1', 'recovery'].map(during => ({ figure: 'producers' as const, during, atLeast: 2 }))
  const candidate = { testnet, experiment: { ...experiment, spec: { ...experiment.spec, limits } } }
  const steps = [...simplifications(planCandidate(candidate, { cluster: true }) as CheckedCandidate)]
  const phasesAfter = (name: string) =>
    steps.find(({ step }) => step === name)!.candidate.experiment.spec.limits!.map(({ during }) => during)
  expect(phasesAfter('only pause-2')).toEqual(['recovery'])
  expect(phasesAfter('restart-1: kill')).toEqual(['kill-1', 'recovery'])
})

test('a failure shrinks to one fault on one node of a smaller testnet, with a round time', async () => {
  const { result, finds, state } = await explore(longCut)
  expect(result).toBe('failed')
  expect(finds).toMatchObject([{ folder: '1-state', fails: 10, of: 10, isShrunk: true }])
  expect(finds[0]!.seen).toBeGreaterThan(1)
  const { testnet, experiment } = state.finds[0]!.candidate
  expect(testnet.spec.groups[0]!.count).toBe(3)
  expect(experiment.spec.faults).toEqual([
    {
      name: expect.any(String),
      duration: expect.stringMatching(/^(4|5)s$/),
      select: { names: [expect.any(String)] },
      partition: { shape: 'isolate' },
    },
  ])
})

test('a bug that needs two faults keeps both', async () => {
  const { finds } = await explore(
    checked => ['pause', 'partition'].every(kind => kindsOf(checked).includes(kind)) && 'halt',
  )
  expect(finds.map(({ faults }) => faults.length)).toEqual([2])
})

test('two bugs get two finds, and a bug that two kinds of faults show gets one', async () => {
  const { finds } = await explore((...run) => longCut(...run) || anyCrash(...run), { runs: 40 })
  expect(finds.map(({ finding }) => finding).sort()).toEqual(['durability', 'state'])
  expect(finds.find(({ finding }) => finding === 'durability')!.faults).toEqual([
    expect.stringMatching(/^kill-\d: on miner-\d for [23]s$/),
  ])
})

test('a bug that two faults show in different ways gets one folder, which keeps both', async () => {
  const { finds, state } = await explore(
    checked => (kindsOf(checked).includes('pause') && 'halt') || (kindsOf(checked).includes('partition') && 'healed'),
    { runs: 40 },
  )
  expect(finds).toMatchObject([{ isShrunk: true, related: [{ isShrunk: true, fails: 10 }] }])
  expect(finds[0]!.related[0]!.folder).toMatch(new RegExp(`^${finds[0]!.folder}/\\d-`))
  expect(state.finds.map(({ triggers }) => `${triggers.at(-1)}`).sort()).toEqual(['partition', 'pause'])
})

test('a rare find takes the form of a later failure that repeats', async () => {
  const { finds } = await explore((checked, runs) => (runs === 1 || kindsOf(checked).includes('pause')) && 'state', {
    jobs: 1,
  })
  expect(finds).toMatchObject([
    { folder: '1-state', isRare: false, fails: 10, faults: [expect.stringMatching(/^pause/)], related: [] },
  ])
})

test('a failure that repeats needs no control run once another run has passed on its testnet', async () => {
  const hasPause = (checked: CheckedCandidate) => kindsOf(checked).includes('pause')
  const sizes: number[] = []
  const { finds } = await explore(
    checked => {
      if (checked.testnet.nodes.length === 6) sizes.push(checked.faults.length)
      return hasPause(checked) && 'pace'
    },
    { jobs: 1 },
  )
  expect(finds).toMatchObject([{ finding: 'pace' }])
  expect(sizes).not.toContain(0)
})

test('restarts alone earn no pass', () => {
  const { state, goals } = searchOf(miners(4), { faults: ['kill', 'pause'] })
  const placeOf = () => expect.fail()
  const reason = () => reportOf(state, { testnet: 'net', goals, cutShort: undefined, placeOf }).reason
  state.runs.passed = 9
  Object.assign(state.tried, { faults: { kill: 900 }, differentFaults: 20 })
  expect(reason()).toMatch(/a pass needs 50 different ones, not 20/)
  Object.assign(state, { injected: ['kill'] }).tried.differentFaults = 90
  expect(reason()).toMatch(/a pass needs a try of pause/)
  state.injected.push('pause')
  Object.assign(state.tried.themes, { mixed: 7, 'one kind': 1, 'no restart': 1 })
  expect(reason()).toMatch(/a pass needs a whole run with the theme "old chain"/)
  state.tried.themes['old chain'] = 1
  expect(reason()).toBe('nothing found with 900 faults in 9 runs')
})

test('crashes with the same error are one find, whatever faults came before them', async () => {
  const value = 'miner-0 crashed: it ended with exit code 2: panic: the index is damaged'
  const { state } = await explore(() => 'crash', { jobs: 6, timeLimitAt: 6, quote: () => value })
  expect(state.finds.map(({ seen }) => seen)).toEqual([6])
})

test.each([1, 2, 5, 12])('a rare error in run %i is a find beside a frequent one with similar words', async rare => {
  const quote = (runs: number) =>
    `it ended with exit code 2: panic: cannot open the store: ${runs === rare ? 'lock taken' : 'bad index'}`
  const { finds } = await explore(() => 'crash', { runs: 6, quote })
  expect(finds.map(({ fails }) => fails === 1).sort()).toEqual([false, true])
})

test.each<[string, Bug]>([
  ['should confirm another failure', (_, runs) => (runs === 1 ? 'pace' : 'fork')],
  ['has no faults', ({ faults }) => (faults.length > 0 ? 'pace' : 'fork')],
])('a proof is a find, also in a run that %s', async (_, bug) => {
  const { finds } = await explore(bug, { runs: 1 })
  expect(finds[0]).toMatchObject({ finding: 'fork' })
})

test('a smaller form that fails once by chance does not replace a find', async () => {
  let isFound = false
  let hasFailedAlone = false
  const { finds } = await explore(
    checked => {
      const hasBoth = ['pause', 'partition'].every(kind => kindsOf(checked).includes(kind))
      const isChance = isFound && !hasFailedAlone && checked.faults.length === 1
      isFound ||= hasBoth
      hasFailedAlone ||= isChance
      return (hasBoth || isChance) && 'halt'
    },
    { jobs: 1 },
  )
  expect(hasFailedAlone).toBe(true)
  expect(finds).toMatchObject([{ faults: { length: 2 }, fails: 10 }])
})

test('runs that are lost do not count against a find', async () => {
  const { finds } = await explore(
    (checked, runs) => (runs % 3 === 0 ? ['conditions', 'aborted'] : longCut(checked, runs)),
    { jobs: 1 },
  )
  expect(finds).toMatchObject([{ faults: { length: 1 }, fails: 10, of: 10 }])
})

test.each(['state', 'halt'] as const)(
  'one run that fails `%s` is a find, also if it never fails again',
  async finding => {
    const { result, finds, furtherRuns } = await explore((_, runs) => runs === 3 && finding)
    expect({ result, furtherRuns }).toEqual({ result: 'failed', furtherRuns: 3 })
    expect(finds).toMatchObject([{ finding, fails: 1, of: 4, isRare: true }])
  },
)

test('proof is a find before any further run has ended', async () => {
  const { finds } = await explore(() => 'fork', { jobs: 1, stopAt: 2 })
  expect(finds).toMatchObject([{ finding: 'fork', fails: 1, of: 1 }])
})

test('a race that needs many tries is kept in a form that has them', async () => {
  const { state } = await explore(({ faults }, runs) => (runs === 1 || stagesOf(faults).length >= 3) && 'crash', {
    runs: 1,
    jobs: 1,
  })
  expect(state.finds).toMatchObject([{ fails: 10, of: 10, isShrunk: true }])
  expect(stagesIn(state.finds[0]!.candidate).map(stage => stage.length)).toEqual([1, 1, 1])
})

test('a run of many stages shrinks to the two that matter', async () => {
  const hasKind = (kind: string) => (stage: CheckedCandidate['faults']) =>
    stage.some(({ fault }) => fault.action.kind === kind)
  const { finds } = await explore(
    ({ faults }) => {
      const stages = stagesOf(faults)
      const paused = stages.findIndex(hasKind('pause'))
      return paused >= 0 && stages.findLastIndex(hasKind('partition')) > paused && 'state'
    },
    { leftMs: 3_600_000, finds: 1, jobs: 1 },
  )
  expect(finds.map(({ faults }) => faults)).toEqual([
    [expect.stringMatching(/^pause/), expect.stringMatching(/^partition.* in stage 2/)],
  ])
})

test('failures get a third of the time while there is something to draw', async () => {
  const { order } = await explore(longCut, { runs: 30, jobs: 1 })
  const meanwhile = order.slice(0, order.lastIndexOf(true) + 1)
  expect(meanwhile.filter(isDrawn => !isDrawn)).toHaveLength(15)
})

test('shrinking does not slip to another finding', async () => {
  const { finds } = await explore(
    checked => checked.faults.length > 0 && (checked.faults.length > 1 ? 'state' : 'history'),
  )
  const all = finds.flatMap(find => [find, ...find.related])
  expect(all.find(({ finding }) => finding === 'state')!.faults.join()).toMatch(/times|,/)
})

test.each<[string, Bug, Result, RegExp]>([
  ['nothing fails', () => false, 'passed', /nothing found with 0 faults in 24 runs/],
  ['the machine is always late', () => ['halt', 'late-machine'], 'inconclusive', /24 of 24 runs were inconclusive/],
  ['one run fails by chance', (_, runs) => runs === 3 && 'pace', 'inconclusive', /it failed only 1 of 4 runs/],
  ['it also fails without faults', () => 'pace', 'inconclusive', /a run without faults fails too/],
])('there is no find when %s', async (_, bug, expected, text) => {
  const { finds, result, reason, unconfirmed } = await explore(bug)
  expect({ finds, result }).toEqual({ finds: [], result: expected })
  expect(unconfirmed[0]?.why ?? reason).toMatch(text)
})

test.each([2, 5, 9, 14, 25])(
  'a search that is interrupted at run %i continues to the same find, and loses no run',
  async stopAt => {
    const { state } = await explore(longCut, { stopAt })
    const { finds, runs } = await explore(longCut, { from: JSON.parse(JSON.stringify(state)) })
    expect(finds).toMatchObject([{ finding: 'state', faults: [expect.any(String)], fails: 10, of: 10, isShrunk: true }])
    expect(runs.passed + runs.failed).toBe(24)
  },
)

test('a failure whose experiment a later release refuses stays in the report, and does not run again', async () => {
  const { state } = await explore(longCut, { finds: 1, timeLimitAt: 12 })
  const find = state.finds[0]!
  const { experiment, testnet } = find.candidate
  const faults = [{ name: 'cut', select: { names: ['nobody'] }, duration: '5s', pause: {} }]
  const candidate = { testnet, experiment: { ...experiment, spec: { ...experiment.spec, faults } } }
  Object.assign(find, { candidate, isShrunk: false, isRepeatable: true })
  state.finds.length = 1
  state.toConfirm.splice(0, Infinity, { ...find, name: 'unconfirmed/halt-1', finding: 'halt' })
  const resumed = await explore(longCut, { from: state, finds: 1 })
  expect(resumed).toMatchObject({ order: [], result: 'failed', finds: [{ folder: find.name }] })
  expect(resumed.unconfirmed.at(-1)?.why).toMatch(/^it can no longer run: .*nobody/)
})
