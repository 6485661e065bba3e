// The verdict: a pure function of the recorded run. docs/verdict.md defines what it means.
import type { RunRecord } from '../../api/run.ts'
import type { Finding, FindingId, Result, Verdict } from '../../api/verdict.ts'
import { checkApart } from './apart.ts'
import { checkAttackCost } from './attack.ts'
import { checkBaseline } from './baseline.ts'
import { checkBlocks } from './blocks.ts'
import { checkCanaries } from './canaries.ts'
import { checkConditions } from './conditions.ts'
import { checkDoubleSigning } from './double-signing.ts'
import { checkDuringFaults } from './during.ts'
import { checkEffect } from './effect.ts'
import { checkEnd } from './end.ts'
import { checkFinality } from './finality.ts'
import { checkHonestDelivery } from './honest-delivery.ts'
import { checkJoinedUnderAttack } from './joined-under-attack.ts'
import { checkMesh } from './mesh.ts'
import { type Observations, observe } from './observations.ts'
import { checkOneHead } from './one-head.ts'
import { phasesOf } from './phases.ts'
import { checkAttackersRecognised } from './recognised.ts'
import { checkReconnected } from './reconnected.ts'
import { checkReorgDepth } from './reorg-depth.ts'
import { checkVictimsView } from './victims.ts'

/** Begins the reason of a run that is inconclusive because of its faults. */
export const NO_PROVEN_EFFECT = 'no proof that the faults took effect'

/** Returns undefined when the finding does not apply to the experiment. */
type Check = (observations: Observations) => Finding | undefined

/** For a network that is expected to heal. */
const healingChecks: readonly Check[] = [
  checkEffect,
  checkConditions,
  checkReconnected,
  checkMesh,
  checkOneHead,
  checkEnd,
  checkReorgDepth,
  checkFinality,
  checkDuringFaults,
  checkCanaries,
  checkBlocks,
  checkBaseline,
  checkVictimsView,
  checkHonestDelivery,
  checkAttackersRecognised,
  checkJoinedUnderAttack,
  checkDoubleSigning,
  checkAttackCost,
]
/** For a network whose sides are expected to stay apart: without the checks that need one chain. */
const apartChecks: readonly Check[] = [
  checkEffect,
  checkConditions,
  checkApart,
  checkEnd,
  checkReorgDepth,
  checkFinality,
  checkDuringFaults,
]

export function judge(record: RunRecord): Verdict {
  const observations = observe(record)
  const checks = record.experiment.expect === 'apart' ? apartChecks : healingChecks
  const findings = checks.flatMap(check => check(observations) ?? [])
  return {
    experiment: record.experiment.name,
    testnet: record.testnet.name,
    ...conclude(record, findings),
    fidelity: record.injector,
    ...(record.simulation && { simulation: record.simulation }),
    targets: record.windows.map(({ fault, targets, sides }) => ({ fault, nodes: targets, sides })),
    phases: phasesOf(observations),
    findings,
  }
}

/**
 * Conflicting finalized blocks always fail a run. Otherwise a run is inconclusive unless it began in a steady state, ran to its
 * end in valid test conditions, and its faults took effect. Then any failed finding fails it, and a needed finding that could not be
 * measured makes it inconclusive.
 */
function conclude(
  { aborted, steady, notes, experiment }: RunRecord,
  findings: readonly Finding[],
): { result: Result; reason: string } {
  const of = (result: Result, reason: string): { result: Result; reason: string } => ({ result, reason })
  const find = (id: FindingId): Finding => findings.find(finding => finding.id === id)!
  const named = (list: readonly Finding[]): string => list.map(({ title, value }) => `${title}: ${value}`).join('; ')
  const conflicts = find('finality').figures.conflicts ?? 0
  if (conflicts > 0 && experiment.expect !== 'apart') return of('failed', named([find('finality')]))
  if (aborted !== null) return of('inconclusive', `aborted: ${aborted}`)
  if (!steady) return of('inconclusive', `no steady state to start from${notes.length > 0 ? `: ${notes.at(-1)}` : ''}`)
  const fair = find('conditions')
  if (fair.needed && fair.passed === null) return of('inconclusive', fair.value)
  const fault = find('bit')
  if (fault.passed !== true) return of('inconclusive', `${NO_PROVEN_EFFECT}: ${fault.value}`)
  const failed = findings.filter(({ passed }) => passed === false)
  if (failed.length > 0 && fair.figures.overloaded) return of('inconclusive', `${fair.value}; ${named(failed)}`)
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
  return of(
    'passed',
    experiment.expect === 'apart' ? find('apart').value : `one head on all nodes ${find('one-head').value}`,
  )
}
