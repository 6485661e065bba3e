// Judges whether a clock fault took effect. For a built-in node, the clock in its status must differ from the runner's
// by the fault's offset. For a client, the status counts how many of the client's own timestamps were skewed. If the
// client reports no timestamps, the tracer's report decides.

import type { TimestampCounts } from '../../../api/observing/observation.ts'
import { median } from '../../../foundation/math/statistics.ts'
import { plural, span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import type { RunRound } from '../../history/rounds.ts'
import type { FaultEffect } from '../effect.ts'
import { both } from '../effect.ts'

/**
 * The measured offset may differ from the fault's by the larger of these two, because answers take time and the clocks
 * of machines drift.
 */
const TOLERANCE_MS = 50
const TOLERANCE_SHARE = 0.1

/** `offsetMs` is negative for a clock that is behind. */
export type ClockAction = { readonly kind: 'clock'; readonly offsetMs: number }

const isSkew = (window: Window): window is Window<ClockAction> => window.compiled.fault.action.kind === 'clock'

export function clockEffect(history: RunHistory, window: Window<ClockAction>): FaultEffect {
  const wanted = window.compiled.fault.action.offsetMs
  const inside = history.rounds.filter(({ at }) => at > window.from && at < window.to)
  const tolerance = Math.max(TOLERANCE_MS, Math.abs(wanted) * TOLERANCE_SHARE)
  const lines: string[] = []
  let holds: boolean | null = true
  let worstErrorMs = 0
  const clients: ReturnType<typeof byTimestamps>[] = []
  const withoutTimestamps: string[] = []
  for (const node of window.compiled.targets) {
    const counts = timestampsOf(inside, node)
    if (counts) {
      const client = byTimestamps(node, counts)
      clients.push(client)
      if (counts.skewed + counts.unskewed === 0) withoutTimestamps.push(node)
      lines.push(client.text)
      holds = both(holds, client.holds)
      continue
    }
    const before = measuredOffsetMs(history, history.before, node)
    const during = measuredOffsetMs(history, inside, node, window)
    if (before === undefined || during === undefined) {
      lines.push(`${node}: no sample shows its clock`)
      holds = both(holds, null)
      continue
    }
    // The node's clock may differ from the runner's even without the fault, so only the change counts.
    const seen = during - before
    worstErrorMs = Math.max(worstErrorMs, Math.abs(seen - wanted))
    lines.push(`${node}: its clock was ${signed(seen)}, expected ${signed(wanted)}`)
    holds = both(holds, Math.abs(seen - wanted) <= tolerance)
  }
  const names = listed(window.compiled.targets)
  const caveat =
    withoutTimestamps.length > 0 ? `; ${listed(withoutTimestamps)} reported no time, so only the tracer shows that` : ''
  const describeClocks = (): string => {
    if (holds === null) return 'the samples do not show the clocks'
    return holds
      ? `clocks of ${names} were ${signed(wanted)}${caveat}`
      : `not all clocks of ${names} were ${signed(wanted)}`
  }
  const doubt = clients.find(client => client.holds !== true && client.holds === holds)
  return { holds, text: doubt?.text ?? describeClocks(), lines, figures: { clockErrorMs: Math.round(worstErrorMs) } }
}

/**
 * Returns the highest counts that a client reported in these rounds, or the latest of equal ones. Returns undefined for
 * a built-in node.
 */
const timestampsOf = (rounds: readonly RunRound[], node: string): TimestampCounts | undefined =>
  rounds
    .flatMap(({ digests }) => digests.get(node)?.timestamps ?? [])
    .sort((a, b) => a.skewed + a.unskewed - b.skewed - b.unskewed)
    .at(-1)

/**
 * Judges the clock of one client. Its own timestamps take precedence over the tracer's report, because they also reveal
 * a client that the tracer does not reach. The majority decides, because the time of a block need not come from this
 * client's clock.
 */
function byTimestamps(node: string, { skewed, unskewed, patched }: TimestampCounts) {
  if (skewed + unskewed === 0)
    return patched
      ? {
          holds: true,
          text: `${node}: the tracer changed the clock of all its processes; it reported no time of its own`,
        }
      : {
          holds: null,
          text: `${node} reported no time, and the tracer did not confirm its clock; print \`now\` in its status`,
        }
  const text = `${node}: ${plural(skewed, 'timestamp')} of its own showed the skewed time, and ${unskewed} the true time`
  return { holds: skewed > unskewed, text }
}

/** Around the start and the end of a skew, a sample may show either clock for this long. */
const EDGE_MS = 500

/**
 * Returns the node's clock minus the runner's, without the offsets of other faults. It takes the median, because
 * answers can be late and a node that restarts has the right clock for a moment.
 */
function measuredOffsetMs(
  { windows }: RunHistory,
  rounds: readonly RunRound[],
  node: string,
  except?: Window,
): number | undefined {
  const others = windows
    .filter(isSkew)
    .filter(({ compiled }) => compiled !== except?.compiled && compiled.targets.includes(node))
  const offsets = rounds.flatMap(({ digests, answeredAt }) => {
    const clock = digests.get(node)?.clock
    const at = answeredAt.get(node)
    if (clock === undefined || at === undefined) return []
    const near = (from: number, to: number): boolean => from - EDGE_MS <= at && at <= to + EDGE_MS
    // While another skew of this node begins or ends, it is not known whether the sample includes it.
    if (others.some(({ record, from, to, gone }) => near(record.plannedStart, from) || near(to, gone))) return []
    const wrong = others
      .filter(({ from, to }) => from < at && at < to)
      .reduce((sum, { compiled }) => sum + compiled.fault.action.offsetMs, 0)
    return [clock - at - wrong]
  })
  return median(offsets)
}

const signed = (ms: number): string => `${span(Math.abs(ms))} ${ms < 0 ? 'behind' : 'ahead'}`
