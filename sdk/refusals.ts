// Refuses a command before it starts anything: if Trellis lacks a needed ability where the nodes run, if the plan of a
// run has a fatal warning (an *obstacle*), or if the name of a testnet is taken.

import { type Ability, refusalsOf } from '../api/abilities.ts'
import { InputError } from '../api/parsing/errors.ts'
import { testnetsIn } from '../api/testnet/several-testnets.ts'
import type { Testnet } from '../api/testnet/testnet.ts'
import { lacksOf, type WorldName } from '../testnet/experiments/abilities.ts'
import type { Driver } from './driver.ts'
import { InterruptedError, SeveralRefusals, UsageError } from './errors.ts'
import type { PlannedRun } from './experiment-plan.ts'
import { describeFailure } from './failure.ts'
import { runWarnings } from './model/run-warnings.ts'

/** Throws UsageError unless the testnet has the ability that a command or a flag needs. */
export function assertAble(need: Ability, testnet: Pick<Testnet, 'metadata' | 'spec'>, world: WorldName): void {
  const [refusal] = refusalsOf([need], lacksOf(testnet, world))
  if (refusal) throw new UsageError(`${testnet.metadata.name}: ${refusal.message}`, refusal.fix)
}

/** Throws a UsageError with all obstacles of the runs, if they have any. Each line begins with the prefix. */
export function assertRunnable(runs: readonly PlannedRun[], prefix = ''): void {
  const lines = runWarnings(runs)
    .filter(({ fatal }) => fatal)
    .map(({ runs, place, fault, text }) =>
      [place, runs.length > 0 && `run ${runs.join(', ')}`, fault, text].filter(Boolean).join(': '),
    )
  if (lines.length > 0)
    throw new UsageError(lines.map(line => prefix + line).join('\n'), 'see `trellis plan EXPERIMENT`')
}

/** Maps the inputs one after another. It goes on after an input is refused, and then throws all refusals together. */
export async function mapOrRefuseAll<T, R>(inputs: readonly T[], use: (input: T) => R | Promise<R>): Promise<R[]> {
  const results: R[] = []
  const refusals: Error[] = []
  for (const input of inputs) {
    try {
      results.push(await use(input))
    } catch (error) {
      if (error instanceof InterruptedError) throw error
      if (!(error instanceof InputError || error instanceof UsageError)) throw error
      refusals.push(error)
    }
  }
  if (refusals.length > 1) throw new SeveralRefusals(refusals, refusals.map(({ message }) => message).join('\n'))
  if (refusals[0]) throw refusals[0]
  return results
}

/**
 * Throws a UsageError if a testnet of the file already exists, because a temporary testnet would change and then delete
 * it.
 */
export async function assertFreeNames(
  driver: Pick<Driver, 'reports'>,
  testnet: Testnet,
  fixFor: (name: string) => string,
): Promise<void> {
  for (const { name } of testnetsIn(testnet).map(({ metadata }) => metadata)) {
    const exists = await driver.reports(name).then(
      () => true,
      error => (describeFailure(error).code === 'not-found' ? false : Promise.reject(error)),
    )
    if (exists) throw new UsageError(`testnet ${name} already exists`, fixFor(name))
  }
}
