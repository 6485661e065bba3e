// With `blocks: duties`: whether each validator fills its slots and votes again. Proposers are drawn by chance, so only the clients
// know whose slot it was.
import type { Participation } from '../../api/observation.ts'
import { percentText, plural } from '../../foundation/format.ts'
import type { RunNode } from '../record.ts'
import type { Observations } from './observations.ts'
import { LEFT_OUT_TURNS, MISSED_TURNS } from './producers.ts'
import { emptySlots, whoMissed } from './slots.ts'
import type { Answer } from './splits.ts'

/** A healthy validator can miss the votes of an epoch, but not of so many in a row. */
const ABSENT_EPOCHS = 3

/** Returns the votes that the final chain contains, oldest epoch first. */
function participations({ events, finalChain }: Observations): Participation[] {
  const reports = events('block').flatMap(({ event: { height, hash, participation } }) =>
    participation && finalChain.get(height) === hash ? [participation] : [],
  )
  return [...new Map(reports.map(report => [report.epoch, report])).values()].sort((a, b) => a.epoch - b.epoch)
}

const shareText = ({ share, epoch }: Participation): string =>
  `${percentText(share)} of the stake voted in epoch ${epoch}`

/** A clause to append to a text about finality; empty when no client reported votes. */
export function lastParticipationText(observations: Observations): string {
  const last = participations(observations).at(-1)
  return last ? ` (${shareText(last)})` : ''
}

/** Returns what the record does not show of the validators' work, because no client reported it. */
export function unreportedDuties(observations: Observations, healedAt: number): string[] {
  if (observations.record.testnet.blocks !== 'duties') return []
  // So many may be the last slots of one validator.
  const unowned = emptySlots(observations)?.filter(({ at, node }) => at >= healedAt && node === undefined).length ?? 0
  return [
    ...(participations(observations).some(({ absent }) => absent) ? [] : ['it is not known which validators vote']),
    ...(unowned >= MISSED_TURNS ? [`it is not known who missed ${plural(unowned, 'slot')}`] : []),
  ]
}

/** `due`: the validators that should work since the heal. */
export function doingDuties(observations: Observations, due: readonly RunNode[], healedAt: number): Answer[] {
  if (observations.record.testnet.blocks !== 'duties') return []
  return [...fillingSlots(observations, due, healedAt), ...voting(observations, due, healedAt)]
}

function fillingSlots(observations: Observations, due: readonly RunNode[], healedAt: number): Answer[] {
  const { blocks, finalChain } = observations
  const empty = emptySlots(observations)?.filter(({ at }) => at >= healedAt)
  if (!empty || blocks.known.values().every(({ maker }) => maker === undefined)) return []
  const idle = due.flatMap(({ name }): Answer[] => {
    const own = [...blocks.known.values()].filter(({ maker, madeAt }) => maker === name && madeAt >= healedAt)
    const kept = own.filter(({ height, hash }) => finalChain.get(height) === hash)
    const keptAt = Math.max(0, ...kept.map(({ madeAt }) => madeAt))
    const missed = empty.filter(({ at, node }) => node === name && at > keptAt).length
    if (missed === 0 || (missed === 1 && kept.length > 0)) return []
    const leftOut = own.filter(({ madeAt }) => madeAt > keptAt).length
    const text = `${name} missed its last ${plural(missed, 'slot')}${leftOut > 0 ? `, although it proposed ${leftOut}` : ''}`
    return [[missed >= (leftOut > 0 ? LEFT_OUT_TURNS : MISSED_TURNS) ? false : null, text]]
  })
  const who = whoMissed(empty)
  return idle.length > 0 ? idle : [[true, `${plural(empty.length, 'empty slot')} since the heal${who && ` (${who})`}`]]
}

function voting(observations: Observations, due: readonly RunNode[], healedAt: number): Answer[] {
  const all = participations(observations).filter(({ absent }) => absent)
  if (all.length === 0) return []
  const later = all.filter(({ beganAt }) => beganAt >= healedAt)
  const last = later.at(-1)
  if (!last) return [[null, 'the votes of an epoch since the heal are not counted yet']]
  const silent = due.flatMap(({ name, validator = '' }): Answer[] => {
    const epochs = later.length - 1 - later.findLastIndex(({ absent }) => !absent!.includes(validator))
    if (epochs === 0) return []
    return [
      [
        epochs >= ABSENT_EPOCHS ? false : null,
        `the chain has no vote of ${name} from the last ${plural(epochs, 'epoch')}`,
      ],
    ]
  })
  return silent.length > 0 ? silent : [[true, shareText(last)]]
}
