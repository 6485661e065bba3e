// Asks the server of `trellis open` as its page does, without a browser.
import { on, once } from 'node:events'
import { WebSocket } from 'ws'
import type { PageMessage, PageRequest } from '../../sdk/watch/page-messages.ts'

/** Returns the address of an experiment's report, as the page links to it. `address` has the token. */
export async function reportAddress(address: URL, experiment: string): Promise<URL> {
  const socket = new WebSocket(address.origin, address.hash.slice(1), { origin: address.origin })
  const [data] = await once(socket, 'message').finally(() => socket.close())
  const { greeting } = JSON.parse(String(data)) as Extract<PageMessage, { kind: 'greeting' }>
  return new URL(greeting.reports + experiment, address)
}

/** Sends the request after the first picture. `address` has the token. Rejects with the server's reason. */
export async function askPageServer(address: URL, request: PageRequest): Promise<unknown> {
  const socket = new WebSocket(address.origin, address.hash.slice(1), { origin: address.origin })
  let isSent = false
  try {
    for await (const [data] of on(socket, 'message', { close: ['close'] })) {
      const message = JSON.parse(String(data)) as PageMessage
      if (message.kind === 'greeting') socket.send(JSON.stringify({ id: 1, request: { kind: 'setFocus' } }))
      if (message.kind === 'event' && message.event.kind === 'testnet' && !isSent) {
        isSent = true
        socket.send(JSON.stringify({ id: 2, request }))
      }
      if (message.kind === 'failure') throw new Error(message.reason)
      if (message.kind === 'answer' && message.id === 2) return message.value
    }
    throw new Error('the server closed the connection')
  } finally {
    socket.close()
  }
}
