// The entry point of `trellis supervise`, the background process that `up` starts. Users do not call it.
import { serveGuard } from '../../local/stop/guard.ts'
import { serveOwner } from '../../local/supervisor/background-testnet.ts'
import { listenForInterrupts } from '../interrupts.ts'

/**
 * Supervises a testnet until a signal or its owner ends it, and resolves with the exit code. After `--orphans`, it ends
 * the nodes of a supervisor that was killed.
 */
export const runSupervisor = ([, assignment = '', folder = '']: readonly string[]): Promise<number> =>
  assignment === '--orphans' ? serveGuard(folder) : serveOwner(assignment, listenForInterrupts())
