// The shared process: it accepts the connections of launchers, and runs a sidecar for each.
import { AsyncLocalStorage } from 'node:async_hooks'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { setFlagsFromString } from 'node:v8'
import { workLimitMs } from '../../../foundation/time-lapse.ts'
import type { NodeProcess } from '../../../runtime/node-process.ts'
import { Launcher } from './launcher.ts'

const HEADER_BYTES = 12
/** The sidecars have loaded their modules by then. V8 refuses compiled code once a flag has changed (ADR 34). */
const LOADED_AFTER_MS = workLimitMs(5_000)

/** Prints a line once it listens at `path`, and runs until it is killed. */
export async function serveLaunchers(path: string, run: (node: NodeProcess) => void): Promise<void> {
  /** The launchers, by pid. */
  const launchers = new Map<number, Launcher>()
  const current = new AsyncLocalStorage<Launcher>()
  // As with a process for each, a defect ends only the node whose sidecar has it.
  const onDefect = (error: unknown): void => {
    const launcher = current.getStore()
    if (launcher) launcher.fail(error)
    else {
      console.error(error)
      process.exit(1)
    }
  }
  /** Runs the action as a promise, because only a rejection keeps the context of what has thrown. */
  const actFor = (launcher: Launcher, act: () => void): void => void current.run(launcher, async () => act())
  process.on('uncaughtException', onDefect).on('unhandledRejection', onDefect)

  function begin(pid: number, control: Socket): void {
    const launcher = new Launcher(pid, control)
    // The end of the node's last process may not have been seen yet, and its ports are needed.
    for (const other of launchers.values())
      if (other.remote.host === launcher.remote.host) actFor(other, () => other.end())
    launchers.set(pid, launcher)
    actFor(launcher, () => run(launcher))
    createInterface(control)
      .on('error', () => {})
      .on('line', line => actFor(launcher, () => launcher.take(line)))
    control.once('close', () => {
      if (launchers.get(pid) === launcher) launchers.delete(pid)
      actFor(launcher, () => launcher.end())
    })
  }

  function accept(socket: Socket): void {
    const header: Buffer | null = socket.read(HEADER_BYTES)
    if (!header) return void socket.once('readable', () => accept(socket))
    try {
      const [pid, id, descriptor] = [header.readInt32LE(0), header.readInt32LE(4), header.readInt32LE(8)]
      if (id === 0 && descriptor === 0) begin(pid, socket)
      else launchers.get(pid)!.attach(id, descriptor, socket)
    } catch {
      // The node was killed meanwhile.
      socket.destroy()
    }
  }

  // V8 would let the heap grow to four times what is alive in it.
  setTimeout(() => setFlagsFromString('--heap-growing-percent=25'), LOADED_AFTER_MS)
  rmSync(path, { force: true })
  const server = createServer(socket => accept(socket.on('error', () => {})))
  await once(server.listen(path), 'listening')
  console.log('listening')
}
