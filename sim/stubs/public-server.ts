// In the place of runtime/http/public.ts: the same server, but the status has a port of its own, without HTTP. The runner asks each
// node for it up to four times a second.
import type { RunningServer } from '../../foundation/http-listener.ts'
import { type PublicOptions, startPublicServer as start } from '../../runtime/http/public.ts'
import { openPort } from '../sockets.ts'
import { showToWitness } from '../witness.ts'
import { statusPortOf } from './http-listener.ts'

export async function startPublicServer(options: PublicOptions): Promise<RunningServer> {
  const server = await start(options)
  showToWitness(() => options.view.status())
  const closePort = openPort(statusPortOf(options.port), socket => {
    socket.write(Buffer.from(JSON.stringify(options.view.status())))
    socket.close('closed')
  })
  const close = (): Promise<void> => {
    closePort()
    return server.close()
  }
  return { ...server, close }
}
