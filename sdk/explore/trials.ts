// Runs one candidate on a testnet of its own: in a simulator, or through the library on this machine or in a cluster.

import { seedOf } from '../../api/testnet.ts'
import type { Verdict } from '../../api/verdict.ts'
import type { Candidate } from '../../chaos/explore/candidate.ts'
import type { TrialRun } from '../../chaos/explore/trial.ts'
import { needsTrueTime } from '../../chaos/faults/table.ts'
import { NOT_FOLLOWING } from '../../chaos/runner/preflight.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { truncated } from '../../foundation/truncated.ts'
import { UsageError } from '../errors.ts'
import { TrellisError } from '../library/error.ts'
import { HostProcess } from '../library/host-process.ts'
import { SimulationCrashed, Simulator } from '../simulated/simulator.ts'
import { simulatorScript } from '../simulated/with-simulator.ts'
import type { PlannedCandidate } from './check.ts'
import { type Origins, withPaths } from './paths.ts'
import type { CommonSettings } from './settings.ts'

/** A simulation reports its progress five times a second. */
const SILENT_SECONDS = 120
const HUNG = 'the simulation hung: virtual time stood still, as it does when a node loops forever'
const LOG_LINES = 2_000
const MAX_LOGGED_NODES = 32
const MAX_REASON_CHARS = 1_000
/** Removes a testnet from a cluster if the machine of the search is lost. */
const BACKSTOP_TTL = '6h'

export interface Trials {
  /** A run that cannot begin or is lost is inconclusive. Rejects with the signal's reason, or when no run can work. */
  run(planned: PlannedCandidate, signal: AbortSignal, allowsTimeLapse: boolean): Promise<TrialRun>
  close(): void
}

const withoutRecord = (candidate: Candidate, fields: Pick<Verdict, 'result' | 'reason' | 'fidelity'>): TrialRun => ({
  candidate,
  verdict: {
    experiment: candidate.experiment.metadata.name,
    testnet: candidate.testnet.metadata.name,
    ...fields,
    reason: truncated(fields.reason, MAX_REASON_CHARS),
    targets: [],
    phases: [],
    findings: [],
  },
})

/** Simulators are used again, because a first run takes up to twice as long. */
export function simulatedTrials(): Trials {
  const script = simulatorScript()
  const idle: Simulator[] = []
  return {
    async run({ candidate, documents }, signal) {
      const simulator = idle.pop() ?? new Simulator(script)
      const silent = new AbortController()
      // In ticks, because a search that was suspended has not waited for its simulator.
      let ticks = 0
      const watchdog = setInterval(() => ++ticks >= SILENT_SECONDS && silent.abort(), 1_000)
      try {
        const job = { ...documents, seed: seedOf(documents.testnet) }
        const record = await simulator.run(job, AbortSignal.any([signal, silent.signal]), () => {
          ticks = 0
        })
        return { candidate, record, verdict: judge(record) }
      } catch (error) {
        signal.throwIfAborted()
        const { message } = error as Error
        const fidelity = 'simulated'
        if (silent.signal.aborted) return withoutRecord(candidate, { result: 'failed', reason: HUNG, fidelity })
        if (!(error instanceof SimulationCrashed && error.isDefect))
          return withoutRecord(candidate, { result: 'inconclusive', reason: message, fidelity })
        // Before the error it prints the last lines of the logs, which are JSON. The first may be cut.
        const lines = message.replace(/^.*?: /, '').split('\n')
        const reason = `the simulation crashed: ${lines.slice(lines.findLastIndex(line => line.endsWith('}')) + 1).join(' ')}`
        return { ...withoutRecord(candidate, { result: 'failed', reason, fidelity }), logs: { nodes: lines } }
      } finally {
        clearInterval(watchdog)
        idle.push(simulator)
      }
    },
    close: () => {
      for (const simulator of idle) simulator.stop()
    },
  }
}

/** Each run has its own host process, which removes the testnet even when this process is killed. */
export function realTrials({ cluster, from, timeLapse: factor }: CommonSettings, origins: Origins): Trials {
  let hasStarted = false
  return {
    async run({ candidate, faults }, signal, allowsTimeLapse) {
      const timeLapse = allowsTimeLapse && !faults.some(({ fault }) => needsTrueTime(fault.action)) ? factor : undefined
      const { testnet, experiment } = cluster ? candidate : withPaths(candidate, origins, path => path)
      const host = new HostProcess()
      try {
        const request = cluster
          ? { testnet: { ...testnet, spec: { ttl: BACKSTOP_TTL, ...testnet.spec } }, options: { cluster } }
          : { testnet, options: { from, timeLapse } }
        const { nodes } = await host.call('start', request, signal)
        hasStarted = true
        const { record, verdict } = await host.call('run', { experiment }, signal)
        const logged = verdict.result === 'failed' ? nodes.slice(0, MAX_LOGGED_NODES) : []
        const logs = logged.map(async ({ name }) => [
          name,
          await host.call('logs', { node: name, tail: LOG_LINES }, signal).catch(error => [String(error)]),
        ])
        return { candidate, record, verdict, logs: Object.fromEntries(await Promise.all(logs)) }
      } catch (error) {
        signal.throwIfAborted()
        if (!(error instanceof TrellisError)) throw error
        if (hasStarted ? error.message.startsWith(NOT_FOLLOWING) : ['invalid-input', 'refused'].includes(error.code))
          throw new UsageError(error.message, 'then start the search again', error.code)
        return withoutRecord(candidate, { result: 'inconclusive', reason: error.message, fidelity: 'userspace' })
      } finally {
        await host.close().catch(() => {})
      }
    },
    close: () => {},
  }
}
