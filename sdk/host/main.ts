// The process behind the library (ADR 2). It answers calls until its parent is gone, and then stops its testnet.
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
