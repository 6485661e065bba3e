// Virtual time. Every event belongs to a process of the simulation: a node since its last start, the kernel of its
// host, or the runner of the experiment. What an event causes (timers, microtasks, random numbers) belongs to the
// same process.
import { required } from '../foundation/required.ts'
import { EventQueue } from './event-queue.ts'

const real = { setImmediate: globalThis.setImmediate }

/** Virtual time 0, milliseconds since the epoch: 2026-01-01T00:00:00Z. */
export const EPOCH = 1_767_225_600_000

/** At most this many events are queued with `setImmediate` at a time. They share one turn of the real event loop. */
const MAX_BATCH = 64
/** The limit exceeds the nodes that a testnet can have. */
const MAX_HOSTS = 10_000

type ProcessState = 'running' | 'paused' | 'ended'

export interface SimulatedProcess {
  /** Ids count from 1. Equal processes of two runs have equal ids. */
  readonly id: number
  /** The runner is on host 0, and each node has a host of its own. */
  readonly host: number
  state: ProcessState
  /** The events that are due and wait because the process is paused or busy, the oldest first. */
  readonly waiting: SimulatedTimer[]
  /** The virtual time at which the process has done the work of its events so far. */
  busyUntil: number
  /** The timer that makes the process look at its waiting events again. */
  wakeUp: SimulatedTimer | undefined
}

export class SimulatedTimer {
  readonly process: SimulatedProcess
  /** The host that caused this event. */
  readonly source: number
  order: number
  /** The callback, which is undefined once it has run or was cleared. */
  run: (() => void) | undefined
  readonly everyMs: number | undefined

  constructor(process: SimulatedProcess, source: number, run: () => void, everyMs?: number) {
    this.source = source
    this.process = process
    this.order = lastOrder++
    this.run = run
    this.everyMs = everyMs
  }

  // Libraries call these methods of Node's timers.
  ref(): this {
    return this
  }
  unref(): this {
    return this
  }
  hasRef(): boolean {
    return true
  }
  refresh(): this {
    throw new Error('refresh() of timers is not simulated')
  }
  close(): this {
    this.run = undefined
    return this
  }
  [Symbol.toPrimitive](): number {
    return this.order
  }
}

let now = 0
let lastOrder = 0
/** The order of one host's events does not depend on which other hosts share the queue. */
const timers = new EventQueue<SimulatedTimer>((a, b) => (a.source - b.source || a.order - b.order) < 0)
const kernels: SimulatedProcess[] = []

/** Creates a process. `start` counts the processes of the host, and is 0 for its kernel. */
export function createProcess(host: number, start: number): SimulatedProcess {
  return {
    id: start * MAX_HOSTS + host + 1,
    host,
    state: 'running',
    waiting: [],
    busyUntil: 0,
    wakeUp: undefined,
  }
}

/** Returns the process that receives the packets of the host. It is never paused, killed or busy. */
export function kernelOf(host: number): SimulatedProcess {
  kernels[host] ??= createProcess(host, 0)
  return kernels[host]
}

/** This process runs the experiment, and everything before the first event. */
export const runnerProcess = kernelOf(0)
let current = runnerProcess

/** Goes back to virtual time 0, without events. Kernels can stay, because they are never paused or busy. */
export function resetClock(): void {
  while (timers.first) timers.pop()
  now = 0
  lastOrder = 0
  current = runnerProcess
}

/** Returns the process whose event is running. */
export const currentProcess = (): SimulatedProcess => current
/** Returns the virtual milliseconds since the start. */
export const virtualNow = (): number => now

/** Runs `run` as that process, `afterMs` from now. Only the wire reaches processes of other hosts. */
export function schedule(
  process: SimulatedProcess,
  afterMs: number,
  run: () => void,
  everyMs?: number,
): SimulatedTimer {
  const timer = new SimulatedTimer(process, process.host, run, everyMs)
  timers.push(now + afterMs, timer)
  return timer
}

/** Runs `run` at the virtual time `at`, for a packet from the host `source`. */
export function scheduleArrival(kernel: SimulatedProcess, at: number, source: number, run: () => void): void {
  timers.push(at, new SimulatedTimer(kernel, source, run))
}

const isFree = ({ state, busyUntil, waiting }: SimulatedProcess): boolean =>
  state === 'running' && busyUntil <= now && waiting.length === 0

/**
 * Continues the running event in another process of the host, as soon as that is free. It must be the event's last
 * step.
 */
export function handOver(process: SimulatedProcess, run: () => void): void {
  if (isFree(process)) {
    current = process
    run()
  } else {
    process.waiting.push(new SimulatedTimer(process, process.host, run))
    wakeWhenFree(process)
  }
}

/** Acts like SIGKILL: none of the events of the process runs any more. */
export function endProcess(process: SimulatedProcess): void {
  process.state = 'ended'
  process.waiting.length = 0
}

/** Acts like SIGSTOP: the events of the process wait. */
export function pauseProcess(process: SimulatedProcess): void {
  if (process.state === 'running') process.state = 'paused'
}

/** Acts like SIGCONT. */
export function resumeProcess(process: SimulatedProcess): void {
  if (process.state !== 'paused') return
  process.state = 'running'
  wakeWhenFree(process)
}

/** Makes the running event take this much longer. Later events of its process, such as sending, wait for it. */
export function occupy(ms: number): void {
  current.busyUntil = Math.max(now, current.busyUntil) + ms
}

function wakeWhenFree(process: SimulatedProcess): void {
  if (process.wakeUp !== undefined || process.waiting.length === 0) return
  process.wakeUp = new SimulatedTimer(process, process.host, () => {})
  timers.push(Math.max(now, process.busyUntil), process.wakeUp)
}

/**
 * Runs events in the order of their times, until `isOver`. All microtasks of an event run before the next one. Rejects
 * with what an event throws, and when no event is left.
 */
export function play(isOver: () => boolean): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  let isDone = false
  let batch = 1
  let open = 0
  const step = (): void => {
    if (isDone) return
    try {
      isDone = isOver()
      if (isDone) resolve()
      else if (!runNext()) throw new Error('nothing is left to happen in the simulation')
      else if (--open === 0) queue()
    } catch (error) {
      isDone = true
      reject(error)
    }
  }
  const queue = (): void => {
    batch = Math.min(MAX_BATCH, 2 * batch)
    for (; open < batch; open++) real.setImmediate(step)
  }
  queue()
  return promise
}

/** Advances the time to the next event whose process is free to run it. */
function nextEvent(): SimulatedTimer | undefined {
  while (timers.first) {
    const at = timers.firstAt
    const timer = required(timers.pop(), 'the next timer')
    // The timer was cancelled.
    if (timer.run === undefined) continue
    now = at
    const { process } = timer
    if (process.state === 'ended') continue
    if (timer === process.wakeUp) process.wakeUp = undefined
    else if (isFree(process)) return timer
    else process.waiting.push(timer)
    if (process.state === 'paused') continue
    const event = process.busyUntil <= now ? process.waiting.shift() : undefined
    wakeWhenFree(process)
    if (event?.run) return event
  }
  return undefined
}

/** Runs the next event. Returns false if there is none. */
function runNext(): boolean {
  const timer = nextEvent()
  if (timer?.run === undefined) return false
  const { process, run, everyMs } = timer
  current = process
  if (everyMs === undefined) timer.run = undefined
  else {
    timer.order = lastOrder++
    timers.push(now + everyMs, timer)
  }
  run()
  return true
}
