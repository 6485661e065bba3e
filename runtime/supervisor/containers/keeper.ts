// The *keeper* is the only program of Trellis in the container of a process that has its own image: `keeper.js SOCKET`.
// It starts the programs that the sidecar requests. It outlives them, so that no fault ends the container.

import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { constants } from 'node:os'
import { processTree } from '../../../foundation/process/process-usage.ts'
import { sendSignal } from '../../../foundation/process/signals.ts'
import { required } from '../../../foundation/required.ts'
import { socketChannel } from '../../../foundation/rpc/channels.ts'
import { connectRpc } from '../../../foundation/rpc/connection.ts'
import { type ChildOptions, type NodeChild, spawnChild } from '../../node-child.ts'
import type { IndirectChild } from '../indirect-child.ts'

/** A node runs a few commands beside its process. */
const MAX_PROGRAMS = 64

/**
 * Each connection is for one program, which is killed when the connection closes. Bytes are in base64, and `null` ends
 * their stream.
 */
export interface KeeperCalls {
  /** `unset` names the variables to remove from the keeper's environment. */
  start(command: readonly string[], options: ChildOptions, unset: readonly string[]): Promise<void>
  kill(signal: NodeJS.Signals): void
  input(bytes: string | null): void
}

export interface KeeperReports extends Pick<IndirectChild, 'started' | 'ended'> {
  output(stream: 'stdout' | 'stderr', bytes: string | null): void
}

function serve(socket: Socket): void {
  let child: NodeChild | undefined
  const { call, notify, closed } = connectRpc<KeeperReports>(socketChannel(socket), {
    async start(command, options, unset) {
      const env = { ...options.env, ...Object.fromEntries(unset.map(name => [name, undefined])) }
      // The program gets its own process group, so that its children end with it.
      child = spawnChild(command, { ...options, env, detached: true })
      child.stdin?.on('error', () => {})
      await once(child, 'spawn')
      notify('started', required(child.pid, 'the pid of the program'))
      child.once('exit', (code, signal: NodeJS.Signals) =>
        notify('ended', signal ? constants.signals[signal] : required(code, 'the exit code') << 8),
      )
      for (const stream of ['stdout', 'stderr'] as const) passOn(stream).catch(() => {})
    },
    kill: signal => child?.kill(signal),
    input: bytes => void (bytes === null ? child?.stdin?.end() : child?.stdin?.write(bytes, 'base64')),
  } satisfies KeeperCalls)
  async function passOn(stream: 'stdout' | 'stderr'): Promise<void> {
    for await (const bytes of required(child, 'the program')[stream])
      await call.output(stream, bytes.toString('base64'))
    notify('output', stream, null)
  }
  void closed.then(() => {
    socket.destroy()
    if (child?.pid === undefined) return
    const hasEnded = child.exitCode !== null || child.signalCode !== null
    for (const each of [...(hasEnded ? [] : processTree([child.pid])), -child.pid]) sendSignal(each, 'SIGKILL')
  })
}

const path = required(process.argv[2], 'the path of the socket')
rmSync(path, { force: true })
Object.assign(createServer(serve), { maxConnections: MAX_PROGRAMS }).listen(path)
process.on('SIGTERM', () => process.exit(0))
