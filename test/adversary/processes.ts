// Processes of the simulated nodes. Faults can overlap: a node is down during any kill, and frozen during any pause otherwise.
// Nodes can also crash.

import type { FaultAction } from '../../chaos/faults/table.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import type { Agenda } from './agenda.ts'
import { ancestorAt } from './ledger.ts'
import type { SimulatedNetwork } from './network.ts'
import type { SimulatedNode } from './node.ts'
import type { Watcher } from './watcher.ts'

export type ProcessAction = Extract<FaultAction, { kind: 'kill' | 'pause' | 'restart' | 'replace' }>

const START_MS = [300, 1_500] as const

interface Holds {
  kill: number
  pause: number
}

export class SimulatedProcesses {
  /** Nodes that ended or froze without a fault. */
  readonly failed = new Set<SimulatedNode>()
  readonly #network: SimulatedNetwork
  readonly #watcher: Watcher
  readonly #agenda: Agenda
  readonly #chance: Chance
  readonly #nextPid: () => number
  readonly #holds = new Map<SimulatedNode, Holds>()

  constructor(network: SimulatedNetwork, watcher: Watcher, agenda: Agenda, chance: Chance, inPods: boolean) {
    this.#network = network
    this.#watcher = watcher
    this.#agenda = agenda
    this.#chance = chance
    let pid = 4_000
    this.#nextPid = () => (inPods ? 1 : pid++)
    for (const node of network.nodes) {
      node.pid = this.#nextPid()
      this.#holds.set(node, { kill: 0, pause: 0 })
    }
  }

  /**
   * Applies a fault to the node. Returns the pid of the process that it ended or stopped, or null if there was none.
   */
  hit(node: SimulatedNode, action: ProcessAction): number | null {
    const { kind } = action
    const pid = node.process === 'down' ? null : node.pid
    const holds = this.#holds.get(node)!
    if (kind === 'kill' || kind === 'pause') holds[kind]++
    if (kind === 'pause') {
      if (node.process === 'running') this.#network.stop(node, 'frozen')
    } else if (pid !== null) {
      this.#end(node)
      if (kind === 'restart') this.#watcher.shutDown(node)
      if (kind !== 'kill') this.#startSoon(node)
    }
    if (action.kind === 'kill' && action.wipe) this.#network.rewind(node, ancestorAt(node.ledger.head, 0), 'wipe')
    return pid
  }

  release(node: SimulatedNode, kind: ProcessAction['kind']): void {
    const holds = this.#holds.get(node)!
    if (kind === 'restart') return
    if (kind === 'replace') {
      // Its own build starts again.
      this.replace(node)
      return
    }
    holds[kind]--
    if (holds.kill > 0) return
    if (kind === 'kill') this.#startSoon(node)
    else if (holds.pause === 0 && node.process === 'frozen') this.#network.thaw(node)
  }

  /** Ends or freezes the node without a fault; another process replaces it after this time, if given. */
  fail(node: SimulatedNode, how: 'down' | 'frozen', backAfterMs?: number): void {
    if (node.process !== 'running') return
    this.failed.add(node)
    if (how === 'frozen') this.#network.stop(node, 'frozen')
    else {
      this.#end(node)
      this.#watcher.exited(node)
    }
    if (how === 'down' && backAfterMs !== undefined) this.#agenda.after(backAfterMs, () => this.#startSoon(node))
  }

  /** Replaces the node's process with a new one, if the node runs. */
  replace(node: SimulatedNode): void {
    if (node.process !== 'running') return
    this.#end(node)
    this.#startSoon(node)
  }

  #end(node: SimulatedNode): void {
    this.#network.stop(node, 'down')
    this.#watcher.ended(node)
  }

  #startSoon(node: SimulatedNode): void {
    this.#agenda.after(this.#watcher.machine.stretch(this.#chance.between(...START_MS)), () => {
      const { kill, pause } = this.#holds.get(node)!
      if (node.process !== 'down' || kill > 0) return
      this.#network.start(node, this.#nextPid())
      this.#watcher.started(node)
      if (pause > 0) this.#network.stop(node, 'frozen')
    })
  }
}
