// Gossip streams while connections open and close at the same time.
import type { Libp2p } from '@libp2p/interface'
import { expect, onTestFinished, test } from 'vitest'
import type { TransportFactory } from '../options.ts'
import { startNode, type TestNode, until } from '../testing.ts'
import { ForeignClient, MESHSUB } from './testing.ts'

/** A node on which a gossip stream that was negotiated is not handed over before `release`. */
async function slowToOpen(index: number): Promise<{ node: TestNode; release: () => void }> {
  const { promise: released, resolve: release } = Promise.withResolvers<void>()
  const wrapTransport =
    (factory: TransportFactory): TransportFactory =>
    components => {
      const { peerStore, peerId } = components as unknown as Pick<Libp2p, 'peerStore' | 'peerId'>
      const merge = peerStore.merge.bind(peerStore)
      // libp2p stores the protocol of every new stream before it hands the stream over.
      peerStore.merge = async (peer, data, options) => {
        if (!peer.equals(peerId) && data.protocols?.join() === MESHSUB) await released
        return await merge(peer, data, options)
      }
      return factory(components)
    }
  return { node: await startNode({ index, stack: { wrapTransport } }), release }
}

test('a stream that closed while it was opened does not prevent gossip on the next connection', async () => {
  const { node, release } = await slowToOpen(301)
  const client = await ForeignClient.create()
  onTestFinished(async () => void (await Promise.all([node.stack.stop(), client.stop()])))
  const first = await client.dial(node.address)
  await until(
    () => client.opened.length === 1,
    () => node.stack.peers(),
  )
  first.abort(new Error('lost'))
  await until(
    () => node.disconnected.length === 1,
    () => node.stack.peers(),
  )
  await client.dial(node.address)
  await until(
    () => node.connected.length === 2,
    () => node.connected,
  )
  release()
  await until(
    () => client.count('subscriptions') === 4,
    () => [client.opened.length, client.received],
    3_000,
  )
  expect(node.disconnected).toHaveLength(1)
})

test('a gossip stream that the peer closed is opened again', async () => {
  const node = await startNode({ index: 302 })
  const client = await ForeignClient.create()
  onTestFinished(async () => void (await Promise.all([node.stack.stop(), client.stop()])))
  await client.dial(node.address)
  await until(
    () => client.count('subscriptions') === 4,
    () => client.received,
  )
  client.opened[0]!.abort(new Error('enough'))
  await until(
    () => client.count('subscriptions') === 8,
    () => [client.opened.length, node.disconnected],
    5_000,
  )
})
