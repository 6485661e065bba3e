// Replaces runtime/http/public.ts in the simulator. It starts the same server, and also lets sim/witness.ts read the
// node's status directly, so that tests can check a verdict against the node's real chain.
import type { RunningServer } from '../../foundation/net/http-listener.ts'
import { type PublicOptions, startPublicServer as start } from '../../runtime/http/public.ts'
import { showToWitness } from '../witness.ts'

export async function startPublicServer(options: PublicOptions): Promise<RunningServer> {
  const server = await start(options)
  showToWitness(() => options.view.status())
  return server
}
