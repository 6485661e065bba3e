// The entry point of `trellis supervise`, the background process that `up` starts. Users do not call it.
import { serveOwner } from '../../local/supervisor/background-testnet.ts'
import { listenForInterrupts } from '../interrupts.ts'

/** Supervises a testnet until a signal or its owner ends it, and resolves with the exit code. */
export const runSupervisor = ([, assignment = '']: readonly string[]): Promise<number> =>
  serveOwner(assignment, listenForInterrupts())
