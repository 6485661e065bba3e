// Formats the output of `trellis plan` for an experiment.

import { valuesOf } from '../../api/experiment/vary.ts'
import type { ExperimentPlan, PlannedFault, PlannedSide, Warning } from '../../chaos/experiment/plan.ts'
import { shortNames } from '../../chaos/report/comparison.ts'
import { required } from '../../foundation/required.ts'
import { percentText, plural, span } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import type { PlannedRun } from '../../sdk/experiment-plan.ts'
import { type RunWarning, runWarnings } from '../../sdk/model/run-warnings.ts'
import { formatTable } from './table.ts'

/** A list names at most this many nodes. */
const MAX_NAMED = 12
/** A cell of a table names at most this many nodes. */
const MAX_IN_CELL = 4

/**
 * Formats the plan of an experiment with variations. Each run gets a line with its values and the nodes that each fault
 * hits.
 */
export function runsPlanText(
  experiment: string,
  runs: readonly PlannedRun[],
  options: { wide: boolean; columns: number },
): string {
  const [first] = runs
  const fields = first?.assignments.map(({ field }) => field) ?? []
  const faults = first?.plan.faults.map(({ name }) => name) ?? []
  const longestMs = runs.reduce((sum, { plan }) => sum + plan.longestMs, 0)
  const rows = runs.map(({ assignments, plan }, index) => ({ number: index + 1, values: valuesOf(assignments), plan }))
  const warnings = runWarnings(runs)
  return [
    `${experiment} on ${first?.plan.testnet}: ${plural(runs.length, 'run')}, at most ${span(longestMs)} in all`,
    '',
    formatTable(
      rows,
      [
        { title: 'RUN', cell: ({ number }) => String(number), right: true },
        ...shortNames(fields).map((title, index) => ({
          title: title.toUpperCase(),
          cell: ({ values }: (typeof rows)[number]) =>
            String(values[required(fields[index], 'the varied field', index)]),
        })),
        ...faults.map((title, index) => ({
          title: `${title.toUpperCase()} HITS`,
          cell: ({ plan }: (typeof rows)[number]) =>
            hits(required(plan.faults[index], 'the planned fault', title), options.wide ? MAX_NAMED : MAX_IN_CELL),
        })),
      ],
      options,
    ),
    ...(warnings.length > 0 ? ['', ...warnings.map(runWarningText)] : []),
  ].join('\n')
}

export const runWarningText = (warning: RunWarning): string =>
  `${warningText(warning)}${warning.runs.length > 0 ? ` (${warning.runs.length > 1 ? 'runs' : 'run'} ${warning.runs.join(', ')})` : ''}`

export function experimentPlanText(plan: ExperimentPlan): string {
  const { experiment, testnet, seed, faults, warnings, longestMs } = plan
  return [
    `${experiment} on ${testnet}: ${plan.soak ? 'a soak test' : plural(faults.length, 'fault')}, seed ${seed}, at most ${span(longestMs)} in all`,
    ...(plan.soak ?? []),
    `workload: ${plan.workload}`,
    ...plan.payers.map(payer => `spends from: ${payer}`),
    ...(plan.heal ? [`heal: ${plan.heal}`] : []),
    ...faults.flatMap(fault => faultLines(fault, plan)),
    ...(warnings.length > 0 ? ['', ...warnings.map(warningText)] : []),
  ].join('\n')
}

const warningText = ({ fault, fatal, text }: Warning): string =>
  `${fatal ? 'error' : 'warning'}: ${fault ? `${fault}: ` : ''}${text}`

const picked: Readonly<Record<NonNullable<PlannedFault['pick']>, string>> = {
  'event-node': 'the node of the event',
  'next-proposer': 'the next proposer',
  'most-weight': 'the validators with the most weight',
}

/** Describes the nodes that a fault hits, and names at most `most` of them. */
const hits = ({ targets, pick }: PlannedFault, most: number): string =>
  pick ? picked[pick] : `${plural(targets.length, 'node')}: ${listed(targets, most)}`

/** Describes when a fault acts and on which nodes, and what to expect of each side of the network. */
function faultLines(fault: PlannedFault, { finality, testnet }: ExperimentPlan): string[] {
  const { name, kind, change, fromMs, toMs, when, pick, repeat, targets, sides } = fault
  const expectation = (side: PlannedSide): string => expectationOf(side, fault.finality ?? finality)
  const from = fromMs === null ? (when ?? 'after a new block') : `from ${span(fromMs)}`
  const boundedEnd = fromMs === null || toMs === null ? '' : `to ${span(toMs)}`
  const end = toMs === null ? 'until the end' : boundedEnd
  const to = change && end ? 'until the set shows it' : end
  const time = [repeat && plural(repeat.times, 'time'), from, to].filter(Boolean).join(' ')
  if (fault.linkTo) return ['', `${name}: ${kind} ${time}, between ${fault.testnet ?? testnet} and ${fault.linkTo}`]
  const varies = repeat && !repeat.hasSameTargets && !pick
  const ofProcess = fault.process ? `the process ${fault.process} of ` : ''
  const ofTestnet = fault.testnet ? ` of ${fault.testnet}` : ''
  const head = [
    '',
    `${name}: ${kind}${change ? ` (${change})` : ''} ${time}, ${varies ? 'first ' : ''}on ${ofProcess}${hits(fault, MAX_NAMED)}${ofTestnet}`,
    ...(fault.isImplied ? ['  Trellis adds this fault, because the previous release halts'] : []),
    ...(pick ? [`  only the run shows which of ${listed(targets, MAX_NAMED)} it hits, and who keeps the quorum`] : []),
  ]
  if (sides.length < 2)
    return [...head, ...sides.map(side => `  the running nodes stay connected: ${expectation(side)}`)]
  return [
    ...head,
    ...sides.map((side, index) => `  side ${index + 1}: ${listed(side.nodes, MAX_NAMED)}: ${expectation(side)}`),
  ]
}

/** Says whether a side keeps producing and finalizing blocks, given its share of the validators' weight. */
function expectationOf(
  { weight, hasQuorum, needsImpaired }: PlannedSide,
  finality: ExperimentPlan['finality'],
): string {
  if (weight === 0) return 'no validator, so it produces no blocks'
  const share = `${percentText(weight)} of the weight`
  if (finality === 'reported') return share
  if (finality === 'none') return `${share}: keeps producing blocks`
  if (needsImpaired) return `${share}: finalizes only while nodes with a slow CPU or a faulty disk vote`
  if (hasQuorum) return `${share}, the quorum: keeps finalizing`
  return `${share}, no quorum: ${finality === 'instant' ? 'produces no blocks' : 'produces blocks but finalizes none'}`
}
