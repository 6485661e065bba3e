// Runs one candidate on a testnet of its own: in a simulator, or through the library on this machine or in a cluster.

import type { Verdict } from '../../api/verdict.ts'
import type { Candidate } from '../../chaos/explore/candidate.ts'
import type { TrialRun } from '../../chaos/explore/trial.ts'
import { NOT_FOLLOWING } from '../../chaos/runner/preflight.ts'
import { truncated } from '../../foundation/truncated.ts'
import { UsageError } from '../errors.ts'
import { TrellisError } from '../library/error.ts'
import { HostProcess } from '../library/host-process.ts'
import { run, verdictWithoutRecord } from '../run.ts'
import { simulatedDriver } from '../simulated/driver.ts'
import { simulatorScript } from '../simulated/simulator.ts'
import type { PlannedCandidate } from './check.ts'
import { type Origins, withPaths } from './paths.ts'
import type { CommonSettings } from './settings.ts'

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

export function simulatedTrials(): Trials {
  const driver = simulatedDriver(process.env)
  // It throws now if no run can work.
  simulatorScript()
  return {
    async run({ candidate, documents }, signal) {
      try {
        const { record, verdict, crashLog } = await run(driver, documents, { update: () => {}, line: () => {} }, signal)
        return { candidate, verdict, ...(record && { record }), ...(crashLog?.length && { logs: { nodes: crashLog } }) }
      } catch (error) {
        signal.throwIfAborted()
        return lostRun(candidate, error as Error, 'simulated')
      }
    },
    close: () => driver.close(),
  }
}

function lostRun(candidate: Candidate, { message }: Error, fidelity: Verdict['fidelity']): TrialRun {
  const reason = truncated(message, MAX_REASON_CHARS)
  return {
    candidate,
    verdict: verdictWithoutRecord(candidate.experiment, { result: 'inconclusive', reason, fidelity }),
  }
}

/** Each run has its own host process, which removes the testnet even when this process is killed. */
export function realTrials({ cluster, from, timeLapse: factor }: CommonSettings, origins: Origins): Trials {
  let hasStarted = false
  return {
    async run({ candidate, faults }, signal, allowsTimeLapse) {
      const timeLapse = allowsTimeLapse && !faults.some(({ traits }) => traits.needsTrueTime) ? factor : undefined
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
        return { candidate, verdict, ...(record && { record }), logs: Object.fromEntries(await Promise.all(logs)) }
      } catch (error) {
        signal.throwIfAborted()
        if (!(error instanceof TrellisError)) throw error
        if (hasStarted ? error.message.startsWith(NOT_FOLLOWING) : ['invalid-input', 'refused'].includes(error.code))
          throw new UsageError(error.message, 'then start the search again', error.code)
        return lostRun(candidate, error, 'userspace')
      } finally {
        await host.close().catch(() => {})
      }
    },
    close: () => {},
  }
}
