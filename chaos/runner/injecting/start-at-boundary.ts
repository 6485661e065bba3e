// Waits for a boundary of the chain's calendar, such as the end of an epoch, at which a fault is to begin.

import { pause } from '../../../foundation/async/pause.ts'
import { span } from '../../../foundation/text/format.ts'
import { positionAt } from '../../history/chain/boundaries.ts'
import { POLL_MS } from '../../history/constants.ts'
import type { FaultStart, RecordedEvent } from '../../journal/record.ts'
import {
  type Boundary,
  boundaryText,
  type ChainPosition,
  movedBy,
  msUntil,
  nextBoundary,
  untilText,
} from '../../model/calendar/calendar.ts'
import type { Trigger } from '../../model/values.ts'
import type { Session } from '../session.ts'

/** The events since the last round of samples are among this many newest events. */
const RECENT_EVENTS = 256

type Cause = NonNullable<FaultStart['cause']>

/** A wait gives up at its deadline, or when the signal aborts. */
export interface WaitEnd {
  readonly deadline: number
  readonly signal: AbortSignal
}

/**
 * Waits until the chain is `when.blocks` past a boundary, or before it if that number is negative. It takes the first
 * boundary for which that point is still ahead. With an epoch of 50 blocks and `blocks: -3`, a chain at height 48 has
 * missed 47, so it waits for 97. Returns what triggered the fault, or the reason why nothing did.
 */
export async function waitForBoundary(
  session: Session,
  fault: string,
  { boundary: name, blocks = 0 }: Trigger,
  withinMs: number,
  signal: AbortSignal,
): Promise<Cause | string> {
  const { testnet, now } = session
  const { blockIntervalMs } = testnet
  const entry = testnet.calendar?.find(each => each.name === name)
  const shifted = () => movedBy(presentPosition(session), -blocks, blockIntervalMs)
  const boundary = entry && nextBoundary(entry, shifted())
  if (!boundary) return `the chain has already passed \`${name}\`: move the fork further ahead, or start a new testnet`
  const text = boundaryText(boundary)
  if (msUntil(boundary, shifted(), blockIntervalMs) > withinMs)
    return `${text} is ${untilText(boundary, presentPosition(session))} away, and the fault waits only ${span(withinMs)}: raise \`when.within\`${boundary.unit === 'ms' ? ', or let a `timeJump` come first' : ''}`
  const deadline = now() + withinMs
  const wait =
    boundary.unit === 'blocks'
      ? reachHead(session, boundary.at + blocks, { deadline, signal })
      : reachTime(session, { ...boundary, at: boundary.at + blocks * blockIntervalMs }, { deadline, signal })
  const isReached = await session.showWait(`${text}, to begin ${fault}`, deadline, wait)
  if (!isReached) return `the chain did not reach ${text} within ${span(withinMs)} (\`when.within\`)`
  return { at: now(), height: presentPosition(session).height, boundary: text }
}

const heightIn = ({ event }: RecordedEvent): number =>
  event.kind === 'block' || event.kind === 'head' ? event.height : 0

/**
 * Returns the chain's present height and time. It reads the events too, because they show a block sooner than the next
 * round of samples.
 */
function presentPosition({ record, sampler, now }: Session): ChainPosition {
  const sampled = positionAt({ record, rounds: sampler.rounds }, now())
  return { ...sampled, height: Math.max(sampled.height, ...record.events.slice(-RECENT_EVENTS).map(heightIn)) }
}

/** Resolves with whether a node has shown a block of this height before the deadline. */
async function reachHead(session: Session, height: number, { deadline, signal }: WaitEnd): Promise<boolean> {
  const { recorder, sampler } = session
  const seen = new AbortController()
  const listener = (event: RecordedEvent): void => {
    if (heightIn(event) >= height) seen.abort()
  }
  recorder.listeners.add(listener)
  const isReached = () => seen.signal.aborted || presentPosition(session).height >= height || undefined
  const hasReached = await sampler.until(isReached, deadline, AbortSignal.any([signal, seen.signal]))
  recorder.listeners.delete(listener)
  return hasReached === true
}

/** Resolves with whether the chain's clocks have shown this time before the deadline. They may jump meanwhile. */
async function reachTime(session: Session, moment: Boundary, { deadline, signal }: WaitEnd): Promise<boolean> {
  const { now, testnet } = session
  const leftMs = (): number => msUntil(moment, presentPosition(session), testnet.blockIntervalMs)
  while (leftMs() > 0 && now() < deadline && !signal.aborted) await pause(Math.min(leftMs(), POLL_MS), signal)
  return leftMs() <= 0
}
