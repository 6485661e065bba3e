// Gossip streams while connections open and close at the same time.
import { setImmediate } from 'node:timers/promises'
import type { Libp2p } from '@libp2p/interface'
import { expect, onTestFinished, test } from 'vitest'
import type { TransportFactory } from '../../../runtime/wire/wire.ts'
import { ForeignClient, MESHSUB } from '../../../test/fixtures/node/gossipsub-peers.ts'
import { GENESIS_HASH, startNode, type TestNode, until } from '../../../test/fixtures/node/stacks.ts'
import { protocolNames } from './options.ts'

/** A node whose first gossip stream waits after its negotiation. `held` then has the function that hands it over. */
async function slowToOpen(index: number): Promise<{ node: TestNode; held: (() => void)[] }> {
  const held: (() => void)[] = []
  const wrapTransport =
    (factory: TransportFactory): TransportFactory =>
    components => {
      const { registrar } = components as unknown as { registrar: Pick<Libp2p, 'use' | 'unuse'> }
      registrar.use(MESHSUB, [
        (stream, connection, next) => {
          registrar.unuse(MESHSUB)
          held.push(() => next(stream, connection))
        },
      ])
      return factory(components)
    }
  return { node: await startNode({ index, stack: { wrapTransport } }), held }
}

test('a stream that closed while it was opened does not prevent gossip on the next connection', async () => {
  const { node, held } = await slowToOpen(301)
  const client = await ForeignClient.create()
  onTestFinished(async () => void (await Promise.all([node.stack.stop(), client.stop()])))
  const first = await client.dial(node.address)
  await until(
    () => held.length === 1,
    () => client.received,
  )
  first.abort(new Error('lost'))
  await until(
    () => node.disconnected.length === 1,
    () => node.stack.peers(),
  )
  const topic = protocolNames(GENESIS_HASH).topic('vote')
  await client.send(await client.dial(node.address), { subscriptions: [{ subscribe: true, topic }] })
  await until(
    () => client.count('subscriptions') === 4 && node.stack.mesh('vote').includes(client.id),
    () => client.received,
  )

  held[0]!()
  await setImmediate()
  await node.stack.publish('vote', Uint8Array.of(1))
  await until(
    () => client.count('messages') === 1,
    () => client.received,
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
