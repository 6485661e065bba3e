// Virtual time. Every event belongs to a process of the simulation: a node since its last start, the kernel of its host, or the
// runner of the experiment. What an event causes (timers, microtasks, random numbers) belongs to the same process.
import { EventQueue } from './event-queue.ts'

const real = { setImmediate: globalThis.setImmediate }

/** Virtual time 0, milliseconds since the epoch: 2026-01-01T00:00:00Z. */
export const EPOCH = 1_767_225_600_000

/** Most events queued at a time, so that few of them cost a turn of the real event loop. */
const MAX_BATCH = 64
/** More than a testnet has nodes. */
const MAX_HOSTS = 10_000

type ProcessState = 'running' | 'paused' | 'ended'

export interface SimulatedProcess {
  /** Ids count from 1. Equal processes of two runs have equal ids. */
  readonly id: number
  /** 0 for the runner; each node has one of its own. */
  readonly host: number
  state: ProcessState
  /** Events that are due and wait because it is paused or busy, the oldest first. */
  readonly waiting: SimulatedTimer[]
  /** Virtual time at which it has done the work of its events so far. */
  busyUntil: number
  /** Makes it look at the waiting events again. */
  wakeUp: SimulatedTimer | undefined
}

export class SimulatedTimer {
  readonly process: SimulatedProcess
  /** The host that caused it. */
  readonly source: number
  order: number
  /** Undefined once it ran or was cleared. */
  run: (() => void) | undefined
  readonly everyMs: number | undefined

  constructor(process: SimulatedProcess, source: number, run: () => void, everyMs?: number) {
    this.source = source
    this.process = process
    this.order = lastOrder++
    this.run = run
    this.everyMs = everyMs
  }

  // As Node's timers have them.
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

/** `start`: counts the processes of the host; its kernel is 0. */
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

/** Receives the packets of the host. It is never paused, killed or busy. */
export function kernelOf(host: number): SimulatedProcess {
  kernels[host] ??= createProcess(host, 0)
  return kernels[host]
}

/** Runs the experiment, and everything before the first event. */
export const runnerProcess = kernelOf(0)
let current = runnerProcess

/** Back to virtual time 0, without events. Kernels stay: they are never paused or busy. */
export function resetClock(): void {
  while (timers.first) timers.pop()
  now = 0
  lastOrder = 0
  current = runnerProcess
}

/** The process whose event runs. */
export const currentProcess = (): SimulatedProcess => current
/** Virtual milliseconds since the start. */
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

/** The last step of an event: continues it in another process of the host, as soon as that is free. */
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

/** The running event takes this much longer: later events of its process, such as sending, wait for it. */
export function occupy(ms: number): void {
  current.busyUntil = Math.max(now, current.busyUntil) + ms
}

function wakeWhenFree(process: SimulatedProcess): void {
  if (process.wakeUp !== undefined || process.waiting.length === 0) return
  process.wakeUp = new SimulatedTimer(process, process.host, () => {})
  timers.push(Math.max(now, process.busyUntil), process.wakeUp)
}

/**
 * Runs events in the order of their times, until `isOver`. All microtasks of an event run before the next one. Rejects with
 * what an event throws, and when no event is left.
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
    const timer = timers.pop()!
    // It was cancelled.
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

/** False when there is no event. */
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
