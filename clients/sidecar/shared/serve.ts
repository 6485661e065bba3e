// The shared process: it accepts the connections of stand-ins, and runs a sidecar for each.
import { AsyncLocalStorage } from 'node:async_hooks'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { setFlagsFromString } from 'node:v8'
import { workLimitMs } from '../../../foundation/time-lapse.ts'
import type { NodeProcess } from '../../../runtime/node-process.ts'
import { StandIn } from './stand-in.ts'

const HEADER_BYTES = 12
/** The sidecars have loaded their modules by then. V8 refuses compiled code once a flag has changed (ADR 34). */
const LOADED_AFTER_MS = workLimitMs(5_000)

/** Prints a line once it listens at `path`, and runs until it is killed. */
export async function serveStandIns(path: string, run: (node: NodeProcess) => void): Promise<void> {
  /** By pid. */
  const standIns = new Map<number, StandIn>()
  const current = new AsyncLocalStorage<StandIn>()
  // As with a process for each, a defect ends only the node whose sidecar has it.
  const onDefect = (error: unknown): void => {
    const standIn = current.getStore()
    if (standIn) standIn.fail(error)
    else {
      console.error(error)
      process.exit(1)
    }
  }
  /** As a promise, because only a rejection keeps the context of what has thrown. */
  const actFor = (standIn: StandIn, act: () => void): void => void current.run(standIn, async () => act())
  process.on('uncaughtException', onDefect).on('unhandledRejection', onDefect)

  function begin(pid: number, control: Socket): void {
    const standIn = new StandIn(pid, control)
    // The end of the node's last process may not have been seen yet, and its ports are needed.
    for (const other of standIns.values())
      if (other.remote.host === standIn.remote.host) actFor(other, () => other.end())
    standIns.set(pid, standIn)
    actFor(standIn, () => run(standIn))
    createInterface(control)
      .on('error', () => {})
      .on('line', line => actFor(standIn, () => standIn.take(line)))
    control.once('close', () => {
      if (standIns.get(pid) === standIn) standIns.delete(pid)
      actFor(standIn, () => standIn.end())
    })
  }

  function accept(socket: Socket): void {
    const header: Buffer | null = socket.read(HEADER_BYTES)
    if (!header) return void socket.once('readable', () => accept(socket))
    try {
      const [pid, id, descriptor] = [header.readInt32LE(0), header.readInt32LE(4), header.readInt32LE(8)]
      if (id === 0 && descriptor === 0) begin(pid, socket)
      else standIns.get(pid)!.attach(id, descriptor, socket)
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
