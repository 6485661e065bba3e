// A running experiment *holds* its testnets: changes to their specs wait until the run is over.
import { experimentStatusSchema } from '../../api/cluster/status.ts'
import { withReadableStatus } from '../stored-document.ts'
import type { ExperimentHold } from '../testnet/world.ts'
import { GONE_WITHIN_MS } from './deadlines.ts'
import { isRunning } from './run.ts'
import type { StoredExperiment } from './stored-experiment.ts'

/** Returns the hold on the named testnet of the run; undefined for an experiment that does not run. */
export function holdBy(stored: StoredExperiment, name: string): ExperimentHold | undefined {
  if (stored.metadata.deletionTimestamp || !isRunning(stored)) return undefined
  const { plan } = withReadableStatus(stored, experimentStatusSchema).status ?? {}
  if (!plan?.testnet) return undefined
  const until = Date.parse(plan.endsBy) + GONE_WITHIN_MS
  return {
    experiment: stored.metadata.name,
    testnet: plan.others?.find(other => other.name === name) ?? plan.testnet,
    until,
  }
}
