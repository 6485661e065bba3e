// Shrinks an experiment that the user knows to fail. This is a search that draws only that experiment.

import { dirname } from 'node:path'
import type { SearchReport } from '../../api/results/search.ts'
import { joinTestnets, testnetsIn } from '../../api/testnet/several-testnets.ts'
import { seedOf } from '../../api/testnet/testnet.ts'
import { milliseconds } from '../../api/values/units.ts'
import { seedOfTargets } from '../../chaos/experiment/resolve.ts'
import { type CandidateCheck, type WrittenExperiment, withSeed } from '../../chaos/explore/candidate.ts'
import { testnetFor } from '../../chaos/faults/testnet-for.ts'
import type { StepListener } from '../driver.ts'
import { UsageError } from '../errors.ts'
import { planRuns } from '../experiment-plan.ts'
import { readSingleRun } from '../host/inputs.ts'
import type { HostInput, SearchSettings } from '../library/protocol.ts'
import { localDriver } from '../local/driver.ts'
import { simulatedDriver } from '../simulated/driver.ts'
import { planCandidate, whyNotPromised } from './check.ts'
import { runSearch } from './run-search.ts'
import { readResolvedSearch, shrinkSettingsSchema } from './settings.ts'

/** Outside the simulator, an experiment is given up if it has not failed in this many runs. */
const REAL_RUNS = 3

/**
 * Shrinks the experiment and returns the report, even if the signal aborts.
 * @throws InputError or UsageError if the experiment cannot run
 */
export async function shrinkExperiment(
  input: HostInput,
  on: HostInput,
  options: SearchSettings,
  progress: StepListener,
  signal: AbortSignal,
): Promise<SearchReport> {
  const { settings, testnet, written, folder } = await readResolvedSearch(shrinkSettingsSchema, options, on)
  const { simulated, cluster, seed = seedOf(testnet) } = settings
  if (settings.seed !== undefined && !simulated) throw new UsageError('--seed needs --simulated', 'add it')
  const { file, experiment } = readSingleRun(input, testnet.metadata.name)
  const { parsed } = experiment
  // The experiment is planned only for the errors of planning, which name the place in the file.
  if (cluster)
    planRuns(parsed, { testnet: testnetFor(testnet, [parsed.value]), world: 'cluster', running: {} }, Date.now())
  else
    await (simulated ? simulatedDriver : localDriver)(process.env).plan({ document: parsed, file, on: testnet }, signal)
  const plain = parsed.plain as WrittenExperiment
  // As in `chaos run --seed`, another seed also changes which nodes the faults choose.
  const reseeded = seed !== seedOf(testnet) && { seed: seedOfTargets(plain, seed) }
  const chosen = joinTestnets(testnetsIn(written), plain.spec.testnet)
  const asWritten = {
    testnet: chosen,
    experiment: { ...plain, spec: { ...plain.spec, testnet: chosen.metadata.name, ...reseeded } },
  }
  const original = planCandidate(simulated ? withSeed(asWritten, seed) : asWritten, settings)
  if (typeof original === 'string') throw new UsageError(`${plain.metadata.name} cannot run: ${original}`, 'correct it')
  const isInFaultModel = whyNotPromised(original) === undefined
  // A smaller form must not fail merely because it asks more of the chain than the original did.
  const check: CandidateCheck = candidate => {
    const planned = planCandidate(candidate, settings)
    if (typeof planned === 'string') return planned
    const warning = planned.warnings.length > original.warnings.length ? planned.warnings.at(-1)?.text : undefined
    return warning ?? (isInFaultModel ? whyNotPromised(planned) : undefined) ?? planned
  }
  const report = await runSearch(
    {
      settings: { ...settings, out: settings.out ?? 'shrunk' },
      limitMs: milliseconds(settings.for ?? '30m'),
      testnet,
      origins: { testnet: folder, experiment: dirname(file) },
      subject: { 'the testnet': original.candidate.testnet, 'the experiment': original.candidate.experiment },
      seed,
      check,
      goals: { states: [], kinds: [], leastFaults: 0 },
      planOf: () => ({ draw: () => ({ ...original, values: {} }), runs: simulated ? 1 : REAL_RUNS, finds: 1 }),
    },
    progress,
    signal,
  )
  if (report.result === 'inconclusive') return report
  const reason =
    report.result === 'passed' ? 'it does not fail, so there is nothing to shrink' : shrinkingText(report.finds[0])
  return { ...report, reason }
}

/** Says how far a failing experiment was shrunk. */
function shrinkingText(find: SearchReport['finds'][number] | undefined): string {
  if (find?.isRare) return 'it failed once and not again, so it is not shrunk'
  return find?.isShrunk ? 'it fails, and no smaller form of the result does' : 'it fails, and may shrink further'
}
