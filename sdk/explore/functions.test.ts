// @module-tag gate

import { expect, test } from 'vitest'
import type { LifePhase } from '../../api/observing/life-phases.ts'
import { type CheckedCandidate, stagesIn, type WrittenFault } from '../../chaos/explore/candidate.ts'
import type { CorpusStage } from '../../chaos/explore/functions/corpus.ts'
import { simplifications } from '../../chaos/explore/simplify.ts'
import { cometbft, miners, searchOf } from '../../test/fixtures/search.ts'

const spec = { ...cometbft(4), groups: [...cometbft(4).groups, { name: 'full', role: 'full' }] }
const stageOf = (fault: WrittenFault, functions: Record<string, LifePhase[]>): CorpusStage => ({
  faults: [fault],
  functions: Object.entries(functions).map(([name, during]) => ({ name, during, afterMs: 2_000 })),
})
const stages = [
  stageOf(
    { name: 'kill-1', duration: '1s', kill: {} },
    { redial: ['run'], replay: ['start'], repair: ['start'], fetch: ['catch-up'] },
  ),
  stageOf({ name: 'restart-1', duration: '1s', restart: {} }, { close: ['stop'] }),
  stageOf(
    { name: 'wipe-1', duration: '1s', select: { names: ['full-0'] }, kill: { wipe: true } },
    { syncOld: ['catch-up'] },
  ),
]

/** Returns a search whose corpus has one run, on the testnet with a load. */
function searchWithCorpus(options: Parameters<typeof searchOf>[1] = {}, own: object = spec) {
  const search = searchOf(own, { asWritten: true, ...options }, 3_600_000)
  const { testnet } = search.candidateWith([])
  const regular = Array.from({ length: 100 }, (_, number) => `step${number}`)
  const starting = Array.from({ length: 100 }, (_, number) => ({ name: `open${number}`, during: ['start' as const] }))
  const withLoad = { ...testnet, spec: { ...testnet.spec, load: { rate: 7 } } }
  search.state.corpus = [{ testnet: withLoad, values: { load: '7/s' }, regular, starting, stages, uses: 0 }]
  return search
}
const written = (run?: CheckedCandidate): WrittenFault[] => run?.candidate.experiment.spec.faults ?? []
const namesIn = (faults: readonly WrittenFault[]): string[] => faults.flatMap(({ when }) => when?.name ?? [])
const first = searchWithCorpus().plan.draw(4)!
const stageWith = (name: string) => stagesIn(first.candidate).find(stage => namesIn(stage).includes(name)) ?? []

test('once there is a corpus, every third run is about functions, and the others keep their order', () => {
  const themesOf = ({ plan }: ReturnType<typeof searchOf>, ...runs: number[]) => runs.map(run => plan.draw(run)?.theme)
  const [a, b, c] = themesOf(searchOf(spec, { asWritten: true }, 3_600_000), 4, 5, 6)
  expect(themesOf(searchWithCorpus(), 4, 5, 6, 7, 8)).toEqual(['functions', a, b, 'functions', c])
})

test('such a run has the settings of the run that showed its functions', () => {
  expect(first).toMatchObject({ values: { load: '7/s' }, candidate: { testnet: { spec: { load: { rate: 7 } } } } })
})

test('it kills, holds and cuts the power at regular functions, one after the other', () => {
  const regular = written(first).filter(({ when }) => when?.name?.startsWith('step'))
  expect(regular).toHaveLength(24)
  for (const kind of ['kill', 'hold', 'powerLoss']) expect(regular.some(fault => kind in fault)).toBe(true)
  expect(regular[1]).toMatchObject({
    when: { after: regular[0]?.name, during: 'run', delay: '0.3s' },
    select: { pick: 'event-node' },
  })
})

test('a stage comes again with failpoints at the functions of its recovery', () => {
  const [kill, ...added] = stageWith('replay')
  expect(kill).toMatchObject({ at: '0.3s', kill: {} })
  const phases = Object.fromEntries(added.map(({ when }) => [when?.name, when?.during]))
  expect(phases).toEqual({ replay: 'start', repair: 'start', fetch: 'catch-up', redial: undefined })
})

test('a validator is killed, and meets the functions of a start', () => {
  const stages = stagesIn(first.candidate).filter(stage => namesIn(stage).some(name => name.startsWith('open')))
  expect(stages).toHaveLength(4)
  const awaiting = { when: { event: 'function', during: 'start' }, select: { pick: 'event-node' } }
  for (const stage of stages)
    expect(stage).toMatchObject([{ duration: '5s', kill: {} }, awaiting, awaiting, awaiting, awaiting])
})

test('a function of the shutdown is only held', () => {
  expect(stageWith('close')).toMatchObject([{ restart: {} }, { hold: {} }])
})

test('a function of a sync from nothing is awaited after the wipe', () => {
  const [wipe, added] = stageWith('syncOld')
  expect(added?.when?.after).toBe(wipe?.name)
})

test('a later run takes the functions that were not drawn yet', () => {
  const { plan } = searchWithCorpus()
  const [earlier = [], later = []] = [4, 7].map(run => namesIn(written(plan.draw(run))))
  const ofLists = later.filter(name => /^(step|open)/.test(name))
  expect([ofLists.length, ofLists.filter(name => earlier.includes(name))]).toEqual([40, []])
})

test('only the kinds that the user names follow a function', () => {
  const faults = written(searchWithCorpus({ faults: ['kill', 'restart', 'wipe'] }).plan.draw(4))
  expect(faults.filter(({ when, kill }) => when?.name && !kill)).toEqual([])
  expect(searchWithCorpus({ faults: ['partition'] }).plan.draw(4)?.theme).not.toBe('functions')
})

test('a smaller form keeps the function of each fault, and their order', () => {
  const stage = stagesIn(first.candidate)[0]!
  const { check, candidateWith } = searchWithCorpus()
  const checked = check(candidateWith(stage)) as CheckedCandidate
  const smaller = [...simplifications(checked)].map(({ candidate }) => candidate.experiment.spec.faults)
  const { after: _, ...alone } = stage[4]!.when!
  expect(smaller).toContainEqual([{ ...stage[4], when: alone }])
  const withoutSecond = smaller.find(faults => faults.length === 5 && faults[1]?.name === stage[2]?.name)
  expect(withoutSecond?.[1]?.when).toEqual({ ...stage[2]?.when, after: stage[0]?.name })
})

test('the fault at which a node crashed is tried alone first, although others followed it', () => {
  const stage = stagesIn(first.candidate)[0]!
  const { check, candidateWith } = searchWithCorpus()
  const [simplest] = simplifications(check(candidateWith(stage)) as CheckedCandidate, stage[0]!.name)
  expect(simplest?.candidate.experiment.spec.faults).toEqual([stage[0]])
})

test.each([
  [miners(4), /./],
  [{ ...spec, chaos: { coverage: false } }, /chaos.coverage/],
])('no hold is drawn for %j, and the report says why', (own, why) => {
  expect(searchOf(own).state.notDrawn.hold).toMatch(why)
})

test('holds alone cannot be searched', () => {
  expect(() => searchOf(spec, { faults: ['hold'] })).toThrow(/needs another kind/)
})
