// The entry point of the host process, which the library starts to do its work (ADR 2). It answers the library's calls
// until the user's process is gone, and then stops its testnet. The same program also serves as that testnet's
// supervisor.
import { join } from 'node:path'
import { cacheFolder } from '../../foundation/programs/cache-folder.ts'

const args = process.argv.slice(2)
if (args[0] === 'supervise') {
  const { runSupervisor } = await import('../local/supervisor-process.ts')
  process.exitCode = await runSupervisor(args)
} else {
  // bin/trellis sets the same cache, so that the nodes start faster.
  process.env.NODE_COMPILE_CACHE ??= join(cacheFolder(), 'compiled')
  const { serveParent } = await import('./serve.ts')
  serveParent()
}
