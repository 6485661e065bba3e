// Starts a search as a Job in a cluster (docs/guides/search.md). Every object is created with the user's own permissions.

import { randomBytes } from 'node:crypto'
import { MAX_TESTNET_NAME } from '../../api/testnet.ts'
import { milliseconds } from '../../api/units.ts'
import { ResultStoreError, resultIdOf, whyNotLasting } from '../../operator/results/protocol.ts'
import { ApiError } from '../../operator/runtime/api-error.ts'
import { resource, resources } from '../../operator/runtime/resource.ts'
import { Writer } from '../../operator/runtime/writer.ts'
import { applyTestnet } from '../cluster/bring-up.ts'
import type { Cluster } from '../cluster/connect.ts'
import { ResultReader } from '../cluster/result-reader.ts'
import { COMMAND_FIELD_MANAGER, deleteStored } from '../cluster/testnet-objects.ts'
import type { StepListener } from '../driver.ts'
import { UsageError } from '../errors.ts'
import {
  objectsOfSearchJob,
  SEARCH_ACCOUNT,
  type SearchOrder,
  searchAccountObjects,
  searchJob,
} from '../jobs/search/objects.ts'
import type { SearchSettings } from '../library/protocol.ts'
import { withScripts } from '../scripts.ts'
import { drawingFor } from './drawing.ts'
import { readLimits } from './limits.ts'
import { exploreSettingsSchema, readSearch } from './settings.ts'

/** Runs at a time. A pod sees all cores of its machine, so their number says nothing. */
const USUAL_JOBS = 2
const roles = resource('rbac.authorization.k8s.io/v1', 'Role', 'roles')

/** Resolves with the name of the search, and the cluster with its namespace. @throws InputError, UsageError, ApiError, ConnectionError */
export async function detachSearch(
  chosen: Cluster,
  file: string,
  options: SearchSettings,
  env: NodeJS.ProcessEnv,
  progress: StepListener,
  signal: AbortSignal,
): Promise<{ readonly name: string; readonly cluster: Cluster }> {
  const { settings, ...searched } = readSearch(exploreSettingsSchema, { ...options, cluster: !options.simulated }, file)
  // What the pod would refuse is refused here.
  drawingFor(searched, settings, milliseconds(settings.for ?? '10m'))
  const { variations } = searched
  const written = withScripts(searched, file) as typeof searched.written
  const cluster = chosen.withNamespaceOf(searched.testnet)
  const { namespace } = cluster
  const facts = await new ResultReader(cluster).facts(env, signal).catch(error => {
    if (!(error instanceof ResultStoreError)) throw error
    throw new UsageError(
      `a search keeps its finds in the cluster, but ${error.message}`,
      "if the operator is not in trellis-system, set TRELLIS_OPERATOR to NAMESPACE/NAME of the operator's Service",
    )
  })
  const suffix = randomBytes(3).toString('hex')
  const prefix = `${written.metadata.name}-search`
  const createdAt = new Date().toISOString()
  const order: SearchOrder = {
    name: `${prefix}-${suffix}`,
    namespace,
    createdAt,
    id: resultIdOf(prefix, createdAt, suffix),
    url: facts.url,
    testnet: { ...written, spec: { ...written.spec, variations: variations.get(written.metadata.name) } },
    settings: {
      ...options,
      jobs: settings.jobs ?? USUAL_JOBS,
      seed: settings.seed ?? suffix,
      ...(settings.limits !== undefined && { limits: readLimits(settings.limits, searched, settings).spec }),
    },
  }
  const writer = new Writer(cluster.api, { check: () => signal }, COMMAND_FIELD_MANAGER)
  await assertMayCreateJobs(cluster, signal)
  if (!settings.simulated) {
    const metadata = { ...written.metadata, name: `search-${suffix}`.slice(0, MAX_TESTNET_NAME) }
    await applyTestnet(cluster, { metadata, spec: written.spec }, { force: false, dryRun: true }, signal)
    await ensureAccount(cluster, writer, signal)
  }
  const job = await writer.create(resources.jobs, searchJob(order, facts), signal)
  try {
    const owned = objectsOfSearchJob(order, job)
    await writer.create(resources.configMaps, owned.order, signal)
    await writer.create(resources.networkPolicies, owned.policy, signal).catch(error => {
      if (!isForbidden(error)) throw error
      progress.line('you may not create a NetworkPolicy, so the search works only if this namespace allows egress')
    })
  } catch (error) {
    await deleteStored(cluster, resources.jobs, job, AbortSignal.timeout(10_000)).catch(() => {})
    throw error
  }
  const notLasting = whyNotLasting(facts)
  if (notLasting) progress.line(notLasting)
  return { name: order.name, cluster }
}

const isForbidden = (error: unknown): boolean => error instanceof ApiError && error.status === 403

async function assertMayCreateJobs({ api, namespace, place }: Cluster, signal: AbortSignal): Promise<void> {
  const { status } = await api.send({
    method: 'POST',
    path: '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews',
    body: { spec: { resourceAttributes: { namespace, verb: 'create', group: 'batch', resource: 'jobs' } } },
    signal,
  })
  if ((status as { allowed?: boolean }).allowed) return
  throw new UsageError(
    `a search is a Job, and you may not create Jobs ${place}`,
    'you need the role `edit` there, or leave out --detach',
  )
}

/** Kubernetes lets users grant only what they may do themselves. Those who may not grant roles use the account if it exists. */
async function ensureAccount({ api, namespace, place }: Cluster, writer: Writer, signal: AbortSignal): Promise<void> {
  const { role, binding, account } = searchAccountObjects(namespace)
  try {
    await writer.apply(roles, role, signal)
    await writer.apply(resources.roleBindings, binding, signal)
    await writer.apply(resources.serviceAccounts, account, signal)
  } catch (error) {
    if (!isForbidden(error)) throw error
    await api.get(resources.serviceAccounts, account.metadata, signal).catch(() => {
      throw new UsageError(
        `a search with real nodes needs the account ${SEARCH_ACCOUNT} ${place}, and you may not give it its role`,
        'let someone with the role `admin` there start one search, which creates it',
      )
    })
  }
}
