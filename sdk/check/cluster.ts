// Checks for `trellis check` whether a cluster can run testnets, and what the caller may do there. Each check gives a
// row of the output: `ok`, `missing` for a failure, or `without` for a limitation.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { INSTALL_AGENTS } from '../../operator/build/connections.ts'
import { buildIn } from '../../operator/other-builds.ts'
import { ApiError, isForbidden } from '../../operator/runtime/api-error.ts'
import { objectPath, resources } from '../../operator/runtime/resource.ts'
import type { Cluster } from '../cluster/connect.ts'
import { operatorServices } from '../cluster/operator-service.ts'
import { installHint } from '../cluster/testnet-objects.ts'
import { fetchText } from '../cluster/text.ts'
import { clusterAgents } from '../install/agent-start.ts'
import { agentBuildRows, nodeBuildRows } from './builds.ts'
import { compareSchemas } from './definitions.ts'
import { neededRights, rightRows } from './rights.ts'
import { type CheckRow, missing, ok, without } from './row.ts'

/** This must match the chart's kubeVersion. */
const MIN_MINOR = 30

/**
 * Checks the cluster, and returns a row for each check. An unreachable server gives a failed row, and not an error.
 * @throws only the reason of the signal
 */
export async function clusterRows(cluster: Cluster, env: NodeJS.ProcessEnv, signal: AbortSignal): Promise<CheckRow[]> {
  const row = async (name: string, look: () => Promise<CheckRow[]>): Promise<CheckRow[]> => {
    try {
      return await look()
    } catch (error) {
      signal.throwIfAborted()
      const found = error instanceof Error ? error.message : String(error)
      // If the user may not look, the thing itself may still be in order.
      return isForbidden(error)
        ? [without(name, found, 'cannot be checked: ask an administrator of the cluster')]
        : [missing(name, found, 'check the context, and whether the cluster runs')]
    }
  }
  const server = await row('server', () => serverRow(cluster, signal))
  if (server.some(({ state }) => state === 'missing')) return server
  const rest = await Promise.all([
    ...['testnets', 'chaosexperiments'].map(plural =>
      row(`CRD ${plural}.trellis.dev`, () => definitionRow(cluster, plural, signal)),
    ),
    row('operator', () => operatorRow(cluster, env, signal)),
    row('net agents', () => agentRow(cluster, signal)),
    row('testnets', () => nodeBuildRows(cluster, signal)),
    row('permissions', async () => {
      const allowed = await Promise.all(neededRights.map(right => isAllowed(cluster, right, signal)))
      return rightRows(neededRights, allowed, cluster.namespace)
    }),
    row('namespace', () => namespaceRow(cluster, signal)),
  ])
  return [...server, ...rest.flat()]
}

async function serverRow({ api, context }: Cluster, signal: AbortSignal): Promise<CheckRow[]> {
  const { gitVersion, minor } = await api.send({ method: 'GET', path: '/version', signal })
  const found = `Kubernetes ${String(gitVersion)} of context ${context}`
  if (Number.parseInt(String(minor), 10) >= MIN_MINOR) return [ok('server', found)]
  return [missing('server', found, `Trellis needs Kubernetes 1.${MIN_MINOR} or newer`)]
}

interface Definition {
  readonly spec?: {
    readonly versions?: readonly { readonly name: string; readonly schema?: { openAPIV3Schema?: unknown } }[]
  }
}

/** Checks that a custom resource definition is installed, and has the same fields as this version's chart. */
async function definitionRow(cluster: Cluster, plural: string, signal: AbortSignal): Promise<CheckRow[]> {
  const { api } = cluster
  const name = `CRD ${plural}.trellis.dev`
  const path = `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${plural}.trellis.dev`
  let stored: Definition
  try {
    stored = (await api.send({ method: 'GET', path, signal })) as Definition
  } catch (error) {
    if (error instanceof ApiError && error.status === 404)
      return [missing(name, 'is not installed', installHint(cluster))]
    if (!isForbidden(error)) throw error
    // Without permission to read definitions, the discovery document shows what is served.
    const { resources: served } = await api.send({ method: 'GET', path: `/apis/${API_VERSION}`, signal })
    const isServed = (served as { name?: string }[] | undefined)?.some(each => each.name === plural)
    return [
      isServed
        ? ok(name, `${API_VERSION} is served; you may not read its fields`)
        : missing(name, 'is not installed', installHint(cluster)),
    ]
  }
  const version = API_VERSION.split('/')[1]
  const theirs = stored.spec?.versions?.find(each => each.name === version)?.schema?.openAPIV3Schema
  if (theirs === undefined) return [missing(name, `has no version ${version}`, installHint(cluster, 'upgrade'))]
  const { lacking, foreign } = compareSchemas(schemaOf(plural), theirs)
  if (lacking.length === 0 && foreign.length === 0)
    return [ok(name, `${API_VERSION}, with the fields of this version of trellis`)]
  const listed = (fields: readonly string[]): string =>
    `${fields.slice(0, 3).join(', ')}${fields.length > 3 ? ` and ${fields.length - 3} more` : ''}`
  return lacking.length > 0
    ? [missing(name, `is older: it lacks ${listed(lacking)}`, installHint(cluster, 'upgrade'))]
    : [without(name, `is newer: it has ${listed(foreign)}`, 'to use those fields, install that version of trellis')]
}

/** Returns the schema as the chart installs it. */
function schemaOf(plural: string): unknown {
  const file = join(packageFolder(), 'charts/trellis/templates/crds', `${plural}.yaml`)
  const text = readFileSync(file, 'utf8').replaceAll(/^\s*\{\{.*$/gm, '')
  return (parse(text) as Definition).spec?.versions?.[0]?.schema?.openAPIV3Schema
}

/** Checks that the operator is installed and answers, and that the net agents run its build. */
async function operatorRow(cluster: Cluster, env: NodeJS.ProcessEnv, signal: AbortSignal): Promise<CheckRow[]> {
  const [service] = await operatorServices(cluster, env, signal)
  if (!service) return [missing('operator', 'is not installed', installHint(cluster))]
  const place = `${service.namespace}/${service.name}`
  const proxy = objectPath(resources.services, { ...service, name: `${service.name}:api` }, 'proxy').replace('%3A', ':')
  const { status, text } = await fetchText(cluster, { path: `${proxy}/v1/testnets`, signal })
  if (status === 200) {
    const testnets = tryParseJson(text)
    const build = await fetchText(cluster, { path: `${proxy}/v1/build`, signal })
    return [
      ok('operator', `${place} is ready and serves ${Array.isArray(testnets) ? testnets.length : 'its'} testnets`),
      ...(await agentBuildRows(cluster, buildIn(build.text), signal)),
    ]
  }
  const why = (tryParseJson(text) as { message?: string } | undefined)?.message ?? `code ${status}`
  if (status === 403)
    return [
      without(
        'operator',
        `you may not use the read API of ${place}`,
        "`nodes` and `watch` then ask the nodes through port-forward; the chart's role <release>-read-api allows it for all namespaces",
      ),
    ]
  if (status === 404) return [missing('operator', `there is no Service ${place}`, installHint(cluster))]
  return [
    missing(
      'operator',
      `${place} does not answer: ${why}`,
      `see \`${cluster.kubectl`-n ${service.namespace} get pods`}\` and their logs`,
    ),
  ]
}

async function isAllowed(
  { api, namespace }: Cluster,
  { verb, group, resource, subresource, name }: (typeof neededRights)[number],
  signal: AbortSignal,
): Promise<boolean> {
  const resourceAttributes = {
    namespace,
    verb,
    group,
    resource,
    ...(subresource && { subresource }),
    ...(name && { name }),
  }
  const review = {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SelfSubjectAccessReview',
    spec: { resourceAttributes },
  }
  const path = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews'
  const { status } = await api.send({ method: 'POST', path, body: review, contentType: 'application/json', signal })
  return (status as { allowed?: boolean } | undefined)?.allowed === true
}

async function agentRow(cluster: Cluster, signal: AbortSignal): Promise<CheckRow[]> {
  const name = 'net agents'
  const agents = await clusterAgents(cluster, signal)
  if (!agents)
    return [without(name, 'none, so clients connect through TCP relays', `for real packets and UDP, ${INSTALL_AGENTS}`)]
  return [agents.isReady ? ok(name, agents.state) : without(name, agents.state, agents.fix)]
}

async function namespaceRow({ api, namespace, kubectl }: Cluster, signal: AbortSignal): Promise<CheckRow[]> {
  const name = `namespace ${namespace}`
  try {
    await api.get(resources.namespaces, { name: namespace }, signal)
    return [ok(name, 'exists')]
  } catch (error) {
    if (error instanceof ApiError && error.status === 404)
      return [missing(name, 'does not exist', kubectl`create namespace ${namespace}`)]
    throw error
  }
}
