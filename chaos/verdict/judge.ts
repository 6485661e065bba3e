// The verdict: a pure function of the recorded run. docs/verdict.md defines what it means.

import type { Finding, FindingId, Result, Verdict } from '../../api/verdict.ts'
import type { RunRecord } from '../record.ts'
import { checkApart } from './apart.ts'
import { checkAttackCost } from './attack.ts'
import { checkBans } from './bans.ts'
import { checkBaseline } from './baseline.ts'
import { checkBlocks } from './blocks.ts'
import { checkCanaries } from './canaries.ts'
import { commandEndText, failedStep } from './command-runs.ts'
import { checkCommands } from './commands.ts'
import { checkConditions } from './conditions.ts'
import { checkDoubleSigning } from './double-signing.ts'
import { checkDuringFaults } from './during.ts'
import { checkEffect } from './effect.ts'
import { checkEnd } from './end.ts'
import { checkFinality } from './finality.ts'
import { checkHonestDelivery } from './honest-delivery.ts'
import { checkDurability } from './invariants/durability.ts'
import { checkFinalityKept } from './invariants/finality-kept.ts'
import { checkHistory } from './invariants/history.ts'
import { checkSigning } from './invariants/signing.ts'
import { checkState } from './invariants/state.ts'
import { checkJoinedUnderAttack } from './joined-under-attack.ts'
import { checkMesh } from './mesh.ts'
import { type Observations, observe } from './observations.ts'
import { checkOneHead } from './one-head.ts'
import { phasesOf } from './phases.ts'
import { processLines } from './process-lines.ts'
import { checkAttackersRecognised } from './recognised.ts'
import { checkReconnected } from './reconnected.ts'
import { checkReorgDepth } from './reorg-depth.ts'
import { checkResponsive } from './responsive.ts'
import { timeLapseDoubt } from './time-lapse.ts'
import { checkTwinsNoticed } from './twins.ts'
import { checkValidators } from './validators.ts'
import { checkVictimsView } from './victims.ts'

/** Returns undefined when the finding does not apply to the experiment. */
type Check = (observations: Observations) => Finding | undefined

interface CheckEntry {
  readonly check: Check
  /** The end that the experiment must expect; any when absent. */
  readonly expects?: 'healed' | 'apart'
  /** Whether the finding has proof of a violated invariant, which no load and no idle fault can explain. */
  readonly isDecisive?: (finding: Finding, record: RunRecord) => boolean
  /** The word for it in the last line of a pass, when it could not be measured. */
  readonly subject?: string
}

/** A testnet that was changed from outside may have lost data with its pods. */
const hasFailed: CheckEntry['isDecisive'] = ({ passed }, { changes }) => passed === false && changes.length === 0
const hasConflicts: CheckEntry['isDecisive'] = ({ figures }, { experiment }) =>
  (figures.conflicts ?? 0) > 0 && experiment.expect !== 'apart'

/** The checks, in the order of the report. */
const checks: Readonly<Record<FindingId, CheckEntry>> = {
  effect: { check: checkEffect },
  conditions: { check: checkConditions },
  reconnected: { check: checkReconnected, expects: 'healed' },
  mesh: { check: checkMesh, expects: 'healed' },
  'one-head': { check: checkOneHead, expects: 'healed' },
  apart: { check: checkApart, expects: 'apart' },
  end: { check: checkEnd },
  'reorg-depth': { check: checkReorgDepth },
  finality: { check: checkFinality, isDecisive: hasConflicts, subject: 'finality' },
  'finality-kept': { check: checkFinalityKept, isDecisive: hasFailed, subject: 'durability of a restarted node' },
  durability: { check: checkDurability, expects: 'healed', isDecisive: hasFailed, subject: 'durability' },
  history: { check: checkHistory, expects: 'healed', isDecisive: hasFailed, subject: 'history' },
  state: { check: checkState, isDecisive: hasFailed, subject: 'state' },
  signing: { check: checkSigning, isDecisive: hasFailed, subject: 'double signing' },
  twins: { check: checkTwinsNoticed },
  validators: { check: checkValidators, expects: 'healed', subject: 'validators' },
  responsive: { check: checkResponsive },
  bans: { check: checkBans, expects: 'healed' },
  during: { check: checkDuringFaults },
  canaries: { check: checkCanaries, expects: 'healed', subject: 'transactions' },
  blocks: { check: checkBlocks, expects: 'healed' },
  baseline: { check: checkBaseline, expects: 'healed' },
  victims: { check: checkVictimsView, expects: 'healed' },
  'honest-delivery': { check: checkHonestDelivery, expects: 'healed' },
  recognised: { check: checkAttackersRecognised, expects: 'healed' },
  'attacked-join': { check: checkJoinedUnderAttack, expects: 'healed' },
  'double-signing': { check: checkDoubleSigning, expects: 'healed' },
  'attack-cost': { check: checkAttackCost, expects: 'healed' },
}

const entryOf = (id: Finding['id']): CheckEntry | undefined => checks[id as FindingId]

/** Returns the findings that failed, apart from that on the effect of the faults. Those that explain the others come first. */
export function failedFindings({ findings }: Pick<Verdict, 'findings'>): Finding[] {
  const isInvariant = ({ id, figures }: Finding): boolean =>
    entryOf(id)?.isDecisive === hasFailed || !!figures.conflicts
  const rank = (finding: Finding): number => (isInvariant(finding) ? 0 : finding.id === 'end' ? 1 : 2)
  return findings.filter(({ id, passed }) => passed === false && id !== 'effect').sort((a, b) => rank(a) - rank(b))
}

/** Returns the verdict on a run. `own`: findings of the user's checks, which count like the others. */
export function judge(record: RunRecord, own: readonly Finding[] = []): Verdict {
  const observations = observe(record)
  const expected = record.experiment.expect ?? 'healed'
  const findings = Object.values(checks).flatMap(({ check, expects = expected }) =>
    expects === expected ? (check(observations) ?? []) : [],
  )
  findings.push(...checkCommands(observations), ...own)
  const processes = processLines(observations)
  return {
    experiment: record.experiment.name,
    testnet: record.testnet.name,
    ...conclude(record, findings),
    fidelity: record.injector,
    ...(record.timeLapse && { timeLapse: record.timeLapse }),
    ...(record.simulation && { simulation: record.simulation }),
    targets: record.windows.map(({ fault, targets, sides }) => {
      const repetitionOf = observations.compiled.get(fault)?.fault.repetition?.of
      return { fault, ...(repetitionOf !== undefined && { repetitionOf }), nodes: targets, sides }
    }),
    ...(processes.length > 0 && { processes }),
    phases: phasesOf(observations),
    findings,
  }
}

/**
 * A violated invariant always fails a run. Otherwise a run is inconclusive unless it began in a steady state, ran to its
 * end in valid test conditions, its steps succeeded, and its faults took effect. Then any failed finding fails it, and a needed finding that could not be
 * measured makes it inconclusive.
 */
function conclude(record: RunRecord, findings: readonly Finding[]): { result: Result; reason: string } {
  const { aborted, steady, notes, experiment } = record
  const of = (result: Result, reason: string): { result: Result; reason: string } => ({ result, reason })
  const find = (id: FindingId): Finding => findings.find(finding => finding.id === id)!
  const named = (list: readonly Finding[]): string => list.map(({ title, value }) => `${title}: ${value}`).join('; ')
  const violated = findings.filter(finding => entryOf(finding.id)?.isDecisive?.(finding, record))
  if (violated.length > 0) return of('failed', named(violated))
  if (aborted !== null) return of('inconclusive', `aborted: ${aborted}`)
  if (!steady) return of('inconclusive', `no steady state to start from${notes.length > 0 ? `: ${notes.at(-1)}` : ''}`)
  const step = failedStep(record)
  if (step) return of('inconclusive', `the step ${step.name} ${commandEndText(step)}`)
  const fair = find('conditions')
  if (fair.needed && fair.passed === null) return of('inconclusive', fair.value)
  const fault = find('effect')
  // A network that the earlier faults broke has no events for the later ones.
  const brokeEarly = fault.figures.waitedInVain && experiment.expect !== 'apart' && find('end').passed === false
  if (fault.passed !== true && !brokeEarly)
    return of('inconclusive', `no proof that the faults took effect: ${fault.value}`)
  const failed = findings.filter(({ passed }) => passed === false)
  if (failed.length > 0 && fair.figures.overloaded) return of('inconclusive', `${fair.value}; ${named(failed)}`)
  const doubt = timeLapseDoubt(record, failed)
  if (doubt) return of('inconclusive', `${doubt}; ${named(failed)}`)
  if (failed.length > 0) {
    // A network that is unhealthy at the end explains the other failures: that finding comes first.
    const first = failed.find(({ id }) => id === 'end')
    const reasons = failed
      .filter(finding => finding !== first)
      .map(({ title, value, limit }) => `${title}: ${value} (limit: ${limit})`)
    return of('failed', [...(first ? [first.value] : []), ...reasons].join('; '))
  }
  const open = findings.filter(({ passed, needed }) => needed && passed === null)
  if (open.length > 0) return of('inconclusive', `not measured: ${named(open)}`)
  const unknown = findings.flatMap(({ id, passed }) => (passed === null ? (entryOf(id)?.subject ?? []) : []))
  const parts = [
    ...(experiment.faults.length === 0 ? ['no faults'] : []),
    experiment.expect === 'apart' ? find('apart').value : `one head on all nodes ${find('one-head').value}`,
    ...(fair.figures.overloaded ? ['the machine was overloaded, so times may be too long'] : []),
    ...(unknown.length > 0 ? [`not measured: ${unknown.join(', ')}`] : []),
  ]
  return of('passed', parts.join('; '))
}
