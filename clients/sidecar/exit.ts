// Turns the end of a client into the end of its node.

import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import type { ClientReport } from '../../api/observing/node-exit.ts'
import type { Log } from '../../runtime/observe/log.ts'
import type { ClientEnd } from '../../runtime/supervisor/node-programs.ts'
import { EXIT_UNUSABLE } from '../../runtime/supervisor/restart-policy.ts'

/** Logs why the client has ended, and returns the node's exit code with the report for its supervisor. */
export function reportEnd(
  { client, service }: Pick<SidecarConfig, 'client' | 'service'>,
  { wasRunning, others = [], at = Date.now(), code = null, ...end }: ClientEnd,
  log: Log,
): [code: number, report: ClientReport] {
  const advice = code === 0 && !client.entrypoint?.mayFinish ? ' (it must stay in the foreground)' : ''
  const error = `${service ? 'the service' : client.name} ${end.reason}${advice}`
  log.error(wasRunning ? 'client ended' : 'cannot run', { error })
  return [wasRunning ? 1 : EXIT_UNUSABLE, { error, exits: [{ at, code, ...end }, ...others] }]
}
