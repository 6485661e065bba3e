// The entry point of the `trellis` command.
import { processTerminal } from './terminal.ts'

const args = process.argv.slice(2)
// The nodes wait for their supervisor, so the supervisor starts without loading the commands. Only `up` starts it with
// an IPC channel, and only its guard with `--orphans` (local/stop/guard.ts).
const isSupervisor = args[0] === 'supervise' && (process.send !== undefined || args[1] === '--orphans')
process.exitCode = isSupervisor
  ? await (await import('../sdk/local/supervisor-process.ts')).runSupervisor(args)
  : await (await import('./program.ts')).main(args, processTerminal())
