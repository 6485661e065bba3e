// Defines the kind ChaosExperiment for the parser, and expands its matrix. The matrix is `spec.variations`: a list of
// values for each of some fields, with one run for each combination.

import { checkRoundedNumbers } from '../../api/check/rounded-numbers.ts'
import { checkAmong } from '../../api/check/several-testnets.ts'
import { testnetKind } from '../../api/check/testnet.ts'
import { MAX_COMBINATIONS, type Variations } from '../../api/experiment/variations.ts'
import {
  type Assignment,
  assignmentsText,
  atItsValue,
  combinationsOf,
  countCombinations,
  isOfTestnet,
  onlyOwnTestnets,
  TESTNET,
  type Varied,
  vary,
} from '../../api/experiment/vary.ts'
import { formatPath, type RuleViolation } from '../../api/parsing/errors.ts'
import type { Kind } from '../../api/parsing/parse.ts'
import { joinTestnets, testnetsIn } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { writtenCommand } from '../faults/run.ts'
import { typesIn } from '../faults/table.ts'
import { checkFaults } from './check-faults.ts'
import { checkLimits } from './check-limits.ts'
import { checkSeries } from './check-series.ts'
import { checkSoak } from './check-soak.ts'
import { checkUserCheckFields } from './check-user-checks.ts'
import { type ChaosExperiment, experimentSchema, runName } from './schema.ts'

/** One run of an experiment. */
export interface MatrixRun {
  /** The run has one assignment for each field of the matrix. The list is empty if there is no matrix. */
  readonly assignments: readonly Assignment[]
  /** This is the experiment with the assigned values and without a matrix. */
  readonly experiment: ChaosExperiment
}

/** Checks the rules between fields that a schema cannot express. */
export const checkExperiment = (experiment: ChaosExperiment): RuleViolation[] => [
  ...checkSeries(experiment),
  ...checkSoak(experiment),
  ...checkFaults(experiment),
  ...checkLimits(experiment.spec),
  ...checkApart(experiment),
  ...checkUserCheckFields(experiment),
  ...checkCommandWords(experiment),
  ...checkRoundedNumbers(experiment),
]

/**
 * Matches a placeholder such as `{miner-0.api}`. Trellis replaces these in a client's command. In the command of a step
 * (a `run` fault), a check or a workload it does not, so that command would fail even on a healthy chain.
 */
const NODE_PLACEHOLDER = /^\{[a-z][a-z0-9-]*-\d+\.[a-z0-9.-]+\}$/

/** Matches a whole command line that was written as one word. A path does not match, because it may contain spaces. */
const COMMAND_LINE = /^[^\s/]+\s/

const checkCommandWords = ({ spec }: ChaosExperiment): RuleViolation[] =>
  [
    ...spec.faults.map((fault, index) => ({
      path: ['spec', 'faults', index, typesIn(fault)[0]?.kind ?? ''],
      command: writtenCommand(fault),
    })),
    ...(spec.checks ?? []).map(({ command = [] }, index) => ({ path: ['spec', 'checks', index], command })),
    { path: ['spec', 'workload'], command: spec.workload?.command ?? [] },
  ].flatMap(({ path, command }) =>
    command.flatMap((word, index) => {
      const at = [...path, 'command', index]
      if (index === 0 && COMMAND_LINE.test(word))
        return {
          path: at,
          message: `\`${word}\` is not the name of a program, and no shell splits it`,
          fix: `write each word as an item of the list, or \`[sh, -c, ${JSON.stringify(word)}]\``,
        }
      return NODE_PLACEHOLDER.test(word)
        ? {
            path: at,
            message: `\`${word}\` would not be replaced: steps and checks have no placeholders`,
            fix: 'let the program read a variable of `trellis env`, such as TRELLIS_MINER_0_RPC_URL for the node miner-0',
          }
        : []
    }),
  )

const checkApart = ({ spec }: ChaosExperiment): RuleViolation[] =>
  spec.expect === 'apart' && spec.heal.lostTransactions !== undefined
    ? [
        {
          path: ['spec', 'heal', 'lostTransactions'],
          message: 'sides that stay apart have no common chain in which to look for transactions',
          fix: 'remove this limit',
        },
      ]
    : []

const runKind: Kind<ChaosExperiment> = { kind: 'ChaosExperiment', schema: experimentSchema, check: checkExperiment }

export const experimentKind: Kind<ChaosExperiment> = {
  ...runKind,
  check: experiment =>
    experiment.spec.variations ? checkMatrix(experiment, experiment.spec.variations) : checkExperiment(experiment),
}

/** Returns the runs of a checked experiment in order. Without a matrix, the only run is the experiment itself. */
export function runsOf(experiment: ChaosExperiment): MatrixRun[] {
  const { variations } = experiment.spec
  if (!variations) return [{ assignments: [], experiment }]
  return combinationsOf(variations).flatMap((assignments, index) => {
    const run = runWith(experiment, assignments, index + 1)
    return 'value' in run ? [{ assignments, experiment: run.value }] : []
  })
}

/** Applies `check` to each run of the experiment, and returns each violation once. */
export const violationsInRuns = (
  experiment: ChaosExperiment,
  check: (run: MatrixRun) => readonly RuleViolation[],
): RuleViolation[] =>
  mergeViolations(
    experiment,
    runsOf(experiment).map(run => ({ assignments: run.assignments, violations: check(run) })),
  )

/** Returns a violation for each variation that changes the Testnet, because the runs then cannot share one testnet. */
export const checkShared = ({ spec }: ChaosExperiment): RuleViolation[] =>
  Object.keys(spec.variations ?? {}).flatMap(field =>
    isOfTestnet({ field }) ? [{ path: ['spec', 'variations', field], atKey: true, ...onlyOwnTestnets }] : [],
  )

/** Returns the testnets of a run, which are the given ones with the values that the matrix assigns to their fields. */
export function testnetOfRun(testnet: Testnet, { assignments }: Pick<MatrixRun, 'assignments'>): Varied<Testnet> {
  const testnetAssignments = assignments.filter(isOfTestnet)
  const [first] = testnetAssignments
  if (!first) return { value: testnet }
  const all = testnetsIn(testnet)
  const names = all.map(({ metadata }) => metadata.name)
  // A conflict with another field of a testnet is reported at the matrix, because the testnet is in another file.
  const atMatrix = ({ path, message, fix }: RuleViolation, { metadata }: Testnet): RuleViolation => ({
    path: first.path,
    message: `${formatPath(path)} of ${all.length > 1 ? metadata.name : 'the testnet'}: ${message} (with ${assignmentsText(testnetAssignments)})`,
    fix,
  })
  for (const [name, values] of Map.groupBy(testnetAssignments, variedTestnetOf)) {
    const index = name === undefined ? 0 : names.indexOf(name)
    const original = all[index]
    if (!original) {
      const unknown = { atKey: true, message: `the run has no testnet \`${name}\``, fix: `it has ${names.join(', ')}` }
      return { violations: values.map(({ path }) => ({ ...unknown, path: path.slice(0, -1) })) }
    }
    const prefix = name === undefined ? TESTNET : `${TESTNET}${name}/`
    const varied = vary(testnetKind, original, values, prefix)
    if ('violations' in varied) {
      // Report the violation at the value in the matrix that causes it, or else at the matrix as a whole.
      const placed = (violation: RuleViolation): RuleViolation =>
        violation.path[1] === 'variations'
          ? violation
          : (atItsValue(violation, original, values, prefix) ?? atMatrix(violation, original))
      return { violations: varied.violations.map(placed) }
    }
    all[index] = varied.value
  }
  const violations = all.flatMap(each => checkAmong(each, all).map(violation => atMatrix(violation, each)))
  return violations.length > 0 ? { violations } : { value: joinTestnets(all) }
}

/** Returns `hub` for `testnet.hub/chain.blockInterval`, and undefined for a field that names no testnet. */
const variedTestnetOf = ({ field }: Assignment): string | undefined => /^testnet\.([^./]*)\//.exec(field)?.[1]

/** These fields belong to the whole experiment, so a matrix cannot vary them. */
const fixedFields = [
  'testnet',
  'testnetVersion',
  'variations',
  'schedule',
  'suspend',
  'repeat',
  'keep',
  'abort',
  'whenBusy',
]

/** Checks `spec.variations` itself, and then the run of each combination. */
function checkMatrix(experiment: ChaosExperiment, variations: Variations): RuleViolation[] {
  const violations = [...checkSeries(experiment), ...checkLimits(experiment.spec)]
  const count = countCombinations(variations)
  if (count > MAX_COMBINATIONS)
    violations.push({
      path: ['spec', 'variations'],
      atKey: true,
      message: `makes ${count} runs, more than ${MAX_COMBINATIONS}`,
      fix: 'remove values, or split it into two experiments',
    })
  for (const field of Object.keys(variations)) {
    const path = ['spec', 'variations', field]
    if (fixedFields.includes(field.split('.')[0] ?? '') && !isOfTestnet({ field }))
      violations.push({
        path,
        message: `\`${field}\` cannot vary between runs`,
        fix: 'vary a field of the faults, of `limits` or of `heal`, or of the Testnet, as `testnet.network.stack`',
      })
  }
  if (violations.length > 0) return violations
  const runs = combinationsOf(variations).map((assignments, index) => {
    const run = runWith(experiment, assignments, index + 1)
    return { assignments, violations: 'violations' in run ? run.violations : [] }
  })
  return mergeViolations(experiment, runs)
}

/** Returns the run with this number, counted from 1, and with the assigned values; or the violations of that run. */
function runWith(
  { spec, metadata, ...rest }: ChaosExperiment,
  assignments: readonly Assignment[],
  number: number,
): Varied<ChaosExperiment> {
  const { variations: _variations, schedule: _schedule, suspend: _suspend, repeat: _repeat, ...own } = spec
  const document: ChaosExperiment = {
    ...rest,
    metadata: { ...metadata, name: runName(metadata.name, number) },
    // All runs have the same seed, so that they differ only in their values.
    spec: { ...own, seed: own.seed ?? metadata.name },
  }
  return vary(
    runKind,
    document,
    assignments.filter(assignment => !isOfTestnet(assignment)),
  )
}

/**
 * Merges the violations of all runs, so that each appears once. A violation is placed at the matrix value that causes
 * it. If there is no such value and only some runs have the violation, its message names the values of the first.
 */
function mergeViolations(
  experiment: ChaosExperiment,
  runs: readonly { readonly assignments: readonly Assignment[]; readonly violations: readonly RuleViolation[] }[],
): RuleViolation[] {
  const found = new Map<
    string,
    { readonly violation: RuleViolation; readonly assignments: readonly Assignment[]; count: number }
  >()
  for (const { assignments, violations } of runs)
    for (const raw of violations) {
      const violation = atItsValue(raw, experiment, assignments) ?? raw
      const key = JSON.stringify([violation.path, violation.message])
      const before = found.get(key)
      if (before) before.count++
      else found.set(key, { violation, assignments, count: 1 })
    }
  return [...found.values()].map(({ violation, assignments, count }) =>
    count >= runs.length || violation.path[1] === 'variations'
      ? violation
      : { ...violation, message: `${violation.message} (with ${assignmentsText(assignments)})` },
  )
}
