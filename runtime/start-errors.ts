// Recognises errors of the configuration and of the machine. They end the node with exit code 3 and one sentence
// instead of a stack trace.
import { CannotRunError } from '../foundation/cannot-run-error.ts'
import type { Log } from './observe/log.ts'

const reasons: Readonly<Record<string, string>> = {
  EADDRINUSE: 'the address is in use by another process; stop that one or configure another port',
  EADDRNOTAVAIL: 'this machine does not have that address; configure another listen.host',
  EACCES: 'this process may not use it; configure a port above 1023',
}
/** Node's message, alone or in libp2p's list of the addresses it could not listen on. */
const listenFailure = /listen (EADDRINUSE|EADDRNOTAVAIL|EACCES): .*?(\S+:\d+)/

/** Returns the sentence to print for the error, or undefined if the error is a defect of Trellis. */
export function startProblem(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined
  if (error instanceof CannotRunError) return error.message
  const [, code = '', address] = listenFailure.exec(error.message) ?? []
  return reasons[code] && `cannot listen on ${address}: ${reasons[code]}`
}

/** Logs the error that ends a node, and returns the node's exit code. */
export function logFailure(error: unknown, log: Log): number {
  const problem = startProblem(error)
  if (problem !== undefined) log.error('cannot run', { error: problem })
  else log.error('defect', { error: error instanceof Error ? (error.stack ?? error.message) : String(error) })
  return problem === undefined ? 1 : 3
}
