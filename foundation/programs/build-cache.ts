// Finds the version of Go, and limits the time of the builds whose results are kept in the cache folder.
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'

/** Returns a version such as `go1.27.5`; null without Go. */
export async function goVersion(): Promise<string | null> {
  const answer = await promisify(execFile)('go', ['env', 'GOVERSION']).catch(() => null)
  return answer?.stdout.trim() ?? null
}

/**
 * Runs a build that kills its own processes after `maxMs`. If it fails after that time, the error names the limit
 * instead of their output.
 */
export async function withTimeLimit<T>(maxMs: number, build: () => PromiseLike<T>): Promise<T> {
  const began = performance.now()
  try {
    return await build()
  } catch (error) {
    if (performance.now() - began < maxMs) throw error
    const limit = `${Number((maxMs / 60_000).toFixed(2))} minutes`
    throw new Error(`it was stopped after ${limit}; run it again, and it continues from Go's cache`, { cause: error })
  }
}
