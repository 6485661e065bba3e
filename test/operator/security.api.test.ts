// The table of SECURITY.md, row by row: the chart's roles and policies on a real API server, with the operator under its own account.
// Each row's attempts must all end as the table says. An attempt that fails for another reason than the expected one throws.
// @module-tag full
import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest'
import { testnetDocument } from '../../api/testnet/testnet.ts'
import { imageFields, privilegedFields, privilegedPlaces } from '../../chaos/experiment/privileges.ts'
import { PRIVILEGED_SCRIPT_ANNOTATION, SCRIPT_ANNOTATION } from '../../chaos/experiment/script.ts'
import { ports } from '../../operator/build/names.ts'
import { enforcedSince, policyBindings } from '../../operator/chaos/command-policy.ts'
import { COMMAND_PORT } from '../../operator/chaos/names.ts'
import { experiments } from '../../operator/chaos/stored-experiment.ts'
import { operatorConfigSchema } from '../../operator/config.ts'
import { commandPod } from '../../operator/runner/commands/command-pod.ts'
import { storedScript } from '../../operator/runner/stored-script.ts'
import type { Api } from '../../operator/runtime/api.ts'
import { type ApiResource, collectionPath, objectPath, type Pod, resources } from '../../operator/runtime/resource.ts'
import { checkStored, testnets } from '../../operator/testnet/stored-testnet.ts'
import { applyObject, grant, resourceOf } from '../chart/apply.ts'
import { type ChartObject, objectsOf, render } from '../chart/chart.ts'
import { until } from '../cluster/until.ts'
import { apiOf, never } from '../support/api-server.ts'
import { canConnect } from '../support/network-policies.ts'
import { type SimulatedCluster, simulatedCluster } from '../support/simulated-cluster.ts'
import { ExperimentHandle } from '../support/simulated-runner.ts'
import { startTestOperator, type TestOperator } from '../support/test-operator.ts'
import { testTool } from '../support/test-tools.ts'
import { TestnetHandle } from '../support/testnet-handle.ts'

const page = readFileSync(new URL('../../SECURITY.md', import.meta.url), 'utf8')
const rows = [...page.matchAll(/^\| (.+?) \| (.+?) \| \**(yes|no)\** \|/gm)].map(([, who, what, answer]) => ({
  claim: `${who}: ${what}`,
  answer,
}))

const helm = await testTool('Helm 4')
const namespace = 'lab'
const POLICY = 'trellis-commands'
const OPERATOR = 'system:serviceaccount:trellis-system:trellis-operator'
const RUNNER = `system:serviceaccount:${namespace}:plain--runner`
const RELEASES = 'registry.example.com/node:*'
const rule = (group: string, kinds: string[], ...verbs: string[]) => ({ apiGroups: [group], resources: kinds, verbs })
const ofExperiments = rule('trellis.dev', ['chaosexperiments', 'chaosexperiments/status'], '*')
const pods = rule('', ['pods'], 'create')
const secrets = rule('', ['secrets'], 'get')
const users = {
  experimenter: [ofExperiments],
  'with-pods': [ofExperiments, pods],
  'with-secrets': [ofExperiments, secrets],
  developer: [ofExperiments, pods, secrets],
  author: [rule('trellis.dev', ['testnets'], '*')],
}

const cut = { name: 'cut', duration: '10s', partition: { shape: 'halves' } }
const command = { command: ['true'], image: 'tools:1' }
const fault = (action: object) => ({ faults: [{ name: 'it', ...action }] })
const replacing = (image: string, more = {}) => fault({ duration: '5s', replace: { image, ...more } })
const upgrading = (more: object) => fault({ upgrade: { height: 9, ...more } })
const allowedImage = 'registry.example.com/node:2'
const examples: Readonly<Record<string, { faults: object[]; workload?: object; checks?: object[] }>> = {
  'faults[].run': fault({ run: command }),
  'faults[].restart.run': fault({ duration: '1s', restart: { run: [['true']] } }),
  'faults[].restart.files': fault({ duration: '1s', restart: { files: { 'a.toml': { b: 1 } } } }),
  'faults[].replace.command': replacing(allowedImage, { command: 'true' }),
  'faults[].replace.args': replacing(allowedImage, { args: ['-v'] }),
  'faults[].replace.image': replacing('registry.example.com/node-other:1'),
  'faults[].upgrade.command': upgrading({ image: allowedImage, command: 'true' }),
  'faults[].upgrade.args': upgrading({ image: allowedImage, args: ['-v'] }),
  'faults[].upgrade.image': upgrading({ image: 'other:1' }),
  workload: { faults: [cut], workload: command },
  'checks[]': { faults: [cut], checks: [{ name: 'it', node: 'miners-0', request: { rpc: 'a' } }] },
}
const guarded = [...privilegedFields, ...imageFields]
const varying = (field: string, ...values: string[]) => ({
  ...upgrading({}),
  variations: { [field.replace('[]', '.it')]: values },
})
const schedule = { cron: '0 0 1 1 *' }
const BY_POLICY = /runs your own program or request/
const BY_ROLES = /cannot \w+ resource/
const NOT_OURS = /is not an object of Trellis/

let cluster: SimulatedCluster
let operator: TestOperator
let net: TestnetHandle
const apis = new Map<string, Api>()
const apiAs = (user: string): Api => apis.getOrInsertComputed(user, () => apiOf(cluster.tier.kubeconfigOf(user)))
const handle = (name: string) => new ExperimentHandle(cluster, namespace, name, operator.tail)

/** Resolves with whether the request was allowed. @throws when it was refused for another reason */
const attempt = (request: Promise<unknown>, refusal: RegExp): Promise<boolean> =>
  request.then(
    () => true,
    (error: Error) => (refusal.test(error.message) ? false : Promise.reject(error)),
  )
const dryRun = { dryRun: 'All' }
const create = (user: string, object: ChartObject, query: Record<string, string> = dryRun) => {
  const path = collectionPath(resourceOf(object), object.metadata.namespace)
  return apiAs(user).send({ method: 'POST', path, query, body: object, signal: never })
}
const patch = (user: string, kind: ApiResource, name: string, body: object = {}, subresource?: string) => {
  const path = objectPath(kind, { namespace, name }, subresource)
  const contentType = 'application/merge-patch+json'
  return apiAs(user).send({ method: 'PATCH', path, query: dryRun, contentType, body, signal: never })
}
const remove = (user: string, kind: ApiResource, name: string) =>
  apiAs(user).send({ method: 'DELETE', path: objectPath(kind, { namespace, name }), query: dryRun, signal: never })
const objectOf = ({ apiVersion, kind }: ApiResource, name: string, rest: object, metadata = {}): ChartObject => ({
  apiVersion,
  kind,
  metadata: { name, namespace, ...metadata },
  ...rest,
})
const experiment = (name: string, spec: object, metadata = {}) =>
  objectOf(experiments, name, { spec: { testnet: 'net', whenBusy: 'queue', ...spec } }, metadata)
const tryExperiment = (user: string, spec: object) => attempt(create(user, experiment('tried', spec)), BY_POLICY)

/** Resolves with whether the operator gives the experiment a runner, or a series its first run. Then it removes the experiment. */
async function runs(user: string, name: string, spec: object): Promise<boolean> {
  await create(user, experiment(name, spec), {})
  const own = handle(name)
  const outcome = await own.until('the operator has decided', async () => {
    const { reason } = await own.status()
    return ['RunnerStarting', 'RunUnderWay', 'CommandsForbidden'].find(each => each === reason)
  })
  await own.remove()
  return outcome !== 'CommandsForbidden'
}

let asked = 0
/** Resolves with whether the operator makes the nodes of a Testnet with this group. `refusal`: what its status must say otherwise. */
async function provisions(
  group: object,
  refusal: RegExp,
  more: object = {},
  name = `asks-${asked++}`,
): Promise<boolean> {
  const spec = {
    network: { topology: { shape: 'full' } },
    groups: [{ name: 'm', role: 'miner', count: 2, ...group }],
    ...more,
  }
  await create('author', objectOf(testnets, name, { spec }), {})
  const own = new TestnetHandle(cluster, namespace, name, operator.tail)
  let hasNodes = false
  await own.until('the operator has decided', async () => {
    const { message = '' } = (await own.status()).conditions?.find(({ type }) => type === 'Provisioned') ?? {}
    hasNodes = (await own.statefulSet('m')) !== undefined
    return hasNodes || refusal.test(message)
  })
  await own.remove()
  return hasNodes
}
const limited = (place: string, limit: string) => new RegExp(`^spec\\.\\S*${place}\\S* has .*\`limits\\.${limit}\``)
/** Returns every way in which a pod can use an object of this name, by the limit that applies. */
function using(name: string) {
  const mounting = (volume: object) => ({
    volumes: [{ name: 'a', ...volume }],
    volumeMounts: [{ name: 'a', mountPath: '/a' }],
  })
  const variable = (kind: string) => ({ env: [{ name: 'A', valueFrom: { [kind]: { name, key: 'word' } } }] })
  return {
    secrets: [
      { imagePullSecrets: [{ name }] },
      variable('secretKeyRef'),
      { envFrom: [{ secretRef: { name } }] },
      mounting({ secret: { secretName: name } }),
    ],
    configMaps: [
      variable('configMapKeyRef'),
      { envFrom: [{ configMapRef: { name } }] },
      mounting({ configMap: { name } }),
    ],
    volumeClaims: [mounting({ persistentVolumeClaim: { claimName: name } })],
  }
}
const from = [{ ipBlock: { cidr: '10.1.0.0/16' } }]
const hosts = { rpc: 'rpc.testnets.example.com' }

/** Starts the experiment, and resolves with the pod of its runner. */
async function runnerOf(name: string, spec: object): Promise<Pod> {
  if (!(await handle(name).stored())) await create('developer', experiment(name, spec), {})
  return await handle(name).runner()
}
const asAdmin = (method: 'POST' | 'PATCH', path: string, body: object) =>
  cluster.api.send({
    method,
    path,
    body,
    signal: never,
    ...(method === 'PATCH' && { contentType: 'application/merge-patch+json' }),
  })
/** Creates a pod of another application. No controller knows the kind of its owner. */
async function createTheirPod(name: string, isOwned: boolean, more: object = {}): Promise<void> {
  const ownerReferences = [{ apiVersion: 'example.com/v1', kind: 'Chain', name, uid: name, controller: isOwned }]
  const spec = { containers: [{ name: 'main', image: 'any' }], ...more }
  await asAdmin('POST', collectionPath(resources.pods, namespace), { metadata: { name, ownerReferences }, spec })
}
const deletes = (pod: string) => attempt(remove(RUNNER, resources.pods, pod), NOT_OURS)
/** Makes the attempts while the namespace has opted in. The policy's answer for the owned pod shows when it knows that. */
async function whileOptedIn(owned: string, attempts: () => Promise<boolean>[]): Promise<boolean[]> {
  const label = async (value: string | null): Promise<void> => {
    await asAdmin('PATCH', `/api/v1/namespaces/${namespace}`, { metadata: { labels: { 'trellis.dev/attach': value } } })
    await expect.poll(() => deletes(owned), { timeout: 20_000 }).toBe(value !== null)
  }
  await Promise.all([createTheirPod(owned, true), withRunner(() => [])])
  await label('allowed')
  return await Promise.all(attempts()).finally(() => label(null))
}
const withRunner = async (attempts: () => Promise<boolean>[]): Promise<boolean[]> => {
  await runnerOf('plain', { faults: [cut] })
  return await Promise.all(attempts())
}

/** Creates the pod of a step in a namespace that denies all traffic. */
async function step() {
  await handle('plain').remove()
  const runner = await runnerOf('step', examples['faults[].run']!)
  const testnet = testnetDocument(checkStored((await net.stored())!).valid!)
  const wanted = commandPod({ name: 'step', image: command.image, tokenDigest: '', lastsMs: 1_000, testnet, runner })
  const pod = (await create('admin', wanted as ChartObject)) as unknown as Pod
  const policies = await cluster.list(resources.networkPolicies, namespace)
  const reaches = async (name: string, port: number, among = policies) =>
    canConnect(among, pod.metadata.labels, (await cluster.get(resources.pods, namespace, name))!.metadata.labels, port)
  const admits = (labels = {}) =>
    canConnect(policies, { ...runner.metadata.labels, ...labels }, pod.metadata.labels, COMMAND_PORT)
  expect(admits()).toBe(true)
  expect(admits({ 'trellis.dev/experiment': 'another' })).toBe(false)
  return { pod, policies, reaches }
}

const foreignPod = { spec: { containers: [{ name: 'app', image: 'payments:1' }] } }
const foreign = [
  [resources.pods, foreignPod],
  [resources.configMaps, {}],
  [resources.services, { spec: { ports: [{ port: 80 }] } }],
  [resources.networkPolicies, { spec: { podSelector: {}, policyTypes: ['Ingress', 'Egress'] } }],
] as const
const readsSecrets = (user: string) =>
  ['kube-system', namespace].flatMap(place =>
    [
      apiAs(user).get(resources.secrets, { namespace: place, name: 'payments' }, never),
      apiAs(user).page(resources.secrets, { namespace: place }, 1, undefined, never),
      apiAs(user).send({
        method: 'GET',
        path: collectionPath(resources.secrets, place),
        query: { watch: '1', timeoutSeconds: '1' },
        signal: never,
      }),
    ].map(request => attempt(request, BY_ROLES)),
  )

const attempts: Readonly<Record<string, () => Promise<boolean>[] | Promise<boolean[]>>> = {
  'experiments: inject faults into any testnet of the namespace': () => [
    runs('experimenter', 'cut', { faults: [cut] }),
  ],
  'experiments: test an upgrade to an image of `limits.experimentImages`': () => [
    runs('experimenter', 'next', replacing(allowedImage)),
    tryExperiment('experimenter', varying('faults[].upgrade.image', allowedImage)),
  ],
  'experiments: run any other image, command or request, or write a file': () =>
    ['experimenter', 'with-pods', 'with-secrets'].flatMap(user =>
      guarded.flatMap(field => [
        tryExperiment(user, examples[field]!),
        tryExperiment(user, { ...examples[field], schedule }),
      ]),
    ),
  'experiments: do that through variations': () =>
    guarded.map(field => tryExperiment('experimenter', varying(field, allowedImage, 'other:1'))),
  'experiments: do that by changing or resuming a schedule': async () => {
    await create('experimenter', experiment('harmless', { faults: [cut], schedule }), {})
    await create('developer', experiment('nightly', { ...replacing('other:1'), schedule, suspend: true }), {})
    await patch('experimenter', experiments, 'nightly', { spec: { abort: true } })
    const changes = [
      ...guarded.map(field => patch('experimenter', experiments, 'harmless', { spec: examples[field] })),
      patch('experimenter', experiments, 'nightly', { spec: { suspend: false } }),
    ]
    return await Promise.all(changes.map(change => attempt(change, BY_POLICY)))
  },
  'experiments: do that through a script': async () => {
    const faults = guarded.filter(field => field.startsWith('faults')).map(field => examples[field]!.faults[0])
    const state = { faults: [...faults, ...replacing(allowedImage).faults], lifted: [], isComplete: true }
    const annotations = { [SCRIPT_ANNOTATION]: JSON.stringify(state) }
    await create('experimenter', experiment('script', { testnet: 'other', faults: [cut] }, { annotations }), {})
    const stored = (await handle('script').stored())!
    const script = storedScript(
      cluster.api,
      { stored, resolve: () => undefined as never },
      { images: [RELEASES], isTrusted: true },
    )!
    const allowed = (await script.read(never)).faults.map(each => script.whyForbidden!(each) === undefined)
    expect(allowed.pop()).toBe(true)
    return allowed
  },
  'experiments: mark a script as privileged, or change one that is': async () => {
    const scriptOf = (faults: unknown[]) => ({
      [SCRIPT_ANNOTATION]: JSON.stringify({ faults, lifted: [], isComplete: true }),
    })
    const mark = { [PRIVILEGED_SCRIPT_ANNOTATION]: 'true' }
    const withStep = scriptOf(examples['faults[].run']!.faults)
    const marked = experiment(
      'marked',
      { testnet: 'other', faults: [cut] },
      { annotations: { ...scriptOf([cut]), ...mark } },
    )
    const annotate = (annotations: object) =>
      patch('experimenter', experiments, 'marked', { metadata: { annotations } })
    const refusal = /privileged-script runs your own/
    const creates = await attempt(create('experimenter', marked), refusal)
    await create('admin', marked, {})
    const changes = await attempt(annotate(withStep), refusal)

    const stored = (await handle('marked').stored())!
    const open = (isTrusted: boolean) =>
      storedScript(cluster.api, { stored, resolve: () => undefined as never }, { images: [], isTrusted })!
    const script = open(true)
    const mayRun = (source = script) => source.whyForbidden!(examples['faults[].run']!.faults[0] as never) === undefined
    expect(mayRun()).toBe(true)
    const unmarked = { ...withStep, [PRIVILEGED_SCRIPT_ANNOTATION]: null }
    await cluster.patch(experiments, stored.metadata, { metadata: { annotations: unmarked } })
    await script.read(never)
    return [creates, changes, mayRun(), mayRun(open(false)), await attempt(annotate(mark), refusal)]
  },
  'experiments: do that through the status, even with the permission to write it': async () => {
    await create('experimenter', experiment('waiting', { testnet: 'other', faults: [cut] }), {})
    const { metadata, spec } = (await net.stored())!
    const testnet = { uid: metadata.uid, spec: JSON.stringify({ ...(spec as object), image: 'other:1' }) }
    const plan = { seed: 's', endsBy: '2100-01-01T00:00:00Z', timetable: [], testnet }
    const forged = () => patch('experimenter', experiments, 'waiting', { status: { plan } }, 'status')
    const created = await create('experimenter', { ...experiment('born', { faults: [cut] }), status: { plan } })
    return [await attempt(forged(), /written by the operator only/), 'plan' in ((created.status as object) ?? {})]
  },
  'experiments: do that where the admission policy is not in force': async () => {
    const enforce = async (action: string) => {
      await cluster.patch(policyBindings, { name: POLICY }, { spec: { validationActions: [action] } })
      await net.until(`the policy's action is ${action}`, async () => {
        return (await tryExperiment('experimenter', replacing('other:1'))) === (action !== 'Deny')
      })
    }
    await enforce('Warn')
    const specs = [...guarded.map(field => examples[field]!), varying('faults[].upgrade.image', 'other:1')]
    const results = await Promise.all(specs.map((spec, index) => runs('experimenter', `unchecked-${index}`, spec)))
    await enforce('Deny')
    return results
  },
  'experiments: change the Testnet, or the ConfigMaps and pods that a runner reads': () =>
    [
      patch('experimenter', testnets, 'net'),
      patch('experimenter', resources.configMaps, 'net--testnet'),
      create('experimenter', objectOf(resources.configMaps, 'next--resume', {})),
      patch('experimenter', resources.pods, 'net-miners-0'),
    ].map(request => attempt(request, BY_ROLES)),
  'experiments and pods, and read Secrets: run any image or command in an experiment': () => [
    ...guarded.map(field => tryExperiment('developer', examples[field]!)),
    runs('developer', 'mine', varying('faults[].upgrade.image', 'other:1')),
  ],

  'Testnets: run any image and command as a node, within the limits': () => {
    const own = { 'user.trellis.dev/team': 'a' }
    const expose = { type: 'LoadBalancer', from, annotations: own, ingress: { hosts } }
    return [
      provisions({}, /limits/, { chain: { protocol: 'cosmos' }, image: 'other:1' }),
      provisions({ image: 'other:1', pod: { labels: own, annotations: own }, expose }, /limits/),
    ]
  },
  "Testnets: give pods a label by which another application's Service selects": async () => {
    const labels = { app: 'payments' }
    const { metadata } = (await cluster.get(resources.pods, namespace, 'net-miners-0'))!
    const named = Object.entries(metadata.labels!).filter(
      ([key, value]) => value === 'net' && !key.startsWith('trellis.dev/'),
    )
    return [
      await provisions({ pod: { labels } }, limited('pod.labels', 'podLabels')),
      await provisions({}, limited('runnerPod.labels', 'podLabels'), { chaos: { runnerPod: { labels } } }),
      named.length > 0,
    ]
  },
  'Testnets: set other annotations, priority classes, tolerations or service accounts than the listed ones': () => {
    const annotations = { 'example.com/inject': 'yes' }
    return [
      provisions({}, limited('defaults.pod.annotations', 'podAnnotations'), { defaults: { pod: { annotations } } }),
      provisions({ expose: { annotations } }, limited('expose.annotations', 'exposeAnnotations')),
      provisions(
        { expose: { from, ingress: { hosts, annotations } } },
        limited('ingress.annotations', 'exposeAnnotations'),
      ),
      provisions(
        { pod: { priorityClassName: 'system-node-critical' } },
        limited('priorityClassName', 'priorityClasses'),
      ),
      provisions({ pod: { tolerations: [{ operator: 'Exists' }] } }, limited('tolerations', 'tolerations')),
      provisions({ pod: { serviceAccountName: 'payments' } }, limited('serviceAccountName', 'serviceAccounts')),
    ]
  },
  'Testnets: use other hosts, TLS Secrets, Service types or source ranges than the listed ones': () => {
    const other = { rpc: 'payments.example.com' }
    const wide = (cidr: string) => ({ expose: { type: 'LoadBalancer', from: [...from, { ipBlock: { cidr } }] } })
    return [
      provisions({ expose: { from, ingress: { hosts: other } } }, limited('ingress.hosts', 'hosts')),
      provisions(
        { expose: { from, httpRoute: { hosts: other, parentRefs: [{ name: 'a' }] } } },
        limited('httpRoute.hosts', 'hosts'),
      ),
      provisions(
        { expose: { from, ingress: { hosts, tlsSecretName: 'payments' } } },
        limited('tlsSecretName', 'tlsSecrets'),
      ),
      provisions({ expose: { from, type: 'NodePort' } }, limited('type', 'serviceTypes')),
      ...['0.0.0.0/0', '10.0.0.0/7', '::/0'].map(cidr => provisions(wide(cidr), limited('ipBlock', 'sourceRanges'))),
    ]
  },
  'Testnets: use Secrets, ConfigMaps and claims that are named `trellis-user-*`': () =>
    Object.values(using('trellis-user-a'))
      .flat()
      .map(pod => provisions({ pod }, /limits|Refused|denied/)),
  'Testnets: use any others, or open egress beyond the namespace': () => [
    ...Object.entries(using('payments')).flatMap(([limit, pods]) =>
      pods.map(pod => provisions({ pod }, limited('pod', limit))),
    ),
    provisions({ pod: { egress: [{ to: [{ namespaceSelector: {} }] }] } }, limited('egress', 'egress')),
  ],
  "Testnets: mount or overwrite another application's Secret by taking its name": async () => {
    const hasNodes = await provisions({}, /^Secret payments--testnet belongs to no Testnet/, {}, 'payments')
    const { data } = (await cluster.get(resources.secrets, namespace, 'payments--testnet'))!
    return [hasNodes, Object.keys(data!).length > 1]
  },

  'the operator: get, list or watch Secrets': () => readsSecrets(OPERATOR),
  "the operator: read, change or delete another application's Secret by a patch or a deletion": () =>
    [patch(OPERATOR, resources.secrets, 'payments'), remove(OPERATOR, resources.secrets, 'payments')].map(request =>
      attempt(request, NOT_OURS),
    ),
  'the operator: have the token of a service account written into a Secret': () => {
    const annotations = { 'kubernetes.io/service-account.name': 'default' }
    const token = objectOf(resources.secrets, 'token', { type: 'kubernetes.io/service-account-token' }, { annotations })
    return [attempt(create(OPERATOR, token), /type Opaque/)]
  },
  "the operator: change or delete another application's pods, ConfigMaps, Services or policies": () =>
    foreign.flatMap(([kind]) =>
      [patch, remove].map(request => attempt(request(OPERATOR, kind as ApiResource, 'payments'), NOT_OURS)),
    ),
  "the operator: create pods with another application's Secret, another account's token, or access to a machine":
    () => {
      const [app] = foreignPod.spec.containers
      const name = 'payments'
      const job = (pod: object) => {
        const spec = { containers: [app], restartPolicy: 'Never', automountServiceAccountToken: false, ...pod }
        return create(OPERATOR, objectOf(resources.jobs, 'any', { spec: { template: { spec } } }))
      }
      const pods = [
        { volumes: [{ name, secret: { secretName: name } }] },
        { volumes: [{ name, projected: { sources: [{ secret: { name } }] } }], serviceAccountName: 'any--runner' },
        { imagePullSecrets: [{ name }] },
        { containers: [{ ...app, envFrom: [{ secretRef: { name } }] }] },
        { initContainers: [{ ...app, name, env: [{ name, valueFrom: { secretKeyRef: { name, key: 'word' } } }] }] },
        { serviceAccountName: name },
        { automountServiceAccountToken: true },
        { volumes: [{ name, projected: { sources: [{ serviceAccountToken: { path: 'token' } }] } }] },
        { volumes: [{ name, hostPath: { path: '/tmp' } }] },
        { hostPID: true },
        { containers: [{ ...app, securityContext: { privileged: true } }] },
      ]
      const refusal = /denied request: (the pods of Trellis|only runners)/
      return job({}).then(() => Promise.all(pods.map(pod => attempt(job(pod), refusal))))
    },
  'the operator: give a role to anyone but a runner': () => {
    const subjects = [{ kind: 'ServiceAccount', name: 'default', namespace }]
    const binding = objectOf(resources.roleBindings, 'any', {
      roleRef: { kind: 'ClusterRole', name: POLICY },
      subjects,
    })
    return [attempt(create(OPERATOR, binding), /only to runners/)]
  },

  'a runner: delete the pods of nodes in its namespace, or change their image': () =>
    withRunner(() =>
      [patch, remove].map(request => attempt(request(RUNNER, resources.pods, 'net-miners-0'), /denied/)),
    ),
  'a runner: delete a pod that a controller replaces, in a namespace with `trellis.dev/attach=allowed`': () =>
    whileOptedIn('theirs-0', () => [deletes('theirs-0')]),
  'a runner: change such a pod, or delete it without that label, without a controller or with `hostNetwork`':
    async () => {
      await Promise.all([createTheirPod('bare', false), createTheirPod('on-host', true, { hostNetwork: true })])
      const answers = await whileOptedIn('theirs-1', () => [
        attempt(patch(RUNNER, resources.pods, 'theirs-1'), NOT_OURS),
        attempt(remove(OPERATOR, resources.pods, 'theirs-1'), NOT_OURS),
        ...['bare', 'on-host'].map(deletes),
      ])
      return [...answers, await deletes('theirs-1')]
    },
  'a runner: label its namespace, or delete a pod in another': () =>
    withRunner(() =>
      (
        [
          ['PATCH', namespace],
          ['DELETE', 'default/pods/any'],
        ] as const
      ).map(([method, path]) =>
        attempt(apiAs(RUNNER).send({ method, path: `/api/v1/namespaces/${path}`, signal: never }), BY_ROLES),
      ),
    ),
  'a runner: change other pods, the configuration of nodes, or other experiments': async () => {
    const { metadata } = await runnerOf('plain', { faults: [cut] })
    await create('experimenter', experiment('neighbour', { testnet: 'other', faults: [cut] }), {})
    await patch(RUNNER, experiments, 'plain', { status: { message: 'its own' } }, 'status')
    const requests = [
      ...['payments', metadata.name].flatMap(pod => [
        patch(RUNNER, resources.pods, pod),
        remove(RUNNER, resources.pods, pod),
      ]),
      ...['payments', 'net--testnet'].map(name => patch(RUNNER, resources.configMaps, name)),
      patch(RUNNER, experiments, 'neighbour', { status: { phase: 'Passed' } }, 'status'),
    ]
    return await Promise.all(
      requests.map(request => attempt(request, /a runner may change only|not an object of Trellis/)),
    )
  },
  'a runner: read Secrets through the API, or create pods for an experiment without steps': () =>
    withRunner(() => [
      ...readsSecrets(RUNNER),
      attempt(create(RUNNER, objectOf(resources.pods, 'any', foreignPod)), BY_ROLES),
    ]),

  'a step: reach the endpoints of its testnet and DNS, also where the namespace denies all traffic': async () => {
    const { pod, policies, reaches } = await step()
    const without = policies.filter(({ metadata }) => metadata.name !== 'step--commands')
    expect(await reaches('net-miners-0', ports.http, without)).toBe(false)
    const open = policies.filter(({ metadata }) => metadata.name !== 'payments')
    return [await reaches('net-miners-0', ports.http), canConnect(open, pod.metadata.labels, { app: 'dns' }, 53)]
  },
  'a step: reach the administration ports or other pods, or use a token': async () => {
    const { pod, policies, reaches } = await step()
    const open = policies.filter(({ metadata }) => metadata.name !== 'payments')
    return [
      await reaches('net-miners-0', ports.admin, open),
      await reaches('payments', 80, open),
      pod.spec!.automountServiceAccountToken !== false,
    ]
  },
}

test('the table has the rows of this file, and each privileged field has an example', () => {
  expect(rows.map(({ claim }) => claim)).toEqual(Object.keys(attempts))
  for (const field of guarded)
    expect(privilegedPlaces(examples[field] as object, [RELEASES])).toEqual([`spec.${field.replace('[]', '[0]')}`])
})

describe.skipIf(inject('apiTier').missing !== undefined || 'missing' in helm)('in a cluster with the chart', () => {
  beforeAll(async () => {
    cluster = await simulatedCluster({
      apiServerArgs: ['--allow-privileged'],
      users: [...Object.keys(users), OPERATOR, RUNNER].map(name => ({ name })),
    })
    const limits = {
      experimentImages: [RELEASES],
      hosts: ['*.testnets.example.com'],
      serviceTypes: ['ClusterIP', 'LoadBalancer'],
    }
    const values = Object.entries(limits).flatMap(([name, list]) => [
      '--set-json',
      `limits.${name}=${JSON.stringify(list)}`,
    ])
    const chart = objectsOf(await render('program' in helm ? helm.program : '', values))
    for (const name of [namespace, 'trellis-system'])
      await applyObject(cluster, { apiVersion: 'v1', kind: 'Namespace', metadata: { name } })
    for (const object of chart.filter(({ kind }) => /Role|AdmissionPolicy/.test(kind)))
      await applyObject(cluster, object)
    for (const [name, rules] of Object.entries(users)) await grant(cluster, namespace, name, rules)
    for (const [kind, rest] of foreign) await applyObject(cluster, objectOf(kind as ApiResource, 'payments', rest))
    for (const name of ['payments', 'payments--testnet'])
      await applyObject(cluster, objectOf(resources.secrets, name, { stringData: { word: 'harmless' } }))

    const { data } = chart.find(({ kind, data }) => kind === 'ConfigMap' && data['config.json'])!
    const config = operatorConfigSchema.parse({
      ...JSON.parse(data['config.json']),
      listen: { host: '127.0.0.1', health: 0, api: 0 },
    })
    operator = await startTestOperator(cluster.tier.kubeconfigOf(OPERATOR), config)
    net = new TestnetHandle(cluster, namespace, 'net', operator.tail)
    handle('any')
    const expose = { from: [{ podSelector: { matchLabels: { app: 'indexer' } } }] }
    await net.apply({
      groups: [
        { name: 'boot', role: 'bootstrap' },
        { name: 'miners', role: 'miner', count: 2, expose },
      ],
    })
    await net.ready(90_000)
    const since = (await enforcedSince(cluster.api, POLICY, never))!
    await until('the policy counts as enforced', { withinMs: 30_000 }, async () => Date.now() >= since)
  }, 240_000)
  afterAll(async () => {
    for (const api of apis.values()) api.close()
    await operator?.stop()
    await cluster?.down()
  })

  test('the operator may count the repeats of its events', async () => {
    const event = objectOf(resources.events, 'repeated', {
      eventTime: '2026-01-31T12:00:00.000000Z',
      reportingController: 'trellis.dev/operator',
      reportingInstance: 'operator',
      action: 'Reconcile',
      reason: 'Waiting',
      type: 'Normal',
      regarding: { kind: 'Testnet', name: 'net', namespace },
    })
    await create(OPERATOR, event, {})
    const series = { count: 2, lastObservedTime: '2026-01-31T12:01:00.000000Z' }
    expect(await patch(OPERATOR, resources.events, 'repeated', { series })).toMatchObject({ series })
  })

  for (const { claim, answer } of rows)
    test(`${claim}: ${answer}`, { timeout: 120_000 }, async () => {
      const results = await Promise.all(await attempts[claim]!())
      expect(results.length).toBeGreaterThan(0)
      expect(results).toEqual(results.map(() => answer === 'yes'))
    })
})
