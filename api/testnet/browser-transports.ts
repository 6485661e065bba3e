import type { StackName } from './stacks.ts'

export type BrowserTransport = 'websocket' | 'webrtc'

/**
 * The transports over which a browser can connect to a node, the preferred one first. All stacks but gossipsub need
 * mutual TLS, which a web page cannot do.
 */
export const browserTransports: Readonly<Record<StackName, readonly BrowserTransport[]>> = {
  gossipsub: ['websocket', 'webrtc'],
  websocket: [],
  casper: [],
  kademlia: [],
}
