// Replaces Node's timers, clocks and random numbers with virtual time and seeded sequences. This must be the first
// import of the program, because libraries take timers from the globals when they are loaded.
import { installChance } from './chance.ts'
import { currentProcess, EPOCH, SimulatedTimer, schedule, virtualNow } from './clock.ts'
import { PlainAbortController, PlainAbortSignal } from './stubs/abort.ts'
import { PlainEvent, TypedEventEmitter } from './stubs/events.ts'

type Callback = (...args: unknown[]) => void

/** Reads a delay as Node does. */
const delayOf = (ms: unknown): number => {
  const value = Number(ms)
  return value >= 1 && value <= 2 ** 31 - 1 ? Math.trunc(value) : 1
}
const start = (callback: Callback, ms: number, args: readonly unknown[], everyMs?: number): SimulatedTimer =>
  schedule(currentProcess(), ms, args.length === 0 ? callback : () => callback(...args), everyMs)
const clear = (timer: unknown): void => {
  if (timer instanceof SimulatedTimer) timer.run = undefined
}

const resolved = Promise.resolve()

const dateNow = (): number => EPOCH + Math.floor(virtualNow())
class VirtualDate extends Date {
  constructor(...args: unknown[]) {
    if (args.length === 0) super(dateNow())
    else super(...(args as [number]))
  }
  static override now = dateNow
}

Object.assign(globalThis, {
  setTimeout: (callback: Callback, ms?: number, ...args: unknown[]) => start(callback, delayOf(ms), args),
  setInterval: (callback: Callback, ms?: number, ...args: unknown[]) => start(callback, delayOf(ms), args, delayOf(ms)),
  setImmediate: (callback: Callback, ...args: unknown[]) => start(callback, 0, args),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate: clear,
  // Node's own version makes an asynchronous resource for each call.
  queueMicrotask: (callback: () => void) => void resolved.then(callback),
  AbortController: PlainAbortController,
  AbortSignal: PlainAbortSignal,
  Date: VirtualDate,
  Event: PlainEvent,
  CustomEvent: PlainEvent,
  EventTarget: TypedEventEmitter,
})
Object.defineProperty(performance, 'now', { value: virtualNow, configurable: true })
Object.defineProperty(performance, 'timeOrigin', { value: EPOCH, configurable: true })
// Nodes report their pid, and a restarted node must have another one.
Object.defineProperty(process, 'pid', { get: () => currentProcess().id })
// A stack trace costs more than its error, and libp2p makes thousands of errors.
Error.stackTraceLimit = 0
installChance()
