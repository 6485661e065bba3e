// Creates the network stack that a configuration names. It loads only that stack, because loading all four would take a
// quarter of a node's start time.
import type { StackName } from '../../api/testnet/stacks.ts'
import type { Stack } from '../port/stack.ts'
import type { StackOptions } from './options.ts'

export type AnyStackOptions = StackOptions<StackName>

/** Creates the stack, which does not listen before `start`. */
export async function createStack(options: AnyStackOptions): Promise<Stack> {
  const { network } = options.config
  const optionsWith = <Network>(network: Network) => ({ ...options, config: { ...options.config, network } })
  switch (network.stack) {
    case 'gossipsub':
      return (await import('./gossipsub/index.ts')).createGossipsubStack(optionsWith(network))
    case 'websocket':
      return (await import('./websocket/index.ts')).createWebsocketStack(optionsWith(network))
    case 'casper':
      return (await import('./casper/index.ts')).createCasperStack(optionsWith(network))
    case 'kademlia':
      return (await import('./kademlia/index.ts')).createKademliaStack(optionsWith(network))
  }
}
