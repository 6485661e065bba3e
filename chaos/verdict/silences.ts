// Times in which a node gave no samples although no fault had stopped it. Figures of such a time may lack their extremes.
import type { TimeSpan } from '../connectivity.ts'
import { actsOnProcesses } from '../faults/traits.ts'
import { allHalts } from './exits.ts'
import { exitsIn } from './impairments.ts'
import type { Observations } from './observations.ts'

/** A node that does not answer for this time and number of rounds counts as down. */
export const GONE_MS = 3_000
export const GONE_ROUNDS = 4

export interface Silence extends TimeSpan {
  readonly node: string
  /** It reaches the last round of the time in question. */
  readonly isOpen: boolean
}

export function silencesIn(observations: Observations, { from, to }: TimeSpan): Silence[] {
  const rounds = observations.rounds.filter(({ at }) => at < to)
  const silences = observations.names.flatMap(node => {
    const streaks: number[][] = [[]]
    for (const { at, silent } of rounds) {
      if (silent.includes(node)) streaks.at(-1)!.push(at)
      else if (streaks.at(-1)!.length > 0) streaks.push([])
    }
    return streaks.flatMap(times => {
      const inside = times.filter(at => at >= from)
      if (inside.length < GONE_ROUNDS || inside.at(-1)! - inside[0]! < GONE_MS) return []
      return [{ node, from: times[0]!, to: times.at(-1)!, isOpen: times === streaks.at(-1) }]
    })
  })
  const { exits = [], timeLapse = 1 } = observations.record
  const ends = [
    // A node gives no samples from the beginning of its shutdown, and a fault hits it only at the end.
    ...exits.flatMap(({ node, at, askedBy, tookMs = 0 }) =>
      askedBy === 'experiment' ? [{ node, from: at - tookMs * timeLapse }] : [],
    ),
    ...allHalts(observations),
    ...exitsIn(observations.failStops, observations.record).map(({ node, at }) => ({ node, from: at })),
  ]
  const isByEnd = (silence: Silence): boolean =>
    ends.some(({ node, from }) => node === silence.node && Math.abs(silence.from - from) <= GONE_MS)
  return silences.filter(silence => !isByFault(observations, silence) && !isByEnd(silence))
}

/** Whether the silence began when a fault stopped the node. `replace` stops it again at its end. */
const isByFault = ({ windows }: Observations, { node, from }: Silence): boolean =>
  windows.some(window => {
    const { compiled, record, gone } = window
    if (!actsOnProcesses(compiled.traits) || !compiled.targets.includes(node)) return false
    const hit = record.hits?.find(hit => hit.node === node)
    const [begin, end] = [hit?.at ?? window.from, hit?.until ?? gone]
    if (compiled.traits.changesBuild) return [begin, end].some(at => Math.abs(from - at) <= GONE_MS)
    return from >= begin - GONE_MS && from <= end + GONE_MS
  })
