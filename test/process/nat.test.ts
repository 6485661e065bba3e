// Nodes behind NAT as real processes: with circuit relay and DCUtR, and with dial-back.
// @module-tag full
import { connect } from 'node:net'
import { afterEach, expect, test } from 'vitest'
import type { PeerStatus } from '../../api/observing/observation.ts'
import { readPeers } from '../../api/observing/read-node.ts'
import { isShared } from '../../foundation/net/address-host.ts'
import { Network, untilAgreed } from '../support/network.ts'

const testnet = (stack: string) => `
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: nat }
spec:
  network: { stack: ${stack} }
  chain: { blockInterval: 250ms }
  groups:
    - { name: boot, role: bootstrap }
    - { name: home, role: miner, count: 2, reachable: false }
`

let network: Network
afterEach(() => network?.stop())

async function peerOf(node: string, name: string): Promise<PeerStatus | undefined> {
  const response = await fetch(`${network.node(node).client.endpoint.statusUrl}/v1/peers`)
  return readPeers(await response.text()).find(peer => peer.name === name)
}

test.for(['gossipsub', 'casper'])(
  'with the stack %s two nodes behind NAT connect directly, and a stranger is refused',
  async (stack, { skip }) => {
    network = await Network.create(testnet(stack), { layered: true })
    const { host, p2p } = network.node('home-0').config.listen
    skip(isShared(host), 'all nodes share one address on this system, so the NAT cannot tell them apart')
    await network.start()
    // A relayed connection would have the address of the relay.
    const address = expect.stringContaining(`/ip4/${network.node('home-1').peer.host}/`)
    await expect
      .poll(() => peerOf('home-0', 'home-1'), { timeout: 60_000 })
      .toMatchObject({ reachable: false, address })
    const homes = await network.statuses(['home-0', 'home-1'])
    expect(homes.some(({ nat }) => nat!.admitted > 0)).toBe(true)
    expect(await network.status('boot-0')).not.toHaveProperty('nat')
    await untilAgreed(network, 4, 60_000)

    const before = (await network.status('home-0')).nat!
    const stranger = connect({ host, port: p2p, localAddress: '127.0.0.1' })
    await new Promise(resolve => stranger.on('error', resolve).on('close', resolve).resume())
    expect((await network.status('home-0')).nat!.refused).toBeGreaterThan(before.refused)
  },
)
