// Forwards a port of this machine to a node. A socket stays in the namespace in which it was created. So the network
// process can serve sockets that the testnet supervisor has opened outside the testnet's namespaces.

import { createSocket, Socket as UdpSocket } from 'node:dgram'
import type { Server } from 'node:net'
import { forwardConnections } from '../../foundation/net/forward-connections.ts'
import { required } from '../../foundation/required.ts'

/**
 * A UDP port remembers this many senders, so that answers reach them. The one that has been silent longest is forgotten
 * first.
 */
const MAX_SENDERS = 64

interface Destination {
  readonly host: string
  readonly port: number
}

const ignore = (): void => {}

/** Forwards all traffic of `listening`, which is a TCP server or a UDP socket. */
export function forward(listening: unknown, to: Destination): void {
  if (listening instanceof UdpSocket) forwardDatagrams(listening, to)
  else forwardConnections(listening as Server, to)
}

function forwardDatagrams(outer: UdpSocket, { host, port }: Destination): void {
  const senders = new Map<string, UdpSocket>()
  outer.on('error', ignore)
  outer.on('message', (datagram, from) => {
    const sender = `${from.address}:${from.port}`
    const inner =
      senders.get(sender) ??
      createSocket('udp4', answer => outer.send(answer, from.port, from.address)).on('error', ignore)
    senders.delete(sender)
    senders.set(sender, inner)
    inner.send(datagram, port, host)
    if (senders.size <= MAX_SENDERS) return
    const [oldest, socket] = required(senders.entries().next().value, 'the oldest sender')
    senders.delete(oldest)
    socket.close()
  })
}
