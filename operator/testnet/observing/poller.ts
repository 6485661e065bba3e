// Polls the status of each testnet's nodes for the operator, and keeps the latest answers. In one *round*, every node
// of a testnet is asked once.
import pLimit from 'p-limit'
import type { PodTrouble } from '../../../api/cluster/pod-supervisor.ts'
import type { Branch } from '../../../api/observing/branch.ts'
import { BranchNames } from '../../../chaos/model/chain/branches.ts'
import {
  MAX_STATUS_REQUESTS,
  NodeWatcher,
  type PollTarget,
  type StatusAnswer,
} from '../../../chaos/target/node-watcher.ts'
import { requestTrouble } from '../../../runtime/supervisor/trouble.ts'
import { statusBranches } from '../../../testnet/state/head-groups.ts'
import type { Rounds } from '../world.ts'

export const ANSWER_WITHIN_MS = 2_000
/**
 * How many recent blocks are kept of each node. `many` applies to testnets with more than `above` nodes, and `few` to
 * the others.
 */
const RECENT_BLOCKS = { few: 64, many: 16, above: 100 } as const
/** A testnet is polled for so long after the last `follow`. Reconciliations and readers call it more often. */
const FOLLOW_MS = 180_000
/** At most this many testnets are polled. */
const MAX_POLLED_TESTNETS = 4_096
/** Each node adds so much to the time between two rounds, which limits a testnet to 500 requests a second. */
const MS_A_NODE = 2

const pollTimes = { minMs: 2_000, maxMs: 10_000, firstMs: 500 } as const
export type PollTimes = { readonly [K in keyof typeof pollTimes]: number }

/**
 * Returns the time from the start of one round to the next. `settled` is false while the network is starting, and it is
 * then polled more often.
 */
export function pollIntervalMs(
  { blockIntervalMs, nodes, settled }: { blockIntervalMs: number; nodes: number; settled: boolean },
  { minMs, maxMs, firstMs }: PollTimes = pollTimes,
): number {
  const calm = Math.max(minMs, Math.min(blockIntervalMs, maxMs))
  return Math.max(settled ? calm : Math.min(firstMs, calm), nodes * MS_A_NODE)
}

export interface PollAssignment {
  readonly testnet: string
  readonly targets: readonly PollTarget[]
  /** The node supervisors of the pods that run but are not ready. Each target has the name of its pod. */
  readonly unready?: readonly PollTarget[]
  readonly intervalMs: number
  /** The two rounds by which the chain's growth is judged are about this far apart. */
  readonly apartMs: number
}

/**
 * Returns the factor, at least 1, by which all intervals must grow so that all testnets together keep to 500 requests a
 * second.
 */
export function slowdown(assignments: Iterable<Pick<PollAssignment, 'targets' | 'intervalMs'>>): number {
  let load = 0
  for (const { targets, intervalMs } of assignments) load += (targets.length * MS_A_NODE) / intervalMs
  return Math.max(1, load)
}

interface Round {
  /** When the round ended, in milliseconds since the epoch. */
  readonly endedAt: number
  /** When the round began, in monotonic milliseconds. */
  readonly at: number
  readonly answers: ReadonlyMap<string, StatusAnswer>
  readonly troubles: ReadonlyMap<string, PodTrouble>
}

interface PolledTestnet {
  following: PollAssignment
  /** Resolved at the end of the first round, or when the testnet is no longer polled. */
  readonly first: PromiseWithResolvers<void>
  /**
   * The rounds, the oldest first. The first is the newest one that is old enough to judge growth by, if there is one.
   * Older ones are dropped, so there are at most about `maxMs / firstMs` of `pollTimes`.
   */
  history: Round[]
  readonly names: BranchNames
  /** The branches of the latest round. */
  branches: readonly Branch[]
  wantedUntil: number
  timer: NodeJS.Timeout | undefined
  asking: boolean
}

export interface PollerOptions {
  /** Called at the end of a round, when `rounds(key)` has changed. */
  readonly onRound: (key: string) => void
  readonly signal: AbortSignal
  /** Returns monotonic milliseconds. */
  readonly now?: () => number
}

/** A round counts as old enough after this share of `apartMs`, because rounds begin with some jitter. */
const NEARLY = 0.8

const none: ReadonlyMap<string, StatusAnswer> = new Map()

export class NodePoller {
  readonly watcher = new NodeWatcher()
  readonly #options: PollerOptions
  readonly #polledTestnets = new Map<string, PolledTestnet>()
  readonly #now: () => number
  /** Limits the concurrent requests to node supervisors, over all testnets. */
  readonly #limit = pLimit(MAX_STATUS_REQUESTS.inAll)

  constructor(options: PollerOptions) {
    this.#options = options
    this.#now = options.now ?? (() => performance.now())
    options.signal.addEventListener('abort', () => {
      for (const key of [...this.#polledTestnets.keys()]) this.forget(key)
    })
  }

  /** Starts to poll the testnet's nodes, or updates their list. */
  follow(key: string, following: PollAssignment): void {
    if (this.#options.signal.aborted) return
    // Rounds without nodes would only cause needless reconciliations.
    if (following.targets.length === 0 && !following.unready?.length) return void this.forget(key)
    const now = this.#now()
    const known = this.#polledTestnets.get(key)
    if (known) {
      const sooner = following.intervalMs < known.following.intervalMs
      known.following = following
      known.wantedUntil = now + FOLLOW_MS
      if (sooner || (!known.timer && !known.asking)) this.#scheduleRound(key, known)
      return
    }
    if (this.#polledTestnets.size >= MAX_POLLED_TESTNETS) return
    const entry: PolledTestnet = {
      following,
      first: Promise.withResolvers(),
      history: [],
      names: new BranchNames(),
      branches: [],
      wantedUntil: now + FOLLOW_MS,
      timer: undefined,
      asking: false,
    }
    this.#polledTestnets.set(key, entry)
    this.#scheduleRound(key, entry)
  }

  forget(key: string): void {
    const entry = this.#polledTestnets.get(key)
    clearTimeout(entry?.timer)
    this.#polledTestnets.delete(key)
    entry?.first.resolve()
  }

  /** Resolves at the end of the first round; at once for a testnet that is not polled. */
  async polled(key: string): Promise<void> {
    await this.#polledTestnets.get(key)?.first.promise
  }

  /** Returns the answers of the latest round, and of an earlier one by which the chain's growth is judged. */
  rounds(key: string): Rounds {
    const history = this.#polledTestnets.get(key)?.history ?? []
    return {
      latest: history.at(-1)?.answers ?? none,
      earlier: (history.length > 1 ? history[0]?.answers : undefined) ?? none,
      troubles: history.at(-1)?.troubles,
    }
  }

  /** Returns the branches that the nodes followed in the last round. */
  branches(key: string): readonly Branch[] {
    return this.#polledTestnets.get(key)?.branches ?? []
  }

  /** Returns when the last round ended, in milliseconds since the epoch, or undefined before the first round. */
  observedAt(key: string): number | undefined {
    return this.#polledTestnets.get(key)?.history.at(-1)?.endedAt
  }

  /** Sets the timer for the testnet's next round, unless a round is in progress. */
  #scheduleRound(key: string, entry: PolledTestnet): void {
    if (entry.asking) return
    clearTimeout(entry.timer)
    const intervalMs =
      entry.following.intervalMs * slowdown(this.#polledTestnets.values().map(({ following }) => following))
    // Spreads the rounds of testnets that were created together.
    const jittered = intervalMs * (0.9 + 0.2 * Math.random())
    const latest = entry.history.at(-1)
    const inMs = latest ? latest.at + jittered - this.#now() : 0
    entry.timer = setTimeout(
      () => {
        entry.timer = undefined
        if (this.#now() > entry.wantedUntil) this.forget(key)
        else void this.#runRound(key, entry)
      },
      Math.max(0, inMs),
    )
    entry.timer.unref()
  }

  /**
   * Asks all nodes, and the node supervisors of the unready pods. It stores the answers and schedules the next round.
   */
  async #runRound(key: string, entry: PolledTestnet): Promise<void> {
    const { following } = entry
    const { targets } = following
    const began = this.#now()
    entry.asking = true
    const maxRecent = targets.length > RECENT_BLOCKS.above ? RECENT_BLOCKS.many : RECENT_BLOCKS.few
    const options = { testnet: following.testnet, maxRecent, withinMs: ANSWER_WITHIN_MS }
    const asked = this.watcher.round(key, targets, options, () =>
      this.#polledTestnets.get(key) === entry ? Infinity : 0,
    )
    const troubles = new Map<string, PodTrouble>()
    await pLimit(MAX_STATUS_REQUESTS.ofRound).map(following.unready ?? [], async ({ name, host, port }) => {
      const trouble = await this.#limit(requestTrouble, host, port, ANSWER_WITHIN_MS)
      if (trouble) troubles.set(name, trouble)
    })
    const answers = await asked
    entry.asking = false
    if (this.#polledTestnets.get(key) !== entry) return
    entry.history.push({ at: began, endedAt: Date.now(), answers, troubles })
    const statuses = [...answers.values()].flatMap(({ status }) => status ?? [])
    entry.branches = statusBranches(entry.names, statuses)
    const far = entry.history.findLastIndex(({ at }) => at <= began - following.apartMs * NEARLY)
    entry.history.splice(0, Math.max(far, 0))
    this.#scheduleRound(key, entry)
    entry.first.resolve()
    this.#options.onRound(key)
  }
}
