import type { StackName } from './stacks.ts'

export type BrowserTransport = 'websocket' | 'webrtc'

/** How a browser can connect to a node, the preferred first. Casper and kademlia need what browsers lack: raw TLS, and gRPC. */
export const browserTransports: Readonly<Record<StackName, readonly BrowserTransport[]>> = {
  gossipsub: ['websocket', 'webrtc'],
  websocket: ['websocket'],
  casper: [],
  kademlia: [],
}
