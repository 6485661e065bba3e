// Turns Ctrl-C, SIGTERM and a closed terminal into abort signals. The first one aborts `stop`, which asks for an
// orderly end. The second one aborts `force`.

import { InterruptedError } from './errors.ts'

export interface Interrupts {
  readonly stop: AbortSignal
  readonly force: AbortSignal
  release(): void
}

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

/** One Ctrl-C may arrive twice: from the terminal, and forwarded by the parent process. */
const SAME_INTERRUPT_MS = 500

/** Handles the process signals until `release` is called. It calls `onFirst` at the first one. */
export function listenForInterrupts(onFirst: () => void = () => {}): Interrupts {
  const stop = new AbortController()
  const force = new AbortController()
  let firstAt = 0
  const listener = (): void => {
    if (stop.signal.aborted) {
      if (performance.now() - firstAt > SAME_INTERRUPT_MS) force.abort()
      return
    }
    firstAt = performance.now()
    // The verdict of a run that is cut short names this reason, and requests reject with it.
    stop.abort(new InterruptedError('interrupted by Ctrl-C or a signal', 'run it again'))
    onFirst()
  }
  for (const signal of signals) process.on(signal, listener)
  return {
    stop: stop.signal,
    force: force.signal,
    release: () => {
      for (const signal of signals) process.off(signal, listener)
    },
  }
}
