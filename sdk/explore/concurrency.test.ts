import { expect, test } from 'vitest'
import { Concurrency } from './concurrency.ts'

/** Returns the jobs after each round of runs of four nodes on two cores. */
function jobsAfterRounds({
  rounds = 4,
  coresPerRun = 0.1,
  otherCores = 0,
  overloadedFrom = 99,
  freeBytes = 2 ** 35,
}): number[] {
  const concurrency = new Concurrency(4, 1, 2)
  let reading = { atMs: 0, busyMs: 0, freeBytes }
  return Array.from({ length: rounds }, () => {
    const { jobs } = concurrency
    const ends = Array.from({ length: jobs }, () => concurrency.begin(reading))
    const busyMs = 60_000 * Math.min(2, jobs * coresPerRun + otherCores)
    reading = { atMs: reading.atMs + 60_000, busyMs: reading.busyMs + busyMs, freeBytes }
    for (const end of ends) end(reading, jobs >= overloadedFrom)
    return concurrency.jobs
  })
}

test.each<[string, Parameters<typeof jobsAfterRounds>[0], number[]]>([
  ['a light client gets three runs for each core', {}, [4, 6, 6, 6]],
  ['a heavier one gets as many as leave a quarter of the machine idle', { coresPerRun: 0.45 }, [3, 3, 3, 3]],
  ['other programs keep it at the usual number', { otherCores: 2 }, [2, 2, 2, 2]],
  ['so does a lack of memory', { freeBytes: 2 ** 31 }, [2, 2, 2, 2]],
  [
    'a number that overloaded the machine is tried again only after a while',
    { overloadedFrom: 4, rounds: 7 },
    [4, 3, 3, 3, 3, 4, 3],
  ],
  ['one run goes on even if it is too much', { overloadedFrom: 1 }, [1, 1, 1, 1]],
])('%s', (_, machine, jobs) => {
  expect(jobsAfterRounds(machine)).toEqual(jobs)
})
