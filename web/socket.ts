// The connection to the command that serves the page (cli/open/session.ts).

import { PendingCalls } from '../foundation/pending-calls.ts'
import type { PageAnswers, PageGreeting, PageMessage, PageRequest } from '../sdk/watch/page-messages.ts'
import type { FeedEvent } from '../sdk/watch/picture.ts'

const CLOSED = 'the connection to `trellis open` has ended; reload the page, or run the command again'

/** Rejects with the reason. */
export type AskCommand = <Request extends PageRequest>(request: Request) => Promise<PageAnswers[Request['kind']]>

export interface PageSocket {
  readonly greeting: PageGreeting
  readonly ask: AskCommand
  /** Sets the receiver of the feed. The end of the connection is an event `lost`. */
  listen(onEvent: (event: FeedEvent) => void): void
}

/** Rejects when the command refuses the token, or does not run. */
export function openSocket(token: string): Promise<PageSocket> {
  return new Promise((resolve, reject) => {
    const socket = new WebSocket(`ws://${location.host}/`, token)
    const calls = new PendingCalls<unknown>()
    let onEvent: ((event: FeedEvent) => void) | undefined
    const listen: PageSocket['listen'] = listener => {
      onEvent = listener
    }
    const ask = async (request: PageRequest): Promise<unknown> => {
      if (socket.readyState !== WebSocket.OPEN) throw new Error(CLOSED)
      return await calls.add(id => socket.send(JSON.stringify({ id, request })))
    }
    socket.onmessage = ({ data }) => {
      const message = JSON.parse(data) as PageMessage
      switch (message.kind) {
        case 'greeting':
          return resolve({ greeting: message.greeting, ask: ask as AskCommand, listen })
        case 'event':
          return onEvent?.(message.event)
        case 'answer':
          return calls.take(message.id)?.resolve(message.value)
        case 'failure':
          return calls.take(message.id)?.reject(new Error(message.reason))
      }
    }
    socket.onclose = () => {
      reject(new Error(CLOSED))
      calls.rejectAll(new Error(CLOSED))
      onEvent?.({ kind: 'lost', at: Date.now(), reason: CLOSED })
    }
  })
}
