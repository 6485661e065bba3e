import { expect, test } from 'vitest'
import { Concurrency } from './concurrency.ts'

/** Returns the jobs after each minute of a search with four nodes on two cores, whose runs take a minute. */
function jobsAfterRounds({
  rounds = 4,
  coresPerRun = 0.1,
  otherCores = 0,
  overloadedFrom = 99,
  freeBytes = 2 ** 35,
}): number[] {
  const concurrency = new Concurrency(4, 2)
  let reading = { atMs: 0, busyMs: 0, freeBytes }
  return Array.from({ length: rounds }, () => {
    const ends: ReturnType<Concurrency['begin']>[] = []
    for (let second = 0; second < 60; second++) {
      while (ends.length < concurrency.jobs) ends.push(concurrency.begin(reading.atMs))
      concurrency.adjust(reading)
      const busyMs = 1_000 * Math.min(2, ends.length * coresPerRun + otherCores)
      reading = { atMs: reading.atMs + 1_000, busyMs: reading.busyMs + busyMs, freeBytes }
    }
    for (const end of ends) end(reading.atMs, ends.length >= overloadedFrom)
    return concurrency.jobs
  })
}

test.each<[string, Parameters<typeof jobsAfterRounds>[0], number[]]>([
  ['a light client gets four runs for each core before its first run has ended', {}, [8, 8, 8, 8]],
  ['a heavier one gets as many as leave a part of the machine idle', { coresPerRun: 0.5 }, [3, 3, 3, 3]],
  ['other programs keep it at the usual number', { otherCores: 2 }, [2, 2, 2, 2]],
  ['so does a lack of memory', { freeBytes: 2 ** 31 }, [2, 2, 2, 2]],
  [
    'a number that overloaded the machine is tried again only after a while',
    { coresPerRun: 0.3, overloadedFrom: 4, rounds: 8 },
    [5, 4, 3, 3, 3, 3, 3, 3],
  ],
  ['one run goes on even if it is too much', { overloadedFrom: 1, otherCores: 2 }, [1, 1, 1, 1]],
])('%s', (_, machine, jobs) => {
  expect(jobsAfterRounds(machine)).toEqual(jobs)
})

test('a run with a larger testnet takes the room of two, and one with a single node leaves room', () => {
  const jobsBeside = (nodes: number): number => {
    const concurrency = new Concurrency(4, 2)
    concurrency.begin(0, nodes)
    return concurrency.jobs
  }
  expect([8, 4, 1].map(jobsBeside)).toEqual([1, 2, 3])
})

test('a run of half the size leaves no room for a whole one', () => {
  const concurrency = new Concurrency(5, 2)
  concurrency.begin(0)
  concurrency.begin(0, 2)
  expect(concurrency.jobs).toBe(2)
})
