// Applies, finds, aborts and replaces the ChaosExperiments of a cluster.

import { setTimeout as delay } from 'node:timers/promises'
import { nearestOf } from '../../../api/parsing/explain.ts'
import { runNumber } from '../../../chaos/experiment/schema.ts'
import { SERIES_LABEL } from '../../../operator/chaos/names.ts'
import { isOver, isRunning } from '../../../operator/chaos/run.ts'
import { experiments, type StoredExperiment, testnetsOfRun } from '../../../operator/chaos/stored-experiment.ts'
import { ApiError, isConflict, isNotFound } from '../../../operator/runtime/api-error.ts'
import { objectPath } from '../../../operator/runtime/resource.ts'
import type { StoredTestnet } from '../../../operator/testnet/world.ts'
import type { ExperimentFile } from '../../documents.ts'
import { UsageError } from '../../errors.ts'
import type { ApplyResult } from '../bring-up.ts'
import type { Cluster } from '../connect.ts'
import {
  applyStored,
  assertInstalled,
  COMMAND_FIELD_MANAGER,
  deleteStored,
  findStored,
  listAll,
} from '../testnet-objects.ts'

const POLL_EVERY_MS = 500
/** Deleting an experiment takes as long as lifting its faults. */
const GONE_WITHIN_MS = 60_000

/**
 * Lists the experiments of a namespace, or of all.
 * @throws UsageError when the cluster does not know ChaosExperiments
 */
export async function listExperiments(
  cluster: Cluster,
  namespace: string | undefined,
  signal: AbortSignal,
): Promise<StoredExperiment[]> {
  try {
    return await listAll(cluster, experiments, { namespace }, signal)
  } catch (error) {
    if (isNotFound(error)) await assertInstalled(cluster, signal)
    throw error
  }
}

/**
 * Returns the name of the experiment that runs on the testnet. Returns undefined if there is none, or if this user may
 * not list experiments.
 */
export async function runningExperimentOn(
  cluster: Cluster,
  { metadata: { name, namespace } }: StoredTestnet,
  signal: AbortSignal,
): Promise<string | undefined> {
  try {
    const all = await listAll(cluster, experiments, { namespace }, signal)
    return all.find(each => isRunning(each) && testnetsOfRun(each).includes(name))?.metadata.name
  } catch (error) {
    if (error instanceof ApiError) return undefined
    throw error
  }
}

/** Returns the runs of a series that still exist, in order. */
export async function listRuns(
  cluster: Cluster,
  { metadata: { name, namespace, uid } }: StoredExperiment,
  signal: AbortSignal,
): Promise<{ readonly number: number; readonly run: StoredExperiment }[]> {
  const all = await listAll(cluster, experiments, { namespace, labelSelector: `${SERIES_LABEL}=${name}` }, signal)
  return all
    .filter(({ metadata }) => metadata.ownerReferences?.some(owner => owner.uid === uid))
    .map(run => ({ number: runNumber(name, run.metadata.name), run }))
    .sort((a, b) => a.number - b.number)
}

/** Returns the named experiment, or undefined. @throws UsageError if the cluster does not know ChaosExperiments */
export const findExperiment = (cluster: Cluster, name: string, signal: AbortSignal) =>
  findStored(cluster, experiments, name, signal)

/** Returns the named experiment, or else the only one in the namespace that has not ended. @throws UsageError */
export async function chooseExperiment(
  cluster: Cluster,
  name: string | undefined,
  signal: AbortSignal,
): Promise<StoredExperiment> {
  const found = name === undefined ? undefined : await findExperiment(cluster, name, signal)
  if (found) return found
  const all = await listExperiments(cluster, cluster.namespace, signal)
  const names = all.map(({ metadata }) => metadata.name)
  const list = `${cluster.suggest`chaos list`} lists them`
  if (name !== undefined) {
    const nearest = nearestOf(name, names)
    throw new UsageError(`there is no experiment ${name} ${cluster.place}`, nearest ? `did you mean ${nearest}?` : list)
  }
  const [only, ...others] = all.filter(each => !isOver(each))
  if (!only) throw new UsageError(`no experiment runs ${cluster.place}`, list)
  if (others.length > 0)
    throw new UsageError(
      `there are ${others.length + 1} experiments: ${[only, ...others]
        .slice(0, 8)
        .map(({ metadata }) => metadata.name)
        .join(', ')}`,
      'name one of them',
    )
  return only
}

/**
 * Applies an experiment. That creates it, changes its schedule, or finds it already running with the same spec. If one
 * of that name has ended, this fails unless `replace` is set.
 * @throws UsageError, ApiError with the refused fields, ConnectionError
 */
export async function applyExperiment(
  cluster: Cluster,
  { metadata, spec }: ExperimentFile['written'],
  replace: boolean,
  signal: AbortSignal,
): Promise<{ readonly experiment: StoredExperiment; readonly applied: ApplyResult }> {
  const { name } = metadata
  let before = await findExperiment(cluster, name, signal)
  if (before && (replace || before.metadata.deletionTimestamp)) {
    await removeExperiment(cluster, before, signal)
    before = undefined
  }
  if (before && isOver(before))
    throw new UsageError(
      `experiment ${name} ${cluster.place} has already ended: ${before.status?.phase}`,
      `${cluster.suggest`chaos report ${name}`} fetches its report; to run it again, choose another name or add --replace`,
    )
  const experiment = await applyStored(cluster, experiments, { metadata, spec }, {}, signal)
  if (before?.metadata.uid !== experiment.metadata.uid) return { experiment, applied: 'created' }
  return {
    experiment,
    applied: before?.metadata.generation === experiment.metadata.generation ? 'unchanged' : 'changed',
  }
}

/**
 * Asks the experiment to lift its faults and end. Returns false if it no longer exists.
 * @throws ApiError, ConnectionError
 */
export const setAbort = (cluster: Cluster, experiment: StoredExperiment, signal: AbortSignal): Promise<boolean> =>
  patchExperiment(cluster, experiment, { spec: { abort: true } }, signal)

/** Merges the fields into the experiment. Returns false if it no longer exists. @throws ApiError, ConnectionError */
export async function patchExperiment(
  { api }: Cluster,
  { metadata: { name, namespace = '', uid } }: StoredExperiment,
  { annotations, spec }: { readonly annotations?: Readonly<Record<string, string>>; readonly spec?: object },
  signal: AbortSignal,
): Promise<boolean> {
  try {
    await api.send({
      method: 'PATCH',
      path: objectPath(experiments, { name, namespace }),
      query: { fieldManager: COMMAND_FIELD_MANAGER },
      contentType: 'application/merge-patch+json',
      // With the uid, the server refuses the patch if another experiment has taken the name.
      body: { metadata: { uid, annotations }, spec },
      signal,
    })
    return true
  } catch (error) {
    if (isNotFound(error) || isConflict(error)) return false
    throw error
  }
}

/** Deletes the experiment with the objects that it owns, and waits until it is gone. */
export async function removeExperiment(
  cluster: Cluster,
  { metadata }: StoredExperiment,
  signal: AbortSignal,
): Promise<void> {
  const { name, namespace = '', uid } = metadata
  await deleteStored(cluster, experiments, { metadata }, signal)
  const deadline = performance.now() + GONE_WITHIN_MS
  while ((await findExperiment(cluster, name, signal))?.metadata.uid === uid) {
    if (performance.now() > deadline)
      throw new UsageError(
        `experiment ${name} still exists ${GONE_WITHIN_MS / 1_000} s after it was deleted`,
        `\`${cluster.kubectl`get chaos ${name} -n ${namespace} -o yaml`}\` shows why: see metadata.finalizers`,
      )
    await delay(POLL_EVERY_MS, undefined, { signal })
  }
}
