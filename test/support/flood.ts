// Floods a built-in node with messages from a dishonest peer (stranger.ts), for the tests of hostile peers and their
// benchmark.
import { randomBytes } from 'node:crypto'
import { setTimeout as delay, setImmediate } from 'node:timers/promises'
import { encodeBody, encodeVote, fromHex, genesisBlock } from '../../node/chain/index.ts'
import type { Topic } from '../../node/port/stack.ts'
import { encodeFinalityRequest } from '../../node/sync/messages.ts'
import { hashKey, signTransaction } from '../fixtures/node/chain.ts'
import type { Network } from './network.ts'
import type { Stranger } from './stranger.ts'

export const FLOOD_PER_SECOND = 10_000
const FLOOD_MS = 4_000
const REQUEST_FLOOD_MS = 15_000

/** Each flood ends early when the peer is dropped, and returns how many messages it sent. */
export const floods = {
  garbage: peer => sendGossip(peer, 'vote', () => randomBytes(16)),
  'forged votes': (peer, network) => sendGossip(peer, 'vote', () => forgeVote(network)),
  'unfunded transactions': (peer, { expanded }) => {
    const pauper = hashKey('pauper')
    const domain = genesisBlock(expanded.genesis).root
    return sendGossip(peer, 'transaction', () =>
      encodeBody([signTransaction(pauper, domain, { payload: randomBytes(8) })]),
    )
  },
  requests: sendRequests,
} satisfies Record<string, (peer: Stranger, network: Network) => Promise<number>>

async function sendGossip(peer: Stranger, topic: Topic, make: () => Uint8Array): Promise<number> {
  await peer.meshed(topic)
  const started = performance.now()
  let sent = 0
  while (peer.connected && performance.now() - started < FLOOD_MS) {
    const due = ((performance.now() - started) * FLOOD_PER_SECOND) / 1_000
    for (; sent < due; sent++) void peer.stack.publish(topic, make()).catch(() => undefined)
    await delay(5)
  }
  return sent
}

async function sendRequests(peer: Stranger): Promise<number> {
  const started = performance.now()
  let sent = 0
  const send = async (): Promise<void> => {
    for (; peer.connected && performance.now() - started < REQUEST_FLOOD_MS; sent++)
      await peer.ask('finality', encodeFinalityRequest(0)).catch(() => setImmediate())
  }
  await Promise.all(Array.from({ length: 4 }, send))
  return sent
}

/** Returns a vote in the name of the second validator, for blocks that no node has, with random bytes as its signature. */
const forgeVote = ({ expanded }: Network): Uint8Array =>
  encodeVote({
    message: {
      source: { hash: randomBytes(32).toString('hex'), height: 0 },
      target: { hash: randomBytes(32).toString('hex'), height: 4 * 1_000_000 },
    },
    validator: fromHex(expanded.genesis.validators[1]!.publicKey),
    signature: randomBytes(64),
  })
