// The *dialer*: a child process of the engine agent that opens connections in the network namespace of one container.
// It hands each socket to the engine agent. A socket stays in the namespace in which it was created, so no data pass
// through the dialer. The connections use loopback, which no fault touches.

import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { ipcChannel } from '../../../foundation/rpc/channels.ts'
import { connectRpc } from '../../../foundation/rpc/connection.ts'

const MAX_CONNECT_MS = 10_000

const agent = connectRpc<{ take(id: string, socket: Socket): void; accept(port: number, socket: Socket): void }>(
  ipcChannel(process),
  {
    async listen(port: number): Promise<void> {
      const server = createServer({ pauseOnConnect: true, noDelay: true }, socket =>
        agent.call.accept(port, socket).catch(() => socket.destroy()),
      )
      await once(server.listen(port, '127.0.0.1'), 'listening')
    },
    async dial(id: string, hosts: readonly string[], port: number): Promise<void> {
      for (const host of hosts) {
        // Without the pause, this process could consume a server's greeting before it hands the socket over.
        const socket = connect({ host, port, noDelay: true }).pause()
        try {
          await once(socket, 'connect', { signal: AbortSignal.timeout(MAX_CONNECT_MS) })
          return await agent.call.take(id, socket)
        } catch {
          socket.destroy()
        }
      }
    },
  },
)
void agent.closed.then(() => process.exit())
