// Schedules the rounds in which the operator's watcher reads the nodes of testnets, and keeps the latest ones.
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
/** Recent blocks that are kept of each node: `many` in testnets with more than `above` nodes, otherwise `few`. */
const RECENT_BLOCKS = { few: 64, many: 16, above: 100 } as const
/** A testnet is polled for so long after the last `follow`. Reconciliations and readers call it more often. */
const FOLLOW_MS = 180_000
/** Testnets that are polled at most. */
const MAX_POLLED_TESTNETS = 4_096
/** Each node adds so much to the time between two rounds, which limits a testnet to 500 requests a second. */
const MS_A_NODE = 2

const pollTimes = { minMs: 2_000, maxMs: 10_000, firstMs: 500 } as const
export type PollTimes = { readonly [K in keyof typeof pollTimes]: number }

/** Time between the beginnings of two rounds. `settled`: false while the network is starting, which is polled more often. */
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
  /** The supervisors of the pods that run and are not ready, by the name of the pod. */
  readonly unready?: readonly PollTarget[]
  readonly intervalMs: number
  /** Least time between the two rounds that growth is judged by. */
  readonly apartMs: number
}

/** The factor, at least 1, by which all intervals grow so that all testnets together keep to the request limit of one. */
export function slowdown(assignments: Iterable<Pick<PollAssignment, 'targets' | 'intervalMs'>>): number {
  let load = 0
  for (const { targets, intervalMs } of assignments) load += (targets.length * MS_A_NODE) / intervalMs
  return Math.max(1, load)
}

interface Round {
  /** When it ended, milliseconds since the epoch. */
  readonly endedAt: number
  /** When it began; monotonic. */
  readonly at: number
  readonly answers: ReadonlyMap<string, StatusAnswer>
  readonly troubles: ReadonlyMap<string, PodTrouble>
}

interface Course {
  following: PollAssignment
  /** Resolved at the end of the first round, or when the testnet is no longer polled. */
  readonly first: PromiseWithResolvers<void>
  /** Oldest first. The first is the newest that is old enough to judge growth by, if there is one. */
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
  /** Monotonic milliseconds. */
  readonly now?: () => number
}

/** Rounds kept of a testnet. */
const MAX_ROUNDS = 8
/** A round counts as old enough from this share of the time on, because rounds begin with a jitter. */
const NEARLY = 0.8

const none: ReadonlyMap<string, StatusAnswer> = new Map()

export class NodePoller {
  readonly watcher = new NodeWatcher()
  readonly #options: PollerOptions
  readonly #courses = new Map<string, Course>()
  readonly #now: () => number
  readonly #limit = pLimit(MAX_STATUS_REQUESTS.inAll)

  constructor(options: PollerOptions) {
    this.#options = options
    this.#now = options.now ?? (() => performance.now())
    options.signal.addEventListener('abort', () => {
      for (const key of [...this.#courses.keys()]) this.forget(key)
    })
  }

  /** Starts to poll the testnet's nodes, or updates their list. */
  follow(key: string, following: PollAssignment): void {
    if (this.#options.signal.aborted) return
    // Rounds without nodes would only cause needless reconciliations.
    if (following.targets.length === 0 && !following.unready?.length) return void this.forget(key)
    const now = this.#now()
    const known = this.#courses.get(key)
    if (known) {
      const sooner = following.intervalMs < known.following.intervalMs
      known.following = following
      known.wantedUntil = now + FOLLOW_MS
      if (sooner || (!known.timer && !known.asking)) this.#arm(key, known)
      return
    }
    if (this.#courses.size >= MAX_POLLED_TESTNETS) return
    const course: Course = {
      following,
      first: Promise.withResolvers(),
      history: [],
      names: new BranchNames(),
      branches: [],
      wantedUntil: now + FOLLOW_MS,
      timer: undefined,
      asking: false,
    }
    this.#courses.set(key, course)
    this.#arm(key, course)
  }

  forget(key: string): void {
    const course = this.#courses.get(key)
    clearTimeout(course?.timer)
    this.#courses.delete(key)
    course?.first.resolve()
  }

  /** Resolves at the end of the first round; at once for a testnet that is not polled. */
  async polled(key: string): Promise<void> {
    await this.#courses.get(key)?.first.promise
  }

  rounds(key: string): Rounds {
    const history = this.#courses.get(key)?.history ?? []
    return {
      latest: history.at(-1)?.answers ?? none,
      earlier: (history.length > 1 ? history[0]?.answers : undefined) ?? none,
      troubles: history.at(-1)?.troubles,
    }
  }

  /** The branches that nodes followed in the last round. */
  branches(key: string): readonly Branch[] {
    return this.#courses.get(key)?.branches ?? []
  }

  /** When the last round ended, milliseconds since the epoch; undefined before the first. */
  observedAt(key: string): number | undefined {
    return this.#courses.get(key)?.history.at(-1)?.endedAt
  }

  #arm(key: string, course: Course): void {
    if (course.asking) return
    clearTimeout(course.timer)
    const intervalMs = course.following.intervalMs * slowdown(this.#courses.values().map(({ following }) => following))
    // Spreads the rounds of testnets that were created together.
    const jittered = intervalMs * (0.9 + 0.2 * Math.random())
    const latest = course.history.at(-1)
    const inMs = latest ? latest.at + jittered - this.#now() : 0
    course.timer = setTimeout(
      () => {
        course.timer = undefined
        if (this.#now() > course.wantedUntil) this.forget(key)
        else void this.#round(key, course)
      },
      Math.max(0, inMs),
    )
    course.timer.unref()
  }

  async #round(key: string, course: Course): Promise<void> {
    const { following } = course
    const { targets } = following
    const began = this.#now()
    course.asking = true
    const maxRecent = targets.length > RECENT_BLOCKS.above ? RECENT_BLOCKS.many : RECENT_BLOCKS.few
    const options = { testnet: following.testnet, maxRecent, withinMs: ANSWER_WITHIN_MS }
    const asked = this.watcher.round(key, targets, options, () => (this.#courses.get(key) === course ? Infinity : 0))
    const troubles = new Map<string, PodTrouble>()
    await pLimit(MAX_STATUS_REQUESTS.ofRound).map(following.unready ?? [], async ({ name, host, port }) => {
      const trouble = await this.#limit(requestTrouble, host, port, ANSWER_WITHIN_MS)
      if (trouble) troubles.set(name, trouble)
    })
    const answers = await asked
    course.asking = false
    if (this.#courses.get(key) !== course) return
    course.history.push({ at: began, endedAt: Date.now(), answers, troubles })
    const statuses = [...answers.values()].flatMap(({ status }) => status ?? [])
    course.branches = statusBranches(course.names, statuses)
    const far = course.history.findLastIndex(({ at }) => at <= began - following.apartMs * NEARLY)
    course.history.splice(0, Math.max(far, course.history.length - MAX_ROUNDS, 0))
    this.#arm(key, course)
    course.first.resolve()
    this.#options.onRound(key)
  }
}
