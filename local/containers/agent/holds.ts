// Pauses, kills and stops containers for the time of a lease. Engines apply no restart policy to a container that was killed or
// stopped through their API, so its settings need no change.
import type Dockerode from 'dockerode'
import pLimit, { type LimitFunction } from 'p-limit'
import { monotonicNow } from '../../../foundation/alarm.ts'
import { LeaseKeeper } from '../../../foundation/lease-keeper.ts'
import { unlessMissing } from '../engine.ts'
import type { HoldKind } from './protocol.ts'

const RETRY_MS = 1_000

/** Lets the container run again. One that somebody has stopped during a pause stays stopped. */
export async function undoHold(container: Dockerode.Container, how: HoldKind): Promise<void> {
  const state = (await unlessMissing(container.inspect()))?.State
  if (state?.Paused) await container.unpause()
  else if (state && !state.Running && how !== 'pause') await container.start()
}

export class ContainerHolds {
  readonly #docker: Dockerode
  readonly #leases = new LeaseKeeper<HoldKind>({
    undo: (how, id) => undoHold(this.#docker.getContainer(id), how),
    inTurn: (expire, id) => this.#inOrder(id, expire),
    now: monotonicNow,
    retryMs: RETRY_MS,
    onError: console.error,
  })
  readonly #queues = new Map<string, LimitFunction>()

  constructor(docker: Dockerode) {
    this.#docker = docker
  }

  /** Begins or renews a hold. @throws Error if somebody else has stopped or paused the container */
  hold(id: string, how: HoldKind, forMs: number, stopTimeoutMs?: number): Promise<void> {
    return this.#inOrder(id, async () => {
      const container = this.#docker.getContainer(id)
      const before = this.#leases.get(id)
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
    return this.#inOrder(id, () => this.#leases.end(id))
  }

  /** Returns whether all containers run again. */
  async releaseAll(): Promise<boolean> {
    await Promise.allSettled([...this.#queues.keys()].map(id => this.release(id)))
    return this.#leases.all.length === 0
  }

  #lease(id: string, how: HoldKind, forMs: number): void {
    this.#leases.keep(id, how, monotonicNow() + forMs)
  }

  #inOrder<T>(id: string, work: () => Promise<T>): Promise<T> {
    return this.#queues.getOrInsertComputed(id, () => pLimit(1))(work)
  }
}
