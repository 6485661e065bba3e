// Counts trials and prints a summary.
import type { Result } from '../../api/results/verdict.ts'
import { disagrees, type Trial } from './trial.ts'

/** Disagreements shown for each kind; others are only counted. */
const MAX_SHOWN = 10
const MAX_REASONS = 40
const MAX_REASON_CHARS = 110

interface Counts {
  trials: number
  /** Disagreements by the result of the verdict. */
  readonly wrong: Record<Result, number>
}

export class TrialCounts {
  readonly #kinds = new Map<string, Counts>()
  readonly #shown: Trial[] = []
  /** Inconclusive runs by kind and reason. */
  readonly #reasons = new Map<string, number>()

  add(trial: Trial): void {
    const { kind, result, reason } = trial
    const counts = this.#kinds.get(kind) ?? { trials: 0, wrong: { passed: 0, failed: 0, inconclusive: 0 } }
    this.#kinds.set(kind, counts)
    counts.trials++
    if (result === 'inconclusive') {
      const key = `${kind}: ${withoutNames(reason)}`
      this.#reasons.set(key, (this.#reasons.get(key) ?? 0) + 1)
    }
    if (!disagrees(trial)) return
    counts.wrong[result]++
    if (total(counts) <= MAX_SHOWN) this.#shown.push(trial)
  }

  get disagreements(): number {
    return [...this.#kinds.values()].reduce((sum, counts) => sum + total(counts), 0)
  }

  lines(): string[] {
    const kinds = [...this.#kinds].sort(([a], [b]) => (a < b ? -1 : 1))
    const trials = kinds.reduce((sum, [, counts]) => sum + counts.trials, 0)
    const reasons = [...this.#reasons].sort(([, a], [, b]) => b - a)
    return [
      ...this.#shown.sort((a, b) => (a.kind < b.kind ? -1 : a.kind > b.kind ? 1 : a.seed - b.seed)).flatMap(explained),
      '',
      `${'kind'.padEnd(24)}  runs  wrongly passed  wrongly failed  wrongly inconclusive`,
      ...kinds.map(([kind, { trials, wrong }]) =>
        [kind.padEnd(24), `${trials}`.padStart(5), ...cells(wrong, trials)].join(' '),
      ),
      '',
      'Inconclusive runs by kind and reason:',
      ...reasons.slice(0, MAX_REASONS).map(([reason, count]) => `${percent(count, trials).padStart(7)} ${reason}`),
      '',
      `${trials} runs, ${this.disagreements} disagreements (${percent(this.disagreements, trials)})`,
    ]
  }
}

const total = ({ wrong }: Counts): number => wrong.passed + wrong.failed + wrong.inconclusive
const percent = (part: number, whole: number): string => `${((100 * part) / Math.max(1, whole)).toFixed(2)} %`
const cells = ({ passed, failed, inconclusive }: Counts['wrong'], trials: number): string[] =>
  [passed, failed, inconclusive].map((count, index) =>
    `${count} (${percent(count, trials)})`.padStart([15, 15, 21][index]!),
  )

export const explained = ({ seed, kind, chain, allowed, why, result, reason }: Trial): string[] => [
  `seed ${seed}, ${kind} on ${chain}: ${result}, but ${allowed.join(' or ')}`,
  `    truth: ${why}`,
  `    judge: ${reason}`,
]

/** The reason without names and numbers, which differ between runs. */
const withoutNames = (reason: string): string =>
  reason
    .replace(/\b[a-z]+-\d+\b/g, 'NODE')
    .replace(/NODE(, NODE)+/g, 'NODES')
    .replace(/\d+(\.\d+)?/g, '#')
    .slice(0, MAX_REASON_CHARS)
