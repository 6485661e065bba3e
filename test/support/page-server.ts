// Asks the server of `trellis open` as its page does, without a browser.

import { WebSocket } from 'ws'
import { connectRpc } from '../../foundation/rpc/connection.ts'
import { webSocketChannel } from '../../foundation/rpc/web-channels.ts'
import type { CommandCalls, PageGreeting, PageListener, PageRequest } from '../../sdk/watch/page-messages.ts'

function connectAsPage(address: URL) {
  const greeted = Promise.withResolvers<PageGreeting>()
  const pictured = Promise.withResolvers<void>()
  const page: PageListener = { greet: greeted.resolve, show: ({ kind }) => kind === 'testnet' && pictured.resolve() }
  const socket = new WebSocket(address.origin, address.hash.slice(1), { origin: address.origin })
  const rpc = connectRpc<CommandCalls>(webSocketChannel(socket), page)
  socket.on('error', rpc.close)
  const unlessClosed = <T>(wait: Promise<T>) => Promise.race([wait, rpc.closed.then(error => Promise.reject(error))])
  return { ...rpc, greeting: () => unlessClosed(greeted.promise), picture: () => unlessClosed(pictured.promise) }
}

/** Returns the address of an experiment's report, as the page links to it. `address` has the token. */
export async function reportAddress(address: URL, experiment: string): Promise<URL> {
  const { greeting, close } = connectAsPage(address)
  return new URL((await greeting().finally(close)).reports + experiment, address)
}

/**
 * Waits for the server's first snapshot of the testnet, and then sends the request. `address` has the token. Rejects
 * with the server's reason.
 */
export async function askPageServer(address: URL, request: PageRequest): Promise<unknown> {
  const { greeting, picture, call, close } = connectAsPage(address)
  try {
    await greeting()
    await call.ask({ kind: 'setFocus' })
    await picture()
    return await call.ask(request)
  } finally {
    close()
  }
}
