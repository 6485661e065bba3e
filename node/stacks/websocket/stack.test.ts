// @module-tag gate
import { afterEach, describe, expect, test } from 'vitest'
import { LinkRows } from '../../../runtime/links/link-rows.ts'
import { linkTransport } from '../../../runtime/links/transport.ts'
import { collect, type NodeOptions, startNode, type TestNode, until } from '../../../test/fixtures/node/stacks.ts'
import { introduce, sendTo, upgraded } from '../../../test/fixtures/node/websocket-peers.ts'
import { topicLimits } from '../limits.ts'
import { announcementOf, messageId } from './announcements.ts'
import type { WebsocketNode } from './node.ts'

const bytes = (text: string) => new TextEncoder().encode(text)
const dial = { timeoutMs: 5_000 }

let nodes: TestNode[] = []
let nextIndex = 4_001
async function start(options: Omit<NodeOptions, 'index' | 'kind'> = {}): Promise<TestNode> {
  const node = await startNode({ index: nextIndex++, kind: 'websocket', ...options })
  nodes.push(node)
  return node
}
afterEach(async () => {
  await Promise.all(nodes.map(node => node.stack.stop()))
  nodes = []
})

async function pair(options: Omit<NodeOptions, 'index' | 'kind'> = {}): Promise<[TestNode, TestNode]> {
  const a = await start(options)
  const b = await start(options)
  await a.stack.connect(b.address, dial)
  return [a, b]
}
const texts = (node: TestNode) => node.received.map(({ text }) => text)

describe('flood', () => {
  test('a message reaches every node once, also indirectly', async () => {
    const all = await Promise.all(Array.from({ length: 6 }, () => start()))
    // A ring with one chord, so that there are two paths between any two nodes.
    for (const [i, node] of all.entries()) await node.stack.connect(all[(i + 1) % all.length]!.address, dial)
    await all[0]!.stack.connect(all[3]!.address, dial)
    expect(await all[0]!.stack.publish('block', bytes('block 1'))).toBe(3)
    const arrived = () => all.every((node, i) => node.received.length === (i === 0 ? 0 : 1))
    await until(arrived, () => all.map(texts))
    expect(await all[5]!.stack.publish('block', bytes('block 1')), 'a known object is not spread again').toBe(0)
    await all[5]!.stack.publish('vote', bytes('vote 1'))
    await until(
      () => all.slice(0, 5).every(node => texts(node).includes('vote 1')),
      () => all.map(texts),
    )
    expect(all.map(node => node.received.length)).toEqual([1, 2, 2, 2, 2, 1])
    expect(all.some(node => node.duplicates.length > 0)).toBe(true)
  })

  test('a message above its topic limit is not decoded, and reported', async () => {
    const node = await start()
    const socket = await upgraded(node)
    introduce(socket)
    const vote = new Uint8Array(topicLimits(1_048_576).vote + 1)
    sendTo(socket, announcementOf('vote', messageId('vote', vote), vote))
    await until(
      () => node.offences.length > 0,
      () => node.connected,
    )
    expect(node.offences).toEqual([{ peer: node.connected[0]!.id, offence: 'oversized-message' }])
    expect(node.received).toEqual([])
  })

  test('a flood of tiny messages is reported and does not block other peers', async () => {
    const [flooder, victim] = await pair()
    const honest = await start()
    await honest.stack.connect(victim.address, dial)
    for (let i = 0; i < 10_000; i++) {
      void flooder.stack.publish('block', bytes(`flood ${i}`))
      // Lets the flooder's own queue drain.
      if (i % 100 === 0) await new Promise(resolve => setImmediate(resolve))
    }
    await until(
      () => victim.offences.some(({ offence }) => offence === 'message-flood'),
      () => [victim.offences, victim.received.length],
    )
    await honest.stack.publish('block', bytes('honest'))
    await until(
      () => texts(victim).includes('honest'),
      () => victim.received.length,
    )
    expect(victim.offences.every(({ peer }) => peer === flooder.stack.id)).toBe(true)
  })

  test('a slow peer does not delay others, and urgent messages overtake on its own link', async () => {
    const links = new LinkRows({ ownHost: 'none' })
    const hub = await start({ stack: { wrapTransport: factory => linkTransport(links).wrap(factory) } })
    const slow = await start()
    const quick = await start()
    for (const node of [slow, quick]) await node.stack.connect(hub.address, dial)
    const { host } = hub.stack.peers().find(({ id }) => id === slow.stack.id)!
    const peers = [{ name: 'slow', host, peerId: slow.stack.id }]
    const classes = [{ direction: 'out' as const, link: { drop: false, rate: 500_000 }, peers }]
    links.apply({ id: 'slow', endsAt: Date.now() + 60_000, classes })
    // 12 MB take half a minute on the slow link, and exceed its queue.
    for (let sent = 1; sent <= 200; sent++) {
      await hub.stack.publish('transaction', bytes(`${sent} `.padEnd(60_000)))
      await until(
        () => quick.received.length === sent,
        () => [sent, quick.received.length],
      )
    }
    const before = slow.received.length
    await hub.stack.publish('vote', bytes('vote'))
    await until(
      () => texts(slow).includes('vote'),
      () => slow.received.length,
      20_000,
    )
    expect(slow.received.length, 'the vote overtakes the waiting transactions').toBeLessThan(before + 20)
    links.remove('slow')
    // Some messages did not fit into the queue and are lost, so the node must compare chains.
    await until(
      () => hub.missed.length > 0,
      () => [slow.received.length, hub.missed],
      20_000,
    )
    expect(hub.missed).toEqual([slow.stack.id])
    expect(slow.received.length).toBeLessThan(201)
  })
})

describe('connections', () => {
  test('a banned node and one of another chain are refused with a reason', async () => {
    const a = await start()
    const b = await start()
    const strict = await start({ stack: { deny: peer => peer === a.stack.id } })
    await expect(a.stack.connect(strict.address, dial)).rejects.toThrow()
    expect(strict.connected).toEqual([])
    const stranger = await start({ stack: { genesisHash: 'f'.repeat(64) } })
    await expect(stranger.stack.connect(b.address, dial)).rejects.toThrow(/genesis/)
    await until(
      () => b.offences.length > 0,
      () => b.offences,
    )
    expect(b.offences).toEqual([{ peer: stranger.stack.id, offence: 'wrong-network' }])
    expect(stranger.offences).toEqual([{ peer: b.stack.id, offence: 'wrong-network' }])
    expect([...b.connected, ...stranger.connected]).toEqual([])
  })

  test('a light node does not listen and receives no gossip, but sends and serves requests and publishes', async () => {
    const hub = await start()
    const light = await start({ role: 'light' })
    expect(light.stack.addresses()).toEqual([])
    await light.stack.connect(hub.address, dial)
    for (const [asker, asked] of [
      [light, hub],
      [hub, light],
    ] as const) {
      asked.onRequest = async function* (method) {
        yield bytes(method)
      }
      const answer = await collect(asker.stack.request(asked.stack.id, 'proofs', bytes('q'), dial))
      expect(answer).toEqual([bytes('proofs')])
    }
    expect([hub.stack.mesh('block'), light.stack.mesh('block')]).toEqual([[], [hub.stack.id]])
    expect(await hub.stack.publish('block', bytes('block'))).toBe(0)
    expect(await light.stack.publish('transaction', bytes('transaction'))).toBe(1)
    await until(
      () => texts(hub).includes('transaction'),
      () => texts(hub),
    )
    expect(light.received).toEqual([])
  })

  test('the number of connections from one host is limited', async ({ skip }) => {
    skip(process.platform !== 'linux', 'only Linux has a whole range of loopback addresses')
    const [a, b] = await pair({ limits: { perHost: 1 } })
    const [, , host] = a.stack.addresses()[0]!.split('/')
    expect(b.stack.peers()[0]!.host).toBe(host)
    const sameHost = await startNode({ index: nextIndex - 2, kind: 'websocket' })
    nodes.push(sameHost)
    await expect(sameHost.stack.connect(b.address, dial)).rejects.toMatchObject({ name: 'RequestFailed' })
    expect(b.stack.peers()).toHaveLength(1)
  })

  test('a node finds peers through other peers', async () => {
    const discovery = { dht: false, exchange: true }
    const hub = await start({ discovery })
    const others = await Promise.all([1, 2].map(() => start({ discovery, bootstrap: [hub.address] })))
    hub.onRequest = async function* (method, _, from) {
      if (method === 'peers') for (const { id, bytes } of hub.stack.records()) if (id !== from) yield bytes
    }
    for (const node of others) {
      expect(node.discovered).toEqual([{ id: hub.stack.id, source: 'bootstrap' }])
      await node.stack.connect(hub.address, dial)
    }
    const [a, b] = others as [TestNode, TestNode]
    await until(
      () => [a, b].every(node => node.discovered.some(({ id }) => id === (node === a ? b : a).stack.id)),
      () => [a.discovered, b.discovered],
    )
  })

  test('the operations of the node can be used alone', async () => {
    const a = await start()
    const b = await start()
    const node = a.stack as WebsocketNode
    expect(await node.connectToPeer(b.stack.addresses()[0]!)).toBe(b.stack.id)
    expect(await node.announceBlock(bytes('block'))).toBe(1)
    await until(
      () => texts(b).includes('block'),
      () => texts(b),
    )
    node.syncBlockchain()
    expect(a.missed).toEqual([b.stack.id])
  })
})
