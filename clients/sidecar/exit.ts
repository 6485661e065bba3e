// The last log line of a node with a client, from which its supervisor learns how the processes ended (api/node-exit.ts).
import { writeFileSync } from 'node:fs'
import type { ProcessExit } from '../../api/node-exit.ts'
import type { SidecarConfig } from '../../api/sidecar-config.ts'
import { ownTimeLapse, toTrueTime } from '../../foundation/time-lapse.ts'
import { truncated } from '../../foundation/truncated.ts'
import { Log } from '../../runtime/observe/log.ts'
import type { ClientEnd } from './client-process.ts'

/** A kubelet copies up to 4,096 bytes of this file into the status of the pod. */
const TERMINATION_LOG = '/dev/termination-log'
const MAX_EXITS_BYTES = 3_000
/** With so much of each reason, the ends of all nine processes fit. */
const SHORT_REASON_CHARS = 160

type ExitingNode = Pick<SidecarConfig, 'client' | 'service'> & { readonly listen: { readonly host: string } }

/** Ends the node because its client has ended: with 3 when it could not be started, otherwise with 1. */
export function exitWithClient<T>(
  node: { exit(code: number): T },
  config: ExitingNode,
  { wasRunning, others = [], at = Date.now(), code = null, ...end }: ClientEnd,
  log: Log,
): T {
  const error = `${config.service ? 'the service' : config.client.name} ${end.reason}${code === 0 ? ' (it must stay in the foreground)' : ''}`
  const exits = forSupervisor([{ at, code, ...end }, ...others])
  for (const each of logsOf(config, log)) each.error(wasRunning ? 'client ended' : 'cannot run', { error, exits })
  return node.exit(wasRunning ? 1 : 3)
}

/** Logs how the processes of a client ended in a shutdown, whatever the level of the log. */
export function logShutdown(config: ExitingNode, ended: readonly ProcessExit[], log: Log): void {
  if (ended.length === 0) return
  for (const each of logsOf(config, log.child({}, 'info'))) each.info('client stopped', { exits: forSupervisor(ended) })
}

function forSupervisor(ended: readonly ProcessExit[]): ProcessExit[] {
  const exits = ended.map(exit => ({ ...exit, at: toTrueTime(ownTimeLapse, exit.at) }))
  if (Buffer.byteLength(JSON.stringify(exits)) <= MAX_EXITS_BYTES) return exits
  return exits.map(({ output: _, ...exit }) => ({ ...exit, reason: truncated(exit.reason, SHORT_REASON_CHARS) }))
}

/** Only in a pod does a node listen on all addresses. */
const logsOf = ({ listen }: ExitingNode, log: Log): Log[] =>
  listen.host === '0.0.0.0' ? [log, new Log({ write: writeTerminationLog })] : [log]

function writeTerminationLog(line: string): void {
  try {
    writeFileSync(TERMINATION_LOG, line, { flag: 'r+' })
  } catch {
    // After an error the kubelet quotes the end of the log instead.
  }
}
