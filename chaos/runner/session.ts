// `Session` holds the state that the phases of a run share for one chain: the clients of its nodes, the compiled
// faults, the sampler, the workload and the record.

import { mergeRanImages } from '../../api/results/ran-images.ts'
import { required } from '../../foundation/required.ts'
import { compile } from '../faults/compile.ts'
import type { LiveTestnet } from '../faults/fault-run.ts'
import { historyOf } from '../faults/history-of.ts'
import { hasOpenLength } from '../faults/table.ts'
import { planGenerator } from '../faults/transactions/action.ts'
import { neverUpgraded, type RunHistory } from '../history/history.ts'
import { type Halt, haltsOf } from '../history/nodes/halts.ts'
import type { RunRound } from '../history/rounds.ts'
import type { JournalSink, StartEvidence } from '../journal/entries.ts'
import { type FaultStart, MAX_NODE_ERRORS, type PhaseName, type RunRecord } from '../journal/record.ts'
import { type CompiledFault, stopsForGood } from '../model/network/link-rules.ts'
import { healLimitMs, runLength, SAMPLE_MS, sampleIntervalMs } from '../model/run-length.ts'
import { servicesOf } from '../model/select.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import { actsOnProcesses, keepsNodesDead } from '../model/traits.ts'
import type { Experiment } from '../model/values.ts'
import type { JournalProgress } from '../progress/progress.ts'
import { NodeClient } from '../target/node-client.ts'
import { Processes } from '../target/processes.ts'
import { reasonOf } from '../target/reason.ts'
import type { ChaosTarget } from '../target/target.ts'
import { AnswerSurvey } from '../workload/answers/survey.ts'
import { DisagreementInquiry } from '../workload/disagreement/inquiry.ts'
import { Workload } from '../workload/workload.ts'
import { withLostRowsCovered } from './injecting/lost-rows.ts'
import { Sampler } from './observing/sampler.ts'
import { type Recorder, startRecording } from './recorder.ts'
import type { SharedRun } from './shared-run.ts'

/** The runner asks for the exits of processes at most this often. */
const EXITS_MS = 1_000

type Wait = Pick<JournalProgress, 'message' | 'until'>

export interface SessionOptions {
  readonly experiment: Experiment
  readonly target: ChaosTarget
  readonly signal: AbortSignal
  readonly onProgress: ((progress: JournalProgress) => void) | undefined
  readonly journal: JournalSink | undefined
  readonly abort: (reason: string) => void
  readonly now: () => number
  readonly join: (session: Session) => SharedRun
}

export class Session implements LiveTestnet {
  /** Only `revise` changes this, and only it and `retarget` change `compiled`. */
  experiment: Experiment
  compiled: readonly CompiledFault[] = []
  readonly target: ChaosTarget
  /** Only `setMeasuredInterval` changes this. */
  testnet: TestnetFacts
  readonly signal: AbortSignal
  readonly now: () => number
  /** Lifts all faults and ends the run. */
  readonly abort: (reason: string) => void
  /**
   * Maps a node to whether it is a learner. In a cluster such as etcd, a member that leaves the validator set becomes a
   * *learner*, which follows the log but serves no transactions or reads. The workload does not use such a node.
   */
  readonly #isLearner = new Map<string, boolean>()
  /** Leases need to know these facts about the nodes. */
  readonly nodeStates = {
    isStopped: (node: string): boolean => this.isStopped(node),
    isKeptStopped: (node: string): boolean => this.isStopped(node, new Set()),
    isDown: (node: string): boolean => this.isDown(node),
    isGone: (): boolean => this.gone,
  }
  readonly clients: ReadonlyMap<string, NodeClient>
  /** This has the clients of both the nodes and the services. */
  readonly processClients: ReadonlyMap<string, NodeClient>
  readonly services: { readonly clients: ReadonlyMap<string, NodeClient>; readonly recorder: Recorder }
  readonly processes: Processes
  readonly recorder: Recorder
  readonly sampler: Sampler
  readonly workload: Workload
  readonly survey: AnswerSurvey
  readonly inquiry: DisagreementInquiry
  /** Holds for each fault a function that injects it again into a node that lost it. */
  readonly renewals = new Map<string, (node: string) => Promise<void>>()
  /** These functions end the faults that last until the end of the run. */
  readonly lasting: (() => Promise<void>)[] = []
  /** These are the halts for upgrades, as of the last round. */
  halts: readonly Halt[] = []
  /** The network had healed in this round before the present stage. It is undefined in the first stage. */
  healedIn: RunRound | undefined
  /** At this time the judge began the evaluation that ends the run. That can take seconds, in which no node is read. */
  observedUntil: number | undefined
  readonly shared: SharedRun
  /** True when the testnet no longer exists. */
  gone = false
  /** Maps each fault that waited in vain for a function to the name of that function. */
  readonly missedFunctions = new Map<string, string>()
  /** These are the waits of faults. The first is shown in place of the wait of the phase. */
  readonly #waits = new Set<Wait>()
  #phaseWait: Wait = { message: '', until: null }
  #phase: PhaseName = 'preflight'
  #recordedWait = ''
  readonly #journal: JournalSink | undefined
  #exitsAt = 0
  /** Maps each node to the start time of the process that answered last. */
  readonly #starts = new Map<string, number>()
  #silent: ReadonlySet<string> = new Set()
  /** These nodes were silent or had a new process since their exits were last polled. */
  #mayHaveEnded = new Set<string>()

  constructor({ experiment, target, signal, onProgress, journal, abort, now, join }: SessionOptions) {
    const { testnet } = target
    this.experiment = experiment
    this.target = target
    this.testnet = testnet
    this.signal = signal
    this.now = now
    this.#journal = journal
    this.abort = abort
    const endpoints = new Map(target.nodes.map(node => [node.name, node.endpoint]))
    const clientsOf = (nodes: readonly { readonly name: string }[]): Map<string, NodeClient> =>
      new Map(
        nodes.flatMap(({ name }) => {
          const endpoint = endpoints.get(name)
          return endpoint ? [[name, new NodeClient(endpoint)]] : []
        }),
      )
    this.clients = clientsOf(testnet.nodes)
    const ofServices = clientsOf(servicesOf(testnet.nodes))
    this.processClients = new Map([...this.clients, ...ofServices])
    const { act, fidelity } = target
    this.processes = new Processes(fidelity === 'userspace' ? withLostRowsCovered(act, this) : act, now)
    this.recorder = startRecording({ experiment, testnet, injector: fidelity }, now, journal, onProgress)
    this.recorder.beforeProcessEnd = () => this.noteExits()
    this.revise(experiment)
    this.sampler = new Sampler([...this.clients.values()], this.recorder, {
      intervalMs: this.interval(SAMPLE_MS),
      now,
    })
    const { steadyMs, restMs } = runLength(this.experiment, this.compiled, testnet)
    const asUsers = {
      record: this.record,
      append: this.recorder.append,
      now,
      lengthMs: steadyMs + restMs,
      wallet: (node: string) => target.wallet?.(node),
      isStopped: (node: string) => this.isStopped(node),
    }
    this.survey = new AnswerSurvey({ ...asUsers, rounds: () => this.sampler.rounds })
    this.inquiry = new DisagreementInquiry(asUsers)
    this.workload = new Workload({
      ...asUsers,
      isStopped: node => this.isStopped(node) || this.#isLearner.get(node) === true,
      generatorPlan: planGenerator(this.compiled, testnet),
      setFacts: workload => this.recorder.set({ workload }),
      lastRound: () => this.sampler.rounds.at(-1),
      heightOf: hash => this.recorder.observations.readAll().blocks.heights.get(hash),
    })
    this.recorder.listeners.add(this.workload.noteEvent)
    this.services = { clients: ofServices, recorder: this.recorder.forServices() }
    this.services.recorder.beforeProcessEnd = () => this.noteExits()
    this.shared = join(this)
  }

  /**
   * Replaces the experiment, also in the record. Faults that have begun keep their targets, which follow from seed
   * and name.
   */
  revise(experiment: Experiment): void {
    this.compiled = compile(experiment, this.testnet.nodes, this.record.starts)
    this.#setHealLimit(experiment)
  }

  /**
   * Raises the limit of the heal to what the clients need after the faults so far, if that depends on how long
   * those took.
   */
  noteFaultEnd(): void {
    if (this.experiment.heal.steps) this.#setHealLimit(this.experiment)
  }

  /**
   * Returns the longest time that any fault without a fixed duration has lasted so far. A reorg is such a fault: it
   * cuts the network until the branches are long enough.
   */
  get measuredCutMs(): number {
    const lengths = this.record.windows.flatMap(({ fault, injectedAt, liftedAt }) => {
      const isOpenEnded = this.compiled.some(each => each.fault.name === fault && hasOpenLength(each.fault))
      return isOpenEnded && injectedAt !== null && liftedAt !== null ? liftedAt - injectedAt : []
    })
    return Math.max(0, ...lengths)
  }

  #setHealLimit(experiment: Experiment): void {
    const withinMs = healLimitMs(experiment, this.testnet, this.measuredCutMs)
    this.experiment = { ...experiment, heal: { ...experiment.heal, withinMs } }
    this.recorder.set({ experiment: this.experiment })
  }

  /** Sets the block interval that was measured, also in the record. */
  setMeasuredInterval(blockIntervalMs: number, blockIntervalError: number): void {
    this.testnet = { ...this.testnet, blockIntervalMs, blockIntervalError }
    this.recorder.set({ testnet: this.testnet })
    this.revise(this.experiment)
    this.sampler.intervalMs = this.interval(SAMPLE_MS)
  }

  /** Gives a fault the targets that the record says were picked for it. */
  retarget(name: string): void {
    const index = this.compiled.findIndex(({ fault }) => fault.name === name)
    const faults = [this.compiledFault(name).fault]
    const [picked] = compile({ ...this.experiment, faults }, this.testnet.nodes, this.record.starts)
    this.compiled = this.compiled.with(index, required(picked, 'compiled fault', name))
  }

  /** Returns the fault with this name, with the targets that it has now. The experiment must have it. */
  compiledFault(name: string): CompiledFault {
    return required(
      this.compiled.find(({ fault }) => fault.name === name),
      'compiled fault',
      name,
    )
  }

  /** Extends the history by what is new in the record, and returns it. It is valid until the next `await`. */
  history(): RunHistory {
    return historyOf(this.record, undefined, this.recorder.observations)
  }

  get record(): Readonly<RunRecord> {
    return this.recorder.record
  }

  /** Returns a client of any node, also of an attacker or a twin, which are not among `clients`. */
  clientOf(node: string): NodeClient {
    const endpoint = this.target.nodes.find(({ name }) => name === node)?.endpoint
    if (!endpoint) throw new Error(`the address of ${node} is unknown`)
    return new NodeClient(endpoint)
  }

  async refresh(node: string, timeoutMs: number): Promise<void> {
    if (!this.isStopped(node)) await this.clients.get(node)?.refresh({ signal: this.signal, timeoutMs })
  }

  /**
   * Returns the clients of the nodes that have a complete pool. That leaves out light nodes, and those that are still
   * joining or have halted.
   */
  get fullClients(): ReadonlyMap<string, NodeClient> {
    const full = this.testnet.nodes.filter(
      ({ name, role }) => role !== 'light' && this.recorder.newcomers.takesPart(name) && !this.#isHalted(name),
    )
    return new Map(
      full.flatMap(({ name }) => {
        const client = this.clients.get(name)
        return client ? [[name, client]] : []
      }),
    )
  }

  findStart(fault: string | undefined): Readonly<FaultStart> | undefined {
    return this.record.starts?.find(start => start.fault === fault)
  }

  reportStart(fault: string, evidence: StartEvidence): void {
    this.recorder.start(fault, evidence)
  }

  /** Returns when the run entered the phase, or undefined if it has not. */
  enteredAt(phase: PhaseName): number | undefined {
    return this.record.phases.find(entry => entry.phase === phase)?.at
  }

  /** Records that the run is in this phase, and shows what it waits for there and until when. */
  enter(phase: PhaseName, message: string, until: number | null): void {
    if (this.enteredAt(phase) === undefined) this.recorder.phase(phase)
    this.#phase = phase
    this.waitUntil(until, message)
  }

  /** Changes the deadline that the screens show for the phase, and optionally what the phase waits for. */
  waitUntil(until: number | null, message = this.#phaseWait.message): void {
    this.#phaseWait = { message, until }
    this.#recordWait()
  }

  /** Shows this wait of a fault in place of that of the phase, until it is over. */
  async showWait<T>(message: string, until: number, wait: Promise<T>): Promise<T> {
    const entry = { message, until }
    this.#waits.add(entry)
    this.#recordWait()
    return await wait.finally(() => {
      this.#waits.delete(entry)
      this.#recordWait()
    })
  }

  /** Writes the wait that the screens should show now into the journal, if it has changed. */
  #recordWait(): void {
    const [wait = this.#phaseWait] = this.#waits
    const entry = { kind: 'wait', phase: this.#phase, ...wait } as const
    const text = JSON.stringify(entry)
    if (text !== this.#recordedWait) this.recorder.append(entry)
    this.#recordedWait = text
  }

  /**
   * Waits until the journal is stored outside this process. The runner calls this before an action that no lease ends.
   */
  async flush(): Promise<void> {
    await this.#journal?.flush?.()
  }

  /** Returns the wanted interval between rounds, or a longer one if the record could not hold the run otherwise. */
  interval(wanted: number): number {
    return Math.max(wanted, sampleIntervalMs(this.experiment, this.compiled, this.testnet))
  }

  /** Returns whether the node has halted for an upgrade, and has not gone on yet. */
  #isHalted(node: string): boolean {
    return this.halts.some(halt => halt.node === node && halt.to > this.now())
  }

  /**
   * Returns whether the node is not expected to answer: it is stopped by a fault, is not back after one, has halted for
   * an upgrade, or has not joined yet. `silent` has the nodes that did not answer in the last round.
   */
  isStopped(node: string, silent: ReadonlySet<string> = this.#silent): boolean {
    if (this.recorder.newcomers.isAwaited(node) || this.#isHalted(node)) return true
    return this.compiled.some(compiled => {
      const window = this.record.windows.find(({ fault }) => fault === compiled.fault.name)
      // A fault such as a failing disk leaves the process running, so it counts only while its target is silent.
      if (compiled.traits.impairs === 'work')
        return Boolean(window?.injectedAt) && compiled.targets.includes(node) && silent.has(node)
      if (!actsOnProcesses(compiled.traits)) return false
      const hit = window?.hits?.find(other => other.node === node)
      if (!hit) return false
      // A fault that replaces the build stays in force while the other build runs. The node is back as soon as a
      // process that started after the hit has answered.
      const isBack = compiled.traits.process === 'replace' && (this.#starts.get(node) ?? 0) >= hit.at
      return (hit.until === null && !isBack) || silent.has(node)
    })
  }

  note(text: string): void {
    this.recorder.note(text)
  }

  /** Returns whether a fault keeps the node's process dead, or has stopped it for the rest of the run. */
  isDown(node: string): boolean {
    return this.compiled.some(compiled => {
      const { name } = compiled.fault
      const hits = this.record.windows.find(({ fault }) => fault === name)?.hits ?? []
      const staysDown = stopsForGood(compiled) || keepsNodesDead(compiled.traits)
      return staysDown && hits.some(hit => hit.node === node && hit.until === null)
    })
  }

  /**
   * Returns the nodes that a fault keeps down until the end of the run, and those that have halted and got no upgrade.
   */
  stoppedForGood(): ReadonlySet<string> {
    const begun = this.compiled.filter(({ fault }) => this.record.windows.some(window => window.fault === fault.name))
    return new Set([...neverUpgraded(this), ...begun.filter(stopsForGood).flatMap(({ targets }) => targets)])
  }

  /**
   * Handles a new round of samples, of the nodes or of the services. A node that restarted or was silent may have lost
   * its link rules, and gets them again.
   */
  sampled({ digests, silent }: RunRound): void {
    for (const { name, validator, changes } of this.testnet.nodes) {
      const members = changes?.leave === 'member' ? digests.get(name)?.validators?.members : undefined
      if (members)
        this.#isLearner.set(
          name,
          members.every(({ key }) => key !== validator),
        )
    }
    let isNew = false
    for (const [node, { startedAt }] of digests) {
      const known = this.#starts.get(node)
      this.#starts.set(node, startedAt)
      const restarted = known !== undefined && known !== startedAt
      if (restarted) this.recorder.note(`${node} restarted`)
      if (restarted) this.#mayHaveEnded.add(node)
      isNew ||= known !== startedAt
      if (restarted || this.#silent.has(node)) for (const renew of this.renewals.values()) void renew(node)
    }
    if (isNew) this.noteImages()
    for (const node of [...silent, ...this.#silent]) this.#mayHaveEnded.add(node)
    if (this.#mayHaveEnded.size > 0 && this.now() - this.#exitsAt >= EXITS_MS) void this.pollExits(this.#mayHaveEnded)
    // A round has only the nodes or only the services, so the silent ones of the other kind stay in the set.
    this.#silent = new Set([...this.#silent.difference(digests), ...silent])
    this.halts = haltsOf(this.record, this.compiled)
  }

  /** Records the images that have run. */
  noteImages(): void {
    const images = mergeRanImages(this.target.images?.() ?? [])
    if (images.length > 0) this.recorder.set({ images })
  }

  /**
   * Records a copy of the images that have run so far, so that the judge can tell whether another release has other
   * images.
   */
  noteImagesBefore(): void {
    if (!this.testnet.releases) return
    this.noteImages()
    this.recorder.set({ imagesBefore: this.record.images })
  }

  /** Records the exits that are known, and then those that these nodes report. It never rejects. */
  async pollExits(nodes: Iterable<string> = this.processClients.keys()): Promise<void> {
    this.#mayHaveEnded = new Set()
    this.noteExits()
    await this.target.pollExits([...nodes])
    this.noteExits()
  }

  /**
   * Records the exits of processes and the interruptions. They count from the start of the steady-state phase, or in a
   * soak from the end of the previous round, until the end of the record.
   */
  noteExits(): void {
    this.#exitsAt = this.now()
    const since = this.record.previous?.endedAt ?? this.enteredAt('steady-state') ?? this.#exitsAt
    try {
      const until = this.enteredAt('done') ?? Infinity
      // Interruptions also count after `until`, because the user's last checks run then, and an interruption can
      // explain their failure.
      const interruptions = this.target.interruptions().filter(it => (it.to ?? Infinity) >= since)
      this.recorder.interruptions(interruptions.slice(0, MAX_NODE_ERRORS))
      const exits = this.target.exits().filter(({ at }) => at >= since && at <= until)
      for (const exit of exits) if (this.clients.has(exit.node)) this.recorder.exit(exit)
      for (const exit of exits) if (this.services.clients.has(exit.node)) this.services.recorder.exit(exit)
    } catch (error) {
      this.recorder.note(`the ends of processes could not be read: ${reasonOf(error)}`)
    }
  }
}
