import { listenForInterrupts } from '../sdk/interrupts.ts'
import { type ProgressDisplay, stderrProgress } from './progress.ts'
import type { Terminal } from './terminal.ts'

/** Calls `work` with a display for its progress and a signal that Ctrl-C aborts, and erases the progress afterwards. */
export async function interruptible<T>(
  terminal: Terminal,
  work: (progress: ProgressDisplay, stop: AbortSignal) => Promise<T>,
): Promise<T> {
  const progress = stderrProgress(terminal.live)
  const { stop, release } = listenForInterrupts()
  try {
    return await work(progress, stop)
  } finally {
    progress.clear()
    release()
  }
}
