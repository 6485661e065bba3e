// The strategies of the attacker, with the hooks of strategy.ts. docs/guides/byzantine.md says what each one tests.
import { sha256 } from '@noble/hashes/sha2.js'
import type { StrategyName, Tactic } from '../../api/control/attack.ts'
import { seededRng } from '../../foundation/math/random.ts'
import { headerOfBlock, toHex } from '../chain/index.ts'
import type { Method } from '../port/stack.ts'
import { decodeStatus, encodeStatus } from '../sync/messages.ts'
import { doubleSign } from './double-sign.ts'
import { freeTransactions, halfOpen, requestFlood, slowReads } from './floods.ts'
import { type Strategy, type StrategyContext, TICKS_PER_SECOND } from './strategy.ts'

/** The share of the messages that `degrade` drops. */
const DEGRADED_SHARE = 0.8
/** How far a liar claims to be ahead. */
const CLAIMED_BLOCKS = 100

/** Returns a `relays` hook that drops every message, and counts each as an act against the connected victims. */
const relayNothing =
  ({ acted, connected }: StrategyContext) =>
  (): boolean => {
    acted(connected())
    return false
  }

/** Occupies the victims' connections, and gives them no new blocks. */
const eclipse = (context: StrategyContext): Strategy => ({
  freezesChain: true,
  besieges: true,
  relays: relayNothing(context),
})

/** Relays and serves nothing, except `status`, without which peers close a new connection. */
const sybil = (context: StrategyContext): Strategy => ({
  relays: relayNothing(context),
  serves: method => method === 'status',
})

/** Delivers enough to keep a good score. A stack may ask about one message several times, and gets the same answer. */
function degrade(context: StrategyContext): Strategy {
  const salt = context.rng()
  const draw = (bytes: Uint8Array): number => seededRng(`${salt}/${toHex(sha256(bytes))}`)()
  return { relays: (_topic, bytes) => draw(bytes) >= DEGRADED_SHARE || relayNothing(context)() }
}

/**
 * Calls every offered block new and relays none. A node stops offering a block once enough peers have called it new.
 */
const alwaysNew = (): Strategy => ({ feignsNew: true, relays: topic => topic !== 'block' })

/** Relays everything except the blocks that the victims have produced. */
const censor = ({ victims, acted, connected }: StrategyContext): Strategy => ({
  relays: (topic, bytes) => {
    if (topic !== 'block') return true
    const producer = toHex(headerOfBlock(bytes).message.producer)
    const censored = victims.filter(({ validator }) => validator === producer)
    acted(connected().filter(victim => censored.includes(victim)))
    return censored.length === 0
  },
})

/** Publishes its blocks only when the attack ends. It receives no blocks meanwhile, so it builds a private branch. */
const withhold = ({ acted, connected }: StrategyContext): Strategy => ({
  freezesChain: true,
  relays: () => false,
  serves: method => method === 'status',
  withholds: topic => {
    if (topic === 'block') acted(connected())
    return topic === 'block'
  },
})

/** Claims a head far ahead of the real one, and flips a bit in every answer except the list of peers. */
function lie({ rng, status, stackView }: StrategyContext): Strategy {
  const falsify = (method: Method, frame: Uint8Array): Uint8Array => {
    if (method === 'peers') return frame
    if (method !== 'status') return frame.map((byte, index) => (index === frame.length - 1 ? byte ^ 1 : byte))
    const { head, ...rest } = decodeStatus(frame)
    const hash = toHex(Uint8Array.from({ length: 32 }, () => rng() * 256))
    // The status may be as old as the genesis, which has no work.
    const claim = { hash, height: stackView.head().height + CLAIMED_BLOCKS, work: head.work + (1n << 60n) }
    return encodeStatus({ ...rest, head: claim })
  }
  return {
    falsify,
    requests: tick => {
      const ownStatus = status()
      return ownStatus && tick % TICKS_PER_SECOND === 0
        ? [{ method: 'status', bytes: falsify('status', ownStatus) }]
        : []
    },
  }
}

export const strategyByName: Readonly<Record<StrategyName, (context: StrategyContext) => Strategy>> = {
  eclipse,
  sybil,
  flood: requestFlood,
  censor,
  withhold,
  lie,
}

/** A tactic is a variant of a strategy. If an order names one, it is used in place of the strategy. */
export const strategyByTactic: Readonly<Record<Tactic, (context: StrategyContext) => Strategy>> = {
  'free-transactions': freeTransactions,
  'half-open': halfOpen,
  'slow-reads': slowReads,
  degrade,
  'double-sign': doubleSign,
  'always-new': alwaysNew,
}
