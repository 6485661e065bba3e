// What a time lapse changes for the judge. It makes waits shorter, but not work, so the nodes seem to run on a slower machine.

import { hasRotation } from '../../api/promises.ts'
import type { Finding } from '../../api/verdict.ts'
import { span } from '../../foundation/format.ts'
import { median } from '../../foundation/statistics.ts'
import { highestHead } from '../convergence.ts'
import { traitsOf } from '../faults/table.ts'
import type { RunRecord } from '../record.ts'
import type { Observations } from './observations.ts'

/**
 * Timers and blocks may be later by the factor, up to this one. Timers are then less than a second late in the chain's time, and the
 * shortest silence that a finding minds is 3 s.
 */
const MAX_LENIENCY = 4
/** Blocks that come by turns or slots may need this many times their interval. */
const SLOW_CHAIN_FACTOR = 3
/** These can fail merely because work takes longer. */
const SPEED_FINDINGS: readonly Finding['id'][] = ['reconnected', 'mesh', 'one-head', 'responsive', 'during', 'baseline']

/** Returns the factor for the delays that a healthy machine may cause; 1 in true time. */
export const leniencyOf = ({ timeLapse = 1 }: RunRecord): number => Math.min(timeLapse, MAX_LENIENCY)

/** Returns how far the chain was from its pace before the faults; undefined when it kept up, or runs in true time. */
export function whyTooSlow({ record: { timeLapse, testnet }, blocks, before }: Observations): string | undefined {
  if (!timeLapse || !hasRotation(testnet)) return undefined
  const [lowest, highest] = [highestHead(before[0]), highestHead(before.at(-1))]
  const calm = [...blocks.known.values()].filter(({ height }) => height > lowest && height <= highest)
  const times = calm.map(({ madeAt }) => madeAt).sort((a, b) => a - b)
  const blockMs = median(times.slice(1).map((at, index) => at - times[index]!)) ?? 0
  if (blockMs <= SLOW_CHAIN_FACTOR * testnet.blockIntervalMs) return undefined
  return `before the faults a block took ${span(blockMs)}, not ${span(testnet.blockIntervalMs)}`
}

/** Returns why the time lapse may have caused these failures, none of which is an invariant; undefined when it cannot have. */
export function timeLapseDoubt({ timeLapse, experiment }: RunRecord, failed: readonly Finding[]): string | undefined {
  if (!timeLapse || failed.length === 0 || failed.some(({ figures }) => figures.restarts)) return undefined
  const starts = experiment.faults.some(({ action }) => traitsOf(action).endsProcess)
  if (!starts && !failed.every(({ id }) => SPEED_FINDINGS.includes(id))) return undefined
  return `${starts ? 'the start of a process' : 'work'} seems ${timeLapse} times as slow in this time lapse, so repeat the run without it`
}
