// Checks an experiment against the nodes of the testnet that it names.

import { isHonest } from '../../api/control/attack.ts'
import type { Criteria } from '../../api/experiment/criteria.ts'
import type { Path, RuleViolation } from '../../api/parsing/errors.ts'
import { didYouMean } from '../../api/parsing/explain.ts'
import { isTwin, roleNames, roleWords } from '../../api/testnet/roles.ts'
import { milliseconds } from '../../api/values/units.ts'
import { seededRng } from '../../foundation/math/random.ts'
import { required } from '../../foundation/required.ts'
import { plural, secondsText } from '../../foundation/text/format.ts'
import { compile, servicesNamedBy } from '../faults/compile.ts'
import { comesAfter } from '../faults/families/releases.ts'
import type { FaultRule } from '../faults/fault-type.ts'
import { testnetLinkOf } from '../faults/network/link.ts'
import { faultTypeOf } from '../faults/table.ts'
import { actsOnLinks, type CompiledFault, endOf, isLasting, lengthOf, staggerOf } from '../model/network/link-rules.ts'
import { MAX_FAULT_MS } from '../model/run-length.ts'
import { matchingNodes, type SelectableNode, servicesOf } from '../model/select.ts'
import { MAX_RUN_NODES } from '../model/testnet-facts.ts'
import { plannedSpan } from '../model/timeline.ts'
import { actsOnProcesses } from '../model/traits.ts'
import { isFirst, writtenName } from '../model/values.ts'
import { brokenRules } from './check-faults.ts'
import { violationsInRuns } from './document.ts'
import { resolveExperiment } from './resolve.ts'
import type { ChaosExperiment } from './schema.ts'

/**
 * Returns the violations that any run of the experiment has on these nodes. The document must have passed the checks of
 * `experimentKind`. `others` names the other testnets of the run.
 */
export const checkAgainst = (
  experiment: ChaosExperiment,
  testnet: string,
  nodes: readonly SelectableNode[],
  others: readonly string[] = [],
): RuleViolation[] => violationsInRuns(experiment, run => checkRun(run.experiment, testnet, nodes, others))

/** Returns a violation if the testnet has more nodes than the record of a run can hold. */
export function checkNodeCount({ length }: readonly SelectableNode[]): RuleViolation | undefined {
  if (length <= MAX_RUN_NODES) return undefined
  const message = `the testnet has ${length} nodes, and the record of a run holds ${MAX_RUN_NODES}`
  return { path: ['spec', 'testnet'], message, fix: 'use a smaller one' }
}

/** Checks one run, which has no `variations` left: the nodes that it names, and each fault's targets and times. */
function checkRun(
  experiment: ChaosExperiment,
  testnet: string,
  nodes: readonly SelectableNode[],
  others: readonly string[],
): RuleViolation[] {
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
  const unknown = (path: Path, what: string, value: string, valid: readonly string[]): RuleViolation => {
    if (nodes.some(node => isTwin(node) && [node.name, node.group, node.role].includes(value)))
      return {
        path,
        message: `\`${value}\` names twins, which an experiment cannot select`,
        fix: 'name their validators',
      }
    if (servicesOf(nodes).some(({ name }) => name === value))
      return {
        path,
        message: `\`${value}\` is a service`,
        fix: 'only `select.names` of a fault and the sides of a partition can name one',
      }
    return {
      path,
      message: `the testnet has no ${what} \`${value}\``,
      fix: didYouMean(value, valid) ?? `it has ${valid.slice(0, 16).join(', ')}${valid.length > 16 ? ', ...' : ''}`,
    }
  }
  const hasRole = (role: string): boolean => roleWords(role).some(word => known.roles.includes(word))
  // A list of roles may name some that the testnet lacks, so that it fits several testnets.
  const isRoleAmong = (role: string, roles: readonly string[]): boolean =>
    roleNames.some(name => name === role) && !isTwin({ role }) && roles.some(hasRole)
  const unknownIn = (select: Criteria, path: Path, services: readonly string[] = []): RuleViolation[] =>
    (['groups', 'roles', 'regions', 'names'] as const).flatMap(criterion => {
      const valid = [...known[criterion], ...(criterion === 'names' ? services : [])]
      return (select[criterion] ?? []).flatMap((value, position, all) =>
        (criterion === 'roles' ? isRoleAmong(value, all) : valid.includes(value))
          ? []
          : unknown([...path, criterion, position], criterion.slice(0, -1), value, valid),
      )
    })
  for (const [index, { select }] of (spec.limits ?? []).entries()) {
    if (!select) continue
    const path = ['spec', 'limits', index]
    const wrong = unknownIn(select, [...path, 'select'])
    const isEmpty = wrong.length === 0 && matchingNodes(selectable.filter(isHonest), select).length === 0
    violations.push(...wrong, ...(isEmpty ? [noMatch(path)] : []))
  }
  const services = servicesOf(nodes).map(({ name }) => name)
  const addressable = [...known.names, ...services]
  for (const [index, { node }] of (spec.checks ?? []).entries())
    if (node !== undefined && !addressable.includes(node))
      violations.push(unknown(['spec', 'checks', index, 'node'], 'node', node, addressable))
  const all = compile(resolveExperiment(experiment), nodes)
  const compiled = all.filter(({ fault }) => isFirst(fault))
  for (const [index, fault] of spec.faults.entries()) {
    const path: Path = ['spec', 'faults', index]
    const current = required(compiled[index], 'compiled fault', fault.name)
    const { elsewhere } = current.fault
    const linkTo = testnetLinkOf(current)?.to
    if (elsewhere && !others.includes(elsewhere))
      violations.push({
        path: [...path, 'select', 'testnet'],
        message: `the run has no testnet \`${elsewhere}\``,
        fix: didYouMean(elsewhere, [testnet, ...others]) ?? `it has ${[testnet, ...others].join(', ')}`,
      })
    if (elsewhere) continue
    // The checks of a fault come in three steps: its names, its rules, and its targets and times. A violation in one
    // step skips the later ones, which would only report its consequences.
    const before = violations.length
    violations.push(...unknownIn(current.fault.select, [...path, 'select'], services))
    violations.push(...unknownIn(fault.when?.nodes ?? {}, [...path, 'when', 'nodes']))
    const { action } = current.fault
    const { nodeNames, testnetRules } = faultTypeOf(action)
    const named = [...known.groups, ...known.names, ...services]
    for (const [field, name] of nodeNames?.(action) ?? []) {
      const { message, fix } = unknown(path, 'group or node', name, named)
      violations.push(...brokenRules([[!named.includes(name), field, message, fix]], index))
    }
    if (violations.length > before) continue
    const setting = { nodes, earlier: compiled.slice(0, index), staysApart: spec.expect === 'apart' }
    const generalRules = current.isOnServices ? serviceFaultRules : attackerRules
    const rules = [...generalRules(current, nodes), ...(testnetRules?.(current, setting) ?? [])]
    violations.push(...brokenRules(rules, index).slice(0, 1))
    if (violations.length > before) continue
    const { selected, targets } = current
    if (selected.size === 0 && !linkTo) {
      violations.push(noMatch(path))
    } else if (targets.length === 0 && !linkTo) {
      violations.push({
        path,
        message: `cuts no link in a testnet of ${plural(selectable.length, 'node')}`,
        fix: 'use a testnet with more nodes, another shape or another selection',
      })
    }
    const every = fault.repeat?.every
    if (every !== undefined && milliseconds(every) <= lengthOf(current))
      violations.push({
        path: [...path, 'repeat', 'every'],
        message: `with ${targets.length} targets in turn one repetition takes ${secondsText(lengthOf(current))}`,
        fix: 'choose a longer period, or a smaller stagger',
      })
    const end = endOf(all.filter(each => writtenName(each.fault) === fault.name))
    const bound = spec.duration === undefined ? MAX_FAULT_MS : milliseconds(spec.duration)
    if (fault.when && staggerOf(current) === 0 && end > bound)
      violations.push({
        path: [...path, 'when'],
        message: `the fault ends after ${secondsText(end)} at the earliest, and the run allows ${spec.duration ?? '24h'}`,
        fix: `shorten it or the faults before it${spec.duration === undefined ? '' : ', or raise spec.duration'}`,
      })
    if (staggerOf(current) > 0 && end > bound) {
      const run = spec.duration ?? '24h'
      violations.push({
        path: [...path, action.kind, 'stagger'],
        message: `with ${targets.length} targets the fault ends ${secondsText(end)} after the start, but the run allows ${run}`,
        fix: `choose a smaller stagger or fewer targets${spec.duration === undefined ? '' : ', or raise spec.duration'}`,
      })
    }
  }
  return [...violations, ...(violations.length === 0 ? buildClashes(all) : [])]
}

/** Returns the rules for a fault on a testnet that has attackers, which are nodes that break the protocol. */
const attackerRules = (compiled: CompiledFault, nodes: readonly SelectableNode[]): FaultRule[] => [
  [
    actsOnLinks(compiled) && !nodes.every(isHonest),
    compiled.fault.action.kind,
    'the attackers of the testnet would relay around this fault',
    'set delay, rate or loss in `spec.network.links` of the testnet, which attackers obey, or remove the attackers',
  ],
  [
    actsOnProcesses(compiled.traits) && nodes.some(node => !isHonest(node) && node.weight),
    compiled.fault.action.kind,
    'the verdict cannot tell who has the quorum while attackers vote',
    'remove the `weight` of the attackers',
  ],
]

/**
 * Returns the rules for a fault on services. A fault acts either on nodes or on services, so that the rules which judge
 * the nodes need not know about services.
 */
function serviceFaultRules({ fault, traits, targets }: CompiledFault, nodes: readonly SelectableNode[]): FaultRule[] {
  const { action, select } = fault
  const { suitsServices, cut } = faultTypeOf(action)
  const services = servicesNamedBy(fault, nodes)
  const [first] = services
  const { names = [], groups, roles, regions, pick } = select
  // A partition can also name a service in its `groups`. If it still cuts links when the services are left out, it acts
  // on nodes too.
  const amongNodes = select.names ? undefined : cut?.(action, [], nodes, seededRng('')).grudge
  const isMixed = names.some(name => !services.includes(name)) || amongNodes?.values().some(({ size }) => size > 0)
  const { uses } = required(
    servicesOf(nodes).find(({ name }) => name === first),
    'service',
    first,
  )
  const sharing = servicesOf(nodes).find(({ name, sharesNetwork }) => sharesNetwork && services.includes(name))
  return [
    [
      traits.link && sharing,
      action.kind,
      `cannot act on the links of ${sharing?.name} alone, because it shares the network of another container`,
      'select a node, or use `pause`',
    ],
    [!suitsServices, action.kind, `cannot hit the service ${first}`, `select a node, such as ${uses[0]}`],
    [
      traits.commands === 'in-nodes' || traits.oneProcess,
      action.kind,
      `cannot act inside the service ${first}`,
      'name the service alone, without `run`, `files` or a process',
    ],
    [
      isMixed,
      select.names ? 'select.names' : action.kind,
      `acts on the service ${first} and on nodes`,
      'write a fault for each, with the same times',
    ],
    [
      groups ?? roles ?? regions ?? pick,
      'select',
      `names the service ${first}, which has no group, role or region`,
      'keep only `names`',
    ],
    [
      traits.splitsNetwork && targets.length === 0,
      action.kind,
      `cuts no link between ${first} and a node that it uses`,
      `write \`shape: isolate\`, or \`groups: [[${first}], [${uses[0]}]]\``,
    ],
  ]
}

const noMatch = (path: Path): RuleViolation => ({
  path: [...path, 'select'],
  message: 'no node matches all its criteria',
  fix: 'remove one of them',
})

/**
 * Returns a violation for each fault that cannot act on a node while another fault changes that node's build. These are
 * a second change of the build, a pause during which the build would have to change, and a deleted pod, whose
 * replacement has the original build.
 */
function buildClashes(all: readonly CompiledFault[]): RuleViolation[] {
  const names = unique(all.map(({ fault }) => writtenName(fault)))
  const compiled = all.filter(({ isTentative }) => !isTentative)
  return compiled.flatMap((fault, index) => {
    const name = writtenName(fault.fault)
    if (fault.traits.process !== 'replace') return []
    const time = plannedSpan(fault)
    return compiled.flatMap((other, position) => {
      const node = other.targets.find(target => fault.targets.includes(target))
      const { from, to } = plannedSpan(other)
      if (other === fault || node === undefined || to <= time.from || time.to <= from) return []
      const theirs = other.traits
      // A permanent change lasts until the end of the run, so its span also overlaps with the faults that wait for it.
      const isLater = isLasting(fault) && comesAfter(other, fault, all)
      // A second change of the build is allowed only if both are permanent, their order is known, and neither waits for
      // a halt. After a temporary one, a pod would return to the testnet's build and not to that of the first change.
      const isSequence = isLater || (isLasting(fault) && comesAfter(fault, other, all))
      const replacesForGood = isSequence && isLasting(other) && !fault.fault.when?.halt && !other.fault.when?.halt
      const clashes =
        // Two changes meet twice in these loops, so the violation goes to the later one.
        (theirs.process === 'replace' && (position > index || isLater) && !replacesForGood) ||
        // The node would be frozen at the moment at which it gets the other build, or gets its own back.
        (theirs.process === 'pause' && !isLater && (from <= time.from || time.to < to)) ||
        // If the platform replaces a killed node, as Kubernetes does with a pod, the new one has the testnet's build.
        (theirs.process === 'kill' && theirs.ends === 'by-itself')
      if (!clashes) return []
      return [
        {
          path: ['spec', 'faults', names.indexOf(writtenName(other.fault)), other.fault.action.kind],
          message: `acts on ${node} while \`${name}\` changes its build`,
          fix: 'choose another time or other nodes',
        },
      ]
    })
  })
}

const unique = (values: readonly string[]): string[] => [...new Set(values)]
