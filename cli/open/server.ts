// Serves the browser page of `trellis open` on loopback: its files and reports over HTTP, and everything about the
// testnet over WebSockets. The page may also show *linked* testnets, which are the other chains of a setup with
// several.
import type { RequestListener } from 'node:http'
import { WebSocketServer } from 'ws'
import { MAX_INPUT_CHARS } from '../../api/parsing/parse.ts'
import { listen, type RunningServer } from '../../foundation/net/http-listener.ts'
import { UsageError } from '../../sdk/errors.ts'
import { isLoopbackHost, PageAccess } from './access.ts'
import { pageFiles } from './files.ts'
import { serveReport } from './reports.ts'
import { PageSession, type ServedTestnet } from './session.ts'

const HOST = '127.0.0.1'
/**
 * The page uses a fixed port where it can. Browsers keep IndexedDB by port, so the light node then finds the headers of
 * earlier visits.
 */
const DEFAULT_PORT = 7470
/** Limits the open pages, each of which has one socket. */
const MAX_SOCKETS = 8
/** Headers can be large, because browsers send along the cookies of all other servers on loopback. */
const MAX_HEADER_BYTES = 64 * 1024

export interface PageServer {
  /** This is the address of the page, including the token. */
  readonly url: string
  close(): Promise<void>
}

/** Serves the page. Without `port` it uses the default port, or any free one if that is taken. @throws UsageError */
export async function servePage(served: ServedTestnet, port: number | undefined): Promise<PageServer> {
  const files = pageFiles()
  const access = new PageAccess()
  const server = await listenOn(port, ({ headers, url = '', method }, response) => {
    const file = method === 'GET' ? files.get(url) : undefined
    const report = method === 'GET' ? access.reportIn(url) : undefined
    if (!isLoopbackHost(headers)) response.writeHead(403).end('use the address that `trellis open` printed\n')
    else if (file) response.writeHead(200, file.headers).end(file.body)
    else if (report) void serveReport(served.driver, report, response)
    else response.writeHead(404).end()
  })
  const sockets = new WebSocketServer({ noServer: true, maxPayload: 4 * MAX_INPUT_CHARS })
  // The transport was chosen for the network stack of the first testnet, so linked testnets use the relay.
  const servedAs = (testnet: string): ServedTestnet =>
    testnet === served.testnet ? served : { ...served, testnet, transport: 'relay' }
  const linked = new Set([served.testnet])
  server.listening.on('upgrade', (request, stream, head) => {
    stream.on('error', () => stream.destroy())
    const testnet = request.url?.slice(1) || served.testnet
    if (sockets.clients.size < MAX_SOCKETS && access.admits(request.headers) && linked.has(testnet))
      sockets.handleUpgrade(
        request,
        stream,
        head,
        socket => new PageSession(socket, servedAs(testnet), access.reportsOf(testnet), linked),
      )
    else stream.end('HTTP/1.1 403 Forbidden\r\nconnection: close\r\n\r\n', () => stream.destroy())
  })
  return {
    url: `http://${HOST}:${server.port}/#${access.token}`,
    close: async () => {
      for (const socket of sockets.clients) socket.terminate()
      await server.close()
    },
  }
}

async function listenOn(port: number | undefined, handler: RequestListener): Promise<RunningServer> {
  try {
    return await listen(handler, { host: HOST, port: port ?? DEFAULT_PORT, maxHeaderBytes: MAX_HEADER_BYTES })
  } catch (error) {
    if (port === undefined) return await listenOn(0, handler)
    throw new UsageError(`the page cannot be served: ${(error as Error).message}`, 'choose another --port')
  }
}
