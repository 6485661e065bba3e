// Kills, pauses and restarts the node's own process on request (requests.ts), with the processes that it started.
import { type ChildProcess, spawn } from 'node:child_process'
import type { Server, Socket } from 'node:net'
import { extname, join } from 'node:path'
import { ownNode } from '../../foundation/own-node.ts'
import { sendToGroup } from '../../foundation/signals.ts'
import { exemptFromFaults, groupLeader } from '../host/native.ts'
import { HttpError } from '../http/errors.ts'
import type { FromPauseChild, ToPauseChild } from './pause-protocol.ts'
import { type LifecycleActions, noAction } from './requests.ts'
import { endStandby, requestStandby } from './standby-file.ts'

/** The child is small: even a busy machine starts it within this time. */
const READY_WITHIN_MS = 5_000

export interface OwnProcessOptions {
  readonly dataDir: string
  readonly adminToken: string | undefined
  /** The listening servers of the two ports. */
  readonly servers: () => { readonly public: Server; readonly admin: Server }
}

/** The script beside this file: a bundle in a release, else the source. */
const childScript = (): string => join(import.meta.dirname, `pause-child${extname(import.meta.filename)}`)

export function ownProcess({ dataDir, adminToken, servers }: OwnProcessOptions): LifecycleActions {
  let child: ChildProcess | undefined
  return {
    state: () => ({ state: 'running' }),
    pid: groupLeader,
    kill: async (until, wipe, loss) => {
      if (loss !== undefined)
        throw new HttpError('refused', 'the files of a running node cannot be changed; pause it first')
      await requestStandby(dataDir, until, wipe)
      return { pid: groupLeader, afterwards: () => sendToGroup(groupLeader, 'SIGKILL') }
    },
    revive: async () => {
      await endStandby(dataDir)
      return noAction
    },
    pause: async until => {
      // This child is about to stop the process.
      if (child) throw new HttpError('busy', 'a pause is beginning or ending; try again')
      const [program, ...args] = ownNode()
      // In a group of its own, which the pause does not stop.
      const started = spawn(program, [...args, childScript()], {
        detached: true,
        env: { ...process.env, ...exemptFromFaults },
        stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      })
      child = started
      started.once('exit', () => {
        if (child === started) child = undefined
      })
      const { public: open, admin } = servers()
      const send = (message: ToPauseChild, handle?: Server | Socket) => started.send(message, handle, () => {})
      try {
        send({ kind: 'begin', parent: groupLeader, until, dataDir, adminToken })
        await untilReady(started)
      } catch (error) {
        started.kill('SIGKILL')
        throw error
      }
      return {
        handOver: connection => {
          send({ kind: 'public' }, open)
          send({ kind: 'admin' }, admin)
          send({ kind: 'stop' }, connection)
        },
      }
    },
    resume: async () => noAction,
    restart: async () => ({ pid: groupLeader, afterwards: () => process.kill(groupLeader, 'SIGTERM') }),
  }
}

async function untilReady(child: ChildProcess): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const timer = setTimeout(
    () => reject(new Error('the child process that pauses this node did not start')),
    READY_WITHIN_MS,
  )
  child.once('message', (message: FromPauseChild) => message.kind === 'ready' && resolve())
  child.once('error', reject)
  child.once('exit', code => reject(new Error(`the child process that pauses this node ended with code ${code}`)))
  await promise.finally(() => clearTimeout(timer))
}
