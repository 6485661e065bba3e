// The contract of node/port/stack.ts, tested with every stack: requests, connections, and how messages spread. Tests of what
// is special to one stack are in its folder.
import { setTimeout as delay } from 'node:timers/promises'
import { afterEach, describe, expect, test } from 'vitest'
import { type StackName, stacks } from '../../api/testnet/stacks.ts'
import { withoutPeer } from '../../runtime/wire/addresses.ts'
import { TestChain, transaction } from '../../test/fixtures/node/stack-chain.ts'
import { collect, type NodeOptions, startNode, type TestNode, until } from '../../test/fixtures/node/stacks.ts'
import { encodeBody } from '../chain/index.ts'
import { type Method, RequestFailed, RequestRefused, type Topic } from '../port/stack.ts'
import { methodLimits, topicLimits } from './limits.ts'

const bytes = (text: string) => new TextEncoder().encode(text)
const dial = { timeoutMs: 10_000 }
const limits = methodLimits(1_048_576)
const never = () => new Promise<void>(() => undefined)
/** Pairs of nodes that dial each other at once; after a partition has healed all do. */
const crossingPairs = process.env.TRELLIS_CAMPAIGN === 'full' ? 400 : 3
/** Dials cross when the second begins before the first is through. */
const MAX_SKEW_MS = 10

let nodes: TestNode[] = []
let nextIndex = 6_000
afterEach(async () => {
  await Promise.all(nodes.map(node => node.stack.stop()))
  nodes = []
})

for (const kind of stacks)
  describe(`the stack ${kind}`, { tags: kind === 'websocket' ? [] : ['gate'] }, () => testStack(kind))

function testStack(kind: StackName): void {
  async function start(options: Omit<NodeOptions, 'index' | 'kind'> = {}, index = nextIndex++): Promise<TestNode> {
    const node = await startNode({ index, kind, ...options })
    nodes.push(node)
    return node
  }
  const linked = (a: TestNode, b: TestNode, deadlineMs = 20_000, topic: Topic = 'vote') =>
    until(
      () => a.stack.mesh(topic).includes(b.stack.id) && b.stack.mesh(topic).includes(a.stack.id),
      () => [a, b].map(({ stack, disconnected }) => ({ peers: stack.peers(), disconnected })),
      deadlineMs,
    )
  async function pair(): Promise<[TestNode, TestNode]> {
    const a = await start()
    const b = await start()
    await a.stack.connect(b.address, dial)
    await linked(a, b)
    return [a, b]
  }
  const texts = (node: TestNode) => node.received.map(({ text }) => text)

  describe('requests', () => {
    test('a hundred frames arrive in order while the reader is slow and the writer waits for it', async () => {
      const [a, b] = await pair()
      const size = 200_000
      let sent = 0
      b.onRequest = async function* () {
        for (; sent < 100; sent++) yield new Uint8Array(size).fill(sent)
      }
      let received = 0
      for await (const frame of a.stack.request(b.stack.id, 'bodies', bytes('q'), { timeoutMs: 50_000 })) {
        expect([frame.length, frame[size - 1]]).toEqual([size, received++])
        if (received !== 10) continue
        // The reader pauses: the writer must stop too, once the windows between them are full.
        await new Promise(resolve => setTimeout(resolve, 500))
        const stalledAt = sent
        await new Promise(resolve => setTimeout(resolve, 300))
        expect(sent).toBe(stalledAt)
        expect(sent).toBeLessThan(60)
      }
      expect(received).toBe(100)
    })

    test('the handler receives the request and the id of the peer; frames may be empty', async () => {
      const [a, b] = await pair()
      b.onRequest = async function* (method, request, from) {
        yield bytes(`${method} ${new TextDecoder().decode(request)} ${from === a.stack.id}`)
        yield new Uint8Array(0)
      }
      const frames = await collect(a.stack.request(b.stack.id, 'headers', bytes('locator'), dial))
      expect(frames.map(frame => new TextDecoder().decode(frame))).toEqual(['headers locator true', ''])
    })

    test('each failure has its code: a refusal, a broken handler, a silent one, an unknown peer', async () => {
      const [a, b] = await pair()
      b.onRequest = async function* (method) {
        yield bytes('first')
        if (method === 'status') throw new RequestRefused('rate-limited', 'slow down')
        if (method === 'headers') throw new Error('defect')
        await never()
      }
      const ask = (method: Method, timeoutMs: number, to = b.stack.id) =>
        collect(a.stack.request(to, method, bytes('q'), { timeoutMs }))
      await expect(ask('status', 5_000)).rejects.toMatchObject({
        code: 'refused',
        message: expect.stringContaining('rate-limited: slow down'),
      })
      await expect(ask('headers', 5_000)).rejects.toBeInstanceOf(RequestFailed)
      await expect(ask('bodies', 300)).rejects.toMatchObject({ code: 'timeout' })
      await expect(ask('headers', 5_000, (await start()).stack.id)).rejects.toMatchObject({ code: 'closed' })
      const open = ask('bodies', 30_000)
      setTimeout(() => void b.stack.disconnect(a.stack.id, 'test'), 50)
      await expect(open).rejects.toMatchObject({ code: 'closed' })
    })

    test('a client that ends the iteration early, or aborts, stops the server', async () => {
      const [a, b] = await pair()
      let begun = 0
      let ended = 0
      b.onRequest = async function* () {
        begun++
        try {
          for (;;) yield new Uint8Array(100_000)
        } finally {
          ended++
        }
      }
      for await (const _ of a.stack.request(b.stack.id, 'bodies', bytes('q'), dial)) break
      const aborter = new AbortController()
      const aborted = collect(a.stack.request(b.stack.id, 'bodies', bytes('q'), { ...dial, signal: aborter.signal }))
      await until(
        () => begun === 2,
        () => begun,
      )
      aborter.abort()
      await expect(aborted).rejects.toMatchObject({ code: 'closed' })
      await until(
        () => ended === 2,
        () => [begun, ended],
      )
    })

    test('oversized answers and requests are refused before they are read, and reported', async () => {
      const [a, b] = await pair()
      b.onRequest = async function* () {
        yield new Uint8Array(limits.status.maxFrameBytes + 1_000)
      }
      const answer = collect(a.stack.request(b.stack.id, 'status', bytes('q'), dial))
      await expect(answer).rejects.toMatchObject({ code: 'oversized' })
      expect(a.offences).toEqual([{ peer: b.stack.id, offence: 'oversized-frame' }])
      const [c, d] = await pair()
      const tooLong = new Uint8Array(limits.headers.maxRequestBytes + 1_000)
      await expect(collect(c.stack.request(d.stack.id, 'headers', tooLong, dial))).rejects.toThrow()
      await until(
        () => d.offences.length > 0,
        () => d.offences,
      )
      expect(d.offences).toEqual([{ peer: c.stack.id, offence: 'oversized-frame' }])
    })
  })

  describe('connections', () => {
    test(
      'dials that cross leave one peer at each end, and messages go both ways within 3 s',
      async () => {
        for (let pair = 0; pair < crossingPairs; pair++) {
          const both = [await start(), await start()] as const
          const [a, b] = both
          const skewMs = (MAX_SKEW_MS * pair) / crossingPairs
          await Promise.all([
            a.stack.connect(b.address, dial),
            delay(skewMs).then(() => b.stack.connect(a.address, dial)),
          ])
          const state = () => both.map(({ stack, disconnected }) => ({ skewMs, peers: stack.peers(), disconnected }))
          await linked(a, b, 3_000)
          expect(both.map(({ stack }) => stack.peers().length)).toEqual([1, 1])
          await Promise.all(both.map(({ stack }) => stack.publish('vote', bytes(stack.id))))
          await until(() => texts(a).includes(b.stack.id) && texts(b).includes(a.stack.id), state, 3_000)
          await Promise.all(both.map(({ stack }) => stack.stop()))
        }
      },
      60_000 + 1_000 * crossingPairs,
    )

    test('both ends report the connection once, with its direction, and measure its latency', async () => {
      const [a, b] = await pair()
      expect([a, b].map(node => node.connected.map(({ id, direction }) => [id, direction]))).toEqual([
        [[b.stack.id, 'outbound']],
        [[a.stack.id, 'inbound']],
      ])
      expect(a.stack.peers()[0]!.address).toBe(withoutPeer(b.stack.addresses()[0]!))
      await until(
        () => [a, b].every(node => node.stack.peers()[0]!.latencyMs !== null),
        () => [a.stack.peers(), b.stack.peers()],
      )
      expect([a, b].flatMap(node => node.offences)).toEqual([])
    })

    test('a peer that restarts with the same identity replaces its old connection', async () => {
      const a = await start()
      const index = nextIndex++
      const b = await start({}, index)
      await a.stack.connect(b.address, dial)
      await linked(a, b)
      await b.stack.stop()
      nodes = nodes.filter(node => node !== b)
      const restarted = await start({}, index)
      expect(restarted.stack.id).toBe(b.stack.id)
      await restarted.stack.connect(a.address, dial)
      await linked(a, restarted)
      expect(a.stack.peers()).toHaveLength(1)
      await restarted.stack.publish('vote', bytes('back'))
      await until(
        () => a.received.length === 1,
        () => a.received,
      )
    })

    test('a dial of another identity than expected, without an address, or of the node itself fails', async () => {
      const a = await start()
      const b = await start()
      const c = await start()
      for (const peer of [
        { id: c.stack.id, addresses: b.stack.addresses() },
        { id: c.stack.id, addresses: [] },
        a.address,
      ])
        await expect(a.stack.connect(peer, { timeoutMs: 3_000 })).rejects.toBeInstanceOf(RequestFailed)
      expect(c.connected).toEqual([])
    })

    test('a node refuses a banned peer, and one of another chain', async () => {
      const a = await start()
      const strict = await start({ stack: { deny: () => true } })
      const foreign = await start({ stack: { genesisHash: 'f'.repeat(64) } })
      for (const { address, stack } of [strict, foreign]) {
        const dialled = a.stack.connect(address, { timeoutMs: 3_000 })
        // libp2p's dialler may finish its half of the handshake before it is refused, and only its protocols name the chain.
        if (kind === 'gossipsub') await dialled.catch(() => undefined)
        else await expect(dialled).rejects.toBeInstanceOf(RequestFailed)
        const answer = collect(a.stack.request(stack.id, 'status', bytes('q'), { timeoutMs: 2_000 }))
        await expect(answer).rejects.toBeInstanceOf(RequestFailed)
      }
      await until(
        () => !a.stack.peers().some(({ id }) => id === strict.stack.id),
        () => a.stack.peers(),
      )
      expect(strict.connected).toEqual([])
      if (kind !== 'gossipsub') expect(foreign.connected).toEqual([])
    })

    test('both ends report a disconnect once, and the one that disconnects gives the reason', async () => {
      const [a, b] = await pair()
      await a.stack.disconnect(b.stack.id, 'enough')
      await until(
        () => b.disconnected.length === 1,
        () => b.disconnected,
      )
      expect(a.disconnected).toEqual([{ peer: b.stack.id, reason: 'enough' }])
      expect([a, b].map(node => node.connected.length)).toEqual([1, 1])
    })
  })

  test('publishing an object above the limit of its topic fails', async () => {
    const node = await start()
    for (const [topic, limit] of Object.entries(topicLimits(1_048_576)))
      await expect(node.stack.publish(topic as Topic, new Uint8Array(limit + 1))).rejects.toThrow(`at most ${limit}`)
  })

  const transactions = [1, 2, 3].map(nonce => [transaction(nonce)])
  /** For each topic an object that is ignored, one that is rejected and one that is accepted. */
  const objects = {
    vote: ['late', 'bad', 'good'].map(bytes),
    transaction: transactions.map(encodeBody),
  }
  test.each(['vote', 'transaction'] as const)(
    'a %s spreads from node to node, reaches each once, and only if it is accepted',
    async topic => {
      const chains = Array.from({ length: 4 }, () => new TestChain())
      const line = await Promise.all(chains.map(({ stackView }) => start({ stackView })))
      const [first, second, , last] = line as [TestNode, TestNode, TestNode, TestNode]
      for (const [index, node] of line.slice(1).entries()) {
        await node.stack.connect(line[index]!.address, dial)
        await linked(node, line[index]!, 20_000, topic)
      }
      const [late, bad, good] = objects[topic].map(object => new TextDecoder().decode(object))
      for (const [index, node] of line.entries())
        node.verdict = (_, text) => {
          if (node === second && text !== good) return text === late ? 'ignore' : 'reject'
          chains[index]!.pool(...transactions[2]!)
          return 'accept'
        }
      chains[0]!.pool(...transactions.flat())
      for (const object of objects[topic]) expect(await first.stack.publish(topic, object)).toBe(1)
      await until(
        () => texts(last).length > 0 && texts(second).length === 3,
        () => line.map(texts),
        20_000,
      )
      expect(line.map(node => texts(node).toSorted())).toEqual([[], [bad, good, late].toSorted(), [good], [good]])
      expect(await last.stack.publish(topic, objects[topic][2]!), 'a known object is not spread again').toBe(0)
    },
  )
}
