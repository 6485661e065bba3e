// The driver for testnets in virtual time. Each run starts its testnet anew, so the same seed gives the same run.

import { isAttached } from '../../api/testnet/attached.ts'
import { protocolOf, seedOf, type Testnet } from '../../api/testnet/testnet.ts'
import { PreflightFailed } from '../../chaos/runner/phases/preflight.ts'
import { fileDigest } from '../../foundation/programs/file-digest.ts'
import { required } from '../../foundation/required.ts'
import { truncated } from '../../foundation/text/truncated.ts'
import { assertAlone, assertNoNamespace } from '../documents.ts'
import type { RunDriver } from '../driver.ts'
import { UsageError } from '../errors.ts'
import { assertNotAborted, planRuns } from '../experiment-plan.ts'
import { verdictWithoutRecord } from '../run.ts'
import { rootOfRunFolders } from '../run-folder/store.ts'
import { findSimulatedTestnet } from './find-testnet.ts'
import { receiveJournal } from './journal.ts'
import { simulateLogs } from './logs.ts'
import { SimulationEnded, Simulator, simulatorScript } from './simulator.ts'

const MAX_REASON_CHARS = 1_000

export function simulatedDriver(env: NodeJS.ProcessEnv): RunDriver {
  /** Simulators are reused, because the first run of one takes up to twice as long. */
  const idle: Simulator[] = []
  let script: string | undefined
  const withSimulator = <T>(use: (simulator: Simulator) => Promise<T>): Promise<T> => {
    const simulator = idle.pop() ?? new Simulator(simulatorScript())
    return use(simulator).finally(() => idle.push(simulator))
  }
  return {
    runsFolder: rootOfRunFolders(env),
    up: async ({ testnet }) => {
      assertAlone(testnet, 'the simulator')
      assertSimulated(testnet)
      return { ready: async () => undefined, stop: async () => {} }
    },
    plan: async ({ document, file, on }) => {
      assertNotAborted(document.value)
      if (document.value.spec.soak) throw new UsageError('a soak test cannot be simulated', 'leave out --simulated')
      const testnet = typeof on === 'string' ? findSimulatedTestnet(on, file, env) : on
      assertNoNamespace(document.value, testnet)
      assertSimulated(testnet)
      return planRuns(document, { testnet, world: 'simulated' }, Date.now())
    },
    record: async (request, _progress, signal) => {
      const { testnet, experiment, seed = seedOf(testnet) } = request
      script ??= simulatorScript()
      const job = { testnet, experiment, seed, program: { image: script, digest: await fileDigest(script) } }
      const { onText, finish } = receiveJournal(request)
      try {
        await withSimulator(simulator => simulator.run(job, signal, onText))
        const { record, journal } = required(finish(), 'the journal of the simulation')
        return { record, journal, logs: () => withSimulator(simulator => simulateLogs(simulator, job, record)) }
      } catch (error) {
        signal.throwIfAborted()
        if (error instanceof PreflightFailed) {
          const refusal = new UsageError(error.message, 'correct the experiment, or run it without --simulated')
          throw Object.assign(refusal, { cause: error })
        }
        if (!(error instanceof SimulationEnded)) throw error
        const reason = truncated(error.message, MAX_REASON_CHARS)
        const { record, journal } = finish() ?? {}
        // The partial record is judged, so that a failure which it already proves counts. But no entry shows a crash of
        // a node, so that gets its own verdict.
        if (record && !error.isDefect) return { record: { ...record, aborted: reason }, journal }
        const result = error.isDefect ? 'failed' : 'inconclusive'
        const cause = error.isDefect ? ({ finding: 'crash', kind: 'proof' } as const) : undefined
        const reported = verdictWithoutRecord(experiment, { result, reason, cause, fidelity: 'simulated' })
        // A simulation that hung has no last lines, and would hang again.
        const logs = async () => (error.log.length > 0 ? await withSimulator(again => simulateLogs(again, job)) : [])
        return { reported, journal, whyNoRecord: 'the simulation did not reach its end', logs }
      }
    },
    close: () => {
      for (const simulator of idle) simulator.stop()
    },
  }
}

/** Throws a UsageError if the testnet uses anything that the simulator cannot run. */
export function assertSimulated({ metadata, spec }: Testnet): void {
  const fail = (what: string): never => {
    throw new UsageError(`${metadata.name} ${what}, which cannot be simulated`, 'leave out --simulated')
  }
  if (spec.compose) fail('runs a Compose project')
  if (isAttached(spec)) fail('lists nodes that already run')
  if (spec.groups.some(({ image }) => image)) fail('gives a group an image of its own')
  if (spec.services?.length) fail('has services')
  if (spec.chain.execution) fail(`runs ${spec.chain.execution}`)
  if (protocolOf(spec) !== 'trellis') fail(`runs clients of the protocol \`${protocolOf(spec)}\``)
}
