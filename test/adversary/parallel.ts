// Runs the trials of many seeds on all processors.
import { once } from 'node:events'
import { availableParallelism } from 'node:os'
import { isMainThread, parentPort, Worker } from 'node:worker_threads'
import type { ChainKind } from './chains.ts'
import { kindOf, type Trial, type TrialKind, trial } from './trial.ts'

/** A worker gets this many seeds at a time. */
const SLICE = 200

interface SeedRange {
  readonly from: number
  readonly count: number
  readonly only?: TrialKind | undefined
  readonly chain?: ChainKind | undefined
}

/** Calls `onTrial` for each seed of the range, in no particular order. */
export async function runSeeds(range: SeedRange, onTrial: (trial: Trial) => void): Promise<void> {
  const end = range.from + range.count
  let next = range.from
  const work = async (): Promise<void> => {
    // Simulated runs make many objects that live as long as a run.
    const worker = new Worker(new URL(import.meta.url), { resourceLimits: { maxYoungGenerationSizeMb: 64 } })
    try {
      while (next < end) {
        worker.postMessage({ ...range, from: next, count: Math.min(SLICE, end - next) })
        next += SLICE
        const [trials] = (await once(worker, 'message')) as [Trial[]]
        for (const each of trials) onTrial(each)
      }
    } finally {
      await worker.terminate()
    }
  }
  await Promise.all(Array.from({ length: availableParallelism() }, work))
}

if (!isMainThread)
  parentPort!.on('message', ({ from, count, only, chain }: SeedRange) => {
    const trials: Trial[] = []
    for (let seed = from; seed < from + count; seed++) trials.push(trial(seed, only ?? kindOf(seed), chain))
    parentPort!.postMessage(trials)
  })
