// The requests of a light node, served by the real server, and by peers that alter its answers.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { hashNetwork, nextBlock, signTransaction } from '../../test/fixtures/node/chain.ts'
import { blockHash, Chain, encodeBody, encodeHeader, fromHex, type Hash, transactionId } from '../chain/index.ts'
import { Pool } from '../chain/pool.ts'
import { type Method, RequestFailed } from '../port/stack.ts'
import { Store } from '../store/store.ts'
import { RequestLimits, type ServedMethod } from '../sync/limits.ts'
import { encodeBodyFrame, LIGHT, type Status, SYNC_PROTOCOL_VERSION } from '../sync/messages.ts'
import {
  decodeAccountProof,
  decodeInclusion,
  decodeProofRequest,
  encodeAccountProof,
  encodeInclusion,
} from '../sync/proofs.ts'
import { serve } from '../sync/serve.ts'
import { serveReaders } from '../syncer/readers.ts'
import { FullPeers, UnprovenError } from './full-peers.ts'

type Frames = AsyncIterable<Uint8Array>
type Answer = (honest: () => Frames, method: Method, request: Uint8Array) => Frames

const network = hashNetwork(2, 3)
const chain = new Chain(network.genesis)
const [rich] = network.accounts
const address = rich!.address
let directory: string
let store: Store
let id: Hash
let block: Hash

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trellis-peers-'))
  store = await Store.open(directory, chain.genesisHash)
  for (let nonce = 0; nonce < 5; nonce++) {
    const candidates = network.accounts.map(key => signTransaction(key, chain.domain, { nonce }))
    const made = nextBlock(chain, network.validators, { candidates })
    chain.insert(made)
    const { header, transactions } = made
    const { height } = header.message
    const hash = blockHash(header.message)
    await store.putBlock({ hash, height, header: encodeHeader(header), body: encodeBody(transactions) })
    const ids = transactions.map(transaction => transactionId(transaction, chain.domain))
    await store.setMain(height, [{ hash, transactions: ids }], height - 1)
    if (nonce === 2) {
      id = ids[1]!
      block = hash
    }
  }
})
afterAll(async () => {
  await store.close()
  await rm(directory, { recursive: true })
})

let offences: string[] = []
let asked: string[] = []
beforeEach(() => {
  offences = []
  asked = []
})

const status = (capabilities: string[]): Status => ({
  protocolVersion: SYNC_PROTOCOL_VERSION,
  genesisHash: chain.genesisHash,
  chainId: 'test',
  head: chain.head,
  justified: chain.justified,
  finalized: chain.finalized,
  name: 'peer',
  capabilities,
})

/** Peers by name in the order in which they are asked. */
function peers(answers: Readonly<Record<string, Answer>>, light: readonly string[] = []): FullPeers {
  const readers = { ...serveReaders(chain, store, new Pool(chain.domain)), status: () => status([]) }
  const context = { readers, limits: new RequestLimits(), now: () => 0, punish: () => undefined, onStatus: () => true }
  const infos = Object.keys(answers).map((name, latencyMs) => ({
    id: name,
    address: '',
    host: '',
    direction: 'outbound' as const,
    connectedAt: 0,
    latencyMs,
  }))
  return new FullPeers({
    chain,
    store,
    stack: {
      peers: () => infos,
      request: (peer, method, bytes) => {
        asked.push(peer)
        return answers[peer]!(() => serve(context, method as ServedMethod, bytes, 'light'), method, bytes)
      },
    },
    statusOf: peer => status(light.includes(peer) ? [LIGHT] : []),
    offended: (peer, offence) => offences.push(`${peer} ${offence}`),
  })
}

const honest: Answer = frames => frames()
// biome-ignore lint/correctness/useYield: an answer without a frame
const silent: Answer = async function* () {
  throw new RequestFailed('timeout', 'nothing came')
}
const ignorant: Answer = async function* () {}
const garbage: Answer = async function* () {
  yield Uint8Array.of(1, 2, 3)
}
/** An account richer by one, a transaction in another place, a body without its transactions; all else is right. */
const liar: Answer = async function* (frames, method, request) {
  for await (const frame of frames()) {
    if (method === 'bodies') yield encodeBodyFrame(encodeBody([]))
    else if (decodeProofRequest(request).kind === 'transaction') {
      const { block, proof } = decodeInclusion(frame)
      yield encodeInclusion({ block, proof: { ...proof, index: proof.index + 1 } })
    } else {
      const { siblings, leaf } = decodeAccountProof(frame)
      const account = { ...leaf!.account, balance: leaf!.account.balance + 1 }
      yield encodeAccountProof({ siblings, leaf: { address: leaf!.address, account } })
    }
  }
}

const head = () => ({ hash: chain.head.hash, height: chain.head.height })

test('a peer that lies is penalised, and the next one is asked', async () => {
  const asker = peers({ liar, garbage, silent, ignorant, honest })
  expect(await asker.account(address)).toEqual({ account: chain.account(rich!.publicKey), head: head() })
  expect(asked).toEqual(['liar', 'garbage', 'silent', 'ignorant', 'honest'])
  expect(offences).toEqual(['liar sync-wrong-proof', 'garbage sync-wrong-proof'])
  offences = []
  expect(await asker.transaction(id)).toEqual({ hash: block, height: 3 })
  expect(offences).toEqual(['liar sync-wrong-proof', 'garbage sync-wrong-proof'])
  offences = []
  const body = await asker.body(block, chain.get(block)!.header)
  expect(body?.map(transaction => transactionId(transaction, chain.domain))).toContain(id)
  expect(offences).toEqual(['liar sync-wrong-body', 'garbage sync-wrong-body'])
})

test('distinguishes what no peer knows from what no peer could prove', async () => {
  expect(await peers({ ignorant, silent }).transaction(id)).toBeUndefined()
  expect(await peers({ honest }).transaction('ab'.repeat(32))).toBeUndefined()
  for (const answers of [{}, { silent }, { liar }, { garbage }] as Record<string, Answer>[]) {
    await expect(peers(answers).transaction(id)).rejects.toThrow(UnprovenError)
    await expect(peers(answers).account(address)).rejects.toThrow('try again')
  }
  await expect(peers({ ignorant }).account(address)).rejects.toThrow(UnprovenError)
})

test('an absent account is proved to be empty; light peers are not asked', async () => {
  const asker = peers({ liar, honest }, ['liar'])
  const { account } = await asker.account('ab'.repeat(32))
  expect(account).toEqual(chain.account(fromHex('ab'.repeat(32))))
  expect(asked).toEqual(['honest'])
})
