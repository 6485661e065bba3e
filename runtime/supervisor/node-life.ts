// A *life* is one run of a node or of one of its programs, from a start to its end, as the node supervisor sees it.

import type { ChildProcess } from 'node:child_process'
import type { EventEmitter } from 'node:events'
import type { ClientReport, EndRequest, ProcessExit, stopSignals } from '../../api/observing/node-exit.ts'
import { freeze, thaw } from '../../foundation/process/freeze.ts'
import { sendSignal, sendToGroup } from '../../foundation/process/signals.ts'
import { required } from '../../foundation/required.ts'
import { clientReportFile } from './container.ts'

export interface LifeEnd {
  readonly at: number
  readonly code: number | null
  readonly signal: string | null
  /** Why it could not be started. */
  readonly failure?: string
  /** Present when the sidecar or the tracer has failed, and not the client. */
  readonly isDefect?: true
  readonly client?: ClientReport | undefined
}

export interface NodeLife {
  /** The process that stands for the node; null when none could be started. */
  readonly pid: number | null
  /** The processes from which all others of the node descend. */
  readonly roots: readonly number[]
  readonly ended: Promise<LifeEnd>
  /** Resolves after `ended`, when the output is complete. */
  readonly closed: Promise<unknown>
  /** The signal with which `terminate` asks for a shutdown. Default: SIGTERM. */
  readonly stopSignal?: (typeof stopSignals)[number] | undefined
  /** Returns the entry for its end. Without this, the node supervisor reads that from the node's log. */
  describe?(end: LifeEnd, request?: EndRequest): ProcessExit
  /** Begins a shutdown. */
  terminate(): void
  kill(): void
  /** Stops all threads, and resolves with the number of threads that are still running. */
  pause(isWanted: () => boolean): Promise<number>
  resume(): void
}

/** Resolves when the process has ended, or could not be started. */
export const endOfChild = (child: EventEmitter & Pick<ChildProcess, 'pid'>): Promise<LifeEnd> =>
  new Promise(resolve => {
    child.on(
      'error',
      error => child.pid ?? resolve({ at: Date.now(), code: null, signal: null, failure: error.message }),
    )
    child.once('exit', (code, signal) => resolve({ at: Date.now(), code, signal }))
  })

/** Returns the life of a node that is a program of ours. Its process must lead a new session. */
export function childLife(child: ChildProcess, dataDir: string): NodeLife {
  const { pid = null } = child
  const reported = clientReportFile(dataDir)
  reported.remove()
  // An execution client must not outlive its node.
  child.once('exit', () => pid !== null && sendSignal(-pid, 'SIGKILL'))
  const ended = endOfChild(child).then(end => ({ ...end, client: reported.read() }))
  return {
    pid,
    roots: pid === null ? [] : [pid],
    ended,
    closed: pid === null ? ended : new Promise(resolve => child.once('close', resolve)),
    terminate: () => child.kill('SIGTERM'),
    kill: () => pid && sendToGroup(pid, 'SIGKILL'),
    pause: isWanted => freeze(required(pid, 'the pid of the node'), isWanted),
    resume: () => pid && thaw(pid),
  }
}
