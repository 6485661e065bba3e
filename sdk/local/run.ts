// Runs an experiment on a testnet of this machine.

import type { ParsedDocument } from '../../api/parse.ts'
import { runsClients, type Testnet } from '../../api/testnet.ts'
import { checkForMachine, checkWithoutKernel } from '../../chaos/check.ts'
import type { ChaosExperiment, FaultSpec } from '../../chaos/experiment/schema.ts'
import { compile } from '../../chaos/link-rules.ts'
import { runLength } from '../../chaos/run-length.ts'
import { onOtherClock } from '../../chaos/runner/progress.ts'
import { recordExperiment } from '../../chaos/runner/run.ts'
import { type ScriptSource, withAnyCut } from '../../chaos/runner/script.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { toTrueTime } from '../../foundation/time-lapse.ts'
import { upAdvice } from '../../local/advice.ts'
import { chaosTarget } from '../../local/chaos-target.ts'
import { claimTestnet, type ExperimentClaim, queueForTestnet } from '../../local/experiment-claim.ts'
import { ProgressWriter } from '../../local/experiment-progress.ts'
import type { LocalTestnet } from '../../local/testnets.ts'
import { experimentOn } from '../../testnet/heal-time.ts'
import { assertNoNamespace, refuse } from '../documents.ts'
import type { RunRequest, StepListener } from '../driver.ts'
import { UsageError } from '../errors.ts'
import { type ExperimentSite, type PlannedRun, planRuns } from '../experiment-plan.ts'
import type { RunResult } from '../recorded-run.ts'
import { localCommands } from './commands.ts'
import { keepLastRun } from './last-run.ts'
import { withPrograms } from './programs.ts'

const READ_SCRIPT_MS = 20

/** @throws InputError or UsageError when the experiment needs a cluster; called before any testnet is looked at */
export function checkWithoutCluster(document: ParsedDocument<ChaosExperiment>): void {
  const { metadata, spec } = document.value
  if (spec.abort)
    throw new UsageError(`${metadata.name} has \`abort: true\`, which ends it before it begins`, 'remove that line')
  refuse(document, checkForMachine(document.value))
}

/** @throws UsageError when the testnet does not run */
export function assertRunning({ name, record, standing }: LocalTestnet): void {
  if (record === undefined || standing !== 'running') {
    const what = standing === 'dead' ? `the supervisor of testnet ${name} is gone` : `testnet ${name} does not run`
    throw new UsageError(what, upAdvice({ file: 'FILE', ...record, name }))
  }
}

/** Returns the runs of the experiment, with absolute paths. @throws InputError or UsageError when one cannot run here */
export function planLocalRuns(
  document: ParsedDocument<ChaosExperiment>,
  file: string,
  site: ExperimentSite,
  env: NodeJS.ProcessEnv,
): PlannedRun[] {
  if (!runsClients(site.testnet.spec)) refuse(document, checkWithoutKernel(document.value))
  assertNoNamespace(document.value, site.testnet)
  if ('local' in site) assertRunning(site.local)
  return planRuns(document, site, Date.now()).map(run => ({
    ...run,
    experiment: withPrograms(run.experiment, run.testnet, file, env),
  }))
}

/**
 * Claims the testnet and returns the function that releases it. While another experiment runs there it waits or throws
 * UsageError, depending on `whenBusy`; undefined when the signal aborts the wait.
 */
export async function acquireTestnet(
  { name, folder }: LocalTestnet,
  { metadata, spec }: ChaosExperiment,
  progress: StepListener,
  signal: AbortSignal,
): Promise<(() => void) | undefined> {
  if (spec.whenBusy === 'queue') {
    const onWait = ({ experiment, pid }: ExperimentClaim): void =>
      progress.line(`waiting for ${experiment} (process ${pid}), which already runs on ${name}`)
    return await queueForTestnet(folder, metadata.name, onWait, signal)
  }
  const got = claimTestnet(folder, metadata.name)
  if ('release' in got) return got.release
  const { experiment, pid } = got.heldBy
  throw new UsageError(
    `${experiment} (process ${pid}) already runs on testnet ${name}, and only one experiment can run at a time`,
    `wait for it, end it with \`trellis chaos abort ${name}\`, or write \`whenBusy: queue\` into spec`,
  )
}

/** Returns the run with its verdict. An abort lifts the faults and judges what was recorded. Throws PreflightFailed. */
export async function runOn(
  { folder, record }: LocalTestnet,
  experiment: ChaosExperiment,
  { script, onProgress }: Pick<RunRequest, 'script' | 'onProgress'>,
  progress: StepListener,
  signal: AbortSignal,
): Promise<RunResult> {
  if (record === undefined) throw new UsageError('the testnet does not run', 'start it with `trellis up FILE`')
  const resolve = (faults: FaultSpec[]) =>
    experimentOn({ ...experiment, spec: { ...experiment.spec, faults } }, record.testnet as Testnet)
  const values = resolve(experiment.spec.faults)
  const source: ScriptSource | undefined = script && {
    read: async () => script.state,
    everyMs: READ_SCRIPT_MS,
    resolve,
  }
  const { target, note } = await chaosTarget(folder, record, script ? withAnyCut(values) : values)
  if (note !== undefined) progress.line(note)
  const length = runLength(values, compile(values, target.testnet.nodes), target.testnet)
  const writer = new ProgressWriter(folder, experiment.metadata.name, length, target.fidelity)
  let result: RunResult | undefined
  try {
    const recorded = await recordExperiment({
      target: { ...target, commands: localCommands(record, process.env) },
      experiment: values,
      script: source,
      signal,
      onProgress: inChainTime => {
        const now = onOtherClock(inChainTime, time => toTrueTime(record.timeLapse, time))
        writer.update(now)
        onProgress?.(now)
        for (const { name, state, picked } of now.faults)
          if (state === 'active' || state === 'over') script?.report(name, { isOver: state === 'over', picked })
      },
    })
    result = { record: recorded, verdict: judge(recorded) }
    keepLastRun(folder, result)
    return result
  } finally {
    writer.close(result?.verdict, signal.aborted)
  }
}
