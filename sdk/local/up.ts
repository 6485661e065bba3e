// Starts a testnet on this machine, under a supervisor in a process of its own.

import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { runsClients, type Testnet } from '../../api/testnet/testnet.ts'
import { fixedHaltOf } from '../../chaos/model/testnet-facts.ts'
import { pause } from '../../foundation/async/pause.ts'
import { downAdvice, upAdvice } from '../../local/advice.ts'
import { LocalError } from '../../local/errors.ts'
import { savedPlaceText } from '../../local/saved/manifest.ts'
import { notePreparedSecrets, noteSecrets, runsPrograms } from '../../local/secrets/known.ts'
import { type ProvisionedTestnet, type ProvisionOptions, provision } from '../../local/start/provision.ts'
import { readyTimeoutMs } from '../../local/start/ready-timeout.ts'
import { type LedgerNote, note, randomId } from '../../local/state/ledger.ts'
import { discardUnused } from '../../local/state/own-folder.ts'
import { hasAttachedNodes, restoresFailure, type TestnetRecord } from '../../local/state/record.ts'
import { targetsFile, testnetFolder } from '../../local/state/state-folder.ts'
import { findTestnet, isUnproven } from '../../local/state/testnets.ts'
import { supervisorGraceMs } from '../../local/stop/stop-testnet.ts'
import { takeDown } from '../../local/stop/take-down.ts'
import { askNodes } from '../../local/supervisor/ask-nodes.ts'
import { BackgroundTestnet, endsWithOwner } from '../../local/supervisor/background-testnet.ts'
import { namesImages } from '../../testnet/containers/images.ts'
import { plannedFacts } from '../../testnet/experiments/facts.ts'
import { localConditions } from '../../testnet/state/convergence.ts'
import { assertNoNamespace } from '../documents.ts'
import type { StartedTestnet, StepListener, UpRequest } from '../driver.ts'
import { troubleReporter } from '../model/node-troubles.ts'
import { readyLine, startLine } from '../model/start-line.ts'
import { unusedFieldsText } from '../model/unused-fields.ts'
import { withScripts } from '../scripts.ts'
import { shownPath } from '../shown-path.ts'
import { warnIfUnconnected } from './connection-warning.ts'
import { buildReleases, programsOf } from './programs.ts'
import { followSecrets, progressWithout, secretsBesideFile, withoutSecretsOf } from './secrets.ts'

const REPEAT_LINE_MS = 1_000
const CONVERGE_TIMEOUT_MS = 90_000
const CONVERGE_POLL_MS = 500

/** A testnet that was started on this machine. Unlike one in a cluster, it has all the optional properties. */
export type StartedHere = Required<StartedTestnet>

/** Prepares the testnet's folder and starts its supervisor. @throws LocalError, UsageError */
export async function upOne(
  request: UpRequest & Pick<ProvisionOptions, 'root' | 'used'>,
  env: NodeJS.ProcessEnv,
  progress: StepListener,
  signal: AbortSignal,
): Promise<StartedHere> {
  const { testnet: requested, file, from, used } = request
  const hasImages = namesImages(requested.spec)
  const withShippedScripts = (each: Testnet) =>
    ({ ...each, ...withScripts({ testnet: each, written: each }, file, 'a container') }) as Testnet
  // One testnet starts the containers of all in its Compose project.
  const others = requested.others?.map(each => (each.spec.compose ? withShippedScripts(each) : each))
  const testnet =
    hasImages || requested.spec.compose ? { ...withShippedScripts(requested), ...(others && { others }) } : requested
  const { name } = testnet.metadata
  assertNoNamespace(testnet)
  const unused = unusedFieldsText(testnet, hasImages || requested.spec.compose ? 'containers' : 'processes')
  if (unused) progress.line(`warning: ${unused}`)
  const haltHeight = testnet.spec.releases && fixedHaltOf(plannedFacts(testnet))
  if (haltHeight && (request.lifetime === 'detached' || request.lifetime === 'foreground'))
    progress.line(
      `warning: the nodes halt at height ${haltHeight} unless a run has begun by then, which upgrades them; \`release: next\` in every group starts a chain that does not halt`,
    )
  if (!hasImages) await buildReleases(testnet, text => progress.line(text))
  const options = {
    testnet,
    file: resolve(file),
    ...programsOf(testnet, file, env),
    from,
    used,
    signal,
    env,
  }
  await discardUnproven(request.root, name, progress)
  const id = randomId()
  const isTemporary = endsWithOwner(request.lifetime)
  const noted = note({ kind: 'testnet', folder: testnetFolder(request.root, name), id, isTemporary })
  const provisioned = await provision({ root: request.root, id, ...options }, text => progress.line(text)).catch(
    error => {
      noted.forget()
      throw withoutSecretsOf(testnet, options.file, error)
    },
  )
  const { folder, record } = provisioned
  if (runsPrograms(record)) noteSecrets(folder, secretsBesideFile(testnet, options.file))
  if (provisioned.resumed) progress.line(`${name} continues from the data in ${provisioned.folder}`)
  if (from) progress.line(`${name} continues from ${savedPlaceText(from.manifest, shownPath(from.path))}`)
  const secrets = followSecrets(() => [{ folder, record }])
  return startSupervisor(request.root, provisioned, request, noted, progressWithout(secrets, progress), signal)
}

/** Deletes what an interrupted `up --from` has left, because only the saved file has these data whole. */
async function discardUnproven(root: string, name: string, progress: StepListener): Promise<void> {
  const found = findTestnet(root, name)
  if (!found?.record?.restored || found.standing === 'running' || !isUnproven(found)) return
  progress.line(`deleting the data of ${name}: its start from ${shownPath(found.record.restored.path)} was interrupted`)
  await takeDown(found, false, text => progress.line(text))
}

/** Starts the supervisor's process, shows its progress, and returns the handle with which to await and stop it. */
function startSupervisor(
  root: string,
  { folder, record, resumed }: ProvisionedTestnet,
  { testnet, lifetime, timeoutMs = readyTimeoutMs(testnet), allowsFailedNodes, force }: UpRequest,
  noted: LedgerNote,
  progress: StepListener,
  signal: AbortSignal,
): StartedHere {
  const { name } = record
  const isTemporary = endsWithOwner(lifetime)
  const interrupted = new LocalError('interrupted', 'interrupted', 'run it again')
  let latest = record
  let isWaitShown = false
  let onChange = (now: TestnetRecord): void => {
    // The reason gets a permanent line, because a terminal truncates the progress line. It is printed for one node
    // only, because the others usually wait for the same reason.
    const waiting = isWaitShown ? undefined : now.nodes.find(({ state, reason }) => state === 'starting' && reason)
    if (waiting) progress.line(`${waiting.name} is not ready yet: ${waiting.reason}`)
    isWaitShown ||= waiting !== undefined
    const line = startLine(now)
    if (line) progress.update(line)
  }
  let wasReady = false
  // A client that cannot begin a new chain has a mistake in its file, and the others may wait for it in vain.
  const needsAllNodes = !allowsFailedNodes || (runsClients(testnet.spec) && !resumed && !restoresFailure(record))
  const supervisor = new BackgroundTestnet(
    { root, name, readyTimeoutMs: timeoutMs, needsAllNodes, lifetime },
    now => {
      latest = now
      if (!signal.aborted) onChange(now)
    },
    message => progress.line(message),
  )
  const stop = (): void => supervisor.stop(supervisorGraceMs(record))
  signal.addEventListener('abort', stop)
  if (signal.aborted) stop()
  force?.addEventListener('abort', () => supervisor.order('kill'))
  /** Ends whatever the supervisor has left behind, unless another testnet has taken the name. */
  const clear = async (keepData: boolean): Promise<void> => {
    const left = findTestnet(root, name)
    if (left?.record?.createdAt !== record.createdAt) return
    await takeDown({ ...left, record: { ...left.record, supervisor: null } }, keepData, () => {})
    discardUnused(folder)
  }
  const ended = async () => {
    const end = await supervisor.ended
    // The supervisor was killed, perhaps before it took over from this process.
    const wasKilled = end instanceof LocalError && end.code === 'supervisor-gone'
    if (wasKilled) await clear(true)
    if (!isTemporary || !existsSync(folder)) noted.forget()
    if (!(end instanceof LocalError)) return end
    throw wasKilled && signal.aborted ? interrupted : end
  }
  const detach = (): void => {
    noted.forget()
    supervisor.order('detach')
  }
  return {
    ready: async () => {
      // The progress is repeated, because a log drops a line that follows another too soon, and no further change may
      // come.
      const repeat = setInterval(() => signal.aborted || onChange(latest), REPEAT_LINE_MS)
      const ready = await Promise.race([supervisor.ready, supervisor.ended.then(() => undefined)])
        .finally(() => clearInterval(repeat))
        .then(now => now ?? ended().then(() => Promise.reject(interrupted)))
      wasReady = true
      if (runsPrograms(ready)) notePreparedSecrets(folder, ready)
      onChange = troubleReporter(name, ready.nodes, line => progress.line(line), hasAttachedNodes(ready))
      if (lifetime !== 'foreground') signal.removeEventListener('abort', stop)
      if (!isTemporary) noted.forget()
      if (lifetime === 'detached') detach()
      await warnIfUnconnected(ready, progress, signal)
      return undefined
    },
    converged: async finalizing => await awaitConvergence(await supervisor.ready, finalizing, progress, signal),
    stop: async () => {
      supervisor.stop(supervisorGraceMs(record))
      const end = await supervisor.ended
      // `ready` has thrown any earlier failure. A later one explains why a run has lost its nodes.
      if (wasReady && end instanceof LocalError) progress.line(end.message)
      await clear(false)
      noted.forget()
    },
    detach,
    local: {
      root,
      folder,
      metricsTargets: targetsFile(folder),
      // Once the nodes are ready, only a supervisor in the foreground reports changes.
      record: () => (wasReady && findTestnet(root, name)?.record) || latest,
      ended,
      dataAdvice: () => (existsSync(folder) ? `${upAdvice(record)}, ${downAdvice(name)}` : undefined),
    },
  }
}

/**
 * Waits until the nodes are connected and on one chain, and with `finalizing` also finalize. It returns without an
 * error after the timeout.
 */
async function awaitConvergence(
  record: TestnetRecord,
  finalizing: boolean,
  progress: StepListener,
  signal: AbortSignal,
): Promise<void> {
  const nodes = record.nodes.filter(({ joins }) => !joins)
  progress.line(readyLine(record))
  // An attached chain is not starting up, and it may be waiting for the run's transactions.
  if (hasAttachedNodes(record)) return
  for (const deadline = Date.now() + CONVERGE_TIMEOUT_MS; !signal.aborted && Date.now() < deadline;) {
    const conditions = localConditions(await askNodes({ name: record.name, nodes }), record.chain).filter(
      ({ name }) => name !== 'Ready' && (finalizing || name !== 'Finalizing'),
    )
    const missing = conditions.find(({ holds }) => !holds)
    if (!missing) return progress.line(`converged: ${conditions.map(({ reason }) => reason).join(', ')}`)
    progress.update(`waiting for ${missing.name}: ${missing.reason}`)
    await pause(CONVERGE_POLL_MS, signal)
  }
}
