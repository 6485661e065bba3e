// Synchronisation with everything real: libp2p on loopback, LevelDB, signatures, execution.
// @module-tag gate
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import type { Genesis } from '../../api/configs/node-config.ts'
import { steadyNow } from '../../runtime/clock.ts'
import { createMetrics } from '../../runtime/observe/metrics.ts'
import { ed25519Network, nextBlock, signTransaction, type TestNetwork } from '../../test/fixtures/node/chain.ts'
import { collect, emptyView, testConfig, until } from '../../test/fixtures/node/stacks.ts'
import { type Block, blockHash, Chain, type CheckedBlock } from '../chain/index.ts'
import { Pool } from '../chain/pool.ts'
import { LightLedger } from '../light/light-ledger.ts'
import { Network } from '../network.ts'
import type { NodeContext } from '../node-context.ts'
import type { Stack, StackEvents } from '../port/stack.ts'
import { createStack } from '../stacks/create.ts'
import { Store } from '../store/store.ts'
import {
  decodeStatus,
  encodeBodiesRequest,
  encodeBodyFrame,
  encodeHeadersRequest,
  encodeStatus,
  type Status,
} from '../sync/messages.ts'
import { ReputationBudget } from '../sync/reputation-budget.ts'
import { Importer } from '../validation/importer.ts'
import { Verifier } from '../validation/verifier.ts'
import { serveReaders } from './readers.ts'
import { Syncer } from './syncer.ts'

interface TestNode {
  readonly stack: Stack
  readonly chain: Chain
  readonly importer: Importer
  readonly syncer: Syncer
  readonly offences: string[]
  readonly wrong: string[]
  readonly imports: string[]
}

const closers: (() => Promise<unknown>)[] = []
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close()
})

let network: TestNetwork
let index = 900
/** Added to the steady clock of all nodes. */
let skippedMs = 0

async function start(
  genesis: Genesis,
  serve?: (honest: StackEvents['onRequest']) => StackEvents['onRequest'],
  reputation?: ReputationBudget,
): Promise<TestNode> {
  const dir = await mkdtemp(join(tmpdir(), 'trellis-sync-'))
  const chain = new Chain(genesis)
  const store = await Store.open(dir, chain.genesisHash)
  const verifier = new Verifier()
  const offences: string[] = []
  const wrong: string[] = []
  const imports: string[] = []
  // One name on the wire for all chains here: the handshake, not the protocol's name, must keep them apart.
  const stack = await createStack({ config: testConfig({ index: index++ }), genesisHash: '5a'.repeat(32) })
  const importer = new Importer({
    chain,
    store,
    verifier,
    now: Date.now,
    pooled: () => undefined,
    events: {
      onImported: (record, _, from) => {
        imports!.push(from)
        syncer.blockImported(record.hash)
      },
      onHead: change => syncer.headMoved(change),
      onEquivocation: () => undefined,
      onUnknownParent: () => undefined,
      onBadOrphan: () => undefined,
      onFailure: error => {
        throw error
      },
    },
  })
  const syncer = new Syncer({
    stack,
    chain,
    readers: serveReaders(chain, store, new Pool(chain.domain)),
    importBlock: (block, hash, from) => importer.checkBodyAndImport(block, hash, from, Date.now()),
    verify: jobs => verifier.verify(jobs),
    addCertificate: async () => true,
    name: `node-${index}`,
    reputation,
    capabilities: [],
    now: () => steadyNow() + skippedMs,
    clock: Date.now,
    events: {
      onStatus: () => undefined,
      onWrongPeer: (_, verdict) => wrong!.push(verdict.reason),
      onMisbehaviour: (peer, offence) => {
        offences!.push(offence)
        if (offence !== 'sync-no-answer') void stack.disconnect(peer, offence)
      },
      onProgress: () => undefined,
      onRequest: () => undefined,
      onError: error => offences!.push(String(error)),
    },
  })
  const answer: StackEvents['onRequest'] = (method, bytes, from) => syncer.onRequest(method as 'status', bytes, from)
  await stack.start(
    {
      onGossip: async () => 'ignore',
      onFetchedBlock: async () => 'ignore',
      onRequest: serve ? serve(answer) : answer,
      onConnected: peer => syncer.onConnected(peer),
      onDisconnected: peer => syncer.onDisconnected(peer.id),
      onDiscovered: () => undefined,
      onMesh: () => undefined,
      onMisbehaviour: (_, offence) => offences!.push(offence),
    },
    emptyView,
  )
  syncer.start()
  closers.push(async () => {
    syncer.stop()
    await stack.stop()
    await importer.settled()
    await store.close()
    await rm(dir, { recursive: true, force: true })
  })
  return { stack, chain, importer, syncer, offences: offences!, wrong: wrong!, imports: imports! }
}

/** Blocks on the chain's head with one transaction each, oldest first; another `sender` makes another branch. */
function mine(chain: Chain, count: number, sender = 0): CheckedBlock[] {
  const blocks: CheckedBlock[] = []
  for (let i = 0; i < count; i++) {
    const key = network.accounts[sender]!
    const nonce = chain.account(key.publicKey).nonce
    const block = nextBlock(chain, network.validators, { candidates: [signTransaction(key, chain.domain, { nonce })] })
    chain.insert(block)
    blocks.push(block)
  }
  return blocks
}

async function give(node: TestNode, blocks: readonly Block[]): Promise<void> {
  await Promise.all(
    blocks.map(block => node.importer.checkBodyAndImport(block, blockHash(block.header.message), 'test', Date.now())),
  )
}

const connect = (a: TestNode, b: TestNode) =>
  a.stack.connect({ id: b.stack.id, addresses: b.stack.addresses() }, { timeoutMs: 5_000 })

const describe =
  (...nodes: TestNode[]) =>
  () =>
    nodes.map(n => ({
      height: n.chain.head.height,
      offences: n.offences,
      wrong: n.wrong,
      peers: n.stack.peers().length,
    }))

test('a late node fetches the chain from several peers, in either dial direction, and a fork heals to one head', async () => {
  network = await ed25519Network(3, 2)
  const reference = new Chain(network.genesis)
  const blocks = mine(reference, 130)
  const [a, b, late] = await Promise.all([start(network.genesis), start(network.genesis), start(network.genesis)])
  await Promise.all([give(a, blocks), give(b, blocks)])
  await connect(late, a)
  await connect(b, late)
  await until(() => late.chain.head.hash === reference.head.hash, describe(a, b, late), 30_000)
  expect(new Set(late.imports)).toEqual(new Set([a.stack.id, b.stack.id]))
  expect([...a.offences, ...b.offences, ...late.offences]).toEqual([])

  // Two branches of different length, made while the nodes are not connected.
  for (const node of [a, b]) await late.stack.disconnect(node.stack.id, 'cut')
  await until(() => late.stack.peers().length === 0, describe(a, b, late))
  const other = new Chain(network.genesis)
  for (const block of blocks) other.insert(block)
  await give(late, mine(reference, 5))
  const longer = mine(other, 12, 1)
  await Promise.all([give(a, longer), give(b, longer)])
  await connect(late, a)
  await until(() => late.chain.head.hash === other.head.hash, describe(a, b, late), 5_000)
  expect([...a.offences, ...b.offences, ...late.offences]).toEqual([])
})

test('a neighbour on the old branch is notified of the tip of the new one, and not of its middle', async () => {
  network = await ed25519Network(3, 2)
  const long = mine(new Chain(network.genesis), 60)
  const short = mine(new Chain(network.genesis), 5, 1)
  const reported = new Set<string>()
  const noteStatuses =
    (answer: StackEvents['onRequest']): StackEvents['onRequest'] =>
    (method, bytes, from) => {
      if (method === 'status') reported.add(decodeStatus(bytes).head.hash)
      return answer(method, bytes, from)
    }
  const winner = await start(network.genesis)
  const bridge = await start(network.genesis)
  const neighbour = await start(network.genesis, noteStatuses)
  await Promise.all([give(winner, long), give(bridge, short), give(neighbour, short)])
  await connect(neighbour, bridge)
  await until(() => neighbour.syncer.statusOf(bridge.stack.id) !== null, describe(bridge, neighbour))
  // The handshake must be older than the least interval between two statuses.
  skippedMs += 1_000
  await connect(bridge, winner)
  await until(() => neighbour.chain.head.height === 60, describe(winner, bridge, neighbour), 30_000)
  for (const branch of [short, long]) reported.delete(blockHash(branch.at(-1)!.header.message))
  expect(reported).toEqual(new Set())
})

test('while finality stands still, a peer is asked what it has justified although its blocks keep arriving', async () => {
  network = await ed25519Network(3, 1)
  const blocks = mine(new Chain(network.genesis), 4 * network.genesis.checkpointInterval)
  const [a, b] = await Promise.all([start(network.genesis), start(network.genesis)])
  await Promise.all([give(a, blocks), give(b, blocks)])
  await connect(a, b)
  await until(
    () => a.syncer.statusOf(b.stack.id) !== null && b.syncer.statusOf(a.stack.id) !== null,
    describe(a, b),
    30_000,
  )
  const first = a.syncer.statusOf(b.stack.id)
  const isRenewed = (): boolean => {
    skippedMs += 1_000
    a.syncer.sawBlock(b.stack.id, a.chain.head)
    b.syncer.sawBlock(a.stack.id, b.chain.head)
    return a.syncer.statusOf(b.stack.id) !== first
  }
  await until(isRenewed, describe(a, b), 30_000)
})

test('a node of another chain gets the reason, and both sides disconnect', async () => {
  network = await ed25519Network(2, 1)
  const ours = await start(network.genesis)
  const theirs = await start({ ...network.genesis, chainId: 'other' })
  await connect(ours, theirs)
  await until(() => ours.stack.peers().length === 0 && theirs.stack.peers().length === 0, describe(ours, theirs))
  expect(ours.wrong).toEqual(['chain other, ours is test'])
  expect(theirs.wrong).toEqual(['chain test, ours is other'])
})

test('a peer with garbage bodies is dropped and the chain comes from the honest one', async () => {
  network = await ed25519Network(2, 1)
  const reference = new Chain(network.genesis)
  const blocks = mine(reference, 60)
  const honest = await start(network.genesis)
  const garbage = await start(
    network.genesis,
    answer =>
      async function* (method, bytes, from) {
        if (method !== 'bodies') return yield* answer(method, bytes, from)
        yield encodeBodyFrame(Uint8Array.of(1, 2, 3))
      },
  )
  const swapper = await start(
    network.genesis,
    answer =>
      async function* (method, bytes, from) {
        // Well-formed bodies of other blocks: empty ones.
        for await (const frame of answer(method, bytes, from))
          yield method === 'bodies' ? encodeBodyFrame(new Uint8Array(0)) : frame
      },
  )
  for (const node of [honest, garbage, swapper]) await give(node, blocks)
  const late = await start(network.genesis)
  for (const node of [garbage, swapper, honest]) await connect(late, node)
  await until(() => late.chain.head.hash === reference.head.hash, describe(late), 20_000)
  expect(late.offences).toContain('sync-wrong-body')
})

test('a peer that claims a chain it does not have is punished', async () => {
  network = await ed25519Network(2, 1)
  const node = await start(network.genesis)
  const liar = await start(
    network.genesis,
    answer =>
      async function* (method, bytes, from) {
        if (method !== 'status') return yield* answer(method, bytes, from)
        const { genesis, genesisHash, justified, finalized } = node.chain
        const head = { hash: 'ff'.repeat(32), height: 1_000, work: 10n ** 30n }
        const lie: Status = {
          protocolVersion: 1,
          genesisHash,
          chainId: genesis.chainId,
          head,
          justified,
          finalized,
          name: 'liar',
          capabilities: [],
        }
        yield encodeStatus(lie)
      },
  )
  await connect(node, liar)
  await until(() => node.offences.includes('sync-empty-answer'), describe(node, liar), 15_000)
  expect(node.chain.head.height).toBe(0)
})

test('a peer that does not read its answers does not block others', async () => {
  network = await ed25519Network(2, 1)
  const node = await start(network.genesis)
  await give(node, mine(new Chain(network.genesis), 3))
  const request = encodeHeadersRequest({ locator: [node.chain.genesisHash], max: 3 })
  const answers = Array.from({ length: 9 }, () => node.syncer.onRequest('headers', request, 'slow'))
  const first = await Promise.allSettled(answers.map(answer => answer.next()))
  expect(first.map(({ status }) => status)).toEqual([...Array(8).fill('fulfilled'), 'rejected'])
  expect(await collect(node.syncer.onRequest('headers', request, 'other'))).toHaveLength(1)
  for (const answer of answers) await answer.return(undefined)
  expect(await collect(node.syncer.onRequest('headers', request, 'slow'))).toHaveLength(1)
})

test('a peer that fetches the chain once on each of three connections is served more slowly, but not blamed', async () => {
  network = await ed25519Network(3, 2)
  const reputation = new ReputationBudget({ scoreOf: () => 0, height: () => server.chain.head.height })
  const server = await start(network.genesis, undefined, reputation)
  const client = await start(network.genesis)
  const blocks = mine(new Chain(network.genesis), 4)
  await Promise.all([give(server, blocks), give(client, blocks)])
  const request = encodeBodiesRequest(blocks.map(({ header }) => blockHash(header.message)))
  const verdicts: boolean[] = []
  for (let round = 0; round < 3; round++) {
    await connect(client, server)
    await collect(client.stack.request(server.stack.id, 'bodies', request, { timeoutMs: 5_000 }))
    verdicts.push(reputation.isGreedy(client.stack.id, steadyNow() + skippedMs))
    await client.stack.disconnect(server.stack.id, 'test')
    await until(() => server.stack.peers().length === 0, describe(server))
  }
  expect(verdicts).toEqual([false, false, true])
  expect(reputation.isFlooding(client.stack.id)).toBe(false)
})

test('a light node ranks the peer that delivers its headers above older ones', async () => {
  network = await ed25519Network(3, 2)
  const { genesis } = network
  const peers = [await start(genesis), await start(genesis), await start(genesis)]
  await give(peers[2]!, mine(new Chain(genesis), 3))
  const dir = await mkdtemp(join(tmpdir(), 'trellis-sync-'))
  const chain = new Chain(genesis)
  const store = await Store.open(dir, chain.genesisHash)
  const config = { ...testConfig({ index: index++, role: 'light' }), name: 'light', roster: [] }
  const metrics = createMetrics({ testnet: 't', node: 'n', group: 'g' })
  const ignore = () => undefined
  const observer = { head: ignore, peer: ignore, sync: ignore, mesh: ignore }
  const context = { config, metrics, observer, clock: Date.now } as unknown as NodeContext
  const stack = await createStack({ config, genesisHash: '5a'.repeat(32) })
  const light = new Network(context, new LightLedger(context, chain, store), stack, undefined)
  await light.start()
  closers.push(async () => {
    await light.stop()
    metrics.stop()
    await store.close()
    await rm(dir, { recursive: true, force: true })
  })
  for (const peer of peers)
    await stack.connect({ id: peer.stack.id, addresses: peer.stack.addresses() }, { timeoutMs: 5_000 })
  await expect.poll(() => chain.head.height, { timeout: 10_000 }).toBe(3)
  await expect.poll(() => light.peering.keeper.book.anchors[0], { timeout: 5_000 }).toBe(peers[2]!.stack.id)
})

test('125 peers that never finish reading leave room for the request of another', async () => {
  network = await ed25519Network(3, 2)
  const { syncer, chain } = await start(network.genesis)
  const request = encodeBodiesRequest([chain.head.hash, chain.head.hash])
  for (let peer = 0; peer < 125; peer++)
    for (let open = 0; open < 4; open++)
      await syncer
        .onRequest('bodies', request, `slow-${peer}`)
        .next()
        .catch(() => undefined)
  expect(await collect(syncer.onRequest('bodies', request, 'honest'))).toHaveLength(2)
})
