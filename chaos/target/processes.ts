// Combines overlapping faults on processes: a node is down while any fault kills it, and paused while any other fault pauses
// it. Their supervisor gets only the changes, one at a time for each node.

import { type ActionOptions, noProcess, type OtherBuild, type ProcessAct } from '../../api/control/node-action.ts'
import type { ReleaseName } from '../../api/testnet/releases.ts'
import type { ActOnNodes } from './target.ts'

interface Holds {
  /** The time at which the supervisor ends each kill and each pause in force. */
  readonly kills: number[]
  readonly pauses: number[]
  /** Resolves when the current change of the node is done. */
  running: Promise<void>
}

export class Processes {
  readonly #act: ActOnNodes
  readonly #now: () => number
  readonly #holds = new Map<string, Holds>()

  constructor(act: ActOnNodes, now: () => number) {
    this.#now = now
    this.#act = act
  }

  kill(node: string, until: number, options: Pick<ActionOptions, 'how' | 'wipe' | 'loss'> = {}): Promise<ProcessAct> {
    const end = this.#delayed(until)
    return this.#next(node, async ({ kills }) => {
      kills.push(until)
      return await this.#act(node, 'kill', { until: Math.max(...kills, end()), ...options })
    })
  }

  /** Lifts the kill with this end. With a `release`, the node starts with that one and keeps it. */
  revive(node: string, until: number, release?: ReleaseName): Promise<void> {
    return this.#next(node, async ({ kills, pauses }) => {
      remove(kills, until)
      if (kills.length > 0) return
      await (release ? this.#act(node, 'restart', { build: { release, keep: true } }) : this.#act(node, 'revive'))
      if (pauses.length > 0) await this.#act(node, 'pause', { until: Math.max(...pauses) })
    })
  }

  /** Starts a node whose process has ended by itself, unless a fault stops it. Never rejects: the verdict names a node that stays down. */
  async reviveCrashed(node: string): Promise<void> {
    await this.#next(node, async ({ kills, pauses }) => {
      if (kills.length + pauses.length === 0) await this.#act(node, 'revive')
    }).catch(() => {})
  }

  pause(node: string, until: number): Promise<ProcessAct> {
    const end = this.#delayed(until)
    return this.#next(node, async ({ kills, pauses }) => {
      pauses.push(until)
      return kills.length === 0 ? await this.#act(node, 'pause', { until: Math.max(...pauses, end()) }) : noProcess
    })
  }

  /** Lifts the pause with this end. */
  resume(node: string, until: number): Promise<void> {
    return this.#next(node, async ({ kills, pauses }) => {
      remove(pauses, until)
      if (pauses.length === 0 && kills.length === 0) await this.#act(node, 'resume')
    })
  }

  /** Moves the end of a kill or a pause that is in force from `old` to `until`. */
  prolong(node: string, action: 'kill' | 'pause', old: number, until: number): Promise<void> {
    const end = this.#delayed(until)
    return this.#next(node, async ({ kills, pauses }) => {
      const ends = action === 'kill' ? kills : pauses
      remove(ends, old)
      ends.push(until)
      if (action === 'kill' || kills.length === 0) await this.#act(node, action, { until: Math.max(...ends, end()) })
    })
  }

  /** Does nothing to a node that is down: it gets a new process anyway. */
  restart(node: string): Promise<ProcessAct> {
    return this.#startAgain(node, {})
  }

  /** As `restart`, with another build until it is restored. */
  replace(node: string, until: number, { release, command, image, args, keep }: OtherBuild): Promise<ProcessAct> {
    return this.#startAgain(node, { build: { release, command, image, args, keep }, until })
  }

  /** Moves the end of the node's other build. */
  extendBuild(node: string, until: number): Promise<void> {
    const end = this.#delayed(until)
    return this.#next(node, async () => void (await this.#act(node, 'extend-build', { until: end() })))
  }

  restore(node: string): Promise<void> {
    return this.#next(node, async ({ pauses }) => {
      await this.#act(node, 'restore')
      if (pauses.length > 0) await this.#act(node, 'pause', { until: Math.max(...pauses) })
    })
  }

  /** Starts another process, which is paused if the node is to be. */
  #startAgain(node: string, options: ActionOptions): Promise<ProcessAct> {
    return this.#next(node, async ({ kills, pauses }) => {
      if (kills.length > 0) return noProcess
      const acted = await this.#act(node, 'restart', options)
      if (pauses.length > 0) await this.#act(node, 'pause', { until: Math.max(...pauses) })
      return acted
    })
  }

  /** Returns a function that moves the end by the time since this call: a fault may have to wait for a slow shutdown. */
  #delayed(until: number): () => number {
    const askedAt = this.#now()
    return () => until + (this.#now() - askedAt)
  }

  #of(node: string): Holds {
    const known = this.#holds.get(node)
    if (known) return known
    const holds: Holds = { kills: [], pauses: [], running: Promise.resolve() }
    this.#holds.set(node, holds)
    return holds
  }

  async #next<T>(node: string, change: (holds: Holds) => Promise<T>): Promise<T> {
    const holds = this.#of(node)
    const done = holds.running.then(() => change(holds))
    holds.running = done.then(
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
