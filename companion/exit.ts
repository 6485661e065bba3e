import type { Log } from '../node/observe/log.ts'
import type { ClientEnd } from './client-process.ts'

/** Ends this process because its client has ended: with 3 when it could not be started, otherwise with 1. */
export function exitWithClient(client: string, { wasRunning, reason }: ClientEnd, log: Log): never {
  log.error(wasRunning ? 'client ended' : 'cannot run', { error: `${client} ${reason}` })
  process.exit(wasRunning ? 1 : 3)
}
