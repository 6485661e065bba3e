// Starts the programs of a node in a pod, with the absolute paths of their scripts (ADR 30). A process that has its own
// image runs in another container. There the *keeper* (keeper.ts), a small program of Trellis, starts it on request.

import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { constants } from 'node:os'
import { keeperSocket, LAYOUT_VARIABLE, type PodLayout, processContainer } from '../../../api/cluster/pod-layout.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { adopt } from '../../../foundation/process/adopted.ts'
import type { FoundTracer } from '../../../foundation/programs/native-program.ts'
import { required } from '../../../foundation/required.ts'
import { socketChannel } from '../../../foundation/rpc/channels.ts'
import { ConnectionLost, connectRpc, type RpcConnection } from '../../../foundation/rpc/connection.ts'
import { imageTracer } from '../../host/native.ts'
import type { ChildOptions, NodeChild } from '../../node-child.ts'
import { type NodeProcess, thisProcess } from '../../node-process.ts'
import { withScriptPaths } from '../command-line.ts'
import { ownDaemonMark } from '../daemons.ts'
import { IndirectChild } from '../indirect-child.ts'
import type { KeeperCalls, KeeperReports } from './keeper.ts'

/** The wait for a keeper is long, because Kubernetes waits up to five minutes before it restarts a container. */
const KEEPER_WITHIN_MS = 330_000
const CONNECT_EVERY_MS = 100
const NO_TRACER =
  'this fault cannot reach a process that has an image of its own; give the node one image with all its programs'

/** The pids of the running programs in other containers, which count as this process's children. */
const adopted = new Set<number>()

/**
 * Connects to a keeper, and retries while it is away. Returns undefined if the signal aborts first.
 * @throws The system's error.
 */
async function connectToKeeper(path: string, signal: AbortSignal): Promise<Socket | undefined> {
  for (const deadline = Date.now() + KEEPER_WITHIN_MS; !signal.aborted; await pause(CONNECT_EVERY_MS, signal)) {
    const socket = connect(path)
    try {
      await once(socket, 'connect')
      return socket
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EACCES' || Date.now() > deadline) throw error
    }
  }
}

/** Starts a command in the container of a process. `env` changes that container's environment. */
function spawnInContainer(name: string, words: readonly string[], { env, ...options }: ChildOptions): NodeChild {
  const container = processContainer(name)
  let keeper: RpcConnection<KeeperCalls> | undefined
  const child = new IndirectChild({
    program: words[0] ?? '',
    hasInput: options.hasInput ?? false,
    sendSignal: (_, signal) => keeper?.notify('kill', signal),
  })
  const unwanted = new AbortController()
  const kill = child.kill.bind(child)
  child.kill = signal => {
    // A shutdown must not wait for a container that is away.
    if (!keeper) unwanted.abort()
    return kill(signal)
  }
  child.once('close', () => keeper?.close())
  child.once('spawn', () => adopt([...adopted.add(required(child.pid, 'the pid of the program'))]))
  child.once('exit', () => child.pid !== undefined && adopted.delete(child.pid) && adopt([...adopted]))

  const reports: KeeperReports = {
    started: pid => child.started(pid),
    ended: status => child.ended(status),
    output(stream, bytes) {
      if (bytes === null) child[stream].end()
      else if (child[stream].writable) child[stream].write(bytes, 'base64')
    },
  }

  /** Reports the program as killed, because its container is gone. */
  function lose(why?: string): void {
    const isRunning = child.exitCode === null && child.signalCode === null
    if (why && isRunning && child.stderr.writable) child.stderr.write(`${why}\n`)
    child.ended(constants.signals.SIGKILL)
    for (const output of [child.stdout, child.stderr]) output.end()
  }

  connectToKeeper(keeperSocket(name), unwanted.signal).then(
    reached => {
      if (!reached) return lose()
      keeper = connectRpc(socketChannel(reached), reports)
      const { call, notify, closed } = keeper
      void closed.then(() => lose(`error: the container ${container} has ended, for example for lack of memory`))
      const unset = Object.keys(env).filter(variable => env[variable] === undefined)
      call.start(words, { ...options, env: { ...ownDaemonMark(), ...env } }, unset).catch(error => {
        if (!(error instanceof ConnectionLost)) child.failed(-error.errno || constants.errno.EINVAL)
      })
      child.stdin?.on('data', (bytes: Buffer) => notify('input', bytes.toString('base64')))
      child.stdin?.once('end', () => notify('input', null))
    },
    ({ errno = 0, code }: NodeJS.ErrnoException) =>
      child.failed(
        -errno,
        code === 'EACCES'
          ? `the container ${container} has another user than the node; give both one with \`pod.securityContext.runAsUser\``
          : `the container ${container} does not run`,
      ),
  )
  return child
}

/** Returns this process as a node whose programs are where the layout says. */
export const nodeWithLayout = ({ scripts, containers = [] }: PodLayout): NodeProcess => ({
  ...thisProcess,
  spawn: (command, options) => {
    const words = withScriptPaths(command, scripts)
    const container = containers.find(({ process, program }) =>
      options.process === undefined ? program === command[0] : process === options.process,
    )
    return container ? spawnInContainer(container.process, words, options) : thisProcess.spawn(words, options)
  },
  // The tracer sees only its descendants, and a fault that spares a process would prove less than its verdict says.
  ...(containers.length > 0 && { askTracer: async () => NO_TRACER }),
})

export const podLayout: PodLayout = JSON.parse(process.env[LAYOUT_VARIABLE] ?? '{}')

/** Outside of a pod, this is the same as `thisProcess`. */
export const podProcess = nodeWithLayout(podLayout)

export const podTracer = (): FoundTracer => (podLayout.containers?.length ? { problem: NO_TRACER } : imageTracer())
