// Runs an experiment on a testnet of this machine. A run first *claims* its testnets, so that no other experiment uses
// them at the same time.

import { dirname } from 'node:path'
import { setFlagsFromString } from 'node:v8'
import { joinLogs } from '../../api/observing/log-line.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import { joinTestnets, testnetsIn, withoutOthers } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import type { ChaosExperiment, FaultSpec } from '../../chaos/experiment/schema.ts'
import { buildImagesOf } from '../../chaos/faults/families/builds.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import type { Experiment } from '../../chaos/model/values.ts'
import { recordExperiment } from '../../chaos/runner/chains/run.ts'
import { takeThreadDumps } from '../../chaos/runner/observing/thread-dumps.ts'
import { withAnyCut } from '../../chaos/runner/phases/script.ts'
import type { ChaosTarget } from '../../chaos/target/target.ts'
import { openRoutes } from '../../clients/families/bridges.ts'
import { required } from '../../foundation/required.ts'
import { suggest } from '../../foundation/text/command-line.ts'
import { lossText, upAdvice } from '../../local/advice.ts'
import { chaosTarget } from '../../local/chaos-target.ts'
import { pathsIn, readFiles, secretsOfFiles } from '../../local/secrets/files.ts'
import { knownSecrets } from '../../local/secrets/known.ts'
import { testnetAsItRuns } from '../../local/state/changed-releases.ts'
import { claimTestnet, type ExperimentClaim, queueForTestnet } from '../../local/state/experiment-claim.ts'
import type { TestnetRecord } from '../../local/state/record.ts'
import { listRun } from '../../local/state/runs.ts'
import { controlFile, nodeConfigFile, readJson, rootOfStateFolders } from '../../local/state/state-folder.ts'
import { chooseTestnet, type LocalTestnet } from '../../local/state/testnets.ts'
import { bridgesIn, experimentParts, resolveRun } from '../../testnet/experiments/experiment-parts.ts'
import { experimentOn } from '../../testnet/experiments/heal-time.ts'
import { findSettings } from '../../testnet/secrets.ts'
import { assertNoNamespace } from '../documents.ts'
import type { PlanRequest, Recording, RunRequest, StepListener } from '../driver.ts'
import { UsageError } from '../errors.ts'
import { assertNotAborted, type PlannedRun, planRuns, type TestnetUnderTest } from '../experiment-plan.ts'
import type { FailureStore } from '../run-folder/failure-data.ts'
import { runSoak } from '../soak.ts'
import { bridgeCommandsHere, variablesOfChains } from './bridges.ts'
import { localCommands } from './commands.ts'
import { warnIfUnconnected } from './connection-warning.ts'
import { saveFailedTestnets } from './failure-data.ts'
import { noteRunAndPrepareLogs } from './logs.ts'
import { withPrograms } from './programs.ts'
import { secretsBesideFile } from './secrets.ts'

const READ_SCRIPT_MS = 20
/**
 * A runner has no hot spot. Without these flags, the threads of V8's collector and compiler took a sixth of its time.
 */
const RUNNER_FLAGS = '--no-parallel-scavenge --invocation-count-for-turbofan=50000'

/** Returns the named testnet. @throws UsageError or LocalError when it does not run */
export function requireRunning(root: string, name: string): LocalTestnet & { readonly record: TestnetRecord } {
  const { record, ...local } = chooseTestnet(root, name)
  if (record && local.standing === 'running') return { ...local, record }
  const what = lossText({ ...local, record }) ?? `testnet ${name} does not run`
  throw new UsageError(what, upAdvice({ file: 'FILE', ...record, name }))
}

/**
 * Returns the given testnet, or the named one of this machine, which need not be running.
 * @throws UsageError, LocalError
 */
export function localTestnetUnderTest(on: string | Testnet, env: NodeJS.ProcessEnv): TestnetUnderTest {
  if (typeof on !== 'string') return { testnet: on, world: 'local' }
  const { record } = chooseTestnet(rootOfStateFolders(env), on)
  if (record) return { testnet: testnetAsItRuns(record), world: 'local', running: record }
  throw new UsageError(`testnet ${on} does not run`, 'start it with `trellis up FILE`')
}

/**
 * Returns the runs of the experiment, with absolute paths.
 * @throws InputError or UsageError when one cannot run here
 */
export function planHere({ document, file, on }: PlanRequest, env: NodeJS.ProcessEnv): PlannedRun[] {
  assertNotAborted(document.value)
  const place = localTestnetUnderTest(on, env)
  const all = testnetsIn(place.testnet)
  assertNoNamespace(document.value, ...all)
  if (typeof on === 'string') requireRunning(rootOfStateFolders(env), on)
  return planRuns(document, place, Date.now()).map(run => ({
    ...run,
    experiment: withPrograms(run.experiment, run.testnet, file, env),
  }))
}

/**
 * Claims the testnet, and returns the function that releases it. If another experiment is running there, `whenBusy`
 * decides whether this waits or throws a UsageError. Returns undefined if the signal aborts the wait.
 */
async function acquireTestnet(
  testnet: LocalTestnet,
  experiment: ChaosExperiment,
  progress: StepListener,
  signal: AbortSignal,
): Promise<(() => void) | undefined> {
  if (experiment.spec.whenBusy !== 'queue') return claimNow(testnet, experiment)
  const onWait = ({ experiment: other, pid }: ExperimentClaim): void =>
    progress.line(`waiting for ${other} (process ${pid}), which already runs on ${testnet.name}`)
  return await queueForTestnet(testnet.folder, experiment.metadata.name, onWait, signal)
}

/**
 * Claims the testnet and returns the function that releases it.
 * @throws UsageError while another experiment runs there
 */
function claimNow({ name, folder }: LocalTestnet, { metadata }: ChaosExperiment): () => void {
  const got = claimTestnet(folder, metadata.name)
  if ('release' in got) return got.release
  const { experiment, pid } = got.heldBy
  throw new UsageError(
    `${experiment} (process ${pid}) already runs on testnet ${name}, and only one experiment can run at a time`,
    `wait for it, end it with ${suggest`chaos abort ${name}`}, or write \`whenBusy: queue\` into spec`,
  )
}

/** Returns the token of the supervisor, and those of the administration ports. */
function tokensOf(folder: string, { nodes, engine }: TestnetRecord): string[] {
  const files = [
    controlFile(folder),
    ...nodes.flatMap(({ name, inside }) => (inside || engine ? nodeConfigFile(folder, name) : [])),
  ]
  return files.flatMap(file => {
    const { token, adminToken } = (readJson(file) ?? {}) as { token?: string; adminToken?: string }
    return token ?? adminToken ?? []
  })
}

type RunningHere = { readonly folder: string; readonly record: TestnetRecord }

/** Returns what must not appear in the run's folder. The files are read again, because they may have changed. */
function secretsOf({ folder, record }: RunningHere, experiment: ChaosExperiment): string[] {
  const testnet = record.testnet as Testnet
  const ofFiles = [
    ...secretsBesideFile(testnet, record.file),
    ...secretsOfFiles(readFiles(pathsIn(experiment.spec, process.cwd())), findSettings(testnet)),
  ]
  return [...tokensOf(folder, record), ...knownSecrets(folder, record, ofFiles)]
}

/** Prepares the testnet for its faults. @throws PreflightFailed, LocalError */
async function targetOf(
  { folder, record }: RunningHere,
  faults: FaultSpec[],
  values: Experiment,
  progress: StepListener,
  signal: AbortSignal,
): Promise<ChaosTarget> {
  if (record.engine) {
    const { pullBuilds } = await import('../../local/containers/images/prepare.ts')
    await pullBuilds(record, buildImagesOf(faults), line => progress.line(line), signal)
  }
  const { target, note } = await chaosTarget(folder, record, values)
  if (note !== undefined) progress.line(note)
  await warnIfUnconnected(record, progress, signal)
  return target
}

/**
 * Runs the experiment on its testnets, which stay claimed until the recording is closed.
 * @throws PreflightFailed, UsageError
 */
export async function recordHere(
  root: string,
  failures: FailureStore,
  request: RunRequest,
  progress: StepListener,
  signal: AbortSignal,
): Promise<Recording> {
  const names = testnetsIn(request.testnet).map(({ metadata }) => metadata.name)
  const claims = new DisposableStack()
  try {
    // All runs claim testnets in the same order, so that no two runs wait for each other.
    for (const name of names.toSorted()) {
      const release = await acquireTestnet(requireRunning(root, name), request.experiment, progress, signal)
      if (release) claims.defer(release)
    }
    signal.throwIfAborted()
    // The testnets are read again, because they may have changed while the run waited for its turn.
    const all = names.map(name => requireRunning(root, name))
    // In the library, a user's check can fail the run after its claims are released. The testnets are then claimed
    // again, because another run may have them.
    const whileClaimed = async <T>(work: () => Promise<T>): Promise<T> => {
      const again = new DisposableStack()
      try {
        if (claims.disposed) for (const each of all) again.defer(claimNow(each, request.experiment))
        return await work()
      } finally {
        again.dispose()
      }
    }
    const recordOne = async (one: RunRequest): Promise<Recording> => {
      const { record, targets } = await recordOnClaimed(all, one, progress, signal)
      const records = testnetsIn(record)
      const readers = all.map((each, index) =>
        noteRunAndPrepareLogs(each.folder, each.record, required(records[index], 'the record of', each.name)),
      )
      const stop = one.force ?? signal
      return {
        record,
        // A node that was wiped has been prepared again, and may have new keys.
        secrets: all.flatMap(each => knownSecrets(each.folder, each.record)),
        logs: async () => joinLogs(names, await Promise.all(readers.map(read => read()))),
        saveData: () => whileClaimed(() => saveFailedTestnets(all, failures, one, progress, stop)),
        threads: verdict => takeThreadDumps(targets, verdict, { mayEnd: one.endsTestnet === true }, stop),
      }
    }
    const close = (): void => claims.dispose()
    const [first] = all
    if (!request.experiment.spec.soak || !first) return { ...(await recordOne(request)), close }
    const origin = { secrets: secretsOf(first, request.experiment), testnetFolder: dirname(first.record.file) }
    const keep = async (reported: Verdict) => await request.keepSoFar?.({ reported, ...origin })
    return { reported: await runSoak({ world: 'local', record: recordOne, keep }, request, progress, signal), close }
  } catch (error) {
    claims.dispose()
    throw error
  }
}

/** Builds the runner's target for each claimed testnet, runs the experiment, and returns its record and the targets. */
async function recordOnClaimed(
  all: readonly RunningHere[],
  { testnet, experiment, script, ownWorkload, endsBy, showsGaps, previous, onProgress, openJournal }: RunRequest,
  progress: StepListener,
  signal: AbortSignal,
): Promise<{ record: RunRecord; targets: ChaosTarget[] }> {
  const { file } = required(all[0], 'the first testnet').record
  const running = joinTestnets(all.map(({ record }) => withoutOthers(testnetAsItRuns(record))))
  // Each chain needs the variables of the others. With services they are read for their secrets, because a service may
  // log its outputs.
  const variables = (testnet.others ?? testnet.spec.services) && (await variablesOfChains(all))
  const chains = await Array.fromAsync(experimentParts(experiment, running), async (part, index) => {
    const { folder, record } = required(all[index], 'the testnet', part.testnet.metadata.name)
    const values = experimentOn(part.experiment, part.testnet)
    const target = await targetOf(
      { folder, record },
      part.ownFaults,
      script ? withAnyCut(values) : values,
      progress,
      signal,
    )
    const ofOthers = part.others.length > 0 ? variables?.named : undefined
    const commands = localCommands(folder, record, { ofOthers, asked: variables?.access[index] })
    return { experiment: values, target: { ...target, commands, ...(index === 0 && { ownWorkload }) } }
  })
  const routes = await openRoutes(bridgesIn(experiment, testnet), () => bridgeCommandsHere(file))
  setFlagsFromString(RUNNER_FLAGS)
  const secrets = [...all.flatMap(each => secretsOf(each, experiment)), ...(variables?.secrets ?? [])]
  const journal = openJournal?.({ secrets, testnetFolder: dirname(file) })
  if (journal?.paths) for (const { folder } of all) listRun(folder, journal.paths)
  const record = await recordExperiment({
    chains,
    bridges: variables && { routes, variablesAt: variables.at },
    script: script && {
      read: async () => script.state,
      everyMs: READ_SCRIPT_MS,
      resolve: faults => resolveRun(experiment, running, faults),
    },
    journal,
    endsBy,
    showsGaps,
    previous,
    signal,
    onProgress: now => {
      onProgress?.(now)
      for (const { name, state, picked } of now.faults)
        if (state === 'active' || state === 'over') script?.report(name, { isOver: state === 'over', picked })
    },
  })
  return { record, targets: chains.map(({ target }) => target) }
}
