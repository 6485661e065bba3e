// Injects the faults of an experiment into the simulated network, and records their windows as the runner does.

import { isOpen } from '../../api/control/link.ts'
import type { ClockAction } from '../../chaos/faults/clock/effect.ts'
import type { FaultWindow, RunRecord } from '../../chaos/journal/record.ts'
import { type CompiledFault, linkUnder, staggerOf } from '../../chaos/model/network/link-rules.ts'
import { actsOnProcesses } from '../../chaos/model/traits.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import type { Agenda } from './agenda.ts'
import type { SimulatedNetwork } from './network.ts'
import type { SimulatedNode } from './node.ts'
import type { ProcessAction, SimulatedProcesses } from './processes.ts'
import type { Watcher } from './watcher.ts'

/** What can go wrong with a fault. */
export type Misfire =
  /** The link rules are missing at both ends of some links. */
  | 'leaks'
  /** A node refuses the fault, which is then lifted at once. */
  | 'refused'
  /** The nodes accept the fault without applying it. */
  | 'ignored'

/** The name of a fault that is always `ignored`. */
export const IDLE_FAULT = 'idle'

export interface InjectorParts {
  readonly agenda: Agenda
  readonly chance: Chance
  readonly network: SimulatedNetwork
  readonly processes: SimulatedProcesses
  readonly watcher: Watcher
  readonly record: RunRecord
  /** This is what goes wrong with the first fault, if anything. */
  readonly misfire: Misfire | undefined
}

/** Bytes a second that a link carries. */
const TRAFFIC = [2_000, 8_000] as const

export class Injector {
  readonly #parts: InjectorParts

  constructor(parts: InjectorParts) {
    this.#parts = parts
  }

  /** Starts the fault now; calls `over` when the last target no longer has it. */
  begin(compiled: CompiledFault, over: () => void): void {
    const { record, watcher } = this.#parts
    const { fault, targets } = compiled
    const window: FaultWindow = {
      fault: fault.name,
      plannedStart: watcher.now,
      plannedEnd: watcher.now + fault.durationMs! + staggerOf(compiled) * Math.max(0, targets.length - 1),
      injectedAt: null,
      liftedAt: null,
      endedAt: null,
      targets: [...targets],
      sides: sidesOf(compiled, this.#parts.network.nodes),
      failures: [],
      counters: [],
    }
    record.windows.push(window)
    if (actsOnProcesses(compiled.traits)) this.#onProcesses(compiled, window, over)
    else this.#hold(compiled, window, over)
  }

  #onProcesses(compiled: CompiledFault, window: FaultWindow, over: () => void): void {
    const { agenda, watcher, processes, chance } = this.#parts
    const { fault, targets } = compiled
    const action = fault.action as ProcessAction
    let left = targets.length
    for (const [turn, node] of this.#nodes(targets).entries())
      agenda.after(turn * staggerOf(compiled), () => {
        const hit = { node: node.name, at: watcher.now, until: null as number | null, pid: null as number | null }
        window.hits = [...(window.hits ?? []), hit]
        agenda.after(chance.between(3, 60), () => {
          hit.pid = processes.hit(node, action)
          window.injectedAt ??= watcher.now
          agenda.after(fault.durationMs!, () => {
            processes.release(node, action.kind)
            hit.until = watcher.now
            if (--left > 0) return
            window.liftedAt = window.endedAt = watcher.now
            over()
          })
        })
      })
  }

  /** Applies a fault that the nodes themselves keep in force, which is a link rule or a clock skew. */
  #hold(compiled: CompiledFault, window: FaultWindow, over: () => void): void {
    const { agenda, chance, watcher, network } = this.#parts
    const { fault } = compiled
    const misfire = this.#misfireOf(compiled)
    const isClock = fault.action.kind === 'clock'
    const holders = isClock
      ? this.#nodes(compiled.targets)
      : network.nodes.filter(node => hasRow(compiled, network, node))
    const undo: (() => void)[] = []
    for (const node of holders)
      agenda.after(chance.between(2, 80), () => {
        if (misfire !== 'ignored') undo.push(isClock ? this.#skew(compiled, node) : this.#shape(compiled, node))
      })
    const lift = (): void => {
      for (const act of undo) agenda.after(chance.between(2, 40), act)
      if ((!isClock && misfire === undefined) || misfire === 'leaks')
        for (const node of holders)
          window.counters.push({ node: node.name, links: this.#count(compiled, node, window) })
      agenda.after(45, () => {
        if (window.injectedAt !== null) window.endedAt = watcher.now
        over()
      })
    }
    agenda.after(85, () => {
      if (misfire === 'refused') {
        window.failures.push({ node: holders[0]!.name, message: 'the operation was aborted due to timeout' })
        return lift()
      }
      window.injectedAt = watcher.now
      window.plannedEnd = watcher.now + fault.durationMs!
      agenda.after(fault.durationMs!, () => {
        window.liftedAt = watcher.now
        lift()
      })
    })
  }

  #skew({ fault: { action } }: CompiledFault, node: SimulatedNode): () => void {
    const offsetMs = action.kind === 'clock' ? (action as ClockAction).offsetMs : 0
    node.skewMs += offsetMs
    return () => {
      node.skewMs -= offsetMs
    }
  }

  /**
   * Applies a node's link rule, and returns the function that undoes it. A cut acts at both ends of a link, and
   * everything else at the sender.
   */
  #shape(compiled: CompiledFault, node: SimulatedNode): () => void {
    const { network } = this.#parts
    const change = (sign: 1 | -1): void => {
      for (const peer of network.neighboursOf(node)) {
        if (this.#leaks(compiled, node, peer)) continue
        const out = linkUnder(compiled, node.name, peer.name)
        if (out.drop) network.cut(node, peer, sign)
        else network.slow(node, peer, { ms: sign * (out.delayMs ?? 0), loss: sign * (out.loss ?? 0) })
        if (linkUnder(compiled, peer.name, node.name).drop) network.cut(peer, node, sign)
      }
    }
    change(1)
    return () => change(-1)
  }

  /** A leak leaves one node connected to both sides, which is enough to connect them. */
  #leaks(compiled: CompiledFault, node: SimulatedNode, peer: SimulatedNode): boolean {
    const { targets } = compiled
    return this.#misfireOf(compiled) === 'leaks' && (node.name === targets[0] || peer.name === targets[0])
  }

  #misfireOf({ fault }: CompiledFault): Misfire | undefined {
    if (fault.name === IDLE_FAULT) return 'ignored'
    return fault.name === this.#parts.record.experiment.faults[0]!.name ? this.#parts.misfire : undefined
  }

  #count(compiled: CompiledFault, node: SimulatedNode, window: FaultWindow): FaultWindow['counters'][number]['links'] {
    const { chance, network, watcher } = this.#parts
    if (node.process !== 'running') return []
    const seconds = (watcher.now - (window.injectedAt ?? watcher.now)) / 1_000
    return network.neighboursOf(node).flatMap(peer => {
      const link = linkUnder(compiled, node.name, peer.name)
      if (isOpen(link)) return []
      const bytes = Math.round(seconds * Math.min(chance.between(...TRAFFIC), link.rate ?? Number.POSITIVE_INFINITY))
      const counted = !link.drop ? 'delayedBytes' : this.#leaks(compiled, node, peer) ? 'leakedBytes' : 'heldBytes'
      return [{ peer: peer.name, direction: 'out', heldBytes: 0, delayedBytes: 0, leakedBytes: 0, [counted]: bytes }]
    })
  }

  #nodes(names: readonly string[]): SimulatedNode[] {
    return this.#parts.network.nodes.filter(({ name }) => names.includes(name))
  }
}

/** Whether the node has a link row of the fault. */
const hasRow = (compiled: CompiledFault, { nodes }: SimulatedNetwork, { name }: SimulatedNode): boolean =>
  nodes.some(peer => !isOpen(linkUnder(compiled, name, peer.name)) || linkUnder(compiled, peer.name, name).drop)

/** Returns the sides of a partition: the groups of nodes that can reach each other, over any number of hops. */
function sidesOf(compiled: CompiledFault, nodes: readonly SimulatedNode[]): string[][] {
  if (compiled.fault.action.kind !== 'partition') return []
  const hears = (first: SimulatedNode): Set<SimulatedNode> => {
    const heard = new Set([first])
    for (const to of heard) for (const from of nodes) if (!linkUnder(compiled, from.name, to.name).drop) heard.add(from)
    return heard
  }
  const heard = new Map(nodes.map(node => [node, hears(node)]))
  const sideOf = (node: SimulatedNode): string[] =>
    nodes.filter(other => heard.get(node)!.has(other) && heard.get(other)!.has(node)).map(({ name }) => name)
  return [...new Map(nodes.map(node => sideOf(node)).map(side => [side[0], side])).values()]
}
