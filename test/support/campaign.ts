// A campaign is a test that repeats with many random seeds. An ordinary test run uses a few of them, and
// TRELLIS_CAMPAIGN=full uses all. A failure names its seed, and TRELLIS_SEED=<seed> runs only that one.
import { seededRng, shuffled } from '../../foundation/math/random.ts'

const { TRELLIS_CAMPAIGN, TRELLIS_SEED } = process.env
export const isFull = TRELLIS_CAMPAIGN === 'full'

/** Returns the seeds `<name>-0`, `<name>-1` and so on: `many` in a full campaign, and otherwise `few`. */
export function seeds(name: string, few: number, many: number): string[] {
  if (TRELLIS_SEED) return TRELLIS_SEED.startsWith(`${name}-`) ? [TRELLIS_SEED] : []
  return Array.from({ length: isFull ? many : few }, (_, index) => `${name}-${index}`)
}

/** Returns `few` of the cases, drawn by the seed, or all of them in a full campaign. */
export const sample = <T>(cases: readonly T[], few: number, seed: string): T[] =>
  isFull ? [...cases] : shuffled([...cases], seededRng(seed)).slice(0, few)

/** Runs all cases, at most `atOnce` at a time. @throws the first failure, when all have ended */
export async function side<T>(atOnce: number, cases: readonly T[], run: (one: T) => Promise<void>): Promise<void> {
  const queue = cases[Symbol.iterator]()
  const errors: unknown[] = []
  const worker = async () => {
    for (const one of queue)
      await run(one).catch(error =>
        errors.push(new Error(`${JSON.stringify(one)}: ${error.message}`, { cause: error })),
      )
  }
  await Promise.all(Array.from({ length: atOnce }, worker))
  if (errors.length > 0) throw errors[0]
}
