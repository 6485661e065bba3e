// Determines, from the simulated network rather than from its record, which results docs/how-it-works/verdicts.md allows.
import type { Result } from '../../api/results/verdict.ts'
import { findingsOf } from './findings.ts'
import type { Simulation, TrueFinding } from './simulation.ts'

export interface Truth {
  readonly allowed: readonly Result[]
  /** The reasons, for people. */
  readonly why: string
}

const ranks = { maybe: 1, true: 2, plain: 3 } as const
const results = { P: 'passed', F: 'failed', I: 'inconclusive' } as const
/**
 * The table has the initials of the allowed results: passed, failed and inconclusive. The row is the certainty that the
 * network is broken, and the column is the certainty of an obstacle, which keeps the run from proving health.
 */
const allowed = [
  // none maybe true plain
  ['P', 'PI', 'I', 'I'],
  ['PFI', 'PFI', 'FI', 'FI'],
  ['FI', 'FI', 'FI', 'FI'],
  ['F', 'F', 'F', 'F'],
]

/** A record shows the start and the end of a time span only to within this much. */
const EDGES_MS = 3_000

export function truthOf(simulation: Simulation): Truth {
  const { record } = simulation
  const findings = [...simulation.findings, ...(record.steady ? findingsOf(simulation) : [])].map(finding =>
    finding.says === 'broken' && !finding.isProof ? excused(simulation, finding) : finding,
  )
  if (!record.steady) findings.push({ says: 'obstacle', certainty: 'plain', why: 'no steady state' })
  const rankOf = (says: TrueFinding['says']): number =>
    Math.max(0, ...findings.filter(finding => finding.says === says).map(({ certainty }) => ranks[certainty]))
  const why = findings.map(finding => `${finding.why} (${finding.says}, ${finding.certainty})`).join('; ') || 'healthy'
  // A testnet that was changed from outside may have lost processes and data with its pods.
  const broken = Math.min(rankOf('broken'), record.interruptions ? ranks.true : ranks.plain)
  const initials = [...allowed[broken]![rankOf('obstacle')]!] as (keyof typeof results)[]
  return { allowed: initials.map(initial => results[initial]), why }
}

/** Weakens a finding that is no proof, as far as lateness in its own time span or an abort excuses it. */
function excused({ machine, record, rounds, hadTimeLeft }: Simulation, finding: TrueFinding): TrueFinding {
  const { certainty, miss, lastsSince, why } = finding
  const unsure = { ...finding, certainty: certainty === 'plain' ? 'true' : certainty } as const
  if (record.aborted !== null) return unsure
  if (lastsSince !== undefined) {
    // The runner must not give up on a problem that stays, unless its time is over and much of that was lost.
    if (hadTimeLeft) return certainty === 'true' ? { ...finding, certainty: 'plain' } : finding
    const time = { from: lastsSince, to: rounds.at(-1)!.at }
    return machine.doubtfulMs(time) > (time.to - time.from) / 3 ? unsure : finding
  }
  if (!miss) return finding
  if (machine.lostMs({ from: miss.from + EDGES_MS, to: miss.to - EDGES_MS }) > miss.missedMs + EDGES_MS)
    return { says: 'obstacle', certainty: certainty === 'plain' ? 'true' : 'maybe', why: `${why}, on a late machine` }
  const doubtfulMs = machine.doubtfulMs(miss)
  return doubtfulMs > 0 && doubtfulMs + EDGES_MS > miss.missedMs ? unsure : finding
}
