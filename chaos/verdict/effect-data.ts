// A power loss took effect when it ended the process, even if all was synced. Damage must also have found a file.
import { plural } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import type { FaultEffect } from './effect-seen.ts'
import type { Window } from './observations.ts'

/** Adds to the effect of a kill what it did to the files of its targets. */
export function withLostData(kill: FaultEffect, { compiled, record: { hits = [] } }: Window): FaultEffect {
  const { action } = compiled.fault
  if (action.kind !== 'kill' || !action.loss || kill.seen !== true) return kill
  const { loss } = action
  const how = loss.kind === 'powerLoss' ? 'dropped' : loss.how === 'flip' ? 'flipped' : 'cut off'
  const bytes = hits.reduce((sum, { lost }) => sum + (lost?.bytes ?? 0), 0)
  const lines = hits.flatMap(({ node, lost }) =>
    lost ? [`${node}: ${plural(lost.bytes, 'byte')} ${how}${lost.bytes > 0 ? ` in ${listed(lost.files)}` : ''}`] : [],
  )
  const figures = { ...kill.figures, [loss.kind === 'damage' ? 'damagedBytes' : 'droppedBytes']: bytes }
  const result = (seen: boolean | null, why: string) => ({ seen, why, lines: [...kill.lines, ...lines], figures })
  const unknown = compiled.targets.filter(node => !hits.some(hit => hit.node === node && hit.lost))
  if (unknown.length > 0) return result(null, `the record does not show what the files of ${listed(unknown)} lost`)
  const missed = hits.flatMap(({ node, lost }) => (lost?.bytes === 0 ? [node] : []))
  if (loss.kind === 'damage' && missed.length > 0)
    return result(false, `\`${loss.file}\` matches no file with content at ${listed(missed)}`)
  const what = loss.kind === 'damage' ? `damage to ${loss.file}` : 'power loss'
  return result(true, `${kill.why.replace(/^kill/, what)}: ${plural(bytes, 'byte')} ${how}`)
}
