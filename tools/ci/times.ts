// The stored times of the test files, and the budgets of the tiers. Only stored times are compared with a budget, so the
// result does not depend on the speed of the machine.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isInTier, repositoryRoot, type TestFile, type TierName } from './test-files.ts'

/** In seconds. */
export interface FileTimes {
  readonly cpu: number
  readonly wall: number
}
export type TimesByPath = Readonly<Record<string, FileTimes>>

declare module 'vitest' {
  interface TaskMeta {
    times?: FileTimes
  }
}

export const TIMES_FILE = 'test/times.json'

/** The most minutes that the stored times of a tier's files may add up to. They are about a tenth above the first measurement. */
const budgetMinutes: Readonly<Record<TierName, FileTimes>> = {
  everyday: { cpu: 4.5, wall: 12 },
  gate: { cpu: 24, wall: 75 },
  // Of these, 22 and 26 were added for emulated arm64 and the image of the command (ADR 128).
  full: { cpu: 100, wall: 246 },
}

export const readStoredTimes = (): TimesByPath => JSON.parse(readFileSync(join(repositoryRoot, TIMES_FILE), 'utf8'))

/** Returns the text of the stored file, with a line for each of the files that has times. */
export function formatTimes(files: readonly TestFile[], times: TimesByPath): string {
  const round = (seconds: number): number => Math.round(seconds * 10) / 10
  const lines = files.flatMap(({ path }) => {
    const own = times[path]
    return own ? `  "${path}": { "cpu": ${round(own.cpu)}, "wall": ${round(own.wall)} }` : []
  })
  return `{\n${lines.join(',\n')}\n}\n`
}

/** Returns the paths in the order in which to start them, so that no project ends with one long file on an idle machine. */
export function longestFirst(files: readonly TestFile[], times: TimesByPath): string[] {
  // A worker of the unit tests loads its modules again after a file of another project.
  const rank = ({ project }: TestFile): number => Number(project === 'unit')
  const wall = ({ path }: TestFile): number => times[path]?.wall ?? Number.MAX_SAFE_INTEGER
  return files.toSorted((a, b) => rank(a) - rank(b) || wall(b) - wall(a)).map(({ path }) => path)
}

/** Returns a line with the sums of the tier, and a sentence for each rule that its files break. */
export function checkBudget(tier: TierName, all: readonly TestFile[], times: TimesByPath) {
  const files = all.filter(file => isInTier(file, tier))
  const sums = (['cpu', 'wall'] as const).map(kind => {
    const minutes = files.reduce((sum, { path }) => sum + (times[path]?.[kind] ?? 0), 0) / 60
    const budget = budgetMinutes[tier][kind]
    return { isOver: minutes > budget, text: `${minutes.toFixed(1)} of ${budget} minutes of ${kind} time` }
  })
  const unmeasured = files.filter(({ path, project }) => project !== 'unit' && !times[path]).map(({ path }) => path)
  const problems = sums
    .filter(({ isOver }) => isOver)
    .map(({ text }) => `the ${tier} tier takes ${text}; make a test cheaper, or move one to a later tier`)
  if (unmeasured.length > 0)
    problems.push(`${TIMES_FILE} lacks files; run \`npm run test:changed -- --store-times ${unmeasured.join(' ')}\``)
  return { line: `stored times of the ${tier} tier: ${sums.map(({ text }) => text).join(', ')}`, problems }
}
