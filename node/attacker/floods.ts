// The strategies that flood a victim with requests, transactions or connections, at the rate that the order sets.
// The *order* is the runner's request for an attack. A *tick* is one call of a strategy, every `ATTACK_TICK_MS`.

import type { Duplex } from 'node:stream'
import { required } from '../../foundation/required.ts'
import { signingKey } from '../../foundation/secrets/ed25519.ts'
import { Wire } from '../../runtime/wire/wire.ts'
import { encodeBody, fromHex, toHex, transactionRoot } from '../chain/index.ts'
import { MAX_BODIES_PER_REQUEST } from '../sync/bounds.ts'
import { encodeBodiesRequest } from '../sync/messages.ts'
import {
  type HostileRequest,
  type RosterPeer,
  type Strategy,
  type StrategyContext,
  TICKS_PER_SECOND,
} from './strategy.ts'

const FREE_PAYLOAD_BYTES = 8_192
const SLOW_READ_MS = 1_000
/** The most half-open connections of one identity. */
const MAX_HALF_OPEN = 128
const DIAL_TIMEOUT_MS = 5_000

/** Returns how many requests, transactions or dials are due in this tick, so that they add up to the ordered rate. */
function dueIn(tick: number, { order }: StrategyContext): number {
  const dueBy = (end: number): number => Math.floor((end * order.requestsPerSecond) / TICKS_PER_SECOND)
  return dueBy(tick + 1) - dueBy(tick)
}

/** Sends the most expensive request, which asks for as many bodies as the protocol allows. */
function bodyRequests(context: StrategyContext, reading: Pick<HostileRequest, 'pauseMs'>): Strategy {
  function request(): HostileRequest {
    // The attack may have begun before the first block arrived.
    const known = context.stackView.locator()
    const hashes = Array.from({ length: MAX_BODIES_PER_REQUEST }, (_, at) =>
      required(known[at % known.length], 'locator entry', at),
    )
    return { method: 'bodies', bytes: encodeBodiesRequest(hashes), ...reading }
  }
  return { requests: tick => Array(dueIn(tick, context)).fill(request()) }
}

export const requestFlood = (context: StrategyContext): Strategy => bodyRequests(context, {})

/** Reads answers slowly, which uses up the victim's limit of answers in progress. */
export const slowReads = (context: StrategyContext): Strategy => bodyRequests(context, { pauseMs: SLOW_READ_MS })

/** Publishes valid transactions without a fee, each from a new account. They reach the whole mesh, not only victims. */
export function freeTransactions(context: StrategyContext): Strategy {
  const { stack, options, rng, acted, connected } = context
  const payload = new Uint8Array(FREE_PAYLOAD_BYTES)
  const publish = async (): Promise<void> => {
    const { publicKey: sender, sign } = signingKey(toHex(Uint8Array.from({ length: 32 }, () => rng() * 256)))
    const message = { sender, recipient: sender, amount: 0, fee: 0, nonce: 0, payload }
    const bytes = encodeBody([{ message, signature: sign(transactionRoot(message, fromHex(options.genesisHash))) }])
    // The stack refuses it when the process is stopping.
    const takers = await stack.publish('transaction', bytes).catch(() => 0)
    if (takers > 0) acted(connected(), takers * bytes.length)
  }
  return {
    onTick: tick => {
      for (let due = dueIn(tick, context); due > 0; due--) void publish()
    },
  }
}

/**
 * Opens connections that never begin their handshake. Such a connection cannot tell who listens, so it only goes to an
 * address at which an open connection of the stack has proved the victim's identity.
 */
export function halfOpen(context: StrategyContext): Strategy {
  const { stack, options, victims, acted } = context
  const wire = new Wire({ listen: options.config.listen })
  const held = new Set<Duplex>()
  let dialling = 0
  const hold = async (victim: RosterPeer, address: string, ended: AbortSignal): Promise<void> => {
    if (held.size + dialling >= MAX_HALF_OPEN) return
    dialling++
    // A victim that defends itself resets the connection, during the dial or later.
    const raw = await wire.dial(address, AbortSignal.timeout(DIAL_TIMEOUT_MS)).catch(() => undefined)
    dialling--
    if (!raw) return
    const { stream } = raw
    held.add(stream)
    stream
      .on('error', () => undefined)
      .on('end', () => stream.destroy())
      .on('close', () => held.delete(stream))
      .resume()
    if (ended.aborted) stream.destroy()
    else acted([victim])
  }
  const release = (): void => {
    for (const stream of held) stream.destroy()
  }
  return {
    onTick: (tick, ended) => {
      if (tick === 0) ended.addEventListener('abort', release)
      for (const { id, direction, address } of stack.peers()) {
        const victim = victims.find(({ peerId }) => peerId === id)
        if (!victim) continue
        // Only an outbound connection proves the victim's address. After the disconnect, the attack dials the victim.
        if (direction === 'inbound') void stack.disconnect(id, 'redial').catch(() => undefined)
        else for (let due = dueIn(tick, context); due > 0; due--) void hold(victim, address, ended)
      }
    },
  }
}
