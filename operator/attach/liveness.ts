// Finds how long the container of a selected pod can be frozen before its liveness probe has it restarted. Pure.
import type { FreezeLimit } from '../../api/cluster/pod-members.ts'
import type { Pod } from '../runtime/resource.ts'

/** This margin allows for the time that freezing and thawing take. */
const MARGIN_SECONDS = 1
/** These programs look only at files or at the list of processes, so a freeze changes nothing for them. */
const PASSIVE_COMMAND = /^(\S*sh -c )?(\S*\/)?(true|test|cat|ls|stat|pgrep|pidof)( [^;&|`$\n]*)?$/

/**
 * Returns how long and how often the container can be frozen without failing its liveness probe, or undefined if there
 * is no limit.
 */
export function findFreezeLimit({ spec }: Pod, container: string | undefined): FreezeLimit | undefined {
  const probe = spec?.containers.find(({ name }) => name === container)?.livenessProbe
  // The kernel accepts connections for a frozen process.
  if (!probe || probe.tcpSocket) return undefined
  if (PASSIVE_COMMAND.test(probe.exec?.command?.join(' ') ?? '')) return undefined
  const { failureThreshold = 3, periodSeconds = 10, timeoutSeconds = 1 } = probe
  // The first attempt may begin together with the freeze, and no attempt begins before the previous one has ended.
  const lastAttemptAt = (failureThreshold - 1) * Math.max(periodSeconds, timeoutSeconds)
  // Only a successful attempt resets the count of failures, so the gap between two freezes must contain one.
  const gapSeconds = (failureThreshold > 1 ? periodSeconds : 0) + MARGIN_SECONDS
  return { maxSeconds: lastAttemptAt + timeoutSeconds - MARGIN_SECONDS, gapSeconds }
}
