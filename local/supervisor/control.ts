// The control endpoint of the testnet supervisor. It takes calls over TCP on loopback, after a token that only this
// user can read (control.json, mode 0600). It is not a Unix socket, because the path of one is limited to about 100
// bytes.
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { type AddressInfo, createServer, type Server } from 'node:net'
import { readExactly } from '../../foundation/net/read-exactly.ts'
import { socketChannel } from '../../foundation/rpc/channels.ts'
import { connectRpc } from '../../foundation/rpc/connection.ts'
import { isSameSecret } from '../../foundation/secrets/same-secret.ts'
import { controlFile, writeFileWhole } from '../state/state-folder.ts'
import { type ControlCalls, MAX_MESSAGE_CHARS } from './control-client.ts'

/** The limit is high, because a run sends the link rules of all nodes at the same time. */
const MAX_CONNECTIONS = 1_024
const TOKEN_WITHIN_MS = 15_000

/** Listens and writes control.json. */
export async function serveControl(folder: string, calls: ControlCalls): Promise<Server> {
  const token = randomBytes(32).toString('hex')
  const server = createServer({ noDelay: true }, async socket => {
    socket.on('error', () => {}).unref()
    const timer = setTimeout(() => socket.destroy(), TOKEN_WITHIN_MS).unref()
    const given = await readExactly(socket, token.length).then(String, () => '')
    clearTimeout(timer)
    if (isSameSecret(given, token)) connectRpc(socketChannel(socket.resume(), MAX_MESSAGE_CHARS), calls)
    else socket.destroy()
  })
  server.maxConnections = MAX_CONNECTIONS
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  writeFileWhole(controlFile(folder), `${JSON.stringify({ port: (server.address() as AddressInfo).port, token })}\n`)
  return server
}
