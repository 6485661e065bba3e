// Combines overlapping faults on processes. A node is down while any fault kills it, and otherwise paused while any
// fault pauses it. The node's supervisor gets only the changes, one at a time. Every `until` is an absolute time, at
// which the supervisor ends the fault by itself.

import { type ActionOptions, noProcess, type OtherBuild, type ProcessAct } from '../../api/control/node-action.ts'
import type { ReleaseName } from '../../api/testnet/releases.ts'
import type { ActOnNodes } from './target.ts'

interface FaultsInForce {
  /** `kills` and `pauses` list the times at which the supervisor ends the kills and pauses that are in force. */
  readonly kills: number[]
  readonly pauses: number[]
  /** A lifted kill has asked for this release. The node starts with it once no other kill keeps it down. */
  release?: ReleaseName | undefined
  /** Resolves when the current change of the node is done. */
  running: Promise<void>
}

export class Processes {
  readonly #act: ActOnNodes
  readonly #now: () => number
  readonly #inForce = new Map<string, FaultsInForce>()

  constructor(act: ActOnNodes, now: () => number) {
    this.#now = now
    this.#act = act
  }

  /** Kills the node's process, and keeps it down until `revive` is called with the same `until`. */
  kill(node: string, until: number, options: Pick<ActionOptions, 'how' | 'wipe' | 'loss'> = {}): Promise<ProcessAct> {
    const end = this.#shiftedEnd(until)
    return this.#enqueue(node, async ({ kills }) => {
      kills.push(until)
      return await this.#act(node, 'kill', { until: Math.max(...kills, end()), ...options })
    })
  }

  /** Lifts the kill with this end. If a release is `asked`, the node starts with that one and keeps it. */
  revive(node: string, until: number, asked?: ReleaseName): Promise<void> {
    return this.#enqueue(node, async faults => {
      const { kills, pauses } = faults
      const release = asked ?? faults.release
      remove(kills, until)
      faults.release = kills.length > 0 ? release : undefined
      if (kills.length > 0) return
      await (release ? this.#act(node, 'restart', { build: { release, keep: true } }) : this.#act(node, 'revive'))
      if (pauses.length > 0) await this.#act(node, 'pause', { until: Math.max(...pauses) })
    })
  }

  /**
   * Starts a node whose process has ended by itself, unless a fault keeps it down. It never rejects, because the
   * verdict names a node that stays down.
   */
  async reviveCrashed(node: string): Promise<void> {
    await this.#enqueue(node, async ({ kills, pauses }) => {
      if (kills.length + pauses.length === 0) await this.#act(node, 'revive')
    }).catch(() => {})
  }

  /** Freezes the node's process, until `resume` is called with the same `until`. */
  pause(node: string, until: number): Promise<ProcessAct> {
    const end = this.#shiftedEnd(until)
    return this.#enqueue(node, async ({ kills, pauses }) => {
      pauses.push(until)
      return kills.length === 0 ? await this.#act(node, 'pause', { until: Math.max(...pauses, end()) }) : noProcess
    })
  }

  /** Lifts the pause with this end. */
  resume(node: string, until: number): Promise<void> {
    return this.#enqueue(node, async ({ kills, pauses }) => {
      remove(pauses, until)
      if (pauses.length === 0 && kills.length === 0) await this.#act(node, 'resume')
    })
  }

  /** Moves the end of a kill or a pause that is in force from `old` to `until`. */
  prolong(node: string, action: 'kill' | 'pause', old: number, until: number): Promise<void> {
    const end = this.#shiftedEnd(until)
    return this.#enqueue(node, async ({ kills, pauses }) => {
      const ends = action === 'kill' ? kills : pauses
      remove(ends, old)
      ends.push(until)
      if (action === 'kill' || kills.length === 0) await this.#act(node, action, { until: Math.max(...ends, end()) })
    })
  }

  /** Restarts the node. It does nothing to a node that is killed, because that node gets a new process anyway. */
  restart(node: string): Promise<ProcessAct> {
    return this.#startAgain(node, {})
  }

  /** Restarts the node with another build, which it runs until `restore` is called. */
  replace(node: string, until: number, { release, command, image, args, keep }: OtherBuild): Promise<ProcessAct> {
    return this.#startAgain(node, { build: { release, command, image, args, keep }, until })
  }

  /** Changes the time at which the node returns to its original build. */
  extendBuild(node: string, until: number): Promise<void> {
    const end = this.#shiftedEnd(until)
    return this.#enqueue(node, async () => void (await this.#act(node, 'extend-build', { until: end() })))
  }

  /** Returns the node to its original build after `replace`. */
  restore(node: string): Promise<void> {
    return this.#enqueue(node, async ({ pauses }) => {
      await this.#act(node, 'restore')
      if (pauses.length > 0) await this.#act(node, 'pause', { until: Math.max(...pauses) })
    })
  }

  /** Starts a new process, and pauses it if a pause is in force. */
  #startAgain(node: string, options: ActionOptions): Promise<ProcessAct> {
    return this.#enqueue(node, async ({ kills, pauses }) => {
      if (kills.length > 0) return noProcess
      const acted = await this.#act(node, 'restart', options)
      if (pauses.length > 0) await this.#act(node, 'pause', { until: Math.max(...pauses) })
      return acted
    })
  }

  /**
   * Returns a function that gives `until` plus the time that has passed since this call. A change may wait in the queue
   * behind a slow shutdown. If a kill of 10 s waits there for 8 s, it must still last 10 s, and not 2 s.
   */
  #shiftedEnd(until: number): () => number {
    const askedAt = this.#now()
    return () => until + (this.#now() - askedAt)
  }

  #faultsOn(node: string): FaultsInForce {
    const known = this.#inForce.get(node)
    if (known) return known
    const faults: FaultsInForce = { kills: [], pauses: [], running: Promise.resolve() }
    this.#inForce.set(node, faults)
    return faults
  }

  /** Runs the change after the node's earlier changes are done. */
  async #enqueue<T>(node: string, change: (faults: FaultsInForce) => Promise<T>): Promise<T> {
    const faults = this.#faultsOn(node)
    const done = faults.running.then(() => change(faults))
    faults.running = done.then(
      () => {},
      () => {},
    )
    return await done
  }
}

function remove(ends: number[], until: number): void {
  const index = ends.indexOf(until)
  if (index >= 0) ends.splice(index, 1)
}
