// Makes a node supervisor the first process of a pod or a container. The node's own program does that by replacing
// itself, so that its image can keep its entrypoint.

import { extname, join } from 'node:path'
import { ownNode } from '../../foundation/programs/own-node.ts'
import { required } from '../../foundation/required.ts'

export const SUPERVISOR_VARIABLE = 'TRELLIS_SUPERVISOR'

export interface NodeSupervisorTerms {
  readonly port: number
  /** The time that the node's client may take to shut down; 0 without a client. */
  readonly stopTimeoutMs: number
  /** If true, the node waits for the call `start`, so that its link rules can be installed first. */
  readonly awaitsStart?: boolean
}

/** Returns the variable with which the program of a node starts below a node supervisor. */
export const supervisorEnvironment = (terms: NodeSupervisorTerms) => ({ [SUPERVISOR_VARIABLE]: JSON.stringify(terms) })

/** The node supervisor mostly sleeps, so the compilers and a large young generation would only cost memory. */
const FLAGS = ['--max-semi-space-size=1', '--no-opt', '--no-maglev', '--no-sparkplug', '--v8-pool-size=1']

/**
 * Replaces this process by a node supervisor that starts the same program again, if the variable is set. It then does
 * not return.
 */
export function becomeSupervisor(): void {
  if (process.env[SUPERVISOR_VARIABLE] === undefined) return
  const script = join(import.meta.dirname, `pod-main${extname(import.meta.filename)}`)
  const node = ownNode()
  required(process.execve, 'process.execve')(
    node[0],
    [...node, ...FLAGS, script, ...process.execArgv, ...process.argv.slice(1)],
    process.env,
  )
}
