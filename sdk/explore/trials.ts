// Runs a trial, which is one candidate of a search on a testnet of its own. It runs in the simulator, or through the
// library on this machine or in a cluster.

import type { Verdict } from '../../api/results/verdict.ts'
import { joinTestnets, testnetsIn } from '../../api/testnet/several-testnets.ts'
import type { Candidate, WrittenTestnet } from '../../chaos/explore/candidate.ts'
import type { TrialRun } from '../../chaos/explore/trial.ts'
import { testnetFor, withCoverage } from '../../chaos/faults/testnet-for.ts'
import { CANNOT_PASS } from '../../chaos/verdict/foresight.ts'
import { abridged } from '../../foundation/text/truncated.ts'
import type { RunRequest } from '../driver.ts'
import { UsageError } from '../errors.ts'
import { TrellisError } from '../library/error.ts'
import { HostProcess } from '../library/host-process.ts'
import type { HostCalls } from '../library/protocol.ts'
import { run, verdictWithoutRecord } from '../run.ts'
import { type Origins, withPaths, wordFrom } from '../run-folder/paths.ts'
import { simulatedDriver } from '../simulated/driver.ts'
import { simulatorScript } from '../simulated/simulator.ts'
import { BACKSTOP_TTL } from '../testnet-copies.ts'
import type { PlannedCandidate } from './check.ts'
import type { CommonSettings } from './settings.ts'

const STATE_EVERY_MS = 500
const MAX_REASON_CHARS = 1_000

type UntimedRun = Omit<TrialRun, 'tookMs'>

export type TrialState = ReturnType<HostCalls['trialState']>

type TrialTerms = Pick<RunRequest, 'endsBy'> & {
  /**
   * Whether the run measures the clients' code coverage. The runs that confirm and shrink a failure start faster
   * without it.
   */
  readonly hasCoverage?: boolean
  /** This is called regularly during a real run. */
  readonly onState?: (state: TrialState) => void
}

export interface Trials {
  /**
   * Runs one trial. A run that cannot begin or is lost is inconclusive. It rejects with the signal's reason, or if no
   * run can work.
   */
  run(planned: PlannedCandidate, signal: AbortSignal, terms: TrialTerms): Promise<UntimedRun>
  close(): void
}

export function simulatedTrials(): Trials {
  const driver = simulatedDriver(process.env)
  // This call throws now if the simulator is not available, so that the search does not begin.
  simulatorScript()
  return {
    async run({ candidate, documents }, signal) {
      try {
        const request = { ...documents, needsFolder: () => false }
        const { record, journal, verdict, readLogs } = await run(
          driver,
          request,
          { update: () => {}, line: () => {} },
          signal,
        )
        return { candidate, verdict, journal, ...(record && { record }), readLogs }
      } catch (error) {
        signal.throwIfAborted()
        return lostRun(candidate, error as Error, 'simulated')
      }
    },
    close: () => driver.close(),
  }
}

/** Returns an inconclusive result for a run that has ended with an error. */
function lostRun(candidate: Candidate, { message }: Error, fidelity: Verdict['fidelity']): UntimedRun {
  const reason = abridged(message, MAX_REASON_CHARS)
  return {
    candidate,
    verdict: verdictWithoutRecord(candidate.experiment, { result: 'inconclusive', reason, fidelity }),
  }
}

/** Returns a placeholder for a run that the search no longer needed. */
export const cancelledRun = (candidate: Candidate): TrialRun => ({
  ...lostRun(candidate, new Error('it was cancelled'), 'userspace'),
  tookMs: 0,
})

/** Gives each testnet a ttl unless it has one, so that the cluster deletes it even if the search dies. */
const withBackstop = (testnet: WrittenTestnet): WrittenTestnet =>
  joinTestnets(testnetsIn(testnet).map(each => ({ ...each, spec: { ttl: BACKSTOP_TTL, ...each.spec } })))

/**
 * Tells whether all other trials would be refused with this error too. Once any trial has got further, the cause lies
 * in this trial's values or in chance, and must not end the search.
 */
export function endsSearch(
  { code, message }: Pick<TrellisError, 'code' | 'message'>,
  { hasStarted, hasBeenSteady }: { readonly hasStarted: boolean; readonly hasBeenSteady: boolean },
): boolean {
  if (message.includes(CANNOT_PASS)) return !hasBeenSteady
  return !hasStarted && ['invalid-input', 'refused'].includes(code)
}

/**
 * Runs trials on real nodes. Each has its own host process, which removes the testnet even if this process is killed.
 */
export function realTrials(
  { cluster, from }: CommonSettings,
  origins: Origins,
  onWarning: (text: string) => void,
): Trials {
  const reached = { hasStarted: false, hasBeenSteady: false }
  return {
    async run({ candidate }, signal, { endsBy, hasCoverage, onState }) {
      // The paths stay relative, because in a container an absolute one names a file of the image.
      const { testnet: drawn, experiment } = cluster
        ? candidate
        : withPaths(candidate, origins, path => wordFrom('', path))
      const testnet = testnetFor(hasCoverage ? withCoverage(drawn) : drawn, [experiment])
      const host = new HostProcess(onWarning)
      let asking: NodeJS.Timeout | undefined
      try {
        const request = cluster
          ? { testnet: withBackstop(testnet), options: { cluster } }
          : { testnet, options: { from } }
        await host.call('start', request, signal)
        reached.hasStarted = true
        asking =
          onState && setInterval(() => host.call('trialState', null, signal).then(onState, () => {}), STATE_EVERY_MS)
        const { record, logs, ...evidence } = await host.call('trial', { experiment, endsBy }, signal)
        if (record?.steady) reached.hasBeenSteady = true
        return { candidate, ...evidence, ...(record && { record }), readLogs: async () => logs }
      } catch (error) {
        signal.throwIfAborted()
        if (!(error instanceof TrellisError)) throw error
        if (endsSearch(error, reached)) throw new UsageError(error.message, 'then start the search again', error.code)
        return lostRun(candidate, error, 'userspace')
      } finally {
        clearInterval(asking)
        await host.close().catch(() => {})
      }
    },
    close: () => {},
  }
}
