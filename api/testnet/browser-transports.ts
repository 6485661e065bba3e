import type { StackName } from './stacks.ts'

export type BrowserTransport = 'websocket' | 'webrtc'

/** How a browser can connect to a node, the preferred first. All stacks but gossipsub need mutual TLS, which pages lack. */
export const browserTransports: Readonly<Record<StackName, readonly BrowserTransport[]>> = {
  gossipsub: ['websocket', 'webrtc'],
  websocket: [],
  casper: [],
  kademlia: [],
}
