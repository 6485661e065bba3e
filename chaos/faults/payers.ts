// Names the accounts of the user from which a run spends, for its plan and its verdict. There is a text for each purpose.

import type { RunRecord } from '../journal/record.ts'
import { maySpend } from '../model/load.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import type { ExperimentFault } from '../model/values.ts'
import { faultTypeOf } from './table.ts'

/** Returns the payers that the files show. */
export function plannedPayers(faults: readonly ExperimentFault[], testnet: TestnetFacts): string[] {
  const { load } = testnet
  return withOtherPayers(maySpend(load) && !load.whyNoSending ? load.payers : undefined, faults, testnet)
}

/** Returns the payers of what the run has done. */
export function recordedPayers({ experiment, testnet, workload, starts = [] }: RunRecord): string[] {
  const begun = experiment.faults.filter(({ name }) => starts.some(({ fault }) => fault === name))
  // A wallet reports nobody if it only uses what the load between runs has taken.
  const ofWorkload =
    workload?.payers?.join(', ') ?? (workload?.sending && maySpend(testnet.load) ? testnet.load.payers : undefined)
  return withOtherPayers(ofWorkload, begun, testnet)
}

const withOtherPayers = (
  ofWorkload: string | undefined,
  faults: readonly ExperimentFault[],
  testnet: TestnetFacts,
): string[] => [
  ...(ofWorkload ? [`${ofWorkload}, for the workload`] : []),
  ...(testnet.load.bridgePayers ?? []),
  ...faults.flatMap(({ action }) => faultTypeOf(action).payers?.(action, testnet) ?? []),
]
