// Pauses, kills and stops containers for the time of a lease. Engines apply no restart policy to a container that was killed or
// stopped through their API, so its settings need no change.
import type Dockerode from 'dockerode'
import pLimit, { type LimitFunction } from 'p-limit'
import { unlessMissing } from '../engine.ts'
import type { HoldKind } from './protocol.ts'

const RETRY_MS = 1_000
/** A longer timer would fire immediately. */
const MAX_LEASE_MS = 2 ** 31 - 1

/** Lets the container run again. One that somebody has stopped during a pause stays stopped. */
export async function undoHold(container: Dockerode.Container, how: HoldKind): Promise<void> {
  const state = (await unlessMissing(container.inspect()))?.State
  if (state?.Paused) await container.unpause()
  else if (state && !state.Running && how !== 'pause') await container.start()
}

export class ContainerHolds {
  readonly #docker: Dockerode
  readonly #held = new Map<string, { readonly how: HoldKind; readonly timer: NodeJS.Timeout }>()
  readonly #queues = new Map<string, LimitFunction>()

  constructor(docker: Dockerode) {
    this.#docker = docker
  }

  /** Begins or renews a hold. @throws Error if somebody else has stopped or paused the container */
  hold(id: string, how: HoldKind, forMs: number, stopTimeoutMs?: number): Promise<void> {
    return this.#inOrder(id, async () => {
      const container = this.#docker.getContainer(id)
      const before = this.#held.get(id)?.how
      if (before && (before !== 'pause' || how === 'pause')) return this.#lease(id, before, forMs)
      if (before) await undoHold(container, before)
      const { Name, State } = await container.inspect()
      if (State.Status !== 'running') throw new Error(`the container ${Name.slice(1)} is ${State.Status}`)
      // A request that fails may still have taken effect.
      this.#lease(id, how, forMs)
      await container[how](how === 'stop' && stopTimeoutMs ? { t: Math.ceil(stopTimeoutMs / 1_000) } : {})
      if (how === 'kill') await container.wait()
    })
  }

  /** Returns false if the lease had already ended. */
  release(id: string): Promise<boolean> {
    return this.#inOrder(id, async () => {
      const held = this.#held.get(id)
      if (!held) return false
      clearTimeout(held.timer)
      await undoHold(this.#docker.getContainer(id), held.how).catch(error => {
        this.#lease(id, held.how, RETRY_MS)
        throw error
      })
      return this.#held.delete(id)
    })
  }

  /** Returns whether all containers run again. */
  async releaseAll(): Promise<boolean> {
    await Promise.allSettled([...this.#queues.keys()].map(id => this.release(id)))
    return this.#held.size === 0
  }

  #lease(id: string, how: HoldKind, forMs: number): void {
    clearTimeout(this.#held.get(id)?.timer)
    const timer = setTimeout(
      async () => {
        // A renewal may be waiting behind a slow stop.
        if (await this.#inOrder(id, async () => this.#held.get(id)?.timer === timer))
          await this.release(id).catch(console.error)
      },
      Math.min(Math.max(0, forMs), MAX_LEASE_MS),
    )
    this.#held.set(id, { how, timer })
  }

  #inOrder<T>(id: string, work: () => Promise<T>): Promise<T> {
    return this.#queues.getOrInsertComputed(id, () => pLimit(1))(work)
  }
}
