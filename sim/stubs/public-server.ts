// Replaces runtime/http/public.ts: the same server, whose status the witness reads too.
import type { RunningServer } from '../../foundation/net/http-listener.ts'
import { type PublicOptions, startPublicServer as start } from '../../runtime/http/public.ts'
import { showToWitness } from '../witness.ts'

export async function startPublicServer(options: PublicOptions): Promise<RunningServer> {
  const server = await start(options)
  showToWitness(() => options.view.status())
  return server
}
