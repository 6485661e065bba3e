// One simulated run from the start of its testnet to its record: the phases of chaos/runner in virtual time.

import { compile } from '../../chaos/compile.ts'
import type { CompiledFault } from '../../chaos/link-rules.ts'
import { type PhaseName, RUN_VERSION, type RunRecord } from '../../chaos/record.ts'
import { observeMs, settleMs } from '../../chaos/run-length.ts'
import { historyOf } from '../../chaos/verdict/history/history.ts'
import type { Chance } from '../../foundation/chance.ts'
import { Agenda } from './agenda.ts'
import { healthOf } from './health.ts'
import { Injector } from './injector.ts'
import { SimulatedNetwork } from './network.ts'
import { noise, removeOptionalFields, SPARSE_RECORD } from './noise.ts'
import { SimulatedProcesses } from './processes.ts'
import type { RoundHealth, Simulation, Story, TrueFinding } from './simulation.ts'
import { nodesOf } from './testnet.ts'
import { Watcher } from './watcher.ts'

const SAMPLE_MS = 500
const HEAL_SAMPLE_MS = 250
/** Between two looks at whether the network has settled, at least. */
const SETTLE_CHECK_MS = 1_000
const PATIENT_MS = 2_000
const IMPATIENT_MS = 800
const BASELINE_BLOCKS = 8
/** Longest run; the record ends then. */
const LONGEST_MS = 400_000

export class SimulatedRun implements Simulation {
  readonly agenda = new Agenda()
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
  readonly #injector: Injector
  #phase: PhaseName = 'preflight'
  #phaseAt = 0
  #settleCheckAt = 0

  constructor(story: Story, chance: Chance) {
    this.story = story
    this.chance = chance
    const { agenda } = this
    const { testnet, experiment } = story
    const { facts } = testnet
    this.record = {
      version: RUN_VERSION,
      experiment,
      testnet: facts,
      injector: 'userspace',
      canaryAccounts: 0,
      phases: [],
      steady: false,
      aborted: null,
      windows: [],
      samples: [],
      events: [],
      changes: [],
      gaps: [],
      history: [],
      usage: [],
      canaries: [],
      notes: [],
    }
    this.watcher = new Watcher(this.record, agenda, chance)
    const nodes = nodesOf(testnet, chance, agenda.now)
    const byName = new Map(nodes.map(node => [node.name, node]))
    this.network = new SimulatedNetwork({
      agenda,
      chance,
      nodes,
      pairs: testnet.pairs.map(([a, b]) => [byName.get(a)!, byName.get(b)!]),
      schedule: testnet.schedule ?? (facts.blocks === 'turns' || facts.blocks === 'slots' ? facts.blocks : 'lottery'),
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
    agenda.run(agenda.now + chance.between(4, 20) * blockIntervalMs)
    noise(this)
    this.#enter('preflight')
    agenda.after(chance.between(50, 400), () => {
      this.#enter('steady-state')
      this.#round()
    })
    agenda.run(agenda.now + LONGEST_MS, () => this.isOver)
    if (!this.isOver) this.#end()
    story.after?.(this)
    if (chance.is(0.05) && !story.keepsAllFields) {
      removeOptionalFields(record)
      this.findings.push({ says: 'obstacle', certainty: 'maybe', why: SPARSE_RECORD })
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
    const health = healthOf(network, this.healedAt)
    const height = Math.max(...network.nodes.map(({ ledger }) => ledger.head.height))
    const storedBlocks = Math.max(...network.nodes.map(({ ledger }) => ledger.blocks.size))
    const isHealing = this.#phase === 'heal' || this.#phase === 'observe'
    watcher.round(network, this.#phase === 'inject' ? IMPATIENT_MS : PATIENT_MS, complete => {
      this.rounds.push({ at: begun, height, storedBlocks, complete, ...health })
      this.#step()
      if (this.isOver) return
      const intervalMs = isHealing ? HEAL_SAMPLE_MS : SAMPLE_MS
      agenda.after(intervalMs - (agenda.now - begun), () => this.#round())
    })
  }

  /** What the runner decides after a round. */
  #step(): void {
    const { agenda, record, network } = this
    const { steadyState, heal } = record.experiment
    const { blockIntervalMs } = record.testnet
    const since = agenda.now - this.#phaseAt
    switch (this.#phase) {
      case 'steady-state': {
        const isFinalizing = network.nodes.every(
          ({ ledger: { head, finalized, rules } }) =>
            finalized.height > 0 && head.height - finalized.height <= 4 * rules.interval,
        )
        if (
          since >= BASELINE_BLOCKS * blockIntervalMs &&
          (isFinalizing || !steadyState.finalizing) &&
          this.#isStable(steadyState.samples)
        ) {
          record.steady = true
          this.#inject()
        } else if (since >= steadyState.withinMs) this.#end()
        return
      }
      case 'heal': {
        if (record.experiment.expect === 'apart') {
          const deadline = this.healedAt + heal.withinMs
          if (agenda.now < deadline) return
          if (agenda.now >= deadline + settleMs(record.experiment, record.testnet) || this.#isSettled()) this.#end()
          return
        }
        const wasRefused = record.windows.some(({ failures }) => failures.length > 0)
        if (this.#isStable(heal.samples, this.healedAt)) wasRefused ? this.#end() : this.#enter('observe')
        else if (agenda.now >= this.healedAt + heal.withinMs + (heal.samples + 2) * HEAL_SAMPLE_MS) this.#end()
        return
      }
      case 'observe': {
        const latest = this.#phaseAt + settleMs(record.experiment, record.testnet)
        if (since < observeMs(record.experiment, record.testnet)) return
        const isIncluded = record.canaries.every(({ fate }) => fate === 'included')
        if (agenda.now >= Math.max(this.healedAt + heal.withinMs, latest) || (isIncluded && this.#isSettled())) {
          this.watcher.readHistory(network)
          this.#end()
        }
      }
    }
  }

  #inject(): void {
    this.#enter('inject')
    let left = this.compiled.length
    for (const compiled of this.compiled)
      this.agenda.after(compiled.fault.atMs, () =>
        this.#injector.begin(compiled, () => {
          if (--left > 0) return
          this.healedAt = this.agenda.now
          this.#enter('heal')
        }),
      )
  }

  #isSettled(): boolean {
    if (this.agenda.now < this.#settleCheckAt) return false
    this.#settleCheckAt = this.agenda.now + Math.max(SETTLE_CHECK_MS, this.record.testnet.blockIntervalMs)
    return isSettled(historyOf(this.record))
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
