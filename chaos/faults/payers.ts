// Names the user's accounts from which a run spends, for its plan and its verdict. Each purpose, such as the workload
// or a bridge, gets one text.

import type { RouteRecord, RunRecord } from '../journal/record.ts'
import { maySpend } from '../model/load.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import type { ExperimentFault } from '../model/values.ts'
import { faultTypeOf } from './table.ts'

/** Returns the payers that the files show. */
export function plannedPayers(faults: readonly ExperimentFault[], testnet: TestnetFacts): string[] {
  const { load } = testnet
  const ofWorkload = maySpend(load) && !load.whyNoSending ? load.payers : undefined
  return [...forWorkload(ofWorkload), ...(load.bridgePayers ?? []), ...forFaults(faults, testnet)]
}

/** Returns the payers of what the run has done on one chain. `routes` are those of the whole run. */
export function recordedPayers(record: RunRecord, routes: readonly RouteRecord[]): string[] {
  const { experiment, testnet, workload, starts = [] } = record
  const begun = experiment.faults.filter(({ name }) => starts.some(({ fault }) => fault === name))
  const ofBridges = routes
    .filter(({ from }) => from === testnet.name)
    .flatMap(({ bridge, sends }) => sends.flatMap(({ payer }) => (payer ? `${payer}, for the bridge ${bridge}` : [])))
  return [...forWorkload(workload?.payers?.join(', ')), ...new Set(ofBridges), ...forFaults(begun, testnet)]
}

const forWorkload = (payers: string | undefined): string[] => (payers ? [`${payers}, for the workload`] : [])

const forFaults = (faults: readonly ExperimentFault[], testnet: TestnetFacts): string[] => [
  ...new Set(faults.flatMap(({ action }) => faultTypeOf(action).payers?.(action, testnet) ?? [])),
]
