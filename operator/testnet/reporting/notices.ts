// Kubernetes events for changes of a Testnet's conditions, one for each change. Pure.
import { type Condition, type TestnetCondition, testnetConditions } from '../../../api/cluster/conditions.ts'
import type { TestnetStatus } from '../../../api/cluster/status.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { EXPERIMENT_RUNNING } from '../planning/locked-specs.ts'
import type { Notice } from '../world.ts'

/** These reasons are part of every start and every change, so they are not worth a warning. */
const ordinary: ReadonlySet<string> = new Set(['Starting', 'RollingOut', 'Suspended', EXPERIMENT_RUNNING])
/** A change of one of these conditions becomes an event. */
const reportedConditions: readonly TestnetCondition[] = ['Provisioned', 'Converged', 'Finalizing']

/**
 * Returns the events for the change from one status to the next. `joinedAfterGenesis` names the nodes that the genesis
 * does not contain.
 */
export function transitions(
  before: TestnetStatus | undefined,
  after: TestnetStatus,
  joinedAfterGenesis: readonly string[],
): Notice[] {
  const changes = reportedConditions.flatMap(type =>
    noticesForChange(conditionIn(before, type), conditionIn(after, type)),
  )
  const isNews = before?.observedGeneration !== after.observedGeneration && joinedAfterGenesis.length > 0
  return isNews
    ? [...changes, { type: 'Warning', reason: 'AfterGenesis', note: afterGenesis(joinedAfterGenesis) }]
    : changes
}

/** Returns the warning about nodes that were added to the Testnet after its genesis was made. */
export const afterGenesis = (joinedAfterGenesis: readonly string[]): string =>
  `not in the genesis: ${listed(joinedAfterGenesis)}. Such validators have no weight and produce no blocks; such load nodes have no funds`

const conditionIn = (status: TestnetStatus | undefined, type: TestnetCondition): Condition | undefined =>
  status?.conditions?.find(condition => condition.type === type)

function noticesForChange(before: Condition | undefined, after: Condition | undefined): Notice[] {
  if (!after || (before?.status === after.status && before.reason === after.reason)) return []
  const { type, status, reason, message } = after
  if (status === 'True') return before?.status === 'True' ? [] : [{ type: 'Normal', reason: type, note: message }]
  // The conditions after `Provisioned` are false in every start, so only a change from true gets an event.
  if (type !== testnetConditions[0]) return before?.status === 'True' && reason !== 'Suspended' ? [warning(after)] : []
  return [ordinary.has(reason) ? { type: 'Normal', reason, note: message } : warning(after)]
}

const warning = ({ reason, message }: Condition): Notice => ({ type: 'Warning', reason, note: message })
