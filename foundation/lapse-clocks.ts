// Makes the clocks and timers of this process follow its time lapse. The native tracer does that for clients. It cannot
// do it for a process that starts other tracers, because a process can have only one.
import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers/promises'
import { type TimeLapse, toChainTime } from './time-lapse.ts'

/** Replaces the global clocks and timers. The time limits inside Node.js, such as those of sockets, stay true. */
export function followTimeLapse(lapse: TimeLapse): void {
  const [wallNow, steadyNow] = [Date.now, performance.now.bind(performance)]
  const trueMs = (ms = 0): number => Math.ceil(ms / lapse.factor)
  Date.now = () => toChainTime(lapse, wallNow())
  // `new Date()` does not call `Date.now`. JSONata takes `$millis()` and `$now()` from it.
  globalThis.Date = new Proxy(Date, {
    construct: (date, args, subclass) => Reflect.construct(date, args.length > 0 ? args : [Date.now()], subclass),
  })
  performance.now = () => toChainTime(lapse, performance.timeOrigin + steadyNow()) - performance.timeOrigin
  for (const name of ['setTimeout', 'setInterval'] as const) {
    const start = globalThis[name]
    const faster = (act: () => void, ms?: number, ...args: []) => start(act, trueMs(ms), ...args)
    Object.assign(globalThis, { [name]: faster })
  }
  const [delay, timeout] = [timers.setTimeout, AbortSignal.timeout]
  timers.setTimeout = (ms, value, options) => delay(trueMs(ms), value, options)
  AbortSignal.timeout = ms => timeout(trueMs(ms))
  syncBuiltinESMExports()
}
