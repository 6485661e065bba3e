// The parameters of a testnet's network stack, in the format of node configurations.
import type { NetworkOf, NodeConfig } from '../../api/configs/node-config.ts'
import type { Settings } from '../../api/testnet/settings.ts'
import { casper, kademlia } from '../../api/testnet/stacks.ts'
import type { TestnetNetwork } from '../../api/testnet/testnet.ts'
import { percentage } from '../../api/values/units.ts'

type Own<Network> = Network extends unknown ? Omit<Network, 'bootstrap' | 'static' | 'discovery' | 'limits'> : never
/** The name of a stack and its parameters. */
export type StackParameters = Own<NodeConfig['network']>

/**
 * Returns the parameters of `spec.network` with their defaults. Those of gossipsub come from the node's settings,
 * because nodes may differ. `spokes` is the number of the node's peers in a star, and 0 in any other topology. The
 * peers of a hub cannot pass an item on to each other, so the hub must offer it to all of them.
 */
export function stackParameters(network: TestnetNetwork, { gossipsub }: Settings, spokes: number): StackParameters {
  switch (network.stack) {
    case 'gossipsub':
      return { stack: 'gossipsub', gossipsub }
    case 'websocket':
      return { stack: 'websocket' }
    case 'casper':
      return { stack: 'casper', casper: casperParameters(network.casper, spokes) }
    case 'kademlia':
      return { stack: 'kademlia', kademlia: kademliaParameters(network.kademlia, spokes) }
  }
}

function casperParameters(given: TestnetNetwork['casper'], spokes: number): NetworkOf<'casper'>['casper'] {
  const { infectionTarget, saturation } = casper.parse(given ?? {})
  return { infectionTarget: Math.max(infectionTarget, spokes), saturation: percentage(saturation) }
}

function kademliaParameters(given: TestnetNetwork['kademlia'], spokes: number): NetworkOf<'kademlia'>['kademlia'] {
  const { bucketSize, relayFactor, relaySaturation } = kademlia.parse(given ?? {})
  return { bucketSize, relayFactor: Math.max(relayFactor, spokes), relaySaturation: percentage(relaySaturation) }
}
