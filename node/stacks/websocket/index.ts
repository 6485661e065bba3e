// The websocket stack: JSON messages over WebSockets over mutual TLS, flooded to every node.
import { credentialsOfSeed } from '../../tls/certificate.ts'
import { networkKeyOf } from '../network-key.ts'
import type { StackOptions } from '../options.ts'
import { WebsocketNode } from './node.ts'

/**
 * Creates the stack, which does not listen before `start`. Its certificate has the node's own key, so TLS proves the
 * node's identity.
 */
export async function createWebsocketStack(options: StackOptions<'websocket'>): Promise<WebsocketNode> {
  const seed = options.config.keys.network
  return new WebsocketNode(networkKeyOf(seed), options, await credentialsOfSeed(seed))
}
