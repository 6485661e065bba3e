// A thread that verifies signatures. It runs only while it is needed, because it takes about 10 MiB.

import { availableParallelism } from 'node:os'
import { extname, join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { required } from '../../foundation/required.ts'
import type { SignatureJob } from '../chain/types.ts'

/** With more threads, execution on the main thread limits an import. */
const MAX_THREADS = 3
const IDLE_MS = 5_000

/**
 * Keys, messages and signatures in one array. Posting the jobs themselves would copy the whole block that each is a
 * view of.
 */
export interface PackedJobs {
  readonly bytes: Uint8Array
  /** Each job has three lengths: of its key, its message and its signature. */
  readonly lengths: readonly number[]
}

function packJobs(jobs: readonly SignatureJob[]): PackedJobs {
  const parts = jobs.flatMap(({ publicKey, message, signature }) => [publicKey, message, signature])
  return { bytes: new Uint8Array(Buffer.concat(parts)), lengths: parts.map(part => part.length) }
}

export function unpackJobs({ bytes, lengths }: PackedJobs): SignatureJob[] {
  let index = 0
  let end = 0
  const next = (): Uint8Array => {
    const start = end
    end += required(lengths[index++], 'the length of a packed part')
    return bytes.subarray(start, end)
  }
  return Array.from({ length: lengths.length / 3 }, () => ({ publicKey: next(), message: next(), signature: next() }))
}

export class SignatureThread {
  readonly #answers: ((isValid: boolean) => void)[] = []
  #worker: Worker | undefined
  #idle: NodeJS.Timeout | undefined

  /** Calls of `verify` that have no answer yet. */
  get pending(): number {
    return this.#answers.length
  }

  get isRunning(): boolean {
    return this.#worker !== undefined
  }

  /** True when every signature is valid. An error of the thread is a defect, and ends the process. */
  verify(jobs: readonly SignatureJob[]): Promise<boolean> {
    clearTimeout(this.#idle)
    this.#worker ??= this.#start()
    this.#worker.ref()
    this.#worker.postMessage(packJobs(jobs))
    return new Promise(resolve => this.#answers.push(resolve))
  }

  #start(): Worker {
    const worker = new Worker(join(import.meta.dirname, `signature-worker${extname(import.meta.filename)}`))
    return worker.on('message', (isValid: boolean) => {
      this.#answers.shift()?.(isValid)
      if (this.pending > 0) return
      worker.unref()
      this.#idle = setTimeout(() => {
        this.#worker = undefined
        void worker.terminate()
      }, IDLE_MS).unref()
    })
  }
}

/** Creates one thread for each core other than that of the main thread, up to MAX_THREADS. */
export const signatureThreads = (): SignatureThread[] =>
  Array.from({ length: Math.min(MAX_THREADS, availableParallelism() - 1) }, () => new SignatureThread())
