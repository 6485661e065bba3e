// Peers that break the rules over real connections: the node drops each of them and keeps serving the others.
// @module-tag full
import { randomBytes } from 'node:crypto'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import type { PeerStatus } from '../../api/observing/observation.ts'
import {
  type Block,
  decodeBlock,
  encodeBlock,
  encodeBody,
  encodeVote,
  fromHex,
  genesisBlock,
  headerSigningRoot,
} from '../../node/chain/index.ts'
import type { Topic } from '../../node/port/stack.ts'
import { topicLimits } from '../../node/stacks/limits.ts'
import { decodeStatus, SYNC_PROTOCOL_VERSION } from '../../node/sync/messages.ts'
import { hashKey, signTransaction } from '../fixtures/node/chain.ts'
import { FLOOD_PER_SECOND, floods } from '../support/flood.ts'
import { scrape } from '../support/metrics.ts'
import { agree, describeStatuses, Network, until } from '../support/network.ts'
import { Stranger, type StrangerOptions } from '../support/stranger.ts'

const testnet = `
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: hostile }
spec:
  network: { topology: { shape: full } }
  chain: { blockInterval: 300ms, finality: { checkpointInterval: 4 } }
  groups:
    - { name: miner, role: miner, count: 2 }
`
const victim = 'miner-0'
/** What all attacks together may add to the victim's resident memory. */
const maxGrowthBytes = 150 * 1_048_576

let network: Network
let baseline = 0
let strangers: Stranger[] = []
let number = 0

const metric = async (name: string, labels?: Readonly<Record<string, string>>): Promise<number> =>
  (await scrape(network.node(victim).client.endpoint.statusUrl))(name, labels)
const offences = (offence: string) => metric('trellis_node_offences_total', { offence })
const memory = () => metric('process_resident_memory_bytes')

async function peers(): Promise<PeerStatus[]> {
  const response = await fetch(`${network.node(victim).client.endpoint.statusUrl}/v1/peers`)
  return ((await response.json()) as { peers: PeerStatus[] }).peers
}

async function stranger(options: Omit<StrangerOptions, 'number'> = {}): Promise<Stranger> {
  const made = await Stranger.start(network, victim, { number: number++, ...options })
  strangers.push(made)
  return made
}

/** The victim ended it, names it no more, and refuses it when it comes again. */
async function expectDropped(peer: Stranger): Promise<void> {
  await until('the victim ends the connection', 15_000, () => !peer.connected, 20)
  await until('the victim names it no more', 5_000, async () => !(await peers()).some(({ id }) => id === peer.stack.id))
  await expect(peer.meet(), 'dialled again').rejects.toThrow()
}

beforeAll(async () => {
  network = await Network.create(testnet)
  await network.start()
  await until('blocks', 20_000, async () => (await network.statuses()).every(({ head }) => head.height >= 4))
  baseline = await memory()
})
afterAll(async () => {
  await network?.stop()
})

/** After every attack the victim still makes and spreads blocks with its honest peers, and answers. */
afterEach(async () => {
  await Promise.all(strangers.map(({ stack }) => stack.stop()))
  strangers = []
  const answers = () =>
    network.status(victim).then(
      () => true,
      () => false,
    )
  await until('the victim answers', 20_000, answers, 50)
  const { head } = await network.status(victim)
  await until(
    'the honest nodes go on together',
    20_000,
    async () => {
      const statuses = await network.statuses()
      return statuses.length === 2 && agree(statuses) && statuses.every(s => s.head.height >= head.height + 2)
    },
    50,
    async () => describeStatuses(await network.statuses()),
  )
  const honest = await peers()
  expect(honest.map(({ name, score }) => [name, score])).toEqual(expect.arrayContaining([['miner-1', 0]]))
  expect((await memory()) - baseline).toBeLessThan(maxGrowthBytes)
})

const join = (a: Uint8Array, b: Uint8Array): Uint8Array => new Uint8Array([...a, ...b])
const liar = hashKey('liar')

/** A block as it came from the victim, changed in one thing. */
const changed = (bytes: Uint8Array, change: (block: Block) => Block): Uint8Array =>
  encodeBlock(change(decodeBlock(bytes)))
const withHeader = (block: Block, message: Partial<Block['header']['message']>): Block => ({
  ...block,
  header: { ...block.header, message: { ...block.header.message, ...message } },
})

interface Frame {
  readonly name: string
  readonly topic: Topic
  readonly offence: string
  /** One of many different messages; `block` is one that the victim sent. */
  readonly make: (block: Uint8Array, domain: Uint8Array) => Uint8Array
}
const frames: readonly Frame[] = [
  { name: 'random bytes for blocks', topic: 'block', offence: 'rejected-block', make: () => randomBytes(500) },
  {
    name: 'truncated blocks',
    topic: 'block',
    offence: 'rejected-block',
    make: block => block.slice(0, 1 + Math.floor(Math.random() * (block.length - 1))),
  },
  {
    name: 'blocks with bytes behind them',
    topic: 'block',
    offence: 'rejected-block',
    make: block => join(block, randomBytes(1 + Math.floor(Math.random() * 20))),
  },
  {
    name: 'blocks whose offsets leave a gap',
    topic: 'block',
    offence: 'rejected-block',
    make: block => {
      // The first offset of an SSZ container says where its variable part begins: there is one right value.
      const gap = 1 + Math.floor(Math.random() * 200)
      const shifted = join(block.slice(0, 8), join(randomBytes(gap), block.slice(8)))
      const view = new DataView(shifted.buffer)
      view.setUint32(0, view.getUint32(0, true) + gap, true)
      view.setUint32(4, view.getUint32(4, true) + gap, true)
      return shifted
    },
  },
  {
    name: 'blocks with a changed header',
    topic: 'block',
    offence: 'rejected-block',
    make: block => changed(block, value => withHeader(value, { stateRoot: randomBytes(32) })),
  },
  {
    name: 'blocks with another body',
    topic: 'block',
    offence: 'rejected-block',
    make: (block, domain) =>
      changed(block, value => ({
        header: withHeader(value, { stateRoot: randomBytes(32) }).header,
        transactions: [signTransaction(liar, domain, { payload: randomBytes(8) })],
      })),
  },
  {
    name: 'blocks of a stranger',
    topic: 'block',
    offence: 'rejected-block',
    make: (block, domain) =>
      changed(block, value => {
        const { message } = withHeader(value, { producer: liar.publicKey, stateRoot: randomBytes(32) }).header
        return { ...value, header: { message, signature: liar.sign(headerSigningRoot(message, domain)) } }
      }),
  },
  {
    name: 'oversized blocks',
    topic: 'block',
    offence: 'oversized-message',
    make: () => randomBytes(topicLimits(network.expanded.genesis.maxBlockBytes).block + 1),
  },
  {
    name: 'random bytes for transactions',
    topic: 'transaction',
    offence: 'rejected-transaction',
    make: () => randomBytes(300),
  },
  {
    name: 'wrongly signed transactions',
    topic: 'transaction',
    offence: 'rejected-transaction',
    // In the name of an account that could pay: others are not worth a look at the signature.
    make: (_, domain) =>
      encodeBody([
        signTransaction(liar, domain, {
          sender: fromHex(network.expanded.runAccounts[0]!.address),
          payload: randomBytes(8),
        }),
      ]),
  },
  { name: 'random bytes for votes', topic: 'vote', offence: 'rejected-vote', make: () => randomBytes(176) },
  {
    name: 'votes of a stranger',
    topic: 'vote',
    offence: 'rejected-vote',
    make: () =>
      encodeVote({
        message: {
          source: { hash: randomBytes(32).toString('hex'), height: 0 },
          target: { hash: randomBytes(32).toString('hex'), height: 4 },
        },
        validator: liar.publicKey,
        signature: randomBytes(64),
      }),
  },
]

describe('gossip', () => {
  it.for(frames)('$name: the sender is dropped and stays out', async ({ topic, offence, make }) => {
    const peer = await stranger()
    await peer.meet()
    await until('a block of the victim', 15_000, () => peer.heard.has('block'), 20)
    const block = peer.heard.get('block')!
    const domain = genesisBlock(network.expanded.genesis).root
    const before = await offences(offence)
    await peer.publishUntilDropped(
      topic,
      (function* () {
        for (let i = 0; i < 200; i++) yield make(block, domain)
      })(),
    )
    await expectDropped(peer)
    expect(await offences(offence)).toBeGreaterThan(before)
  })
})

describe('handshake', () => {
  const wrong: readonly [string, NonNullable<StrangerOptions['status']>, RegExp][] = [
    ['of another chain', honest => ({ ...honest, chainId: 'other' }), /chain other, ours is hostile/],
    [
      'of another genesis',
      honest => ({ ...honest, genesisHash: 'ab'.repeat(32) }),
      /genesis abababababababab, ours is/,
    ],
    [
      'of another protocol version',
      honest => ({ ...honest, protocolVersion: SYNC_PROTOCOL_VERSION + 1 }),
      /protocol version 2, ours is 1/,
    ],
  ]
  it.each(wrong)('a peer %s gets the reason and is disconnected', async (_, status, reason) => {
    const peer = await stranger({ status })
    // The victim says who it is, so that the other side finds the same reason. If it asks first, it need not wait for our request.
    const [answer] = await peer.meet().catch(() => [peer.toldStatus])
    // Its ban may close the connection before the answer has left. node/syncer/syncer.test.ts shows the answer without a ban.
    if (answer)
      expect(decodeStatus(answer)).toMatchObject({
        genesisHash: (await network.status(victim)).genesis,
        chainId: 'hostile',
        protocolVersion: SYNC_PROTOCOL_VERSION,
      })
    await until('the end of the connection', 5_000, () => !peer.connected, 20)
    expect(await network.log(victim)).toMatch(reason)
  })

  it('a peer with the protocols of another chain is disconnected', async () => {
    const peer = await stranger({ genesisHash: 'cd'.repeat(32) })
    await expect(peer.meet()).rejects.toThrow()
    await until('the end of the connection', 15_000, () => !peer.connected, 20)
  })
})

describe('floods', () => {
  it(`${FLOOD_PER_SECOND} tiny messages a second: garbage ends at once`, async () => {
    const peer = await stranger()
    await peer.meet()
    const before = await metric('trellis_node_bans_total')
    await floods.garbage(peer)
    await expectDropped(peer)
    expect(await metric('trellis_node_bans_total')).toBeGreaterThan(before)
  })

  it(`${FLOOD_PER_SECOND} forged votes a second for blocks nobody has: the sender is dropped`, async () => {
    const peer = await stranger()
    await peer.meet()
    const before = await offences('rejected-vote')
    await floods['forged votes'](peer, network)
    await expectDropped(peer)
    const checked = (await offences('rejected-vote')) - before
    expect(checked).toBeGreaterThan(0)
    expect(checked).toBeLessThan(FLOOD_PER_SECOND)
  })

  it(`${FLOOD_PER_SECOND} well-formed transactions a second of accounts that own nothing: the node goes on`, async () => {
    const peer = await stranger()
    await peer.meet()
    const sent = await floods['unfunded transactions'](peer, network)
    // They break no rule: only a sender that exceeds its rate may be dropped, and a busy machine may not reach that rate.
    if (!peer.connected) expect(sent).toBeGreaterThan(FLOOD_PER_SECOND)
  })

  it('a peer that sends requests without pause is refused and dropped', async () => {
    const peer = await stranger()
    await peer.meet()
    await floods.requests(peer)
    await expectDropped(peer)
    expect(await offences('sync-rate-limited')).toBeGreaterThan(0)
  })
})
