// A running experiment *locks* the specs of its testnets: changes to them wait until the run is over.
import { experimentStatusSchema } from '../../api/cluster/status.ts'
import { withReadableStatus } from '../stored-document.ts'
import type { SpecLock } from '../testnet/world.ts'
import { GONE_WITHIN_MS } from './deadlines.ts'
import { isRunning } from './run.ts'
import type { StoredExperiment } from './stored-experiment.ts'

/** Returns the experiment's lock on the spec of the testnet `name`, or undefined if the experiment is not running. */
export function specLockOf(stored: StoredExperiment, name: string): SpecLock | undefined {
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
