// Puts a supervisor above the node of a pod. The program of the node does that itself, so that an image can keep its entry point.
import { extname, join } from 'node:path'
import { ownNode } from '../../foundation/programs/own-node.ts'

export const SUPERVISOR_VARIABLE = 'TRELLIS_SUPERVISOR'

export interface SupervisorTerms {
  readonly port: number
  /** The time that the node's client may take to shut down; 0 without a client. */
  readonly stopTimeoutMs: number
  /** With true the node waits for the call `start`, so that the rules of its network are installed first. */
  readonly awaitsStart?: boolean
}

/** Returns the variable with which the program of a node starts below a supervisor. */
export const supervisorEnvironment = (terms: SupervisorTerms) => ({ [SUPERVISOR_VARIABLE]: JSON.stringify(terms) })

/** The supervisor mostly sleeps, so the compilers and a large young generation would only cost memory. */
const FLAGS = ['--max-semi-space-size=1', '--no-opt', '--no-maglev', '--no-sparkplug', '--v8-pool-size=1']

/** Replaces this process by a supervisor that starts the same program again, if the variable is set. It then does not return. */
export function becomeSupervisor(): void {
  if (process.env[SUPERVISOR_VARIABLE] === undefined) return
  const script = join(import.meta.dirname, `pod-main${extname(import.meta.filename)}`)
  const node = ownNode()
  process.execve!(node[0], [...node, ...FLAGS, script, ...process.execArgv, ...process.argv.slice(1)], process.env)
}
