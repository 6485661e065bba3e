// The last log line of a node with a client, from which its supervisor learns how the processes ended (api/node-exit.ts).
import type { ProcessExit } from '../../api/node-exit.ts'
import type { SidecarConfig } from '../../api/sidecar-config.ts'
import { ownTimeLapse, toTrueTime } from '../../foundation/time-lapse.ts'
import { truncated } from '../../foundation/truncated.ts'
import type { Log } from '../../runtime/observe/log.ts'
import type { ClientEnd } from './client-process.ts'

/** A line of the log that is too long loses its fields. */
const MAX_EXITS_BYTES = 3_000
/** With so much of each reason, the ends of all nine processes fit. */
const SHORT_REASON_CHARS = 160

type ExitingNode = Pick<SidecarConfig, 'client' | 'service'>

/** Ends the node because its client has ended: with 3 when it could not be started, otherwise with 1. */
export function exitWithClient<T>(
  node: { exit(code: number): T },
  config: ExitingNode,
  { wasRunning, others = [], at = Date.now(), code = null, ...end }: ClientEnd,
  log: Log,
): T {
  const error = `${config.service ? 'the service' : config.client.name} ${end.reason}${code === 0 ? ' (it must stay in the foreground)' : ''}`
  const exits = forSupervisor([{ at, code, ...end }, ...others])
  log.error(wasRunning ? 'client ended' : 'cannot run', { error, exits })
  return node.exit(wasRunning ? 1 : 3)
}

/** Logs how the processes of a client ended in a shutdown, whatever the level of the log. */
export function logShutdown(ended: readonly ProcessExit[], log: Log): void {
  if (ended.length === 0) return
  log.child({}, 'info').info('client stopped', { exits: forSupervisor(ended) })
}

function forSupervisor(ended: readonly ProcessExit[]): ProcessExit[] {
  const exits = ended.map(exit => ({ ...exit, at: toTrueTime(ownTimeLapse, exit.at) }))
  if (Buffer.byteLength(JSON.stringify(exits)) <= MAX_EXITS_BYTES) return exits
  return exits.map(({ output: _, ...exit }) => ({ ...exit, reason: truncated(exit.reason, SHORT_REASON_CHARS) }))
}
