// The findings of an attack as numbers.
import type { AttackFigures } from '../../api/attack.ts'
import type { FindingId, Verdict } from '../../api/verdict.ts'

const findingOfFigure: Readonly<Record<keyof AttackFigures, FindingId>> = {
  offChainMs: 'attack',
  deliveries: 'attack',
  timely: 'attack',
  attacking: 'attack',
  dropped: 'attack',
  sentBytes: 'attack',
  servedBytes: 'attack',
}

/** Undefined for a run without an attack. */
export function attackFiguresOf({ findings }: Pick<Verdict, 'findings'>): AttackFigures | undefined {
  const entries = Object.entries(findingOfFigure).flatMap(([name, id]) => {
    const value = findings.find(finding => finding.id === id)?.figures[name]
    return value === undefined ? [] : [[name, Math.round(value)]]
  })
  return entries.length > 0 ? Object.fromEntries(entries) : undefined
}
