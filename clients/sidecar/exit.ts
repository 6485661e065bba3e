import type { ExitCause } from '../../api/node-exit.ts'
import type { Log } from '../../runtime/observe/log.ts'
import type { ClientEnd } from './client-process.ts'

/** Ends the node because its client has ended: with 3 when it could not be started, otherwise with 1. */
export function exitWithClient<T>(
  node: { exit(code: number): T },
  client: string,
  { wasRunning, reason, code = null }: ClientEnd,
  log: Log,
): T {
  const error = `${client} ${reason}${code === 0 ? ' (it must stay in the foreground)' : ''}`
  const exit: ExitCause = { code, reason }
  log.error(wasRunning ? 'client ended' : 'cannot run', { error, exit })
  return node.exit(wasRunning ? 1 : 3)
}
