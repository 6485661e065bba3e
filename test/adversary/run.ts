// One simulated run from the start of its testnet to its record: the phases of chaos/runner in virtual time.

import { compile } from '../../chaos/faults/compile.ts'
import { historyOf } from '../../chaos/faults/history-of.ts'
import { healOf } from '../../chaos/history/heal.ts'
import { recordFormat } from '../../chaos/journal/formats.ts'
import type { PhaseName, RunRecord } from '../../chaos/journal/record.ts'
import type { CompiledFault } from '../../chaos/model/network/link-rules.ts'
import { baselineBlocks, observeMs, settleMs } from '../../chaos/model/run-length.ts'
import { openFindings } from '../../chaos/verdict/judge.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import { Agenda } from './agenda.ts'
import { healthOf } from './health.ts'
import { Injector } from './injector.ts'
import { Machine } from './machine.ts'
import { SimulatedNetwork } from './network.ts'
import { noise, removeOptionalFields } from './noise.ts'
import { SimulatedProcesses } from './processes.ts'
import type { RoundHealth, Simulation, Story, TrueFinding } from './simulation.ts'
import { nodesOf } from './testnet.ts'
import { Watcher } from './watcher.ts'

const SAMPLE_MS = 500
/**
 * The real runner samples a small testnet at this interval after the faults. Rounds cost time, so only some simulated
 * runs do the same.
 */
const HEAL_SAMPLE_MS = 250
const DENSE_RUNS = 0.1
/**
 * The real runner asks the judge at this interval whether the run may end. That takes most of the time of a seed, so
 * only some simulated runs do the same.
 */
const LOOK_MS = 500
const EAGER_RUNS = 0.005
/** The other runs wait between two questions for this multiple of the time since the faults. */
const LOOK_BACKOFF = 1
const PATIENT_MS = 2_000
const IMPATIENT_MS = 800
/** Where nothing is promised, the steady state waits for so many intervals for a block of each validator. */
const PRODUCER_BLOCKS = 32
/** Longest run; the record ends then. */
const LONGEST_MS = 400_000

export class SimulatedRun implements Simulation {
  readonly agenda = new Agenda()
  readonly machine = new Machine(this.agenda)
  readonly chance: Chance
  readonly story: Story
  readonly record: RunRecord
  readonly network: SimulatedNetwork
  readonly watcher: Watcher
  readonly processes: SimulatedProcesses
  readonly compiled: readonly CompiledFault[]
  readonly rounds: RoundHealth[] = []
  readonly findings: TrueFinding[] = []
  disturbedAt = Number.NEGATIVE_INFINITY
  healedAt = Number.POSITIVE_INFINITY
  hadTimeLeft = false
  readonly #isEager: boolean
  readonly #isDense: boolean
  readonly #injector: Injector
  #phase: PhaseName = 'preflight'
  #phaseAt = 0
  #lookAt = Number.POSITIVE_INFINITY

  constructor(story: Story, chance: Chance) {
    this.story = story
    this.chance = chance
    this.#isEager = chance.is(EAGER_RUNS)
    this.#isDense = this.#isEager || chance.is(DENSE_RUNS)
    const { agenda, machine } = this
    const { testnet, experiment } = story
    const { facts } = testnet
    this.record = {
      version: recordFormat.version,
      experiment,
      testnet: facts,
      injector: 'userspace',
      workload: { rate: 0, queries: [], skipped: 0, unchecked: 0, lookups: { due: 0, made: 0 } },
      phases: [],
      steady: false,
      aborted: null,
      windows: [],
      samples: [],
      events: [],
      gaps: [],
      history: [],
      usage: [],
      notes: [],
    }
    this.watcher = new Watcher({ record: this.record, agenda, chance, machine, testnet })
    const nodes = nodesOf(testnet, chance, agenda.now)
    const byName = new Map(nodes.map(node => [node.name, node]))
    this.network = new SimulatedNetwork({
      agenda,
      chance,
      machine,
      testnet,
      nodes,
      pairs: testnet.pairs.map(([a, b]) => [byName.get(a)!, byName.get(b)!]),
      schedule:
        testnet.schedule ?? (facts.blocks === 'unknown' || facts.blocks === 'duties' ? 'lottery' : facts.blocks),
      blockIntervalMs: facts.blockIntervalMs,
      latencyMs: chance.is(0.8) ? 40 : 150,
      keepsOneWay: chance.is(0.5),
      report: (node, event) => this.watcher.reported(node, event),
    })
    this.processes = new SimulatedProcesses(this.network, this.watcher, agenda, chance, testnet.inPods)
    this.compiled = compile(experiment, facts.nodes)
    const { network, processes, watcher, record } = this
    const { misfire } = story
    this.#injector = new Injector({ agenda, chance, network, processes, watcher, record, misfire })
  }

  get isOver(): boolean {
    return this.#phase === 'done'
  }

  /** Runs the simulation to its end. */
  play(): this {
    const { agenda, story, chance, record } = this
    const { blockIntervalMs } = record.testnet
    agenda.run(agenda.now + chance.between(4, 12) * blockIntervalMs)
    const isSparse = chance.is(0.05) && !story.keepsAllFields
    this.watcher.seesExits = !isSparse
    noise(this)
    this.#enter('preflight')
    agenda.after(chance.between(50, 400), () => {
      this.#enter('steady-state')
      this.#round()
    })
    agenda.run(agenda.now + LONGEST_MS, () => this.isOver)
    if (!this.isOver) this.#end()
    story.after?.(this)
    if (isSparse && this.machine.spells.length === 0) {
      removeOptionalFields(record)
      this.findings.push({ says: 'obstacle', certainty: 'maybe', why: 'a record without its optional fields' })
    }
    return this
  }

  readonly enteredAt = (phase: PhaseName): number =>
    this.record.phases.find(entered => entered.phase === phase)?.at ?? Number.POSITIVE_INFINITY

  /** Ends the run early; lifts the faults in force at once. */
  abort(): void {
    for (const window of this.record.windows)
      if (window.injectedAt !== null && window.endedAt === null) {
        window.liftedAt ??= this.watcher.now
        window.endedAt = this.watcher.now
      }
    this.#end()
  }

  #end(): void {
    if (this.isOver) return
    this.watcher.end(this.network)
    this.#enter('done')
  }

  #enter(phase: PhaseName): void {
    this.#phase = phase
    this.#phaseAt = this.agenda.now
    this.record.phases.push({ phase, at: this.watcher.now })
    this.story.acts?.[phase]?.(this)
  }

  #round(): void {
    const { agenda, network, watcher } = this
    const begun = agenda.now
    const backAt = this.machine.absences.at(-1)?.to ?? 0
    if (begun < backAt) {
      agenda.after(backAt - begun + 1, () => this.#round())
      return
    }
    const health = healthOf(network, this.healedAt)
    const height = Math.max(...network.nodes.map(({ ledger }) => ledger.head.height))
    const storedBlocks = Math.max(...network.nodes.map(({ ledger }) => ledger.blocks.size))
    const isHealing = this.#phase === 'heal' || this.#phase === 'observe'
    watcher.round(network, this.#phase === 'inject' ? IMPATIENT_MS : PATIENT_MS, complete => {
      this.rounds.push({ at: begun, height, storedBlocks, complete, ...health })
      this.#step()
      if (this.isOver) return
      const intervalMs = isHealing && this.#isDense ? HEAL_SAMPLE_MS : SAMPLE_MS
      agenda.after(intervalMs - (agenda.now - begun), () => this.#round())
    })
  }

  /** What the runner decides after a round. */
  #step(): void {
    const { agenda, record } = this
    const { experiment, testnet } = record
    if (this.#phase === 'steady-state') {
      if (this.#isSteady()) this.#inject()
      else if (agenda.now - this.#phaseAt >= experiment.steadyState.withinMs) this.#end()
      return
    }
    if (this.#phase === 'inject') return
    if (
      this.#phase === 'heal' &&
      experiment.expect !== 'apart' &&
      this.#isStable(experiment.heal.samples, this.healedAt)
    ) {
      this.#enter('observe')
      // Even a healthy run cannot end sooner than this.
      if (!this.#isEager) this.#lookAt = agenda.now + observeMs(experiment, testnet)
    }
    if (agenda.now >= this.#lookAt) this.#look()
  }

  /** Follows chaos/runner/phases/steady-state.ts. */
  #isSteady(): boolean {
    const { agenda, record, network } = this
    const { experiment, testnet } = record
    const { finalizing, samples, withinMs } = experiment.steadyState
    const since = agenda.now - this.#phaseAt
    const isFinalizing = network.nodes.every(
      ({ ledger: { head, finalized, rules } }) =>
        finalized.height > 0 && head.height - finalized.height <= 4 * rules.interval,
    )
    const awaitsProducers =
      testnet.blocks === 'unknown' &&
      since < Math.min(withinMs / 2, PRODUCER_BLOCKS * testnet.blockIntervalMs) &&
      this.story.testnet.client?.names !== 'none' &&
      network.nodes.some(
        ({ weight, index }) => weight > 0 && network.blocks.every(({ producer }) => producer !== index),
      )
    return (
      since >= baselineBlocks(testnet) * testnet.blockIntervalMs &&
      (isFinalizing || !finalizing) &&
      !awaitsProducers &&
      this.#isStable(samples)
    )
  }

  /** Follows one pass of the loop in chaos/runner/phases/recovery.ts. */
  #look(): void {
    const { record, watcher, network } = this
    const { now } = this.agenda
    const { experiment, testnet } = record
    const history = historyOf(record)
    const heal = experiment.expect === 'apart' ? undefined : healOf(history)
    if (heal && this.#phase === 'heal') this.#enter('observe')
    const since = Math.max(Math.min(history.deadline, heal?.last.at ?? Infinity), this.healedAt)
    const latest = Math.max(history.deadline, since + settleMs(experiment, testnet))
    this.hadTimeLeft = history.faults !== null && now < latest
    if (this.hadTimeLeft && openFindings(history).some(id => id !== 'history')) {
      const waitMs = this.#isEager ? LOOK_MS : LOOK_BACKOFF * (now - this.healedAt)
      this.#lookAt = Math.min(latest, now + waitMs)
      return
    }
    if (heal) record.history = watcher.readHistory(network)
    this.#end()
  }

  #inject(): void {
    const { record, network, watcher } = this
    record.steady = true
    const [before] = watcher.readHistory(network)
    if (before) record.historyBefore = before
    this.#enter('inject')
    let left = this.compiled.length
    for (const compiled of this.compiled)
      this.agenda.after(compiled.fault.atMs, () =>
        this.#injector.begin(compiled, () => {
          if (--left > 0 || this.isOver) return
          this.healedAt = this.agenda.now
          const looksSoon = this.#isEager || record.exits !== undefined
          this.#lookAt = this.healedAt + (looksSoon ? 0 : record.experiment.heal.withinMs + LOOK_MS)
          this.#enter('heal')
        }),
      )
  }

  /** True when all nodes had one growing chain in the last rounds. */
  #isStable(count: number, since = 0): boolean {
    const last = this.rounds.slice(-count)
    return (
      last.length === count &&
      last[0]!.at >= since &&
      last.every(({ complete, silent, apart }) => complete && silent.length + apart.length === 0) &&
      last.at(-1)!.height > last[0]!.height
    )
  }
}
