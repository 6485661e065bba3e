// The only program of Trellis in the container of a process: `keeper.js SOCKET`. It starts the programs that the sidecar requests, and
// outlives them, so that no fault ends the container.
import { type ChildProcess, spawn } from 'node:child_process'
import { rmSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { constants } from 'node:os'
import { createInterface } from 'node:readline'
import { withNode } from '../../../foundation/node-command.ts'
import { processTree } from '../../../foundation/process-usage.ts'
import { sendSignal } from '../../../foundation/signals.ts'
import type { FromKeeper, ToKeeper } from './protocol.ts'

/** A node runs a few commands beside its process. */
const MAX_PROGRAMS = 64

function start(socket: Socket, { command, cwd, env: changes, hasInput }: Extract<ToKeeper, { command: unknown }>) {
  const send = (message: FromKeeper): boolean => socket.write(`${JSON.stringify(message)}\n`)
  const fail = ({ errno = -constants.errno.EINVAL }: NodeJS.ErrnoException): void => void send({ errno: -errno })
  const entries = Object.entries({ ...process.env, ...changes }).filter(([, value]) => value !== null)
  const env = Object.fromEntries(entries) as NodeJS.ProcessEnv
  const [program = '', ...args] = withNode(command, env)
  let child: ChildProcess
  try {
    // In a process group of its own, so that what it starts ends with it.
    child = spawn(program, args, { cwd, env, detached: true, stdio: [hasInput ? 'pipe' : 'ignore', 'pipe', 'pipe'] })
  } catch (error) {
    return void fail(error as NodeJS.ErrnoException)
  }
  const { pid } = child
  if (pid === undefined) return void child.once('error', fail)
  send({ pid })
  child.stdin?.on('error', () => {})
  for (const stream of ['stdout', 'stderr'] as const) {
    const output = child[stream]!
    output.on('data', (bytes: Buffer) => send({ stream, output: bytes.toString('base64') }) || output.pause())
    output.once('close', () => send({ stream, output: null }))
    socket.on('drain', () => output.resume()).once('close', () => output.destroy())
  }
  child.once('exit', (code, signal) => send({ status: signal ? constants.signals[signal] : code! << 8 }))
  socket.once('close', () => {
    const hasEnded = child.exitCode !== null || child.signalCode !== null
    for (const each of [...(hasEnded ? [] : processTree([pid])), -pid]) sendSignal(each, 'SIGKILL')
  })
  return child
}

function serve(socket: Socket): void {
  let child: ChildProcess | undefined
  socket.on('error', () => {})
  // Otherwise it would wait until a sidecar that is gone has read the rest of the output.
  socket.once('end', () => socket.destroy())
  createInterface(socket)
    .on('error', () => {})
    .on('line', line => {
      const message: ToKeeper = JSON.parse(line)
      if ('command' in message) child = start(socket, message)
      else if ('signal' in message) child?.kill(message.signal)
      else if (message.input === null) child?.stdin?.end()
      else child?.stdin?.write(message.input, 'base64')
    })
}

const path = process.argv[2]!
rmSync(path, { force: true })
Object.assign(createServer(serve), { maxConnections: MAX_PROGRAMS }).listen(path)
process.on('SIGTERM', () => process.exit(0))
