// The attacks. docs/attacks.md says what each one tests.
import type { StrategyName } from '../../api/attack.ts'
import { headerOfBlock, toHex } from '../chain/index.ts'
import type { Method } from '../port/stack.ts'
import { MAX_HEADERS_PER_ANSWER } from '../sync/bounds.ts'
import { decodeStatus, encodeHeadersRequest, encodeStatus } from '../sync/messages.ts'
import { ATTACK_TICK_MS, type Strategy, type StrategyContext } from './strategy.ts'

const TICKS_PER_SECOND = 1_000 / ATTACK_TICK_MS
/** How far a liar claims to be ahead. */
const CLAIMED_BLOCKS = 100

const relayNothing =
  ({ acted, connected }: StrategyContext) =>
  (): boolean => {
    acted(connected())
    return false
  }

const eclipse = (context: StrategyContext): Strategy => ({
  freezesChain: true,
  besieges: true,
  relays: relayNothing(context),
})

/** Still answers `status`, without which peers close a new connection. */
const sybil = (context: StrategyContext): Strategy => ({
  relays: relayNothing(context),
  serves: method => method === 'status',
})

function flood({ order, holdings }: StrategyContext): Strategy {
  const bytes = encodeHeadersRequest({ locator: holdings.locator().slice(-1), max: MAX_HEADERS_PER_ANSWER })
  const dueBy = (tick: number): number => Math.floor((tick * order.requestsPerSecond) / TICKS_PER_SECOND)
  return {
    requests: tick => Array.from({ length: dueBy(tick + 1) - dueBy(tick) }, () => ({ method: 'headers', bytes })),
  }
}

const censor = ({ victims, acted, connected }: StrategyContext): Strategy => ({
  relays: (topic, bytes) => {
    if (topic !== 'block') return true
    const producer = toHex(headerOfBlock(bytes).message.producer)
    const censored = victims.filter(({ validator }) => validator === producer)
    acted(connected().filter(victim => censored.includes(victim)))
    return censored.length === 0
  },
})

/** A validator that receives no blocks builds on its own. */
const withhold = ({ acted, connected }: StrategyContext): Strategy => ({
  freezesChain: true,
  relays: () => false,
  serves: method => method === 'status',
  withholds: topic => {
    if (topic === 'block') acted(connected())
    return topic === 'block'
  },
})

function lie({ rng, status }: StrategyContext): Strategy {
  const falsify = (method: Method, frame: Uint8Array): Uint8Array => {
    if (method === 'peers') return frame
    if (method !== 'status') return frame.map((byte, index) => (index === frame.length - 1 ? byte ^ 1 : byte))
    const { head, ...rest } = decodeStatus(frame)
    const hash = toHex(Uint8Array.from({ length: 32 }, () => rng() * 256))
    return encodeStatus({
      ...rest,
      head: { hash, height: head.height + CLAIMED_BLOCKS, work: (head.work + 1n) << 16n },
    })
  }
  return {
    falsify,
    requests: tick => {
      const own = status()
      return own && tick % TICKS_PER_SECOND === 0 ? [{ method: 'status', bytes: falsify('status', own) }] : []
    },
  }
}

export const strategyByName: Readonly<Record<StrategyName, (context: StrategyContext) => Strategy>> = {
  eclipse,
  sybil,
  flood,
  censor,
  withhold,
  lie,
}
