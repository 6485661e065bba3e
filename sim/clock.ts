// Virtual time. Every event belongs to a process of the simulation: a node since its last start, or the runner of the
// experiment. What an event causes (timers, microtasks, random numbers) belongs to the same process.
import { Heap } from '../node/chain/heap.ts'

const real = { setImmediate: globalThis.setImmediate }

/** Virtual time 0, milliseconds since the epoch: 2026-01-01T00:00:00Z. */
export const EPOCH = 1_767_225_600_000

/** Events queued at a time, so that few of them cost a turn of the real event loop. */
const BATCH = 64

export type ProcessState = 'running' | 'paused' | 'ended'

export interface SimulatedProcess {
  /** From 1 on. Equal processes of two runs have equal numbers. */
  readonly id: number
  state: ProcessState
  /** Events that are due and wait because it is paused or busy, the oldest first. */
  readonly waiting: SimulatedTimer[]
  /** Virtual time at which it has done the work of its events so far. */
  busyUntil: number
  /** Makes it look at the waiting events again. */
  wakeUp: SimulatedTimer | undefined
}

export class SimulatedTimer {
  at: number
  readonly process: SimulatedProcess
  order: number
  /** Undefined once it ran or was cleared. */
  run: (() => void) | undefined
  readonly everyMs: number | undefined

  constructor(at: number, process: SimulatedProcess, run: () => void, everyMs?: number) {
    this.at = at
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
let lastProcess = 0
const timers = new Heap<SimulatedTimer>((a, b) => (a.at !== b.at ? a.at < b.at : a.order < b.order))

export function createProcess(): SimulatedProcess {
  return { id: ++lastProcess, state: 'running', waiting: [], busyUntil: 0, wakeUp: undefined }
}

/** Runs the experiment, and everything before the first event. */
export const runner = createProcess()
let current = runner

/** The process whose event runs. */
export const currentProcess = (): SimulatedProcess => current
/** Virtual milliseconds since the start. */
export const virtualNow = (): number => now

/** Runs `run` as that process, `afterMs` from now. */
export function schedule(
  process: SimulatedProcess,
  afterMs: number,
  run: () => void,
  everyMs?: number,
): SimulatedTimer {
  const timer = new SimulatedTimer(now + afterMs, process, run, everyMs)
  timers.push(timer)
  return timer
}

/** As SIGKILL: none of its events runs any more. */
export function end(process: SimulatedProcess): void {
  process.state = 'ended'
  process.waiting.length = 0
}

/** As SIGSTOP: its events wait. */
export function pause(process: SimulatedProcess): void {
  if (process.state === 'running') process.state = 'paused'
}

/** As SIGCONT. */
export function resume(process: SimulatedProcess): void {
  if (process.state !== 'paused') return
  process.state = 'running'
  wakeWhenFree(process)
}

/** The running event takes this much more CPU time: later events of its process, such as sending, wait for it. */
export function spend(ms: number): void {
  current.busyUntil = Math.max(now, current.busyUntil) + ms
}

function wakeWhenFree(process: SimulatedProcess): void {
  if (process.wakeUp !== undefined || process.waiting.length === 0) return
  process.wakeUp = new SimulatedTimer(Math.max(now, process.busyUntil), process, () => {})
  timers.push(process.wakeUp)
}

/**
 * Runs events in the order of their times until `isOver`. All microtasks of an event run before the next one. Rejects with what an
 * event throws, and when no event is left.
 */
export function play(isOver: () => boolean): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  let isDone = false
  let open = 0
  const step = (): void => {
    open--
    try {
      if (!isDone && isOver()) {
        isDone = true
        resolve()
      }
      if (!isDone && !runNext()) throw new Error('nothing is left to happen in the simulation')
    } catch (error) {
      isDone = true
      reject(error)
    }
    if (open === 0 && !isDone) queue()
  }
  const queue = (): void => {
    open = BATCH
    for (let index = 0; index < BATCH; index++) real.setImmediate(step)
  }
  queue()
  return promise
}

/** Advances the time to the next event whose process is free to run it. */
function nextEvent(): SimulatedTimer | undefined {
  for (let timer = timers.pop(); timer; timer = timers.pop()) {
    const { process } = timer
    if (timer.run === undefined || process.state === 'ended') continue
    now = timer.at
    if (timer === process.wakeUp) process.wakeUp = undefined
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
    timer.at = now + everyMs
    timer.order = lastOrder++
    timers.push(timer)
  }
  run()
  return true
}
