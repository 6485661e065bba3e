// The entry point of the `trellis` command. An older Node.js may have started this file, so the other modules are
// loaded only after the restart on Trellis' own Node.js.
import { restartOnRuntime } from './runtime.ts'

await restartOnRuntime()
const { processTerminal } = await import('./terminal.ts')

const args = process.argv.slice(2)
// The nodes wait for their supervisor, so the supervisor starts without loading the commands. Only `up` starts it with
// an IPC channel.
const isSupervisor = args[0] === 'supervise' && process.send !== undefined
process.exitCode = isSupervisor
  ? await (await import('../sdk/local/supervisor-process.ts')).runSupervisor(args)
  : await (await import('./program.ts')).main(args, processTerminal())
