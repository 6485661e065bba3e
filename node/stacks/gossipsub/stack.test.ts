// @module-tag gate
import { afterEach, describe, expect, test } from 'vitest'
import { MIN_COMPACT_BLOCK_BYTES } from '../../../api/testnet/stacks.ts'
import {
  collect,
  GENESIS_HASH,
  type NodeOptions,
  startNode,
  type TestNode,
  until,
} from '../../../test/fixtures/node/stacks.ts'
import { PeerKeeper } from '../../peers/keeper.ts'
import { BAN_BELOW, HALF_LIFE_MS, PeerScores } from '../../peers/score.ts'
import { topicLimits } from '../limits.ts'
import { rpcLimit } from './limits.ts'
import { protocolNames } from './options.ts'

const bytes = (text: string) => new TextEncoder().encode(text)
const dial = { timeoutMs: 5_000 }

let nodes: TestNode[] = []
let nextIndex = 1
async function start(options: Omit<NodeOptions, 'index'> = {}): Promise<TestNode> {
  const node = await startNode({ index: nextIndex++, ...options })
  nodes.push(node)
  return node
}
afterEach(async () => {
  await Promise.all(nodes.map(node => node.stack.stop()))
  nodes = []
})

async function pair(options: Omit<NodeOptions, 'index'> = {}): Promise<[TestNode, TestNode]> {
  const a = await start(options)
  const b = await start(options)
  await a.stack.connect(b.address, dial)
  await until(
    () => b.connected.length === 1,
    () => b.connected,
  )
  return [a, b]
}

const meshed = (...all: TestNode[]) =>
  until(
    () => all.every(node => node.stack.mesh('block').length > 0),
    () => all.map(node => node.stack.mesh('block')),
  )

describe('gossip', () => {
  test('a published object is forwarded to each of six nodes once', async () => {
    const all = await Promise.all(Array.from({ length: 6 }, () => start()))
    // A line, so that a message reaches the end only by forwarding.
    for (let i = 1; i < all.length; i++) await all[i]!.stack.connect(all[i - 1]!.address, dial)
    await until(
      () => all.every((node, i) => node.stack.mesh('block').length === (i === 0 || i === 5 ? 1 : 2)),
      () => all.map(node => node.stack.mesh('block').length),
    )
    expect(await all[0]!.stack.publish('block', bytes('block 1'))).toBe(1)
    await until(
      () => all.slice(1).every(node => node.received.length === 1),
      () => all.map(node => node.received),
    )
    expect(await all[5]!.stack.publish('block', bytes('block 1')), 'a known object is not spread again').toBe(0)
    expect(all.map(node => node.received.length)).toEqual([0, 1, 1, 1, 1, 1])
  })

  test('only a small block is published to the peers outside the mesh too', async () => {
    const { stack } = await start()
    // More than a mesh may have.
    const peers = await Promise.all(Array.from({ length: 13 }, () => start()))
    for (const peer of peers) await stack.connect(peer.address, dial)
    let attempt = 0
    const recipients = async () => [
      await stack.publish('block', bytes(`block ${++attempt}`)),
      await stack.publish('block', bytes(`block ${attempt}`.padEnd(MIN_COMPACT_BLOCK_BYTES))),
      await stack.publish('vote', bytes(`vote ${attempt}`)),
    ]
    await expect
      .poll(async () => (await recipients()).map(count => count === peers.length), { timeout: 60_000, interval: 500 })
      .toEqual([true, false, false])
  })

  test('a mesh peer that reconnects is grafted again, although the meshes are full enough without it', async () => {
    const [a, b] = await pair()
    await meshed(a, b)
    const others = await Promise.all(Array.from({ length: 6 }, () => start()))
    for (const [i, other] of others.entries()) await (i < 3 ? a : b).stack.connect(other.address, dial)
    await until(
      () => [a, b].every(node => node.stack.mesh('block').length >= 3),
      () => [a.stack.mesh('block'), b.stack.mesh('block')],
    )
    const joined = () => a.stack.mesh('block').includes(b.stack.id) && b.stack.mesh('block').includes(a.stack.id)
    expect(joined()).toBe(true)
    await b.stack.disconnect(a.stack.id, 'test')
    await until(
      () => [a, b].every(node => node.stack.peers().length === 3 && node.stack.mesh('block').length === 3),
      () => [a.stack.mesh('block'), b.stack.mesh('block')],
    )
    await a.stack.connect(b.address, dial)
    await until(joined, () => [a.stack.mesh('block'), b.stack.mesh('block')])
  })

  test('a duplicate from another peer is counted, not delivered', async () => {
    const [a, b] = await pair()
    const c = await start()
    await c.stack.connect(b.address, dial)
    await c.stack.connect(a.address, dial)
    await meshed(a, b, c)
    await until(
      () => [b, c].every(node => node.stack.mesh('vote').length === 2),
      () => [b.stack.mesh('vote'), c.stack.mesh('vote')],
    )
    for (let i = 0; i < 10; i++) await a.stack.publish('vote', bytes(`vote ${i}`))
    await until(
      () => [b, c].every(node => node.received.length === 10) && b.duplicates.length + c.duplicates.length > 0,
      () => [b.received, c.received],
    )
    expect(new Set([...b.duplicates, ...c.duplicates])).toEqual(new Set(['vote']))
  })

  test('a message above its topic limit is rejected and reported', async () => {
    const a = await start({ maxBlockBytes: 4 * 1_048_576 })
    const b = await start()
    await a.stack.connect(b.address, dial)
    await meshed(a, b)
    await a.stack.publish('block', new Uint8Array(topicLimits(1_048_576).block + 1))
    await until(
      () => b.offences.length > 0,
      () => b.offences,
    )
    expect(b.offences).toEqual([{ peer: a.stack.id, offence: 'oversized-message' }])
    expect(b.received).toEqual([])
  })

  test('the sender of an RPC above the limit is reported and disconnected', async () => {
    const a = await start({ maxBlockBytes: 4 * 1_048_576 })
    const b = await start()
    await a.stack.connect(b.address, dial)
    await meshed(a, b)
    await a.stack.publish('block', new Uint8Array(rpcLimit(1_048_576) + 1))
    await until(
      () => b.disconnected.length > 0,
      () => [b.offences, b.disconnected],
    )
    expect(b.offences).toEqual([{ peer: a.stack.id, offence: 'oversized-frame' }])
    expect(b.disconnected).toEqual([{ peer: a.stack.id, reason: 'broken gossip framing' }])
    expect(b.received).toEqual([])
  })

  test('a flood of tiny messages is reported and does not block other peers', async () => {
    const [flooder, victim] = await pair()
    const honest = await start()
    await honest.stack.connect(victim.address, dial)
    await meshed(flooder, victim, honest)
    for (let i = 0; i < 10_000; i++) void flooder.stack.publish('block', bytes(`flood ${i}`))
    await until(
      () => victim.offences.some(o => o.peer === flooder.stack.id && o.offence === 'message-flood'),
      () => [victim.offences, victim.received.length],
    )
    await honest.stack.publish('block', bytes('honest'))
    await until(
      () => victim.received.some(message => message.text === 'honest'),
      () => victim.received.length,
    )
    expect(victim.offences.every(offence => offence.peer === flooder.stack.id)).toBe(true)
  })
})

describe('metrics', () => {
  test('each mesh link is counted as a GRAFT at both ends', async () => {
    const [a, b] = await pair()
    await meshed(a, b)
    await until(
      () => [a, b].every(node => node.meshControl.length >= 3),
      () => [a.meshControl, b.meshControl],
    )
    const of = (node: TestNode, direction: string) =>
      node.meshControl.filter(line => line.startsWith('graft') && line.endsWith(` ${direction}`)).length
    expect(of(a, 'out') + of(b, 'out')).toBeGreaterThanOrEqual(3)
    // When both ends graft at the same time, each counts only its own: the library ignores a GRAFT of a mesh peer.
    for (const node of [a, b]) expect(of(node, 'in') + of(node, 'out')).toBeGreaterThanOrEqual(3)
  })

  test('both ends count the same bytes of a request and its answer', async () => {
    const [a, b] = await pair()
    b.onRequest = async function* () {
      for (let frame = 0; frame < 8; frame++) yield new Uint8Array(150_000)
    }
    await collect(a.stack.request(b.stack.id, 'bodies', bytes('which'), dial))
    const of = (node: TestNode) => node.stack.traffic!().find(({ protocol }) => protocol === 'bodies')
    await until(
      () => of(a)?.in === of(b)?.out && of(a)?.out === of(b)?.in,
      () => [of(a), of(b)],
    )
    expect(of(a)!.in).toBeGreaterThan(8 * 150_000)
    expect(of(a)!.in).toBeLessThan(8 * 150_000 + 200)
    expect(of(a)!.out).toBeGreaterThan(4)
    expect(a.stack.traffic!().map(({ protocol }) => protocol)).not.toContain('other')
  })
})

describe('connections', () => {
  test('peers see a node at its own loopback address, and the limit per host applies', async ({ skip }) => {
    skip(process.platform !== 'linux', 'only Linux has a whole range of loopback addresses')
    const [a, b] = await pair({ limits: { perHost: 1 } })
    expect(b.stack.peers()[0]!.host).toBe(a.stack.addresses()[0]!.split('/')[2])
    const sameHost = await startNode({ index: nextIndex - 2, stack: {} }).then(
      node => node,
      error => error,
    )
    // The same index has the same identity and host, so the limit per host refuses the second process.
    nodes.push(sameHost)
    await expect(sameHost.stack.connect(b.address, { timeoutMs: 1_000 })).rejects.toMatchObject({
      name: 'RequestFailed',
    })
  })

  test('a node can be dialled at its WebSocket address', async () => {
    const a = await start()
    const b = await start({ websocket: true })
    const ws = b.stack.addresses().filter(address => address.includes('/ws'))
    await a.stack.connect({ id: b.stack.id, addresses: ws }, dial)
    await meshed(a, b)
    expect(a.stack.peers()[0]!.address).toContain('/ws')
  })

  test('a peer that is rejected too often is disconnected, and refused until its ban has decayed', async () => {
    let now = Date.now()
    const keeper = new PeerKeeper({
      self: 'b',
      bootstrap: [],
      static: [],
      limits: { outbound: 8, inbound: 8, perHost: 8 },
      rng: Math.random,
    })
    const b = await start({ stack: { deny: peer => keeper.denies(peer, now) } })
    const a = await start()
    await a.stack.connect(b.address, dial)
    await meshed(a, b)
    b.verdict = () => 'reject'
    for (let i = 0; i < 3; i++) await a.stack.publish('block', bytes(`invalid ${i}`))
    await until(
      () => b.received.length === 3,
      () => b.received,
    )
    for (const { from } of b.received) keeper.offended(from, 'rejected-block', now)
    expect(keeper.scores.score(a.stack.id, now)).toBeLessThanOrEqual(BAN_BELOW)
    for (const { peer, reason } of keeper.plan(b.stack.peers(), now).disconnect) await b.stack.disconnect(peer, reason)
    expect(b.disconnected).toEqual([{ peer: a.stack.id, reason: 'banned: rejected-block' }])
    await until(
      () => a.disconnected.length === 1,
      () => a.disconnected,
    )
    // The dialler may finish its half of the handshake before it is refused.
    await a.stack.connect(b.address, dial).catch(() => undefined)
    await until(
      () => a.stack.peers().length === 0,
      () => a.stack.peers(),
    )
    expect(b.connected).toHaveLength(1)
    now += 4 * HALF_LIFE_MS
    await a.stack.connect(b.address, dial)
    await until(
      () => b.connected.length === 2,
      () => b.connected,
    )
  })

  test('the routing score of a peer decays with the score of the node, until it is no longer negative', async () => {
    let now = 0
    const scores = new PeerScores()
    const a = await start()
    const b = await start({ stack: { scoreOf: peer => scores.score(peer, now) } })
    scores.offend(a.stack.id, 'wrong-network', now)
    await b.stack.connect(a.address, dial)
    const routingScore = () => b.stack.routingScore!(a.stack.id)
    await expect.poll(routingScore).toBe(-50)
    now += 3 * HALF_LIFE_MS
    await expect.poll(routingScore).toBe(-6.25)
    now += 10 * HALF_LIFE_MS
    await expect.poll(routingScore).toBeGreaterThanOrEqual(0)
  })

  test('a node of another chain cannot send requests', async () => {
    const a = await start()
    const b = await start({ stack: { genesisHash: 'f'.repeat(64) } })
    await a.stack.connect(b.address, dial)
    await expect(
      collect(a.stack.request(b.stack.id, 'status', bytes('q'), { timeoutMs: 2_000 })),
    ).rejects.toMatchObject({
      name: 'RequestFailed',
    })
    expect(protocolNames(GENESIS_HASH).kad).not.toBe(protocolNames('f'.repeat(64)).kad)
  })
})
