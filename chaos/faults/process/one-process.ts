// Implements a fault that is aimed at one process of each node, such as `validator-3/app`. `faultTypeOf` lays
// `oneProcessFault` over the module of the fault's kind. The sidecar keeps the fault under a lease, and for a partition
// the kernel drops the packets at the ports of the process.

import { MAIN_PROCESS } from '../../../api/client/exec.ts'
import type { ProcessFault } from '../../../api/control/host-faults.ts'
import { required } from '../../../foundation/required.ts'
import { byteText } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { CLOCK_MS } from '../../history/constants.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import { nodeIn, type ProcessAim, peersAcross, processIn } from '../../model/process-names.ts'
import type { SelectableNode } from '../../model/select.ts'
import { consensusPromises, restartPromises } from '../../model/traits.ts'
import type { ActionValues } from '../../model/values.ts'
import { both, type FaultEffect } from '../effect.ts'
import { linkActuator } from '../families/links.ts'
import type { FaultActuator, FaultRun } from '../fault-run.ts'
import type { FaultRule, FaultType, SharedFields } from '../fault-type.ts'
import type { PartitionAction } from '../partition/shapes/index.ts'

type AimedAction = ActionValues & { readonly process: ProcessAim }

/** The fields of a fault that can name a process. */
export interface ProcessNaming {
  readonly select?: SharedFields['select']
  readonly partition?: unknown
}

const sidesIn = ({ partition }: ProcessNaming) => (partition as PartitionAction | undefined)?.groups ?? []

/** Returns the process at which a written fault is aimed, or undefined if it is aimed at whole nodes. */
export function processAimOf(fault: ProcessNaming, does: ProcessFault['does']): ProcessAim | undefined {
  const sides = sidesIn(fault)
  const { process, names = [] } = fault.select ?? {}
  const [name, other] = new Set([process, ...[...names, ...sides.flat()].map(processIn)].filter(Boolean))
  if (name === undefined) return undefined
  return { does, name, ...(other && { other }), ...(sides[0] && { nodes: sides[0].map(nodeIn) }) }
}

/**
 * Returns the rules for a fault that names a process. `does` is what its kind does to a single process, and is
 * undefined if the kind cannot hit one.
 */
export function processRules(
  fault: SharedFields & Record<string, unknown>,
  kind: string,
  does: ProcessFault['does'] | undefined,
): FaultRule[] {
  if (!processAimOf(fault, 'cut')) return []
  const sides = sidesIn(fault)
  const { process, names } = fault.select ?? {}
  const isMixed = (list: readonly string[]): boolean => new Set(list.map(name => processIn(name) ?? process)).size > 1
  // Without their processes, the two sides must name the same nodes, as in `[[validator-3], [validator-3/app]]`.
  const [first, second] = sides.map(side => side.map(nodeIn).sort().join())
  const { stagger: _, shape, groups: _groups, ...more } = Object(fault[kind]) as Record<string, unknown>
  // Any further field must have its default: `wipe: false`, `how: process` or `direction: both`.
  const [unsupportedField] =
    Object.entries(more).find(([, value]) => ![undefined, false, 'process', 'both'].includes(value as never)) ?? []
  return [
    [
      !does,
      kind,
      'cannot act on one process of a node',
      'name whole nodes, or use `kill`, `pause`, `restart` or `partition`',
    ],
    [
      isMixed(names ?? []) || (process && names?.some(processIn)),
      'select.names',
      'does not name the same process of each node in one way',
      'write one fault for each process, with either `NODE/PROCESS` or `select.process`',
    ],
    [
      sides.length > 0 && (sides.length > 2 || first !== second || sides.some(isMixed)),
      'partition.groups',
      'does not separate two processes of the same nodes',
      'write for example `[[validator-3], [validator-3/app]]`, and another fault for links between nodes',
    ],
    [
      does === 'cut' && shape !== 'groups' && shape !== 'isolate',
      'partition.shape',
      'does not apply to one process of a node',
      'write `isolate`',
    ],
    [
      does && unsupportedField,
      `${kind}.${unsupportedField}`,
      'does not apply to one process of a node',
      'remove it, or name whole nodes',
    ],
    [
      does && fault.duration === undefined,
      '',
      `\`${fault.name}\` needs a duration, after which the node gets its process back`,
      'add for example `duration: 10s`',
    ],
  ]
}

const isNamed = (names: readonly string[] | undefined, { name, group }: SelectableNode): boolean =>
  names?.includes(name) === true || names?.includes(group) === true

/** Returns the name of a process that the fault is aimed at and that the node does not have. */
const missingProcess = ({ processes = [] }: SelectableNode, { name, other = name }: ProcessAim): string | undefined =>
  [name, other].find(wanted => !processes.some(process => process.name === wanted))

export const oneProcessFault: Pick<
  FaultType<never, AimedAction>,
  'traits' | 'canSelect' | 'cut' | 'nodeNames' | 'testnetRules' | 'act' | 'effect'
> = {
  traits: ({ process, staggerMs }) => ({
    tests: ['kill', 'restart'].includes(process.does) ? restartPromises : consensusPromises,
    oneProcess: process,
    impairs: 'work',
    leasesHostFault: true,
    ...(process.does === 'restart' && { ends: 'by-itself' }),
    staggerMs,
  }),
  canSelect: (node, { process }) => !missingProcess(node, process) && (!process.nodes || isNamed(process.nodes, node)),
  cut: undefined,
  nodeNames: ({ process: { nodes = [] } }) => nodes.map((name, position) => [`partition.groups.0.${position}`, name]),
  testnetRules: ({ fault: { action, select }, selected }, { nodes }) => {
    const { process, kind } = action
    const named = nodes.filter(node => isNamed(process.nodes ?? select.names ?? select.groups, node))
    // Each node that the fault names must have the process. If it names none and has selected none, any node can serve
    // as the example in the message.
    let candidates = named
    if (named.length === 0 && selected.size === 0) candidates = [...nodes]
    const without = candidates.find(node => missingProcess(node, process))
    const unlinked = nodes.find(node => selected.has(node.name) && peersAcross(node, process).length === 0)
    return [
      [
        without,
        process.nodes ? 'partition.groups' : 'select',
        `${without?.name} has no process \`${without && missingProcess(without, process)}\``,
        without?.processes
          ? `it has ${without.processes.map(({ name }) => name).join(', ')}`
          : "Trellis' own node is one process: name the node",
      ],
      [
        process.does === 'cut' && unlinked,
        kind,
        `no port of ${unlinked?.name} is known to connect \`${process.name}\` with ${process.other ? `\`${process.other}\`` : 'its other processes'}`,
        `name it in \`listens\` or \`connects\` of ${process.name === MAIN_PROCESS ? 'a' : 'that'} process in \`client.exec.processes\`; a Unix socket cannot be cut`,
      ],
    ]
  },
  act: (compiled, run) => run.keepInForce(processActuator(compiled, run)),
  effect: (history, window) => {
    const { targets, fault } = window.compiled
    const results = targets.map(node => ({ node, ...effectAt(history, window, node) }))
    const holds = results.reduce<boolean | null>((all, result) => both(all, result.holds), true)
    const lineOf = ({ node, text }: (typeof results)[number]) => `${node}/${fault.action.process.name} ${text}`
    const text = listed(results.filter(result => result.holds === holds).map(lineOf), 3)
    return {
      holds,
      isIdle: results.every(result => result.holds === false),
      text,
      lines: results.map(lineOf),
      figures: {},
    }
  },
}

/** Returns the actuator that puts the fault into each sidecar. For a partition it also sets the link rules. */
function processActuator(compiled: CompiledFault<AimedAction>, run: FaultRun): FaultActuator {
  const { does, name } = compiled.fault.action.process
  const { targets } = compiled
  const lease = run.leased({
    targets,
    store: run.target.machines,
    item: (_, endsAt) => ({ kind: 'process' as const, id: run.id, endsAt, name, does }),
  })
  if (does !== 'cut') return lease
  // The sidecar must know of the cut for as long as it lasts, because the cut may make a process exit.
  const rows = linkActuator(compiled, run)
  return {
    targets,
    inject: async (node, until) => (await lease.inject(node, until)) ?? (await rows.inject(node, until)),
    renew: async (node, until) =>
      void (await Promise.all([lease, rows].map(each => required(each.renew, 'the renewal of a lease')(node, until)))),
    lift: node => rows.lift(node).finally(() => lease.lift(node)),
  }
}

/** For each action, an event with this change of the process shows that the fault took effect. */
const provingChanges = { kill: 'killed', pause: 'paused', restart: 'stopped' } as const

/** Judges whether the fault took effect at one node. The text continues a sentence that names the process. */
function effectAt(history: RunHistory, window: Window<AimedAction>, node: string): Pick<FaultEffect, 'holds' | 'text'> {
  const { compiled, record, gone } = window
  const { does, name } = compiled.fault.action.process
  if (does === 'cut') {
    const links = record.counters.find(entry => entry.node === node)?.links
    const bytes = links?.reduce((sum, { heldBytes }) => sum + heldBytes, 0)
    if (bytes === undefined) return { holds: null, text: 'has no counters of its link' }
    return {
      holds: bytes > 0,
      text: bytes > 0 ? `was cut off, and ${byteText(bytes)} were dropped` : 'had no traffic to drop',
    }
  }
  // Look for the event during the fault. That of a restart may come later, because a shutdown may outlast the fault.
  const [change] = history
    .events('process')
    .flatMap(({ node: at, event }) => (at === node && event.name === name ? event : []))
    .filter(({ at, change }) => change === provingChanges[does] && at >= record.plannedStart - CLOCK_MS)
    .filter(({ at }) => does === 'restart' || at <= gone + CLOCK_MS)
  const done = does === 'restart' ? 'shut down for its restart' : provingChanges[does]
  return change ? { holds: true, text: `was ${done}` } : { holds: null, text: `was not reported as ${done}` }
}
