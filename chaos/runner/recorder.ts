// Collects the record of a run, within the record's bounds.

import { isDeepStrictEqual } from 'node:util'
import { type Alarm, alarmSchema, assertionSchema, MAX_ASSERTIONS, placeOfAlarm } from '../../api/alarm.ts'
import { exitSchema, isCrash } from '../../api/node-exit.ts'
import type { NodeEvent, NodeStatus } from '../../api/observation.ts'
import { truncated } from '../../foundation/truncated.ts'
import { Newcomers } from '../history/newcomers.ts'
import type { RunRound } from '../history/rounds.ts'
import {
  type Canary,
  digestSchema,
  type FaultStart,
  type FaultWindow,
  MAX_EVENTS,
  MAX_NODE_ERRORS,
  MAX_RECENT,
  type NodeExit,
  type PhaseName,
  type RecordedEvent,
  RUN_VERSION,
  type RunRecord,
  type StatusDigest,
} from '../journal/record.ts'
import { chainInStatus } from '../model/convergence.ts'
import { MAX_SAMPLES } from '../model/run-length.ts'
import type { ResumeState } from './resume-state.ts'

const MAX_NOTES = 1_000
/** A node that fails again and again must leave room for the others. */
const MAX_ERRORS_OF_NODE = 32
/** Ends that went as requested leave the rest of the room to crashes. */
const MAX_ORDERLY_EXITS = MAX_NODE_ERRORS / 4
const MAX_ERROR_CHARS = 400
/** Other events leave so much of the record free. */
const ROOM_FOR_ALARMS = 1_000

type Growing<T> = { -readonly [K in keyof T]: T[K] extends readonly (infer E)[] ? E[] : T[K] }

export class Recorder {
  readonly record: Growing<RunRecord>
  readonly newcomers: Newcomers
  /** They get each new event, also one for which the record has no room. */
  readonly listeners = new Set<(event: RecordedEvent) => void>()
  readonly #previous = new Map<string, StatusDigest>()
  readonly #statusErrors = new Map<string, string | undefined>()
  /** The entries of the record's alarms, by node and name. */
  readonly #alarms = new Map<string, { node: string; event: Alarm }[]>()
  /** Whether each assertion has been reached. */
  readonly #assertions = new Map<string, boolean>()
  readonly #now: () => number

  /** `resumeState`: the state of an earlier runner from which the record continues. */
  constructor(
    facts: Pick<RunRecord, 'experiment' | 'testnet' | 'injector' | 'timeLapse' | 'canaryAccounts'>,
    now: () => number,
    resumeState?: ResumeState,
  ) {
    this.#now = now
    this.newcomers = new Newcomers(facts.testnet.nodes)
    this.record = {
      version: RUN_VERSION,
      ...facts,
      phases: [],
      steady: false,
      aborted: null,
      windows: [],
      samples: [],
      events: [],
      gaps: [],
      canaries: [],
      history: [],
      usage: [],
      notes: [],
    }
    if (resumeState) {
      const { baseline, during, interval, serviceExits: _, ...taken } = structuredClone(resumeState)
      Object.assign(this.record, taken, {
        samples: [...baseline, ...during],
        testnet: { ...facts.testnet, ...interval },
      })
      this.note('another runner continued from here: most samples between the steady state and this point are missing')
    }
  }

  phase(phase: PhaseName): void {
    this.record.phases.push({ phase, at: this.#now() })
  }

  note(text: string): void {
    if (this.record.notes.length < MAX_NOTES) this.record.notes.push(text)
  }

  window(window: FaultWindow): FaultWindow {
    this.record.windows.push(window)
    return window
  }

  /** Returns the entry for the start of this fault, a new one at the first call. */
  start(fault: string): FaultStart {
    const known = this.record.starts?.find(start => start.fault === fault)
    const start = known ?? { fault }
    if (!known) this.record.starts = [...(this.record.starts ?? []), start]
    return start
  }

  canary(canary: Canary): Canary {
    this.record.canaries.push(canary)
    return canary
  }

  event(node: string, event: NodeEvent): void {
    if (event.kind === 'exit' || event.kind === 'timeout') {
      if (!this.record.phases.some(({ phase, at }) => phase === 'steady-state' && at <= event.at)) return
      const exit = exitSchema.safeParse(event).data
      // What a silent node answers is recorded already, and explains more.
      if (event.kind === 'timeout' && this.#statusErrors.get(node) === undefined)
        this.#addStatusError(node, event.at, event.reason)
      if (exit) this.exit({ node, ...exit })
      return
    }
    if (event.kind === 'alarm') {
      const alarm = alarmSchema.safeParse(event).data
      if (alarm) this.#alarm(node, alarm)
      else this.gap(node, event.at, event.at)
      return
    }
    if (event.kind === 'assertion' && !this.#isNewAssertion(event)) return
    if (this.record.events.length < MAX_EVENTS - ROOM_FOR_ALARMS) this.record.events.push({ node, event })
    else this.gap(node, event.at, event.at)
    for (const listener of this.listeners) listener({ node, event })
  }

  /** A node sends an alarm again when its report has grown, on each new stream, and after a restart. */
  #alarm(node: string, event: Alarm): void {
    const key = `${node} ${event.name}`
    const entries = this.#alarms.get(key) ?? []
    const place = placeOfAlarm(
      entries.map(entry => entry.event),
      event,
    )
    if (place === undefined) return
    const known = entries[place]
    if (known) {
      if (known.event.at !== event.at || known.event.lines.length < event.lines.length) known.event = event
    } else if (this.record.events.length < MAX_EVENTS) {
      const entry = { node, event }
      this.#alarms.set(key, [...entries, entry])
      this.record.events.push(entry)
    }
  }

  /** All nodes have the same assertions, so the record has each once, and once more when a node has reached it. */
  #isNewAssertion(sent: NodeEvent): boolean {
    const event = assertionSchema.safeParse(sent).data
    if (!event) return false
    const wasReached = this.#assertions.get(event.message)
    const isNew = wasReached === undefined ? this.#assertions.size < MAX_ASSERTIONS : event.isReached && !wasReached
    if (isNew) this.#assertions.set(event.message, event.isReached)
    return isNew
  }

  /** Records a time in which events may be missing; adjacent ones of a node are merged. Ignored for nodes that have not joined. */
  gap(node: string, from: number, to: number): void {
    if (this.newcomers.isAwaited(node)) return
    const last = this.record.gaps.findLast(gap => gap.node === node)
    if (last && from <= last.to + 1_000) last.to = Math.max(last.to, to)
    else if (this.record.gaps.length < MAX_NOTES) this.record.gaps.push({ node, from: Math.min(from, to), to })
  }

  /** Records an end once. The first crashes of a node are kept, because they name the cause. */
  exit(exit: NodeExit): void {
    const all = this.record.exits ?? []
    const own = all.filter(({ node }) => node === exit.node)
    if (own.some(({ at, process }) => at === exit.at && process === exit.process)) return
    const hasRoom = isCrash(exit)
      ? all.length < MAX_NODE_ERRORS && own.filter(isCrash).length < MAX_ERRORS_OF_NODE
      : all.length < MAX_ORDERLY_EXITS
    if (hasRoom) this.record.exits = [...all, exit]
  }

  /** Records what a node answered instead of its status, if that is new; undefined when it gave a status. Keeps the last ones. */
  statusError(node: string, error: string | undefined): void {
    if (this.#statusErrors.get(node) === error) return
    this.#statusErrors.set(node, error)
    if (error !== undefined) this.#addStatusError(node, this.#now(), error)
  }

  #addStatusError(node: string, at: number, error: string): void {
    const all = this.record.statusErrors ?? []
    const dropped = all.filter(other => other.node === node).at(-MAX_ERRORS_OF_NODE)
    const entry = { node, at, message: truncated(error, MAX_ERROR_CHARS) }
    this.record.statusErrors = [...all.filter(other => other !== dropped), entry].slice(-MAX_NODE_ERRORS)
  }

  /** Records one round of answers and returns it in the form that the verdict uses. */
  round(
    round: number,
    answers: readonly { readonly node: string; readonly at: number; readonly status: NodeStatus | null }[],
  ): RunRound {
    const digests = new Map<string, StatusDigest>()
    const answeredAt = new Map<string, number>()
    const views: RunRound['views'][number][] = []
    const silent: string[] = []
    for (const { node, at, status } of answers) {
      const digest = status ? digestOf(status) : null
      if (!digest) silent.push(node)
      else {
        digests.set(node, digest)
        answeredAt.set(node, at)
        const { head, recent = [], heights } = digest
        views.push({ name: node, height: head.height, recent, ...(heights && { heights }), seenAt: at })
      }
      if (this.record.samples.length < MAX_SAMPLES)
        this.record.samples.push({ round, at, node, status: digest ? this.#withoutKnown(node, digest) : null })
    }
    const at = Math.max(...answers.map(answer => answer.at))
    const { blockIntervalMs } = this.record.testnet
    return this.newcomers.next({ round, at, views, silent, digests, answeredAt, blockIntervalMs })
  }

  /** Omits the large fields while they are unchanged: they would be most of the record. */
  #withoutKnown(node: string, digest: StatusDigest): StatusDigest {
    const previous = this.#previous.get(node)
    this.#previous.set(node, digest)
    const { recent, heights, state, validators, consensus, startedWith, ...rest } = digest
    const isNew = (field: 'state' | 'validators' | 'consensus'): boolean =>
      !isDeepStrictEqual(digest[field], previous?.[field])
    return {
      ...rest,
      ...(previous?.head.hash !== digest.head.hash && { recent, ...(heights && { heights }) }),
      ...(state && isNew('state') && { state }),
      ...(validators && isNew('validators') && { validators }),
      ...(consensus && isNew('consensus') && { consensus }),
      ...(startedWith && previous?.startedAt !== digest.startedAt && { startedWith }),
    }
  }
}

/** null when the answer is not a valid status: the node counts as silent. */
function digestOf(status: NodeStatus): StatusDigest | null {
  try {
    const { pid, startedAt, now, lagMs, head, finalized, peers, mesh, pool, reorgs, state, validators } = status
    const chain = chainInStatus(status)
    const [recent, heights] = [chain.recent.slice(0, MAX_RECENT), chain.heights?.slice(0, MAX_RECENT)]
    const digest = digestSchema.parse({
      pid,
      startedAt,
      head,
      finalized,
      mesh,
      reorgs,
      state,
      startedWith: status.startedWith,
      ...((status.problem ?? status.storeFailure) !== undefined && { problem: status.problem ?? status.storeFailure }),
      clock: now,
      ...(status.timestamps && { timestamps: status.timestamps }),
      lagMs,
      recent,
      ...(heights && { heights }),
      ...(peers && { peers: peers.inbound + peers.outbound }),
      pool: pool.count,
    })
    // These were checked with the status. A copy for each node would take memory by the square of their number.
    const lists = { validators, ...(status.consensus && { consensus: status.consensus }) }
    return { ...digest, ...(lists as Pick<StatusDigest, 'validators' | 'consensus'>) }
  } catch {
    return null
  }
}
