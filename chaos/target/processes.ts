// Combines overlapping faults on processes: a node is down while any fault kills it, and paused while any other fault pauses
// it. Their supervisor gets only the changes, one at a time for each node.
import type { Build, KillOptions, Lifecycle, ProcessAct } from './target.ts'

/** The result for a node that is down already. */
const noProcess: ProcessAct = { pid: null }

interface Holds {
  /** The time at which the supervisor ends each kill and each pause in force. */
  readonly kills: number[]
  readonly pauses: number[]
  /** Resolves when the current change of the node is done. */
  running: Promise<void>
}

export class Processes {
  readonly #lifecycle: Lifecycle | undefined
  readonly #now: () => number
  readonly #holds = new Map<string, Holds>()
  // Faults must be undone even when the run was aborted.
  readonly #always = new AbortController().signal

  constructor(lifecycle: Lifecycle | undefined, now: () => number) {
    this.#now = now
    this.#lifecycle = lifecycle
  }

  kill(node: string, until: number, options: Pick<KillOptions, 'how' | 'loss'> = {}): Promise<ProcessAct> {
    const end = this.#delayed(until)
    return this.#next(node, async (lifecycle, { kills }) => {
      kills.push(until)
      return await lifecycle.kill(node, { until: Math.max(...kills, end()), signal: this.#always, ...options })
    })
  }

  /** Lifts the kill with this end. */
  revive(node: string, until: number): Promise<void> {
    return this.#next(node, async (lifecycle, { kills, pauses }) => {
      remove(kills, until)
      if (kills.length > 0) return
      await lifecycle.revive(node, this.#always)
      if (pauses.length > 0) await lifecycle.pause(node, Math.max(...pauses), this.#always)
    })
  }

  /** Starts a node whose process has ended by itself, unless a fault stops it. Never rejects: the verdict names a node that stays down. */
  async reviveCrashed(node: string): Promise<void> {
    await this.#next(node, async (lifecycle, { kills, pauses }) => {
      if (kills.length + pauses.length === 0) await lifecycle.revive(node, this.#always)
    }).catch(() => {})
  }

  pause(node: string, until: number): Promise<ProcessAct> {
    const end = this.#delayed(until)
    return this.#next(node, async (lifecycle, { kills, pauses }) => {
      pauses.push(until)
      return kills.length === 0 ? await lifecycle.pause(node, Math.max(...pauses, end()), this.#always) : noProcess
    })
  }

  /** Lifts the pause with this end. */
  resume(node: string, until: number): Promise<void> {
    return this.#next(node, async (lifecycle, { kills, pauses }) => {
      remove(pauses, until)
      if (pauses.length === 0 && kills.length === 0) await lifecycle.resume(node, this.#always)
    })
  }

  /** Does nothing to a node that is down: it gets a new process anyway. */
  restart(node: string): Promise<ProcessAct> {
    return this.#startAgain(node, lifecycle => lifecycle.restart(node, this.#always))
  }

  /** As `restart`, with another build until it is restored. */
  replace(node: string, until: number, build: Build): Promise<ProcessAct> {
    return this.#startAgain(node, lifecycle => lifecycle.restart(node, this.#always, { ...build, until }))
  }

  restore(node: string): Promise<void> {
    return this.#next(node, async (lifecycle, { pauses }) => {
      await lifecycle.restart(node, this.#always, null)
      if (pauses.length > 0) await lifecycle.pause(node, Math.max(...pauses), this.#always)
    })
  }

  /** Starts another process, which is paused if the node is to be. */
  #startAgain(node: string, start: (lifecycle: Lifecycle) => Promise<ProcessAct>): Promise<ProcessAct> {
    return this.#next(node, async (lifecycle, { kills, pauses }) => {
      if (kills.length > 0) return noProcess
      const acted = await start(lifecycle)
      if (pauses.length > 0) await lifecycle.pause(node, Math.max(...pauses), this.#always)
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

  async #next<T>(node: string, act: (lifecycle: Lifecycle, holds: Holds) => Promise<T>): Promise<T> {
    const lifecycle = this.#lifecycle
    if (!lifecycle) throw new Error('the processes of these nodes cannot be killed, paused or restarted')
    const holds = this.#of(node)
    const done = holds.running.then(() => act(lifecycle, holds))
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
