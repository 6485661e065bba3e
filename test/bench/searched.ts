// Runs one search for a benchmark, and measures the time until its first find.
import { writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { SearchReport } from '../../api/results/search.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'
import type { BenchOptions } from './row.ts'

export interface Searched {
  readonly report: SearchReport
  /** This is the time until the first find was reported, or undefined if there was none. */
  readonly foundAfterSeconds: number | undefined
  /** These are the numbers of faults in the finds, if the search had time to shrink them. */
  readonly sizes: readonly number[]
}

/** Calls `use` with a file that has this testnet. */
export async function withFile<T>(testnet: string, use: (file: string) => Promise<T>): Promise<T> {
  const { root: folder, remove } = temporaryRoot()
  const file = join(folder, 'net.yaml')
  writeFileSync(file, testnet)
  return await use(file).finally(remove)
}

interface SearchTerms {
  readonly launcher?: string | undefined
  /** The folder of the search. Default: one below FOUND, or else one that is removed. */
  readonly out?: string
  /** The search is stopped so long after its first find. */
  readonly shrinkMs?: number | undefined
  /** The search is stopped when this returns true for a line of its progress. */
  readonly isEnough?: (line: string) => boolean
}

/** Runs `trellis explore` with `name` as its seed. */
export async function search(
  name: string,
  args: readonly string[],
  { say }: BenchOptions,
  {
    launcher,
    out = process.env.FOUND ? resolve(process.env.FOUND, name) : 'found',
    shrinkMs,
    isEnough,
  }: SearchTerms = {},
): Promise<Searched> {
  const cli = commandLine(realNodes, launcher)
  const began = performance.now()
  let foundAfterSeconds: number | undefined
  try {
    const { child, ended } = cli.start(['explore', ...args, '--seed', name, '--out', out, '-o', 'json'])
    child.stderr!.on('data', text => {
      if (isEnough && !child.killed && String(text).split('\n').some(isEnough)) child.kill('SIGINT')
      if (foundAfterSeconds !== undefined || !/^found /m.test(String(text))) return
      foundAfterSeconds = (performance.now() - began) / 1_000
      if (shrinkMs !== undefined) setTimeout(() => child.kill('SIGINT'), shrinkMs).unref()
    })
    const { stdout, stderr } = await ended
    if (stdout === '') throw new Error(`${name}: no report:\n${stderr}`)
    const report = JSON.parse(stdout) as SearchReport
    say(
      `${name}, ${Math.round(foundAfterSeconds ?? report.seconds)} s: ${report.reason}${report.finds.map(({ finding, faults }) => `; ${finding}: ${faults.join(' | ')}`).join('')}`,
    )
    const sizes = shrinkMs === 0 ? [] : report.finds.map(({ faults }) => faults.length)
    return { report, foundAfterSeconds, sizes }
  } finally {
    await cli.remove()
  }
}
