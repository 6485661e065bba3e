import { expect, test } from 'vitest'
import { ClusterConcurrency, type ClusterReading } from './cluster-concurrency.ts'

type Amounts = Record<string, readonly [used: number, hard: number, ofPods?: number]>

const reading = (amounts: Amounts, more: Partial<ClusterReading> = {}): ClusterReading => ({
  quotas: Object.entries(amounts).map(([resource, [used, hard, ofPods = 0]]) => ({
    quota: 'team',
    resource,
    used,
    hard,
    ofPods,
  })),
  cores: undefined,
  isUnderWay: false,
  ...more,
})

/** Returns the number for runs with four nodes, once the first has changed the quota like this. */
function afterFirstRun(before: Amounts, during: Amounts, cores?: number): ClusterConcurrency {
  const concurrency = new ClusterConcurrency(4)
  concurrency.adjust(reading(before, { cores }))
  concurrency.begin(0)
  concurrency.adjust(reading(during, { cores, isUnderWay: true }))
  return concurrency
}

test.each([
  [undefined, 2],
  [2, 2],
  [16, 6],
  [4_000, 16],
])('without a quota, %s cores get %i runs at once', (cores, jobs) => {
  const concurrency = new ClusterConcurrency(4)
  concurrency.adjust(reading({}, { cores }))
  expect(concurrency.jobs).toBe(jobs)
})

test('under a quota the first run is alone until its faults begin', () => {
  const concurrency = new ClusterConcurrency(4)
  concurrency.adjust(reading({ pods: [5, 100] }))
  concurrency.begin(0)
  concurrency.adjust(reading({ pods: [6, 100] }))
  expect(concurrency.jobs).toBe(1)
})

test.each<[string, Amounts, Amounts, number]>([
  ['what was used before does not count as room', { pods: [7, 26] }, { pods: [12, 26] }, 3],
  [
    'the scarcest resource decides',
    { pods: [0, 50], 'limits.cpu': [0, 9] },
    { pods: [5, 50], 'limits.cpu': [2, 9] },
    4,
  ],
  ['one that no run takes is no limit', { pods: [0, 25], services: [3, 3] }, { pods: [5, 25], services: [3, 3] }, 5],
  ['a wide quota of other things does not fill a small cluster', { secrets: [0, 900] }, { secrets: [1, 900] }, 2],
  ['pods that end meanwhile do not make the run look small', { pods: [4, 24] }, { pods: [5, 24, 5] }, 4],
  ['a tight one still counts', { secrets: [0, 1] }, { secrets: [1, 1] }, 1],
])('%s', (_, before, during, jobs) => {
  expect(afterFirstRun(before, during, 2).jobs).toBe(jobs)
})

test('what others take later leaves less room, until they give it back', () => {
  const concurrency = afterFirstRun({ pods: [0, 20] }, { pods: [5, 20] })
  const jobsAt = (used: number): number => {
    concurrency.adjust(reading({ pods: [used, 20] }))
    return concurrency.jobs
  }
  expect([5, 15, 5].map(jobsAt)).toEqual([4, 2, 4])
})

test('a run with a larger testnet takes the room of two', () => {
  const concurrency = afterFirstRun({ pods: [0, 20] }, { pods: [5, 20] })
  concurrency.begin(0, 9)
  expect(concurrency.jobs).toBe(3)
})

test('fewer runs go on after one that was overloaded', () => {
  const concurrency = afterFirstRun({ pods: [0, 20] }, { pods: [5, 20] })
  concurrency.begin(0)(60_000, true)
  expect(concurrency.jobs).toBe(3)
})
