// Runs a scripted experiment, whose faults the user's code injects one by one. It checks each fault like one in a file
// and passes it to the runner. At the end it writes the faults down as an experiment that repeats the run. A *step* is
// a fault that only runs a command of the user beside the nodes.

import { z } from 'zod'
import { MAX_FAULTS } from '../../api/cluster/status.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { obstacleText } from '../../chaos/experiment/obstacles.ts'
import type { FaultSpec } from '../../chaos/experiment/schema.ts'
import { nameOfKind } from '../../chaos/explore/candidate.ts'
import { typesIn, writtenTraits } from '../../chaos/faults/table.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { limitListSchema, limitsFor } from '../../chaos/model/limits.ts'
import { asDuration } from '../../chaos/runner/phases/script.ts'
import { required } from '../../foundation/required.ts'
import { experimentParts } from '../../testnet/experiments/experiment-parts.ts'
import { plannedFacts } from '../../testnet/experiments/facts.ts'
import { targetsOf } from '../cluster/experiments/progress.ts'
import type { ExperimentFile } from '../documents.ts'
import type { RunRequest } from '../driver.ts'
import { UsageError } from '../errors.ts'
import { planRuns } from '../experiment-plan.ts'
import type { HostCalls, ScriptSettings } from '../library/protocol.ts'
import { withPrograms } from '../local/programs.ts'
import type { RunResult } from '../run.ts'
import { Script } from '../script.ts'
import { checkArguments, readSingleRun, withinSchema } from './inputs.ts'

/**
 * The other settings are checked as part of the experiment. The limits are checked here, because the experiment lacks
 * those that refer to faults which the script has not injected yet.
 */
const ownSettings = z.object({ within: withinSchema.default('10m'), limits: limitListSchema })

/** A fault as the user wrote it, with a name. */
type WrittenFault = Partial<FaultSpec> & { readonly name: string }

export type SingleRun = ReturnType<typeof readSingleRun> &
  Pick<RunRequest, 'script' | 'repeatedBy' | 'needsFolder' | 'isTrial' | 'endsTestnet' | 'endsBy' | 'onProgress'>

interface ScriptExecutor {
  readonly testnet: Testnet
  /** Whether programs that faults name are files of this machine. */
  readonly isLocal: boolean
  /** Runs the experiment. It resolves only with a result that has a record. */
  run(request: SingleRun, signal: AbortSignal): Promise<RunResult>
}

export class ScriptedRun {
  readonly #executor: ScriptExecutor
  readonly #settings: ScriptSettings
  readonly #written: WrittenFault[] = []
  readonly #cancelled = new AbortController()
  /** The first fault starts the run and sets this. */
  #started: { readonly script: Script; readonly result: Promise<RunResult> } | undefined

  constructor(executor: ScriptExecutor, settings: ScriptSettings) {
    this.#executor = executor
    this.#settings = settings
  }

  /** Injects a fault, and waits until it is in force. A fault that breaks a rule is refused, and the run goes on. */
  async inject(fault: Partial<FaultSpec>, signal: AbortSignal): Promise<ReturnType<HostCalls['inject']>> {
    const { testnet, isLocal } = this.#executor
    const { within } = checkArguments('experiment', ownSettings, this.#settings)
    const written = { ...fault, name: fault.name ?? this.#freeName(fault) }
    assertUntimed(written)
    const { name } = written
    const { file, experiment } = this.#experimentWith([
      ...this.#written.map((each, index) => ({
        ...each,
        ...placeholderTimes(index, this.#run.script.isOver(each.name)),
      })),
      { ...placeholderTimes(this.#written.length, false), ...written },
    ])
    const runs = planRuns(experiment.parsed, { testnet, world: isLocal ? 'local' : 'cluster' }, Date.now())
    const checked = required(runs[0], 'the planned run').experiment
    const obstacle = runs[0]?.plan.warnings.find(({ fatal, fault }) => fatal && fault === name)
    if (obstacle) throw new UsageError(obstacleText(obstacle), 'correct the fault')
    const { spec } = isLocal ? withPrograms(checked, testnet, file, process.env) : checked
    const step = { ...required(spec.faults.at(-1), 'the injected fault'), at: undefined, duration: written.duration }
    if (this.#started) this.#started.script.add(step, spec.limits)
    else {
      const script = new Script(step, spec.limits)
      // The run is planned as if its first fault lasted for the whole script. If that is a step, which runs a command,
      // a pause takes its place.
      const plan = this.#experimentWith([
        writtenTraits(written).commands === 'beside-nodes'
          ? { name, duration: within, pause: { stagger: '0s' } }
          : { ...written, duration: within },
      ])
      const repeatedBy = (record: RunRecord) =>
        this.#experimentWith(withRecordedTimes(this.#written, record)).experiment.parsed.value
      this.#started = { script, result: this.#executor.run({ ...plan, script, repeatedBy }, this.#cancelled.signal) }
    }
    this.#written.push(written)
    const ended = await this.#reached(name, 'in force', signal)
    if (ended) {
      const { steady } = recordOf(ended)
      throw new UsageError(
        `${name} was not injected, because the run has ended: ${ended.verdict.reason}`,
        steady ? 'correct that and run it again' : 'read the logs of the nodes, or raise `steadyState.within`',
        steady ? 'interrupted' : 'not-ready',
      )
    }
    const parts = experimentParts(checked, testnet)
    const hit = required(
      parts.find(({ ownFaults }) => ownFaults.some(own => own.name === name)),
      'the testnet of fault',
      name,
    )
    const { nodes } = plannedFacts(hit.testnet)
    const choices = [{ name, picked: this.#started.script.picked.get(name) }]
    const targets = targetsOf(hit.experiment, spec.seed ?? checked.metadata.name, nodes, choices)
    return { name, ...required(targets.get(name), 'the targets of fault', name) }
  }

  /** Lifts a fault, and waits until it is gone or the run has ended. */
  async lift(name: string, signal: AbortSignal): Promise<void> {
    this.#started?.script.lift(name)
    await this.#reached(name, 'over', signal)
  }

  /**
   * Ends the script. Returns the run's result and the experiment that repeats it, or undefined if there was no fault.
   */
  async finish(signal: AbortSignal): Promise<{ result: RunResult; experiment: ExperimentFile } | undefined> {
    if (!this.#started) return undefined
    this.#started.script.complete()
    signal.addEventListener('abort', () => this.#cancelled.abort(signal.reason))
    const result = await this.#started.result
    // The judge has ignored any limit on a fault that the script never injected. So if the run has passed, the
    // experiment is parsed with all limits, which throws if there is such a limit.
    const isWhole = result.verdict.result === 'passed'
    const { experiment } = this.#experimentWith(withRecordedTimes(this.#written, recordOf(result)), isWhole)
    return { result, experiment }
  }

  /** Lifts all faults, and resolves when the run has ended. */
  async cancel(): Promise<void> {
    this.#cancelled.abort(new Error('the script was ended'))
    await this.#started?.result.catch(() => {})
  }

  /** Returns the run that the first fault has started. */
  get #run() {
    return required(this.#started, 'the run of the script')
  }

  /** Waits until the fault reaches the stage. If the run ends first, it returns the run's result. */
  async #reached(name: string, stage: 'in force' | 'over', signal: AbortSignal): Promise<RunResult | undefined> {
    const { script, result } = this.#run
    return await Promise.race([result, script.reached(name, stage, signal).then(() => undefined)])
  }

  /**
   * Returns the experiment with these faults. Unless `isWhole` is set, it leaves out the limits on faults that are
   * still to come.
   */
  #experimentWith(faults: readonly WrittenFault[], isWhole = false): ReturnType<typeof readSingleRun> {
    const { name = 'script', within: _within, ...spec } = this.#settings
    if (spec.limits && !isWhole) spec.limits = limitsFor(spec.limits, faults)
    // A step ends with its command.
    const timed = faults.map(({ duration, ...fault }) =>
      writtenTraits(fault).commands === 'beside-nodes' ? fault : { ...fault, duration },
    )
    return readSingleRun({ metadata: { name }, spec: { ...spec, faults: timed } }, this.#executor.testnet.metadata.name)
  }

  /**
   * Returns an unused name for a fault: `partition`, then `partition-2`, and so on. A name has no capitals, so
   * `powerLoss` gives `power-loss`.
   */
  #freeName(fault: Partial<FaultSpec>): string {
    const kind = nameOfKind(typesIn(fault)[0]?.kind ?? 'fault')
    for (let number = 1; ; number++) {
      const name = number === 1 ? kind : `${kind}-${number}`
      if (!this.#written.some(other => other.name === name)) return name
    }
  }
}

const recordOf = ({ record }: RunResult): RunRecord => required(record, 'the record of the script')

/**
 * Returns made-up times with which a script's faults are checked for conflicts. Faults that are over follow each other,
 * and each active fault lies within the active ones before it.
 */
const placeholderTimes = (index: number, isOver: boolean): Pick<FaultSpec, 'at' | 'duration'> =>
  isOver
    ? { at: `${index}m`, duration: '1s' }
    : { at: `${MAX_FAULTS + index}m`, duration: `${2 * (MAX_FAULTS - index) + 1}m` }

/** Refuses a fault whose timing a script cannot control, such as one with `at`, or one that never ends. */
function assertUntimed({ name, stage, at, when, repeat, duration, ...action }: WrittenFault): void {
  const refuse = (message: string, fix: string): never => {
    throw new UsageError(`fault ${name} ${message}`, fix, 'invalid-input')
  }
  if (at !== undefined || when !== undefined)
    refuse('has `at` or `when`, but begins when it is injected', 'wait in the script, for example with `net.until`')
  if (stage !== undefined) refuse('has `stage`, but begins when it is injected', 'wait in the script')
  if (repeat !== undefined) refuse('has `repeat`, but is injected once', 'inject it in a loop')
  const traits = writtenTraits(action)
  if (traits.commands === 'beside-nodes' && duration !== undefined)
    refuse('has `duration`, but ends with its command', 'set `run.timeout`')
  if (traits.ends === 'never' || traits.advancesTime)
    refuse('stays in force after the run, but a script lifts all its faults', 'run it as an experiment of its own')
  // These faults undo themselves, so waiting until the script lifts them would hide a slow recovery.
  if (traits.ends === 'by-itself' && duration === undefined)
    refuse('is over as soon as the node is back, and cannot be held', 'add a `duration`, after which the heal begins')
  if (traits.staggerMs && duration === undefined)
    refuse('has `stagger`, and cannot be lifted early', 'add a `duration`')
}

/** Gives each fault that the runner began its recorded duration, and its start relative to the first fault. */
function withRecordedTimes(written: readonly WrittenFault[], { experiment }: RunRecord): WrittenFault[] {
  const firstMs = required(experiment.faults[0], 'the first fault').atMs
  return experiment.faults.map(({ name, atMs, durationMs }) => {
    const {
      name: _name,
      duration: _duration,
      ...action
    } = required(
      written.find(each => each.name === name),
      'the written fault',
      name,
    )
    return {
      name,
      ...(atMs > firstMs && { at: asDuration(atMs - firstMs) }),
      // A fault without a recorded duration is written with the duration 0.
      duration: asDuration(durationMs ?? 0),
      ...action,
    }
  })
}
