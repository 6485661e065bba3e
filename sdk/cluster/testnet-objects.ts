// Finds, lists, applies and deletes the Testnets of a cluster. The generic functions also serve for experiments.

import { nearestOf } from '../../api/parsing/explain.ts'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { joinTestnets, linkedTestnets } from '../../api/testnet/several-testnets.ts'
import { testnetDocument } from '../../api/testnet/testnet.ts'
import { milliseconds } from '../../api/values/units.ts'
import { suggest } from '../../foundation/text/command-line.ts'
import { ApiError, ifFound, isConflict, isNotFound } from '../../operator/runtime/api-error.ts'
import type { ApiResource, KubeObject } from '../../operator/runtime/resource.ts'
import { objectPath } from '../../operator/runtime/resource.ts'
import { Writer } from '../../operator/runtime/writer.ts'
import { checkStored, testnets } from '../../operator/testnet/stored-testnet.ts'
import type { StoredTestnet } from '../../operator/testnet/world.ts'
import { UsageError } from '../errors.ts'
import type { TestnetUnderTest } from '../experiment-plan.ts'
import type { Cluster } from './connect.ts'

/** Everything that this command applies has this field manager. */
export const COMMAND_FIELD_MANAGER = 'trellis-cli'
const PAGE_SIZE = 500
/** A list stops after this many objects. */
const MAX_LISTED = 20_000

export const installHint = ({ context }: Cluster, verb: 'install' | 'upgrade' = 'install'): string =>
  `${verb} the operator: ${suggest`install --context ${context}`}`

/** Lists all objects of a kind, page by page. @throws ApiError, ConnectionError */
export async function listAll<T extends KubeObject>(
  { api }: Cluster,
  kind: ApiResource<T>,
  selection: { readonly namespace?: string | undefined; readonly labelSelector?: string },
  signal: AbortSignal,
): Promise<T[]> {
  const items: T[] = []
  for (let token: string | undefined; items.length < MAX_LISTED;) {
    const page = await api.page(kind, selection, PAGE_SIZE, token, signal)
    items.push(...page.items)
    token = page.continue
    if (token === undefined) break
  }
  return items
}

/** Lists the Testnets of a namespace, or of all. @throws UsageError if the cluster does not know Testnets */
export async function listClusterTestnets(
  cluster: Cluster,
  namespace: string | undefined,
  signal: AbortSignal,
): Promise<StoredTestnet[]> {
  try {
    return await listAll(cluster, testnets, { namespace }, signal)
  } catch (error) {
    if (isNotFound(error)) throw notInstalled(cluster)
    throw error
  }
}

/** Returns the named Testnet, or else the only one in the namespace. @throws UsageError */
export async function chooseClusterTestnet(
  cluster: Cluster,
  name: string | undefined,
  signal: AbortSignal,
): Promise<StoredTestnet> {
  if (name !== undefined) {
    const found = await findClusterTestnet(cluster, name, signal)
    if (found) return found
  }
  const all = await listClusterTestnets(cluster, cluster.namespace, signal)
  const names = all.map(({ metadata }) => metadata.name)
  if (name !== undefined) {
    const nearest = nearestOf(name, names)
    const have = names.length === 0 ? 'there is none' : `known: ${names.slice(0, 8).join(', ')}`
    throw new UsageError(
      `there is no testnet ${name} ${cluster.place} (${have})`,
      nearest ? `did you mean ${nearest}?` : `${cluster.suggest`status -A`} lists all namespaces`,
      'not-found',
    )
  }
  const [only, ...others] = all
  if (!only)
    throw new UsageError(
      `there is no testnet ${cluster.place}`,
      `start one with ${cluster.suggest`up FILE`}, or choose a namespace with -n`,
    )
  if (others.length > 0)
    throw new UsageError(`there are ${names.length} testnets: ${names.slice(0, 8).join(', ')}`, 'name one of them')
  return only
}

/**
 * Returns the named Testnet or experiment, or undefined if there is none.
 * @throws UsageError if the cluster does not know Testnets
 */
export async function findStored<T extends KubeObject>(
  cluster: Cluster,
  kind: ApiResource<T>,
  name: string,
  signal: AbortSignal,
): Promise<T | undefined> {
  const found = await ifFound(cluster.api.get(kind, { namespace: cluster.namespace, name }, signal))
  if (!found) await assertInstalled(cluster, signal)
  return found
}

export const findClusterTestnet = (cluster: Cluster, name: string, signal: AbortSignal) =>
  findStored(cluster, testnets, name, signal)

/** Applies a Testnet or an experiment. @throws ApiError (409 when another manager owns a field), ConnectionError */
export async function applyStored<T extends KubeObject>(
  { api, namespace }: Cluster,
  kind: ApiResource<T>,
  { metadata, spec }: { readonly metadata: { readonly name: string }; readonly spec: unknown },
  { force = false, dryRun = false },
  signal: AbortSignal,
): Promise<T> {
  const query = { fieldManager: COMMAND_FIELD_MANAGER, fieldValidation: 'Strict', force: String(force) }
  return (await api.send({
    method: 'PATCH',
    path: objectPath(kind, { namespace, name: metadata.name }),
    query: dryRun ? { ...query, dryRun: 'All' } : query,
    contentType: 'application/apply-patch+yaml',
    body: { apiVersion: kind.apiVersion, kind: kind.kind, metadata: { ...metadata, namespace }, spec },
    signal,
  })) as unknown as T
}

/** Deletes only this object, not a new one of the same name. */
export async function deleteStored({ api }: Cluster, kind: ApiResource, { metadata }: KubeObject, signal: AbortSignal) {
  await new Writer(api, { check: () => signal }).delete(kind, metadata, { uid: metadata.uid }, signal).catch(error => {
    if (!isConflict(error)) throw error
  })
}

/** Checks that the cluster has the definition of Testnets. @throws UsageError if it does not */
export async function assertInstalled(cluster: Cluster, signal: AbortSignal): Promise<void> {
  try {
    const { resources } = await cluster.api.send({ method: 'GET', path: `/apis/${API_VERSION}`, signal })
    if ((resources as { name?: string }[] | undefined)?.some(({ name }) => name === testnets.plural)) return
  } catch (error) {
    // Without permission to read the discovery document the caller may still read Testnets.
    if (!(error instanceof ApiError) || error.status !== 404) return
  }
  throw notInstalled(cluster)
}

const notInstalled = (cluster: Cluster): UsageError =>
  new UsageError(
    `the cluster of context ${cluster.context} does not know Testnets (${API_VERSION})`,
    installHint(cluster),
  )

/** Returns the testnet for an experiment. @throws UsageError when there is none, or it is invalid */
export async function clusterTestnetUnderTest(
  cluster: Cluster,
  testnet: string,
  signal: AbortSignal,
): Promise<TestnetUnderTest> {
  const stored = await chooseClusterTestnet(cluster, testnet, signal)
  const all = [stored, ...(await linkedInCluster(cluster, testnet, signal))].map(each => {
    const { valid, problems } = checkStored(each)
    if (!valid) throw new UsageError(`testnet ${each.metadata.name} is invalid: ${problems.join('; ')}`, 'fix it first')
    return valid
  })
  const ends = all.flatMap(({ metadata, spec: { ttl } }) =>
    ttl === undefined ? [] : Date.parse(String(metadata.creationTimestamp)) + milliseconds(ttl),
  )
  return {
    testnet: joinTestnets(all.map(testnetDocument)),
    world: 'cluster',
    running: { endsAt: ends.length > 0 ? Math.min(...ends) : undefined },
  }
}

/** Returns the other Testnets that belong to the named one. A caller who may not list Testnets finds none. */
export async function linkedInCluster(cluster: Cluster, name: string, signal: AbortSignal): Promise<StoredTestnet[]> {
  try {
    return linkedTestnets(await listClusterTestnets(cluster, cluster.namespace, signal), name)
  } catch (error) {
    if (error instanceof ApiError && error.status === 403) return []
    throw error
  }
}
