// The judge runs all checks on the history of a run, and combines their findings into the verdict. It is a pure
// function of the record. docs/how-it-works/verdicts.md defines what a verdict means. Each check returns *answers*,
// which are sentences that pass, fail or are in doubt (answer.ts). An answer is *open* while a longer observation can
// change it.

import { can } from '../../api/abilities.ts'
import { summarizeCoverage } from '../../api/observing/coverage.ts'
import {
  type BlindSpot,
  type Finding,
  type FindingGroup,
  type FindingId,
  findingIds,
  MAX_EVIDENCE,
  MAX_SHOWN_OPERATIONS,
  type Verdict,
} from '../../api/results/verdict.ts'
import { required } from '../../foundation/required.ts'
import { serviceHistoryOf } from '../faults/history-of.ts'
import { powerLossClause } from '../faults/host/missing-syncs.ts'
import { testnetLinkOf } from '../faults/network/link.ts'
import { recordedPayers } from '../faults/payers.ts'
import { isBeforeBoundary } from '../history/chain/boundaries.ts'
import type { RunHistory } from '../history/history.ts'
import { processLines } from '../history/nodes/process-lines.ts'
import { clockText, firstLines, sentenceOf, withoutSimilar } from '../history/wording.ts'
import type { RunRecord } from '../journal/record.ts'
import { coverageOfAll } from '../model/run-coverage.ts'
import { servicesOf } from '../model/select.ts'
import { consensusPromises } from '../model/traits.ts'
import type { NamedResult } from './answer.ts'
import { type Answer, type CheckResult, doubts, fails, unlessExcused } from './answer.ts'
import { findBlindSpots } from './blind-spots/table.ts'
import { boundaryClause, calendarReports } from './calendar.ts'
import { caveatsOf } from './caveats.ts'
import { checkBridges } from './chains/bridge.ts'
import { combineVerdicts } from './chains/combine.ts'
import { chainHistories } from './chains/upstream.ts'
import { disagreementClause, withExplanation } from './disagreement/findings.ts'
import { checkDurability } from './durability/durability.ts'
import { checkOldBlocks } from './durability/old-blocks.ts'
import { crashPremises, type Premise } from './excuses.ts'
import { exercisedTypes } from './exercised.ts'
import { testsOnChain, withGapsJudged } from './gaps.ts'
import { knownFinds, unlessKnown, withoutKnown } from './known-bugs.ts'
import { checkOwnLimits } from './limits/limits.ts'
import { checkOwnWorkload } from './limits/own-workload.ts'
import { phasesOf } from './limits/phases.ts'
import { checkSteps } from './limits/steps.ts'
import { checkUserChecks } from './limits/user-checks.ts'
import { assertionsOf } from './liveness/alarm-text.ts'
import { checkAlarms } from './liveness/alarms.ts'
import { checkHealedOrApart, onEachSide, onOneChain } from './liveness/apart.ts'
import { checkAttack } from './liveness/attack.ts'
import { checkContinuity } from './liveness/continuity.ts'
import { checkCrash } from './liveness/crash.ts'
import { checkFinalizing } from './liveness/finalizing.ts'
import { checkHalt } from './liveness/halt.ts'
import { untestedNewcomers } from './liveness/healed.ts'
import { whileQuorumLasts } from './liveness/lost-quorum.ts'
import { checkPace } from './liveness/pace.ts'
import { checkResponsive } from './liveness/responsive.ts'
import { checkValidators } from './liveness/validators.ts'
import { releaseReports } from './releases.ts'
import { checkAnswers } from './safety/answers.ts'
import { checkFork } from './safety/fork.ts'
import { checkSigning } from './safety/signing.ts'
import { checkState } from './safety/state.ts'
import { checkService } from './services/services.ts'
import { datedByRestart } from './setbacks.ts'
import { checkConditions } from './validity/conditions.ts'
import { checkEffect } from './validity/effect.ts'
import { checkLookups } from './workload/lookups.ts'
import { checkReads } from './workload/reads.ts'
import { checkResults } from './workload/results.ts'
import { checkTransactions } from './workload/transactions.ts'

interface CheckEntry {
  readonly group: FindingGroup
  readonly title: string
  readonly check: (history: RunHistory) => CheckResult
}

/** The checks, in the order of the report. */
const checks: Readonly<Record<FindingId, CheckEntry>> = {
  fork: { group: 'safety', title: 'No fork', check: checkFork },
  state: { group: 'safety', title: 'One state', check: checkState },
  signing: { group: 'safety', title: 'No double signing', check: checkSigning },
  results: { group: 'safety', title: 'Same results', check: checkResults },
  answers: { group: 'safety', title: 'Same answers', check: checkAnswers },
  reads: { group: 'safety', title: 'Right reads', check: checkReads },
  durability: {
    group: 'durability',
    title: 'No lost blocks',
    check: history => datedByRestart(history, checkDurability(history)),
  },
  history: { group: 'durability', title: 'Old blocks served', check: onOneChain(checkOldBlocks) },
  transactions: {
    group: 'durability',
    title: 'No lost transactions',
    check: onOneChain(whileQuorumLasts(checkTransactions)),
  },
  lookups: { group: 'durability', title: 'Transactions found', check: checkLookups },
  crash: { group: 'liveness', title: 'No crash', check: checkCrash },
  alarms: { group: 'liveness', title: 'No alarm', check: checkAlarms },
  halt: { group: 'liveness', title: 'No halt', check: onEachSide(checkHalt) },
  responsive: { group: 'liveness', title: 'No hang', check: onEachSide(checkResponsive) },
  healed: { group: 'liveness', title: 'Healed', check: checkHealedOrApart },
  finalizing: { group: 'liveness', title: 'Finality advances', check: onEachSide(whileQuorumLasts(checkFinalizing)) },
  validators: { group: 'liveness', title: 'Validators at work', check: onEachSide(checkValidators) },
  pace: { group: 'liveness', title: 'Block rate as before', check: onEachSide(whileQuorumLasts(checkPace)) },
  attack: { group: 'liveness', title: 'Attack withstood', check: onOneChain(checkAttack) },
  limits: { group: 'limits', title: 'Your limits', check: checkOwnLimits },
  conditions: { group: 'validity', title: 'Valid test conditions', check: checkConditions },
  effect: { group: 'validity', title: 'The faults took effect', check: checkEffect },
}

/**
 * What the proofs of each check take for granted. A proof is a failure that the record shows as a contradiction.
 * Nothing excuses the proofs of a check that is not listed here.
 */
const proofPremises: Readonly<Partial<Record<Finding['id'], readonly Premise[]>>> = {
  fork: ['chain'],
  signing: ['disk'],
  answers: ['disk'],
  reads: ['start'],
  lookups: ['start'],
  durability: ['start'],
  history: ['disk'],
  transactions: ['disk', 'chain'],
  crash: crashPremises,
  alarms: ['start'],
  healed: ['disk'],
}

/** Runs a check. If the check throws, its result is unknown. A failure that has an excuse is unknown too. */
function resultOf(history: RunHistory, id: Finding['id'], check = checks[id as FindingId].check): CheckResult {
  try {
    const result = check(history)
    const answers = result.answers.map(answer => unlessKnown(history, answer))
    return { ...result, answers: answers.map(answer => unlessExcused(history, answer, proofPremises[id])) }
  } catch (error) {
    return { answers: [doubts('internal-error', defectText(`the check \`${id}\``, error))] }
  }
}

const defectText = (part: string, error: unknown): string =>
  `${part} threw ${error}; please report that with the record of this run`

/**
 * Returns the figures for the reports. An error in computing them becomes a remark, so that the run still gets its
 * verdict.
 */
function measurePhases(history: RunHistory): Pick<Verdict, 'phases' | 'remarks'> {
  try {
    return { phases: phasesOf(history), remarks: [] }
  } catch (error) {
    return { phases: [], remarks: [{ id: 'limits', text: defectText('the computation of the figures', error) }] }
  }
}

/** Returns the blind spots of the run. They decide nothing, so a defect in their code only leaves a remark. */
function nameBlindSpots(
  ...run: Parameters<typeof findBlindSpots>
): { readonly blindSpots: BlindSpot[] } & Pick<Verdict, 'remarks'> {
  try {
    return { blindSpots: findBlindSpots(...run), remarks: [] }
  } catch (error) {
    return { blindSpots: [], remarks: [{ id: 'conditions', text: defectText('the search for blind spots', error) }] }
  }
}

const checkServices = (history: RunHistory): NamedResult[] =>
  servicesOf(history.record.testnet.nodes).map(service => {
    const id = `service-${service.name}` as const
    const result = resultOf(history, id, () => checkService(history, service))
    return { id, group: 'limits', title: `Service ${service.name}`, ...result }
  })

/** Returns the findings whose failure ends the wait for a heal. */
function judgedBeforeHeal({ record }: RunHistory): readonly FindingId[] {
  const always = ['crash', 'alarms', 'fork'] as const
  // The other three findings take longer to compute. They are worth that time in a run with generated transactions,
  // whose purpose is to make nodes disagree.
  return record.generator ? [...always, 'state', 'results', 'answers'] : always
}

const isFinalFailure = ({ holds, isOpen }: Answer): boolean => holds === false && !isOpen

/** Returns whether the run has failed in such a way that nobody needs to wait for its heal. */
export const hasFailedBeforeHeal = (history: RunHistory): boolean =>
  judgedBeforeHeal(history).some(id => resultOf(history, id).answers.some(isFinalFailure))

/**
 * The findings that are judged after each stage. The user's limits and the validity of the test concern the whole run,
 * and `history` is judged only when the old blocks have been read.
 */
const judgedAfterStage = findingIds.filter(id => id !== 'history' && !['limits', 'validity'].includes(checks[id].group))

export interface StageResult {
  readonly hasFailed: boolean
  /**
   * Sentences about the nodes that look unhealthy, or have yet to show their work. A later fault could hide these
   * problems.
   */
  readonly open: readonly string[]
}

/** Judges a network that has healed from a stage. The next one may begin if nothing has failed and nothing is open. */
export function judgeStage(history: RunHistory, ids: readonly FindingId[] = judgedAfterStage): StageResult {
  const answers = ids.flatMap(id => resultOf(history, id).answers).filter(({ delaysStage }) => delaysStage !== false)
  const open = answers.filter(
    ({ isOpen, holds, cause, delaysStage }) => isOpen && (delaysStage || holds === false || cause === 'too-short'),
  )
  return { hasFailed: answers.some(isFinalFailure), open: open.map(({ text }) => text) }
}

/** A finding, or `calendar` for the time until the chain has been observed beyond its next boundaries. */
export type OpenQuestion = Finding['id'] | 'calendar'

/**
 * Returns the findings that a longer observation can change. If there are none, the evidence suffices and the run can
 * end. A final failure ends the run too. A crash, an alarm or a fork does so immediately, and any other failure once
 * the network has healed or its time to heal is over.
 */
export function openFindings(history: RunHistory): OpenQuestion[] {
  const isHealing = resultOf(history, 'healed').answers.some(({ isOpen }) => isOpen)
  const isEarly = isHealing && history.lastRoundAt < history.deadline
  // A fault that could not be lifted may leave no node to judge, and then no evidence is to come.
  if (history.expected.length === 0 && history.lastRoundAt >= history.deadline) return []
  const ids = isEarly ? judgedBeforeHeal(history) : findingIds
  const all = [...ids.map(id => ({ id, ...resultOf(history, id) })), ...(isEarly ? [] : checkServices(history))]
  if (all.some(({ answers }) => answers.some(isFinalFailure))) return []
  if (isEarly) return ['healed']
  const open = all.flatMap(({ id, answers }) => (answers.some(({ isOpen }) => isOpen) ? id : []))
  return isBeforeBoundary(history) ? [...open, 'calendar'] : open
}

/** Returns the verdict on a run. `own` has the findings of the user's checks, which count like the others. */
export function judge(record: RunRecord, own: readonly Finding[] = []): Verdict {
  const { name } = record.testnet
  const chains = chainHistories(record)
  const verdicts = [...chains].map(([testnet, history]) =>
    judgeChain(history, testnet === name ? own : [], record.routes),
  )
  // Every run tests the bridges of its testnets, whatever its faults are. Any of the testnets may accept a gap in one.
  const acceptGaps = [...new Set(chains.values().flatMap(history => history.record.testnet.acceptGaps ?? []))]
  const judgedBridges = checkBridges(record.routes ?? [], chains).map(result =>
    withGapsJudged(result, { ...record.testnet, acceptGaps }, []),
  )
  const bridges = {
    findings: judgedBridges.flatMap(result => findingOf(result) ?? []),
    gaps: judgedBridges.flatMap(({ gaps }) => gaps),
  }
  const coverage = coverageOfAll([record])
  return { ...combineVerdicts(name, verdicts, bridges), ...(coverage && { coverage: summarizeCoverage(coverage) }) }
}

/** Returns the verdict on one chain of a run. */
export function judgeChain(
  history: RunHistory,
  own: readonly Finding[] = [],
  routes: RunRecord['routes'] = [],
): Verdict {
  const { record } = history
  const results = [
    ...findingIds.map(id => ({ id, ...checks[id], ...resultOf(history, id) })),
    ...checkServices(history),
    ...checkContinuity(history),
    ...checkOwnWorkload(history),
    ...[...checkSteps(history), ...checkUserChecks(history)].map(result => ({
      ...result,
      answers: result.answers.map(answer => unlessExcused(history, answer)),
    })),
  ]
  // An open failure is one from which the chain still had time to recover. If an abort or another failure has ended the
  // run before that time was over, it becomes a doubt.
  const wasCutShort = record.aborted !== null || results.some(({ answers }) => answers.some(isFinalFailure))
  const settled = (answer: Answer): Answer =>
    wasCutShort && answer.holds === false && answer.isOpen ? doubts('too-short', answer) : answer
  const injected = history.windows.map(({ compiled }) => compiled)
  const faults = [...testsOnChain(injected, record.testnet)]
  // If this chain had to wait for a chain that it depends on, the faults there have tested this one too.
  if (record.upstream?.waits[0]) faults.push({ tests: consensusPromises })
  const judged = results.map(result =>
    withGapsJudged({ ...result, answers: withoutKnown(result.answers).map(settled) }, record.testnet, faults),
  )
  const gaps = judged.flatMap(({ gaps }) => gaps)
  const known = results.flatMap(knownFinds)
  const untestedNodes = untestedNewcomers(history)
  const releases = releaseReports(history)
  const caveats = caveatsOf({ known, gaps, untestedNodes, releases })
  const calendar = calendarReports(history)
  const exercised = exercisedTypes(history)
  const payers = recordedPayers(record, routes)
  const findings = [
    ...judged.flatMap(result => findingOf(result) ?? []).map(finding => withExplanation(history, finding)),
    ...own.map((finding): Finding => {
      if (finding.passed !== false) return finding
      const { holds, text, cause } = unlessExcused(history, fails('promise', finding.value))
      if (holds === false) return finding
      return { ...finding, passed: null, value: text, cause: required(cause, 'the doubt of finding', finding.id) }
    }),
  ]
  const remarks = results.flatMap(({ id, remarks = [] }) => remarks.map(text => ({ id, text })))
  const healed = results.find(({ id }) => id === 'healed')
  const measured = measurePhases(history)
  const { blindSpots, remarks: defects } = nameBlindSpots(history, findings, routes)
  const processes = processLines(history, ...(record.services ? [serviceHistoryOf(history)] : []))
  return {
    experiment: record.experiment.name,
    testnet: record.testnet.name,
    ...conclude(history, findings, caveats, required(healed, 'the result of the check `healed`').answers[0]),
    // A fault on the link to another testnet is injected by a relay in userspace, except within a Compose project.
    fidelity:
      history.compiled.values().some(testnetLinkOf) && !can(record.testnet, 'testnetPackets')
        ? 'userspace'
        : record.injector,
    ...(record.simulation && { simulation: record.simulation }),
    ...(record.images && { images: record.images }),
    targets: record.windows.flatMap(({ fault, targets, sides }) => {
      if (history.compiled.get(fault)?.fault.elsewhere) return []
      const repetitionOf = history.compiled.get(fault)?.fault.repetition?.of
      return { fault, ...(repetitionOf !== undefined && { repetitionOf }), nodes: targets, sides }
    }),
    ...(processes.length > 0 && { processes }),
    ...(history.events('assertion').length > 0 && { assertions: assertionsOf(history) }),
    phases: measured.phases,
    findings,
    ...(gaps.length > 0 && { gaps }),
    ...(untestedNodes.length > 0 && { untestedNodes }),
    ...(calendar.length > 0 && { calendar }),
    ...(releases.length > 0 && { releases }),
    ...(exercised.length > 0 && { exercised }),
    ...(payers.length > 0 && { payers }),
    ...(known.length > 0 && { known }),
    ...(blindSpots.length > 0 && { blindSpots }),
    remarks: [...remarks, ...measured.remarks, ...defects],
  }
}

/**
 * Turns the result of a check into its finding, which its worst answer decides. Returns undefined if it has no answers.
 */
function findingOf(result: NamedResult) {
  const { id, group, title, passTitle, answers, checked, limit = '', figures = {}, evidence = [], output } = result
  const [worst] = [false, null, true].flatMap(holds => answers.find(answer => answer.holds === holds) ?? [])
  if (!worst) return undefined
  const lineOf = ({ text, at, holds }: Answer): string =>
    `${holds === null && worst.holds === false ? 'not certain: ' : ''}${text}${at === undefined ? '' : ` (${clockText(at)})`}`
  const deciding = answers.filter(({ holds }) => holds === worst.holds)
  // The finding's value has the sentences of a pass, or else the first of the worst answers. The rest become evidence.
  const shown = worst.holds ? [...new Set(deciding.map(({ text }) => text))].slice(0, MAX_EVIDENCE) : [worst.text]
  const others = [...deciding, ...answers].filter(({ text }) => !shown.includes(text)).map(lineOf)
  const nodes = [...new Set(deciding.flatMap(({ nodes = [] }) => nodes))]
  const operations = [...new Set(deciding.flatMap(({ operations = [] }) => operations))].slice(0, MAX_SHOWN_OPERATIONS)
  // The evidence is cut to a few lines, so one line of each kind goes before those that differ only in numbers.
  const different = withoutSimilar(deciding.map(lineOf)).filter(line => others.includes(line))
  return {
    id,
    group,
    title: (worst.holds && passTitle) || title,
    value: shown.join('; '),
    limit: worst.limit ?? limit,
    passed: worst.holds,
    ...(worst.holds && checked && { checked }),
    ...(!worst.holds && worst.at !== undefined && { at: worst.at }),
    ...(!worst.holds && worst.causedAt !== undefined && { causedAt: worst.causedAt }),
    ...(!worst.holds && nodes.length > 0 && { nodes }),
    ...(!worst.holds && operations.length > 0 && { operations: operations.sort((a, b) => a.start - b.start) }),
    ...(worst.cause && { cause: worst.cause }),
    figures,
    evidence: firstLines([...new Set([...(worst.evidence ?? []), ...different, ...others, ...evidence])], MAX_EVIDENCE),
    ...(output && { output }),
  } satisfies Finding
}

/**
 * Returns the findings that failed, the likely cause first. The proofs come first, ordered by time. Then come the
 * failures of liveness, because a chain that stands still or is split also includes no transactions. The others follow
 * in the order of the checks.
 */
export function failedFindings({ findings }: Pick<Verdict, 'findings'>): Finding[] {
  const failed = findings.filter(({ passed }) => passed === false)
  const timeOf = ({ causedAt, at }: Finding): number => causedAt ?? at ?? Infinity
  const proofs = failed.filter(({ cause }) => cause === 'proof').sort((a, b) => timeOf(a) - timeOf(b))
  return [...new Set([...proofs, ...failed.filter(({ group }) => group === 'liveness'), ...failed])]
}

/**
 * Returns the result and its reason, which the worst finding decides. Among doubts, an invalid test or a lost quorum
 * comes first, because it explains the others. A gap comes last, because any doubt may explain it.
 */
function conclude(
  history: RunHistory,
  findings: readonly Finding[],
  caveats: string,
  heal: Answer | undefined,
): Pick<Verdict, 'result' | 'reason' | 'cause'> {
  const unknown = findings.filter(({ passed }) => passed === null)
  const [first] = [
    ...failedFindings({ findings }),
    // If a doubt is itself the reason of the abort, its finding goes first, because it says more than "aborted".
    ...unknown.filter(({ value }) => value === history.record.aborted),
    ...unknown.filter(({ group }) => group === 'validity'),
    ...unknown.filter(({ id, cause }) => id === 'halt' && cause === 'no-quorum'),
    ...unknown.filter(({ cause }) => cause !== 'untested'),
    ...unknown,
  ]
  const healed = history.record.experiment.faults.length > 0 ? heal?.text : undefined
  if (!first) return { result: 'passed', reason: (healed ?? 'the testnet ran well with no faults') + caveats }
  const cause = first.cause && { finding: first.id, kind: first.cause }
  if (first.passed === null) return { result: 'inconclusive', reason: sentenceOf(first), cause }
  const clauses = [powerLossClause, boundaryClause, disagreementClause].map(clause => clause(history, first))
  return { result: 'failed', reason: sentenceOf(first) + clauses.join(''), cause }
}
