// Connects the browser page to the command `trellis open`, which serves it (cli/open/session.ts).

import { connectRpc } from '../../foundation/rpc/connection.ts'
import { webSocketChannel } from '../../foundation/rpc/web-channels.ts'
import type { CommandCalls, PageGreeting, PageListener } from '../../sdk/watch/page-messages.ts'
import type { FeedEvent } from '../../sdk/watch/picture.ts'

const CLOSED = 'the connection to `trellis open` has ended; reload the page, or run the command again'

export type AskCommand = CommandCalls['ask']

export interface PageSocket {
  readonly greeting: PageGreeting
  readonly ask: AskCommand
  /**
   * Sets the function that gets the testnet's events. When the connection ends, it gets an event of the kind `lost`.
   */
  listen(onEvent: (event: FeedEvent) => void): void
}

/**
 * Connects to the command. `fragment` is the token, or TOKEN/KEY for a linked testnet. It rejects when the command
 * refuses the token, or does not run.
 */
export function openSocket(fragment: string): Promise<PageSocket> {
  const [token = '', ...key] = fragment.split('/')
  return new Promise((resolve, reject) => {
    const socket = new WebSocket(`ws://${location.host}/${key.join('/')}`, token)
    let onEvent: ((event: FeedEvent) => void) | undefined
    const listen: PageSocket['listen'] = listener => {
      onEvent = listener
    }
    const page: PageListener = {
      greet: greeting => resolve({ greeting, ask: call.ask as AskCommand, listen }),
      show: event => onEvent?.(event),
    }
    const { call, closed } = connectRpc<CommandCalls>(webSocketChannel(socket, new Error(CLOSED)), page)
    void closed.then(error => {
      reject(error)
      onEvent?.({ kind: 'lost', at: Date.now(), reason: error.message })
    })
  })
}
