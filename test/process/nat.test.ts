// Nodes behind NAT as real processes: with circuit relay and DCUtR, and with dial-back.
import { connect } from 'node:net'
import { afterEach, expect, test } from 'vitest'
import type { PeerStatus } from '../../api/observation.ts'
import { readPeers } from '../../api/read-node.ts'
import { isShared } from '../../node/peers/host.ts'
import { Network, until, untilAgreed } from '../support/network.ts'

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
  'with the stack %s a stranger is refused, and a punched connection outlives its relay',
  async (stack, { skip }) => {
    network = await Network.create(testnet(stack), { layered: true })
    const { host, p2p } = network.node('home-0').config.listen
    skip(isShared(host), 'all nodes share one address on this system, so the NAT cannot tell them apart')
    await network.start()
    await until('a hole to be punched', 60_000, async () => (await peerOf('home-0', 'home-1'))?.reachable === false)
    expect(await peerOf('home-0', 'boot-0')).not.toHaveProperty('reachable')
    await untilAgreed(network, 4, 60_000)

    const before = (await network.status('home-0')).nat!
    const stranger = connect({ host, port: p2p, localAddress: '127.0.0.1' })
    await new Promise(resolve => stranger.on('error', resolve).on('close', resolve).resume())
    expect((await network.status('home-0')).nat!.refused).toBeGreaterThan(before.refused)

    await network.kill('boot-0')
    await untilAgreed(network, (await network.status('home-0')).head.height + 6, 60_000)
    expect((await peerOf('home-0', 'home-1'))?.address).toContain(`/${network.node('home-1').peer.host}/`)
  },
)
