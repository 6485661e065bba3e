// Formats the table of the slowest test files, which each tier prints at its end.

/** The CPU time and the wall time of one test file, in seconds. */
export interface FileTimes {
  readonly cpu: number
  readonly wall: number
}

declare module 'vitest' {
  interface TaskMeta {
    times?: FileTimes
  }
}

/** The table lists this many files, so that it fits on one screen with the rest of the summary. */
const SHOWN_FILES = 15

const inMinutes = (seconds: number): string => `${(seconds / 60).toFixed(1)} minutes`
const column = (seconds: number): string => `${Math.round(seconds)} s`.padStart(7)

/** Returns a table of the slowest files, and a line with the time of the whole run. `files` has the times by path. */
export function describeTimes(elapsedSeconds: number, files: ReadonlyMap<string, FileTimes>): string {
  const slowest = [...files].sort(([, a], [, b]) => b.wall - a.wall).slice(0, SHOWN_FILES)
  const cpuSeconds = files.values().reduce((sum, { cpu }) => sum + cpu, 0)
  return [
    '   wall     CPU  slowest files',
    ...slowest.map(([path, { wall, cpu }]) => `${column(wall)} ${column(cpu)}  ${path}`),
    `the run took ${inMinutes(elapsedSeconds)}, and its test files used ${inMinutes(cpuSeconds)} of CPU time`,
  ].join('\n')
}
