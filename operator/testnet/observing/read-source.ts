// The data of the read API, from the stores and the poller of this process. Replicas that do not lead serve it too:
// they poll the nodes of those testnets that a client reads.

import { setTimeout as delay } from 'node:timers/promises'
import type { NodeView, TestnetView } from '../../../api/cluster/read-api.ts'
import type { Branch } from '../../../api/observing/branch.ts'
import { RecentMap } from '../../../foundation/bounded-map.ts'
import type { ReadSource, TestnetName } from '../../read-api/source.ts'
import type { TestnetController } from '../controller.ts'
import { testnets } from '../stored-testnet.ts'
import type { StoredTestnet, TestnetWorld } from '../world.ts'
import type { NodePoller } from './poller.ts'
import type { Stores } from './stores.ts'

/**
 * Views are cached for so long, because making those of thousands of nodes for each client would delay the renewal of
 * the lease.
 */
const MAX_AGE_MS = 250
/** The views of this many testnets are cached. That of 5,000 nodes takes about 3 MB. */
const MAX_REMEMBERED = 8
/**
 * The first answer about a testnet waits at most this long for a poll round, which is less than clients wait for it.
 */
const FIRST_ROUND_MS = 5_000

interface CachedView {
  /** When the view was made, in monotonic milliseconds. */
  readonly at: number
  readonly nodes: readonly NodeView[]
  readonly heads: readonly Branch[]
}

const keyOf = ({ namespace, name }: TestnetName): string => `${namespace}/${name}`

export class TestnetReadSource implements ReadSource {
  readonly #stores: Stores
  readonly #controller: TestnetController
  readonly #poller: NodePoller
  readonly #listeners = new Map<string, Set<() => void>>()
  readonly #remembered = new RecentMap<string, CachedView>(MAX_REMEMBERED)

  constructor(stores: Stores, controller: TestnetController, poller: NodePoller) {
    this.#stores = stores
    this.#controller = controller
    this.#poller = poller
  }

  /** Tells the subscribers that something about this testnet has changed. */
  changed(key: string): void {
    for (const listener of this.#listeners.get(key) ?? []) listener()
  }

  unready(): string | undefined {
    const unlisted = this.#stores.required.places.map(place => place.find(({ hasSynced }) => !hasSynced))
    const pending = unlisted.find(informer => informer && informer.problem === undefined)
    if (pending) return `${pending.name} are not listed yet`
    // If only some namespaces cannot be listed, the API still answers for the others.
    const refused = unlisted.every(informer => informer) ? unlisted[0] : undefined
    return refused && `${refused.name} cannot be listed: ${refused.problem}`
  }

  testnets(): readonly TestnetView[] {
    return this.#stores.required.list(testnets).map(stored => this.#view(stored))
  }

  testnet({ namespace, name }: TestnetName): TestnetView | undefined {
    const stored = this.#stores.of(testnets, namespace)?.get(keyOf({ namespace, name }))
    return stored && this.#view(stored)
  }

  async polled(of: TestnetName): Promise<void> {
    const key = keyOf(of)
    if (this.#poller.observedAt(key) !== undefined) return
    this.#observeAndPoll(of)
    await Promise.race([this.#poller.polled(key), delay(FIRST_ROUND_MS, undefined, { ref: false })])
    this.#remembered.delete(key)
  }

  nodes(of: TestnetName): readonly NodeView[] | undefined {
    return this.testnet(of) && this.#cachedView(of).nodes
  }

  heads(of: TestnetName): readonly Branch[] | undefined {
    return this.testnet(of) && this.#cachedView(of).heads
  }

  subscribe(of: TestnetName, onChange: () => void): () => void {
    const key = keyOf(of)
    const listeners = this.#listeners.get(key) ?? new Set()
    this.#listeners.set(key, listeners.add(onChange))
    this.#observeAndPoll(of)
    return () => {
      listeners.delete(onChange)
      if (listeners.size === 0 && this.#listeners.get(key) === listeners) this.#listeners.delete(key)
    }
  }

  /** Returns the testnet's nodes and heads, which are computed again when they are older than MAX_AGE_MS. */
  #cachedView(of: TestnetName): CachedView {
    const key = keyOf(of)
    const at = performance.now()
    const known = this.#remembered.get(key)
    if (known && at - known.at < MAX_AGE_MS) return known
    const world = this.#observeAndPoll(of)
    const { planner } = this.#controller
    const seen = world
      ? { at, nodes: planner.nodeViews(world, Date.now()), heads: this.#poller.branches(key) }
      : { at, nodes: [], heads: [] }
    this.#remembered.set(key, seen)
    return seen
  }

  /** Returns the current state of the testnet, and has its nodes polled for the next FOLLOW_MS. */
  #observeAndPoll(of: TestnetName): TestnetWorld | undefined {
    const key = keyOf(of)
    const world = this.#controller.world(key)
    if (world) this.#poller.follow(key, this.#controller.pollAssignmentOf(world))
    return world
  }

  #view({ metadata, status }: StoredTestnet): TestnetView {
    const { namespace = '', name, creationTimestamp = '' } = metadata
    return {
      namespace,
      name,
      createdAt: Date.parse(creationTimestamp) || 0,
      status: status ?? {},
      observedAt: this.#poller.observedAt(`${namespace}/${name}`) ?? null,
    }
  }
}
