// What is wrong with an experiment for the testnet it names.

import { isHonest } from '../api/attack.ts'
import type { Criteria } from '../api/criteria.ts'
import type { Path, RuleViolation } from '../api/errors.ts'
import { didYouMean } from '../api/explain.ts'
import { isTwin, roleWords } from '../api/roles.ts'
import { milliseconds } from '../api/units.ts'
import { pluralIs, secondsText } from '../foundation/format.ts'
import { checkAttacks } from './check-attacks.ts'
import { checkTwinFault } from './check-twins.ts'
import { violationsInRuns } from './experiment/document.ts'
import type { ChaosExperiment } from './experiment/schema.ts'
import { MAX_FAULT_MS } from './experiment/schema.ts'
import { isFirst, resolveExperiment, writtenName } from './experiment/values.ts'
import { nameOfAction } from './faults/table.ts'
import { type CompiledFault, compile, endOf, lengthOf, staggerOf, whyOnlyKernel } from './link-rules.ts'
import { MAX_RUN_NODES } from './record.ts'
import { matchingNodes, type SelectableNode } from './select.ts'
import { fewestNodes, namedNodes } from './shapes/index.ts'
import { plannedSpan } from './timeline.ts'

/** Violations of any run of the experiment on these nodes. The document must have passed `experimentKind`. */
export const checkAgainst = (
  experiment: ChaosExperiment,
  testnet: string,
  nodes: readonly SelectableNode[],
): RuleViolation[] => violationsInRuns(experiment, run => checkRun(run.experiment, testnet, nodes))

/** Undefined when the record of a run can hold these nodes. */
export function checkNodeCount({ length }: readonly SelectableNode[]): RuleViolation | undefined {
  if (length <= MAX_RUN_NODES) return undefined
  const message = `the testnet has ${length} nodes, and the record of a run holds ${MAX_RUN_NODES}`
  return { path: ['spec', 'testnet'], message, fix: 'use a smaller one' }
}

function checkRun(experiment: ChaosExperiment, testnet: string, nodes: readonly SelectableNode[]): RuleViolation[] {
  const { spec } = experiment
  const tooLarge = checkNodeCount(nodes)
  if (tooLarge) return [tooLarge]
  const violations: RuleViolation[] = []
  if (spec.testnet !== testnet)
    violations.push({
      path: ['spec', 'testnet'],
      message: `\`${spec.testnet}\` is not the selected testnet, \`${testnet}\``,
      fix: `write \`testnet: ${testnet}\` or select the other testnet`,
    })
  const selectable = nodes.filter(node => !isTwin(node))
  const known = {
    groups: unique(selectable.map(({ group }) => group)),
    roles: unique(selectable.map(({ role }) => role)),
    regions: unique(nodes.map(({ region }) => region)),
    names: selectable.map(({ name }) => name),
  }
  const unknown = (path: Path, what: string, value: string, valid: readonly string[]): RuleViolation =>
    nodes.some(node => isTwin(node) && [node.name, node.group, node.role].includes(value))
      ? { path, message: `\`${value}\` names twins, which an experiment cannot select`, fix: 'name their validators' }
      : {
          path,
          message: `the testnet has no ${what} \`${value}\``,
          fix: didYouMean(value, valid) ?? `it has ${valid.slice(0, 16).join(', ')}${valid.length > 16 ? ', ...' : ''}`,
        }
  const unknownIn = (select: Criteria, path: Path): RuleViolation[] =>
    (['groups', 'roles', 'regions', 'names'] as const).flatMap(criterion =>
      (select[criterion] ?? []).flatMap((value, position) =>
        (criterion === 'roles' ? roleWords(value) : [value]).some(word => known[criterion].includes(word))
          ? []
          : unknown([...path, criterion, position], criterion.slice(0, -1), value, known[criterion]),
      ),
    )
  for (const [index, { select }] of (spec.limits ?? []).entries()) {
    if (!select) continue
    const path = ['spec', 'limits', index]
    const wrong = unknownIn(select, [...path, 'select'])
    const isEmpty = wrong.length === 0 && matchingNodes(selectable.filter(isHonest), select).length === 0
    violations.push(...wrong, ...(isEmpty ? [noMatch(path)] : []))
  }
  const all = compile(resolveExperiment(experiment), nodes)
  const compiled = all.filter(({ fault }) => isFirst(fault))
  violations.push(...checkAttacks(compiled, nodes, spec.expect === 'apart'))
  for (const [index, fault] of spec.faults.entries()) {
    const path: Path = ['spec', 'faults', index]
    const before = violations.length
    violations.push(...unknownIn(fault.select ?? {}, [...path, 'select']))
    violations.push(...unknownIn(fault.when?.nodes ?? {}, [...path, 'when', 'nodes']))
    for (const [side, list] of (fault.partition?.groups ?? []).entries()) {
      for (const [position, group] of list.entries()) {
        if (!known.groups.includes(group) && !known.names.includes(group))
          violations.push(
            unknown([...path, 'partition', 'groups', side, position], 'group or node', group, [
              ...known.groups,
              ...known.names,
            ]),
          )
      }
    }
    for (const [position, name] of (fault.twins?.with ?? []).entries())
      if (!known.groups.includes(name) && !known.names.includes(name))
        violations.push(unknown([...path, 'twins', 'with', position], 'group or node', name, known.names))
    if (fault.twins && violations.length === before) violations.push(...checkTwinFault(index, compiled, nodes))
    violations.push(...onTwoSides(fault.partition?.groups ?? [], nodes, path))
    if (violations.length > before) continue
    const { selected, targets } = compiled[index]!
    const fewest = fault.partition ? fewestNodes[fault.partition.shape] : 1
    if (selected.size === 0) {
      violations.push(noMatch(path))
    } else if (selected.size < fewest) {
      violations.push({
        path: [...path, 'select'],
        message: `${pluralIs(selected.size, 'node')} too few for shape \`${fault.partition?.shape}\`, which needs ${fewest}`,
        fix: 'select more nodes or choose another shape',
      })
    } else if (targets.length === 0) {
      violations.push({
        path,
        message: 'cuts no link',
        fix: 'use a testnet with more nodes, another shape or another selection',
      })
    }
    const every = fault.repeat?.every
    if (every !== undefined && milliseconds(every) <= lengthOf(compiled[index]!))
      violations.push({
        path: [...path, 'repeat', 'every'],
        message: `with ${targets.length} targets in turn one repetition takes ${secondsText(lengthOf(compiled[index]!))}`,
        fix: 'choose a longer period, or a smaller stagger',
      })
    const end = endOf(all.filter(each => writtenName(each.fault) === fault.name))
    const bound = spec.duration === undefined ? MAX_FAULT_MS : milliseconds(spec.duration)
    if (fault.when && staggerOf(compiled[index]!) === 0 && end > bound)
      violations.push({
        path: [...path, 'when'],
        message: `the fault ends after ${secondsText(end)} at the earliest, and the run allows ${spec.duration ?? '24h'}`,
        fix: `shorten it or the faults before it${spec.duration === undefined ? '' : ', or raise spec.duration'}`,
      })
    if (staggerOf(compiled[index]!) > 0 && end > bound) {
      const run = spec.duration ?? '24h'
      violations.push({
        path: [...path, nameOfAction(compiled[index]!.fault.action), 'stagger'],
        message: `with ${targets.length} targets the fault ends ${secondsText(end)} after the start, but the run allows ${run}`,
        fix: `choose a smaller stagger or fewer targets${spec.duration === undefined ? '' : ', or raise spec.duration'}`,
      })
    }
  }
  return [...violations, ...(violations.length === 0 ? buildClashes(all) : [])]
}

const noMatch = (path: Path): RuleViolation => ({
  path: [...path, 'select'],
  message: 'no node matches all its criteria',
  fix: 'remove one of them',
})

/**
 * Faults that cannot act on a node while another one changes its build: a second build, a pause in which the build would have to
 * change, and a new pod, which has the first build.
 */
function buildClashes(all: readonly CompiledFault[]): RuleViolation[] {
  const names = unique(all.map(({ fault }) => writtenName(fault)))
  const compiled = all.filter(({ isTentative }) => !isTentative)
  return compiled.flatMap((fault, index) => {
    const { action } = fault.fault
    const name = writtenName(fault.fault)
    if (action.kind !== 'replace') return []
    const time = plannedSpan(fault)
    return compiled.flatMap((other, position) => {
      const node = other.targets.find(target => fault.targets.includes(target))
      const { from, to } = plannedSpan(other)
      if (other === fault || node === undefined || to <= time.from || time.to <= from) return []
      const theirs = other.fault.action
      const clashes =
        (theirs.kind === 'replace' && position > index) ||
        (theirs.kind === 'pause' && (from <= time.from || time.to < to)) ||
        (theirs.kind === 'kill' && theirs.how === 'pod')
      if (!clashes) return []
      return [
        {
          path: ['spec', 'faults', names.indexOf(writtenName(other.fault)), theirs.kind],
          message: `acts on ${node} while \`${name}\` changes its build`,
          fix: 'choose another time or other nodes',
        },
      ]
    })
  })
}

/** Nodes that are on two sides, once by name and once by their group. */
function onTwoSides(
  groups: readonly (readonly string[])[],
  nodes: readonly SelectableNode[],
  path: Path,
): RuleViolation[] {
  const sideOf = new Map<string, number>()
  return groups.flatMap((list, side) =>
    namedNodes(list, nodes).flatMap(name => {
      const other = sideOf.get(name)
      sideOf.set(name, other ?? side)
      if (other === undefined) return []
      return [
        {
          path: [...path, 'partition', 'groups', side],
          message: `\`${name}\` is already on side ${other + 1}`,
          fix: 'a node can be on one side only: name it, or its group, once',
        },
      ]
    }),
  )
}

/** Fields of the experiment that work in clusters only. */
export function checkForMachine(document: ChaosExperiment): RuleViolation[] {
  const violations: RuleViolation[] = []
  for (const field of ['schedule', 'repeat'] as const)
    if (document.spec[field] !== undefined)
      violations.push({
        path: ['spec', field],
        atKey: true,
        message: `works in clusters only: this machine has no operator to start the runs`,
        fix: 'remove it for a single run, or apply the experiment to a cluster',
      })
  return [...violations, ...violationsInRuns(document, ({ experiment }) => checkRunForMachine(experiment))]
}

function checkRunForMachine({ spec }: ChaosExperiment): RuleViolation[] {
  const violations: RuleViolation[] = []
  for (const [index, { replace }] of spec.faults.entries())
    if (replace?.image !== undefined && replace.command === undefined)
      violations.push({
        path: ['spec', 'faults', index, 'replace'],
        message: 'names no program, and nodes on this machine have no images',
        fix: 'add `command: ./build/node`',
      })
  for (const [index, { kill }] of spec.faults.entries())
    if (kill?.how === 'pod')
      violations.push({
        path: ['spec', 'faults', index, 'kill', 'how'],
        message: 'there are no pods on this machine',
        fix: 'write `process`',
      })
  return violations
}

/** Fields of the experiment that need the kernel, for Trellis' own nodes outside a cluster. */
export const checkWithoutKernel = (document: ChaosExperiment): RuleViolation[] =>
  violationsInRuns(document, ({ experiment }) => checkRunWithoutKernel(experiment))

function checkRunWithoutKernel(document: ChaosExperiment): RuleViolation[] {
  const violations: RuleViolation[] = []
  for (const [index, fault] of resolveExperiment(document).faults.filter(isFirst).entries()) {
    const why = whyOnlyKernel(fault)
    if (why === undefined) continue
    violations.push({
      path: ['spec', 'faults', index, fault.action.kind],
      message: `${why}, and Trellis' own nodes have net agents only in clusters`,
      fix: 'remove it, or apply the experiment to a cluster',
    })
  }
  if (document.spec.injector === 'kernel')
    violations.push({
      path: ['spec', 'injector'],
      message: "needs net agents, which Trellis' own nodes have only in clusters",
      fix: 'write `auto` or `userspace`; the verdict then says `fidelity: userspace`',
    })
  return violations
}

const unique = (values: readonly string[]): string[] => [...new Set(values)]
