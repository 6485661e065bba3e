// Writes the journal of a run. The recorder decides which entries the journal gets, so that the record stays within its
// bounds. The runner's own record is the fold of those entries.

import { isDeepStrictEqual } from 'node:util'
import { type Alarm, alarmSchema, assertionSchema, MAX_ASSERTIONS, placeOfAlarm } from '../../api/client/alarm.ts'
import { exitSchema, isCrash } from '../../api/observing/node-exit.ts'
import type { NodeEvent, NodeStatus } from '../../api/observing/observation.ts'
import { compileLazily } from '../../foundation/json/compiled-schema.ts'
import { required } from '../../foundation/required.ts'
import { truncated } from '../../foundation/text/truncated.ts'
import type { Newcomers } from '../history/nodes/newcomers.ts'
import { withServicesAsNodes } from '../history/nodes/services.ts'
import { Observations } from '../history/observations.ts'
import type { RunRound } from '../history/rounds.ts'
import type { EntryOf, FaultEvidence, JournalEntry, JournalSink, StartEvidence } from '../journal/entries.ts'
import { RecordFold } from '../journal/fold.ts'
import { recordFormat } from '../journal/formats.ts'
import {
  digestSchema,
  type FaultStart,
  type FaultWindow,
  type Interruption,
  MAX_ERRORS_OF_NODE,
  MAX_EVENTS,
  MAX_GAPS,
  MAX_NODE_ERRORS,
  MAX_RECENT,
  MAX_USAGE_SAMPLES,
  type NodeExit,
  type PhaseName,
  type RecordedEvent,
  type RunRecord,
  type StatusDigest,
} from '../journal/record.ts'
import { SamplePacker } from '../journal/sample-packer.ts'
import { chainInStatus } from '../model/chain/convergence.ts'
import { MAX_SAMPLES } from '../model/run-length.ts'
import { ProgressFold } from '../progress/fold.ts'
import type { JournalProgress } from '../progress/progress.ts'

const MAX_NOTES = 1_000
/** The record keeps at most this many exits that went as requested, which leaves the rest of the room to crashes. */
const MAX_ORDERLY_EXITS = MAX_NODE_ERRORS / 4
const MAX_ERROR_CHARS = 400
/** Other events leave room for this many alarms in the record. */
const ROOM_FOR_ALARMS = 1_000

const compiledDigest = compileLazily(digestSchema)

type FirstFacts = Pick<RunRecord, 'experiment' | 'testnet' | 'injector'>
type ObservationEntry = EntryOf<'round' | 'event' | 'gap' | 'exit' | 'status-error' | 'usage'>

/** What the recorders of the nodes and of the services share. */
interface OpenJournal {
  readonly record: RunRecord
  readonly packer: SamplePacker
  readonly append: (entry: JournalEntry) => void
}

/** Begins a journal, and returns the recorder of the nodes. */
export function startRecording(
  facts: FirstFacts,
  now: () => number,
  sink?: JournalSink,
  onProgress?: (progress: JournalProgress) => void,
): Recorder {
  const nothingObserved = () => ({ samples: [], events: [], gaps: [], usage: [] })
  const hasServices = withServicesAsNodes(facts.testnet).nodes.length > 0
  const record: RunRecord = recordFormat.stamp({
    ...facts,
    ...nothingObserved(),
    phases: [],
    steady: false,
    aborted: null,
    windows: [],
    history: [],
    notes: [],
    ...(hasServices && { services: { ...nothingObserved(), readings: [] } }),
  })
  const store = (entry: JournalEntry): JournalEntry => sink?.append(entry) ?? entry
  const first = store({ kind: 'run', record })
  const fold = new RecordFold(first)
  const progress = new ProgressFold(fold.record)
  progress.apply(first)
  const append = (entry: JournalEntry): void => {
    // A request that nothing waits for may be answered after the end.
    if (fold.isEnded) return
    const stored = store(entry)
    fold.apply(stored)
    if (onProgress && progress.apply(stored)) onProgress(progress.read(recorder.rounds))
  }
  const recorder = new Recorder({ record: fold.record, append, packer: new SamplePacker(append) }, now)
  return recorder
}

/** Turns what the runner does and observes into journal entries. Each method records one kind of thing. */
export class Recorder {
  /** Only journal entries may change the record, at any depth. */
  readonly record: Readonly<RunRecord>
  readonly append: (entry: JournalEntry) => void
  /** The listeners get each new event, even one for which the record has no room. */
  readonly listeners = new Set<(event: RecordedEvent) => void>()
  /**
   * The recorder calls this before an entry that shows the end of a process, so that the session can first record what
   * explains that end, such as an evicted pod. If the runner dies between the two entries, the journal then does not
   * show a crash that was none.
   */
  beforeProcessEnd = (): void => {}
  readonly #previous = new Map<string, StatusDigest>()
  readonly #statusErrors = new Map<string, string | undefined>()
  /** Holds the alarms as they were sent, with their positions among the events, by node and name. */
  readonly #alarms = new Map<string, { position: number; event: Alarm }[]>()
  /** Maps the message of each assertion to whether a node has reached it. */
  readonly #assertions = new Map<string, boolean>()
  readonly #now: () => number
  readonly #journal: OpenJournal
  /** This recorder writes its observations into this part of the record. */
  readonly #observed: RunRecord | NonNullable<RunRecord['services']>
  /**
   * The observations are cached by the facts of the testnet. Rounds depend on the block interval, so they are derived
   * anew when a measurement has replaced those facts.
   */
  readonly #observations = new WeakMap<RunRecord['testnet'], Observations>()
  #interruptions: readonly Interruption[] = []

  constructor(journal: OpenJournal, now: () => number, services?: RunRecord['services']) {
    this.record = journal.record
    this.append = journal.append
    this.#journal = journal
    this.#observed = services ?? journal.record
    this.#now = now
  }

  /** Returns a recorder that observes the services, into the same journal. */
  forServices(): Recorder {
    return new Recorder(this.#journal, this.#now, this.record.services)
  }

  /** Returns the reader that derives rounds and blocks from this recorder's part of the record. */
  get observations(): Observations {
    return this.#observations.getOrInsertComputed(
      this.record.testnet,
      testnet =>
        new Observations(this.#observed === this.record ? testnet : withServicesAsNodes(testnet), this.#observed),
    )
  }

  get rounds(): readonly RunRound[] {
    return this.observations.readRounds().rounds
  }

  /** Returns the nodes that join after the start of the testnet, with how far each has come. */
  get newcomers(): Newcomers {
    return this.observations.readRounds().newcomers
  }

  /** True if the record has no room for another round of the nodes. */
  get isFull(): boolean {
    return this.record.samples.length + this.record.testnet.nodes.length > MAX_SAMPLES
  }

  /** Replaces these fields of the record, unless they are unchanged. */
  set(facts: EntryOf<'facts'>['facts']): void {
    const fields = Object.keys(facts) as (keyof typeof facts)[]
    if (fields.some(field => !isDeepStrictEqual(facts[field], this.record[field])))
      this.append({ kind: 'facts', facts })
  }

  phase(phase: PhaseName, at = this.#now()): void {
    this.append({ kind: 'phase', phase, at })
  }

  note(text: string): void {
    if (this.record.notes.length < MAX_NOTES) this.append({ kind: 'note', text })
  }

  /** Records that a fault begins. Returns its window, which shows all later evidence too. */
  window(window: FaultWindow): Readonly<FaultWindow> {
    this.append({ kind: 'window', window })
    return required(this.record.windows.at(-1), 'the window of fault', window.fault)
  }

  evidence(fault: string, evidence: FaultEvidence): void {
    this.append({ kind: 'evidence', fault, evidence })
  }

  /** Records what is new about the start of a fault. Returns that start, which shows later additions too. */
  start(fault: string, start?: StartEvidence): Readonly<FaultStart> {
    const find = () => this.record.starts?.find(known => known.fault === fault)
    if (start || !find()) this.append({ kind: 'start', fault, start: start ?? {} })
    return required(find(), 'the start of fault', fault)
  }

  /** Takes all interruptions so far, and records what has changed. */
  interruptions(all: readonly Interruption[]): void {
    const known = this.#interruptions
    if (isDeepStrictEqual(all, known)) return
    this.#interruptions = structuredClone(all)
    for (const [position, interruption] of this.#interruptions.entries())
      if (!isDeepStrictEqual(interruption, known[position]))
        this.append({ kind: 'interruption', position, interruption })
    if (all.length < known.length) this.append({ kind: 'interruptions-end', position: all.length })
  }

  usage(usage: RunRecord['usage'][number]): void {
    if (this.#observed.usage.length < MAX_USAGE_SAMPLES) this.#observe({ kind: 'usage', usage })
  }

  /** Appends an observation, and marks it if this is the recorder of the services. */
  #observe(entry: ObservationEntry): void {
    this.append(this.#observed === this.record ? entry : { ...entry, ofService: true })
  }

  /**
   * Records an event of a node. Exits, timeouts and alarms have their own bounds, and the listeners do not get them.
   */
  event(node: string, event: NodeEvent): void {
    if (event.kind === 'exit' || event.kind === 'timeout') {
      const { previous, phases } = this.record
      // A node also sends its stored events. Those from before this run, or before the previous round of a soak test
      // ended, do not count.
      const since = previous?.endedAt ?? phases.find(({ phase }) => phase === 'steady-state')?.at ?? Infinity
      if (event.at < since) return
      const exit = exitSchema.safeParse(event).data
      // If the node has answered with an error, that is already recorded and explains more than the timeout.
      if (event.kind === 'timeout' && this.#statusErrors.get(node) === undefined)
        this.#addStatusError(node, event.at, event.reason)
      if (exit) this.beforeProcessEnd()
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
    if (this.#observed.events.length < MAX_EVENTS - ROOM_FOR_ALARMS) this.#observe({ kind: 'event', node, event })
    else this.gap(node, event.at, event.at)
    for (const listener of this.listeners) listener({ node, event })
  }

  /**
   * Records an alarm once. A node sends the same alarm again on each new stream, after a restart, and when it has more
   * lines of the report, such as a stack trace. A newer version replaces the recorded one.
   */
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
      if (known.event.at === event.at && known.event.lines.length >= event.lines.length) return
      known.event = event
      this.#observe({ kind: 'event', node, event, replaces: known.position })
    } else if (this.#observed.events.length < MAX_EVENTS) {
      this.#alarms.set(key, [...entries, { position: this.#observed.events.length, event }])
      this.#observe({ kind: 'event', node, event })
    }
  }

  /**
   * Returns whether to record the assertion. All nodes have the same assertions, so the record has each once, and once
   * more when a node has reached it.
   */
  #isNewAssertion(sent: NodeEvent): boolean {
    const event = assertionSchema.safeParse(sent).data
    if (!event) return false
    const wasReached = this.#assertions.get(event.message)
    const isNew = wasReached === undefined ? this.#assertions.size < MAX_ASSERTIONS : event.isReached && !wasReached
    if (isNew) this.#assertions.set(event.message, event.isReached)
    return isNew
  }

  /**
   * Records a time in which events of the node may be missing, and merges it with an adjacent one. If room is short, the
   * node's last gap grows instead, so that no missing event goes unnoticed. A node that has not joined has no gaps.
   */
  gap(node: string, from: number, to: number): void {
    if (this.newcomers.isAwaited(node)) return
    const { gaps } = this.#observed
    const replaces = gaps.findLastIndex(gap => gap.node === node)
    const last = gaps[replaces]
    if (last && (from <= last.to + 1_000 || gaps.length >= MAX_GAPS - this.record.testnet.nodes.length)) {
      if (to > last.to) this.#observe({ kind: 'gap', gap: { ...last, to }, replaces })
    } else if (gaps.length < MAX_GAPS) this.#observe({ kind: 'gap', gap: { node, from: Math.min(from, to), to } })
  }

  /**
   * Records the exit of a process once. If room is short, the first crashes of a node are kept, because they name the
   * cause.
   */
  exit(exit: NodeExit): void {
    const all = this.#observed.exits ?? []
    const own = all.filter(({ node }) => node === exit.node)
    if (own.some(({ at, process }) => at === exit.at && process === exit.process)) return
    const hasRoom = isCrash(exit)
      ? all.length < MAX_NODE_ERRORS && own.filter(isCrash).length < MAX_ERRORS_OF_NODE
      : all.length < MAX_ORDERLY_EXITS
    if (hasRoom) this.#observe({ kind: 'exit', exit })
  }

  /**
   * Records the error that a node answered instead of its status, if it is new. Pass undefined if the node gave a
   * status or no answer. The record keeps only the latest errors.
   */
  statusError(node: string, error: string | undefined): void {
    if (this.#statusErrors.get(node) === error) return
    this.#statusErrors.set(node, error)
    if (error !== undefined) this.#addStatusError(node, this.#now(), error)
  }

  #addStatusError(node: string, at: number, error: string): void {
    const all = this.#observed.statusErrors ?? []
    // If the node has its maximum of errors, its oldest one makes room. If the whole list is full, the oldest of all
    // does.
    const dropped = all.filter(other => other.node === node).at(-MAX_ERRORS_OF_NODE) ?? all.at(-MAX_NODE_ERRORS)
    this.#observe({
      kind: 'status-error',
      error: { node, at, message: truncated(error, MAX_ERROR_CHARS) },
      ...(dropped && { drops: all.indexOf(dropped) }),
    })
  }

  /** Records one round of answers if there is room, and returns the last round of the history. */
  round(
    round: number,
    answers: readonly { readonly node: string; readonly at: number; readonly status: NodeStatus | null }[],
  ): RunRound {
    // A new start time shows that the node's previous process has ended.
    if (answers.some(({ node, status }) => status && status.startedAt !== this.#previous.get(node)?.startedAt))
      this.beforeProcessEnd()
    if (this.#observed.samples.length + answers.length <= MAX_SAMPLES) {
      const samples = answers.map(({ node, at, status }) => {
        const digest = status && digestOf(status)
        const news = digest && this.#withoutKnown(node, digest)
        const ageMs = status?.ageMs ?? 0
        // `at` is the time of the sidecar's last complete poll, but the validator set may come from a later one. So the
        // set is dated by the arrival of the answer.
        const dated = news?.validators && ageMs > 0 ? { ...news, validatorsAt: at + ageMs } : news
        return this.#journal.packer.pack({ at, node, status: dated })
      })
      this.#observe({ kind: 'round', round, samples })
    }
    return required(this.rounds.at(-1), 'the last round')
  }

  /** Omits the large fields while they are unchanged, because they would make up most of the record. */
  #withoutKnown(node: string, digest: StatusDigest): StatusDigest {
    const previous = this.#previous.get(node)
    this.#previous.set(node, digest)
    const { recent, heights, state, validators, consensus, version, startedWith, ...rest } = digest
    const isNew = (field: 'state' | 'validators' | 'consensus' | 'version'): boolean =>
      !isDeepStrictEqual(digest[field], previous?.[field])
    return {
      ...rest,
      ...(previous?.head.hash !== digest.head.hash && { recent, ...(heights && { heights }) }),
      ...(state && isNew('state') && { state }),
      ...(validators && isNew('validators') && { validators }),
      ...(consensus && isNew('consensus') && { consensus }),
      ...(isNew('version') && { version: version ?? '' }),
      ...(startedWith && previous?.startedAt !== digest.startedAt && { startedWith }),
    }
  }
}

/**
 * Reduces a status to what the record keeps. Returns null if the answer is not a valid status, and the node then counts
 * as silent.
 */
function digestOf(status: NodeStatus): StatusDigest | null {
  try {
    const { pid, startedAt, now, lagMs, head, finalized, peers, mesh, pool, reorgs, state, validators } = status
    const chain = chainInStatus(status)
    const recent = chain.recent.slice(0, MAX_RECENT)
    const heights = chain.heights?.slice(0, MAX_RECENT)
    const digest = compiledDigest().parse({
      pid,
      startedAt,
      head,
      finalized,
      mesh,
      reorgs,
      state,
      ...(status.version && { version: status.version }),
      startedWith: status.startedWith,
      ...((status.problem ?? status.storeFailure) !== undefined && { problem: status.problem ?? status.storeFailure }),
      clock: now,
      ...(status.timestamps && { timestamps: status.timestamps }),
      ...(status.jumped && { jumped: status.jumped }),
      lagMs,
      recent,
      ...(heights && { heights }),
      ...(peers && { peers: peers.inbound + peers.outbound }),
      pool: pool.count,
    })
    // These lists were checked with the status, and are not copied. A copy for each node would take memory by the
    // square of the number of nodes.
    const lists = { validators, ...(status.consensus && { consensus: status.consensus }) }
    return { ...digest, ...(lists as Pick<StatusDigest, 'validators' | 'consensus'>) }
  } catch {
    return null
  }
}
