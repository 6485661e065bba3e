// Finds how long the container of a selected pod can be frozen before its liveness probe has it restarted. Pure.
import type { FreezeLimit } from '../../api/cluster/pod-members.ts'
import type { Pod } from '../runtime/resource.ts'

/** Freezing and thawing take some time too. */
const MARGIN_SECONDS = 1
/** These programs look only at files or at the list of processes, so a freeze changes nothing for them. */
const PASSIVE_COMMAND = /^(\S*sh -c )?(\S*\/)?(true|test|cat|ls|stat|pgrep|pidof)( [^;&|`$\n]*)?$/

/** Returns the freezes that the container's liveness probe is sure to allow, or undefined if it allows any. */
export function findFreezeLimit({ spec }: Pod, container: string | undefined): FreezeLimit | undefined {
  const probe = spec?.containers.find(({ name }) => name === container)?.livenessProbe
  // The kernel accepts connections for a frozen process.
  if (!probe || probe.tcpSocket) return undefined
  if (PASSIVE_COMMAND.test(probe.exec?.command?.join(' ') ?? '')) return undefined
  const { failureThreshold = 3, periodSeconds = 10, timeoutSeconds = 1 } = probe
  // The first attempt may begin together with the freeze, and none begins before the last has ended.
  const lastAttemptAt = (failureThreshold - 1) * Math.max(periodSeconds, timeoutSeconds)
  // Only an attempt that succeeds resets the count of failures, and a shorter gap may have no attempt.
  const gapSeconds = (failureThreshold > 1 ? periodSeconds : 0) + MARGIN_SECONDS
  return { maxSeconds: lastAttemptAt + timeoutSeconds - MARGIN_SECONDS, gapSeconds }
}
