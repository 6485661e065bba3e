// Judges whether the fault `timeJump`, which moves all clocks ahead, took effect. It did if every node that answered
// after the jump had the new time, and the chain's next blocks have that time too.

import { aheadMsAt, type TimeJump } from '../../../api/control/time-jumps.ts'
import { age } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import { heightAt, type RunRound } from '../../history/rounds.ts'
import type { FaultEffect } from '../effect.ts'

/**
 * This many blocks after a jump may still have the old time. A block may take the time of an earlier one, and Bitcoin's
 * median time lags by six blocks.
 */
const STALE_BLOCKS = 8

const effectOf = (holds: boolean | null, text: string): FaultEffect => ({
  holds,
  text,
  lines: [],
  figures: {},
})

export function jumpEffect({ record, rounds }: RunHistory, { record: window, from, to }: Window<unknown>): FaultEffect {
  const jump = record.timeJumps?.findLast(({ at }) => at >= window.plannedStart && at <= from)
  if (!jump) return effectOf(null, 'the record has no jump of the clocks')
  const aheadMs = aheadMsAt(record.timeJumps, jump.at)
  const later = rounds.filter(({ at }) => at > jump.at)
  // Only the nodes that answer after the fault must confirm the jump, because another fault may have stopped the rest.
  const answering = new Set(later.flatMap(({ at, digests }) => (at > to ? [...digests.keys()] : [])))
  const isAhead = (node: string): boolean =>
    later.some(({ digests }) => (digests.get(node)?.jumped?.aheadMs ?? 0) >= aheadMs)
  const behind = [...answering].filter(node => !isAhead(node))
  const moved = `jumped ${age(jump.byMs)} ahead`
  if (answering.size === 0) return effectOf(null, `no node has answered since the clocks ${moved}`)
  if (behind.length > 0) return effectOf(null, `${listed(behind)} did not confirm that all clocks ${moved}`)

  const heads = headsWithTime(later)
  const shown = heads.find(({ time }) => time > halfwayThrough(jump, aheadMs))
  if (shown) {
    const date = new Date(shown.time).toISOString().replace(/\.\d+/, '')
    return effectOf(true, `all clocks ${moved}, and block ${shown.height} has the time ${date}`)
  }
  const staleUpTo = heightAt(rounds, jump.at) + STALE_BLOCKS
  const stale = heads.findLast(({ height }) => height > staleUpTo)
  if (stale) return effectOf(false, `all clocks ${moved}, but block ${stale.height} still has the old time`)
  const why = heads.length > 0 ? 'no block has the new time yet' : 'the blocks do not say when they were made'
  return effectOf(true, `all clocks ${moved}; ${why}, so only Trellis shows that`)
}

/**
 * Returns the chain time in the middle of the period that the jump has skipped. A block with a later time was made with
 * the new clock.
 */
const halfwayThrough = ({ at, byMs }: TimeJump, aheadMs: number): number => at + aheadMs - byMs / 2

/** Returns the heads in these rounds that state when they were made, in the chain's time. */
const headsWithTime = (rounds: readonly RunRound[]) =>
  rounds.flatMap(({ digests }) =>
    [...digests.values()].flatMap(({ head, jumped }) =>
      jumped?.headTime === undefined ? [] : { height: head.height, time: jumped.headTime },
    ),
  )
