// Notices when a run uses the real world, after which the same seed would no longer give the same run.
import { createHook } from 'node:async_hooks'

/** What is forbidden, by the types of Node's asynchronous resources. */
const forbidden: Readonly<Record<string, RegExp>> = {
  timer: /^Timeout$/,
  'random number': /^(RANDOM|KEY(PAIR)?GEN)/,
  thread: /^WORKER$/,
  process: /^PROCESSWRAP$/,
  file: /^FS/,
  network: /^(TCP|UDP|GETADDRINFO|QUERYWRAP)/,
}
const SHOWN_CALLERS = 12

/** From now on, calls `onUse` with an error that names each real thing that is used, and the code that uses it. */
export function guardAgainstRealWorld(onUse: (error: Error) => void): void {
  const report = (what: string, type: string): void => {
    Error.stackTraceLimit = SHOWN_CALLERS
    const callers = new Error().stack?.replace(/^.*/, '')
    onUse(new Error(`the simulation used a real ${what} (${type}), so its seed would not repeat it${callers}`))
  }
  const init = (_id: number, type: string, _trigger: number, resource: object): void => {
    // Nearly all resources have one of these harmless types.
    if (type === 'TickObject' || type === 'Immediate' || type === 'Microtask') return
    const [what] = Object.entries(forbidden).find(([, pattern]) => pattern.test(type)) ?? []
    if (what !== undefined) report(what, type)
    // Jobs of node:crypto and node:zlib have a callback only while they run on the thread pool.
    else queueMicrotask(() => hasCallback(resource) && report('thread', type))
  }
  createHook({ init, trackPromises: false }).enable()
}

const hasCallback = ({ ondone, cb }: { ondone?: unknown; cb?: unknown }): boolean =>
  typeof (ondone ?? cb) === 'function'
