// What `uninstall` does before and after Helm, against a real API server and its RBAC. No controller or kubelet runs there, so the
// tests write the pods of the agents.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, beforeEach, describe, expect, inject, onTestFinished, test } from 'vitest'
import { type KubeObject, objectPath, resources } from '../../operator/runtime/resource.ts'
import { type Cluster, connect } from '../../sdk/cluster/connect.ts'
import { daemonSets } from '../../sdk/install/agent-start.ts'
import { removeAfterFaults } from '../../sdk/install/end-faults.ts'
import { remainingTestnets } from '../../sdk/install/remaining.ts'
import { resourceOf } from '../chart/apply.ts'
import type { ChartObject } from '../chart/chart.ts'
import { kubeconfigText } from '../cluster/api-tier.ts'
import { installDefinitions } from '../cluster/definitions.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'
import { never, openTestNamespace, type TestNamespace } from '../support/api-server.ts'

const tier = inject('apiTier')
const address = tier.address!
let space: TestNamespace

const permissions = [
  { verb: 'list', group: '', resource: 'configmaps' },
  { verb: 'list', group: 'trellis.dev', resource: 'chaosexperiments' },
  { verb: 'list', group: 'apps', resource: 'daemonsets' },
  { verb: 'list', group: '', resource: 'pods' },
  { verb: 'delete', group: '', resource: 'pods' },
]
const agentLabels = { 'app.kubernetes.io/name': 'trellis-agent' }
const agentSpec = {
  nodeName: 'machine',
  terminationGracePeriodSeconds: 0,
  containers: [{ name: 'agent', image: 'agent:1' }],
}
const crashed = { containerStatuses: [{ name: 'agent', state: { terminated: { exitCode: 1 } } }] }
const ready = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] }

const create = (object: ChartObject) => space.writer.create(resourceOf(object), object, never)

/** Connects as a new service account that has the permissions above, except one such as `list pods`. */
async function connectAsUser(withheld?: string): Promise<Cluster> {
  const account = { namespace: space.namespace, name: 'user' }
  await create({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: account })
  const granted = permissions.filter(({ verb, resource }) => `${verb} ${resource}` !== withheld)
  const rules = granted.map(({ verb, group, resource }) => ({
    verbs: [verb],
    apiGroups: [group],
    resources: [resource],
  }))
  const rbac = { apiVersion: 'rbac.authorization.k8s.io/v1', metadata: { name: space.namespace } }
  await create({ ...rbac, kind: 'ClusterRole', rules })
  const roleRef = { kind: 'ClusterRole', name: space.namespace }
  await create({ ...rbac, kind: 'ClusterRoleBinding', roleRef, subjects: [{ kind: 'ServiceAccount', ...account }] })

  const path = `${objectPath(resources.serviceAccounts, account)}/token`
  const { status } = await space.direct.send({ method: 'POST', path, body: {}, signal: never })
  const { root, remove } = temporaryRoot()
  onTestFinished(remove)
  const kubeconfig = join(root, 'kubeconfig')
  writeFileSync(kubeconfig, kubeconfigText(address.url, address.ca, (status as { token: string }).token))
  const cluster = connect({ kubeconfig }, 'trellis', {})
  onTestFinished(cluster.close)

  // The authorizer reads roles from a cache.
  const review = () =>
    cluster.api.send({
      method: 'POST',
      path: '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews',
      body: { spec: { resourceAttributes: granted[0] } },
      signal: never,
    })
  await expect.poll(review).toMatchObject({ status: { allowed: true } })
  return cluster
}

async function createAgent(owner: KubeObject, name: string, status: object): Promise<void> {
  const ownerReferences = [
    { apiVersion: 'apps/v1', kind: 'DaemonSet', name: owner.metadata.name, uid: owner.metadata.uid },
  ]
  const metadata = { namespace: space.namespace, name, labels: agentLabels, ownerReferences }
  await create({ apiVersion: 'v1', kind: 'Pod', metadata, spec: agentSpec })
  await space.writer.applyStatus(resources.pods, { metadata, status }, never)
}

const deleteAgent = (name: string) =>
  space.writer.delete(resources.pods, { namespace: space.namespace, name }, {}, never)

/** Creates the DaemonSet of the release in this namespace, with a crashed pod of the same name. */
async function createCrashedAgents(name: string, releaseNamespace: string): Promise<KubeObject> {
  const annotations = { 'meta.helm.sh/release-name': 'trellis', 'meta.helm.sh/release-namespace': releaseNamespace }
  const metadata = { namespace: space.namespace, name, labels: agentLabels, annotations }
  const spec = {
    selector: { matchLabels: agentLabels },
    template: { metadata: { labels: agentLabels }, spec: agentSpec },
  }
  const agents = await create({ apiVersion: 'apps/v1', kind: 'DaemonSet', metadata, spec })
  // Trellis looks for agents in all namespaces, and other files share the server.
  onTestFinished(async () => {
    await space.writer.delete(daemonSets, metadata, {}, never)
    await deleteAgent(name)
  })
  await createAgent(agents, name, crashed)
  return agents
}

/** Removes one of two releases. Returns what was printed, and the pods that existed when it was Helm's turn. */
async function uninstall(withheld?: string) {
  const { namespace } = space
  const labels = { 'app.kubernetes.io/name': 'trellis-operator', 'app.kubernetes.io/instance': 'trellis' }
  const data = { 'config.json': JSON.stringify({ namespaces: [namespace], runner: { agentPort: 1 } }) }
  await create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace, name: 'operator', labels }, data })
  // Lists are sorted by name, so this one comes first.
  await createCrashedAgents('foreign', 'elsewhere')
  const own = await createCrashedAgents('own', namespace)

  const lines: string[] = []
  let replacement: Promise<void> | undefined
  const output = {
    print: (line: string) => lines.push(line),
    update(text: string) {
      if (text.endsWith('to start')) replacement ??= createAgent(own, 'replacement', ready)
    },
  }
  let podsAtHelm: string[] | undefined
  const remove = async () => {
    const { items } = await space.direct.page(resources.pods, { namespace }, 10, undefined, never)
    podsAtHelm = items.map(({ metadata }) => metadata.name)
    await replacement
    await Promise.all(['own', 'replacement'].map(deleteAgent))
  }
  await removeAfterFaults(await connectAsUser(withheld), { namespace, isOnlyAgents: false, remove }, output, never)
  return { podsAtHelm, lines }
}

describe.skipIf(tier.missing !== undefined)('uninstall', () => {
  beforeAll(() => installDefinitions(address))
  beforeEach(async () => {
    space = await openTestNamespace(address)
    onTestFinished(space.close)
  })

  test('replaces and awaits only the agents of its own release', async () => {
    expect(await uninstall()).toEqual({ podsAtHelm: ['foreign', 'replacement'], lines: [] })
  })

  test.each([
    ['list', 'configmaps', 'kubectl get chaosexperiments'],
    ['list', 'chaosexperiments', 'kubectl get chaosexperiments'],
    ['list', 'daemonsets', 'replace those pods'],
    ['list', 'pods', 'replace those pods'],
    ['delete', 'pods', 'replace those pods'],
  ])('runs Helm although the user may not %s %s, and says what to do', async (verb, resource, fix) => {
    const { podsAtHelm, lines } = await uninstall(`${verb} ${resource}`)
    expect(podsAtHelm).toContain('foreign')
    expect(lines[0]).toContain(`cannot ${verb} resource "${resource}"`)
    expect(lines[0]).toContain(fix)
  })

  test('says what stays to a user who may not list all testnets', async () => {
    expect(await remainingTestnets(await connectAsUser(), never)).toContain('any testnets keep running')
  })
})
