import { timeoutsOf, USUAL_COMMAND_TIMEOUT_MS, USUAL_START_TIMEOUT_MS } from '../../api/client/exec.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { type ProcessGroup, processGroupsOf } from '../../testnet/services.ts'

/** The extra time in which a sidecar starts, and reports why its client did not. */
const REPORT_MS = 5_000

/**
 * Returns how long the nodes of a testnet may take to become ready. The time grows with their number, because they
 * share the machine's cores.
 */
export function readyTimeoutMs({ spec }: Pick<Testnet, 'spec'>): number {
  const groups = processGroupsOf(spec)
  const startMs = ({ client }: ProcessGroup): number => {
    const { prepare = [], processes = [] } = client?.exec ?? {}
    const { startTimeoutMs, commandTimeoutMs = USUAL_COMMAND_TIMEOUT_MS } = timeoutsOf(client?.exec)
    return prepare.length * commandTimeoutMs + (1 + processes.filter(({ listens }) => listens).length) * startTimeoutMs
  }
  return (
    Math.max(USUAL_START_TIMEOUT_MS, ...spec.groups.map(startMs)) +
    // Services start after their nodes.
    Math.max(0, ...groups.filter(({ service }) => service).map(startMs)) +
    REPORT_MS +
    1_000 * groups.reduce((sum, { count }) => sum + count, 0)
  )
}
