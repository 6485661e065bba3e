// Builds the StatefulSet of a group of nodes. Its pods start all at once, and keep their names and data.

import type { PodOptions } from '../../api/cluster/pod-options.ts'
import { SUPERVISOR_PORT } from '../../api/cluster/pod-supervisor.ts'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'
import { runsClients } from '../../api/testnet/testnet.ts'
import { supervisorEnvironment } from '../../runtime/supervisor/become-supervisor.ts'
import { scriptsOf } from '../../testnet/containers/container-layout.ts'
import { bundleOf, flagsOf, SERVICE_PROGRAM } from '../../testnet/program.ts'
import { longestStopMs } from '../../testnet/state/start-timeout.ts'
import { digest } from '../runtime/drift.ts'
import type { StatefulSet } from '../runtime/resource.ts'
import { clientPortsOf, METRICS_PATH_ANNOTATION, type PodClientPorts } from './client-ports.ts'
import { ADMIN_FILE, ADMIN_TOKEN, GROUP_FILE, TESTNET_FILE } from './configuration.ts'
import type { BuildInput, Group } from './input.ts'
import {
  groupLabels,
  groupObject,
  groupSelector,
  headlessService,
  ports,
  scrapeAnnotations,
  testnetObject,
  testnetSelector,
} from './names.ts'
import { DATA_DIR } from './node-configs.ts'
import { relaysOfGroup } from './other-testnets.ts'
import { withContents } from './pod-contents.ts'
import { nodePodOptions, placement } from './pod-options.ts'
import { groupRevision, REVISION_ANNOTATION, revisionObject, TEMPLATE_ANNOTATION } from './revision.ts'
import { scriptVolume } from './scripts.ts'
import { withoutRights } from './security.ts'
import { hasSetup, setupMount, setupVolume } from './setup.ts'
import { type PodSidecar, sidecar } from './sidecar.ts'
import { type PodWorkload, podWorkloadOf } from './workload.ts'

const CONFIG_DIR = '/etc/trellis'
/** A node closes its store within 4 s; the rest allows for a slow disk. A client gets its `stopTimeout` on top. */
const GRACE_SECONDS = 15
export const NODE_CONTAINER = 'node'
export const DATA_VOLUME = 'data'
const ADMIN_VOLUME = 'admin'

type Spec = NonNullable<StatefulSet['spec']>
type PodSpec = NonNullable<Spec['template']['spec']>
type Container = PodSpec['containers'][number]
type NodeContainer = Container & Required<Pick<Container, 'env' | 'ports' | 'volumeMounts'>>
/** The spec of a node's pod before `withContents` has added to it. */
type BasePodSpec = Omit<PodSpec, 'containers'> & Required<Pick<PodSpec, 'volumes'>> & { containers: [NodeContainer] }

/**
 * Returns the StatefulSet with partition 0, so that all pods get the newest revision; a rollout raises the partition.
 */
export function statefulSet(input: BuildInput, group: Group): StatefulSet {
  const { spec, expanded, namespace, owner, settings } = input
  const labels = groupLabels(expanded.name, group.name, group.role)
  const workload = podWorkloadOf(spec, group.spec, settings)
  const { metrics } = clientPortsOf(spec, group.spec)
  const pod = nodePodOptions(spec, group.spec, settings)
  const relays = relaysOfGroup(input, group.name)
  const annotations = {
    ...(settings.nodes.scrapeAnnotations && !group.spec.service && scrapeAnnotations(ports.http)),
    ...pod.annotations,
    // An observer needs no revision, because it takes new settings while it runs.
    ...(!group.spec.pods && { [REVISION_ANNOTATION]: groupRevision(spec, group.spec) }),
    // A pod opens its relays only once, so a change of them must replace the pod.
    ...(relays && { 'trellis.dev/relays': digest(relays) }),
    ...(metrics && { [METRICS_PATH_ANNOTATION]: metrics.path }),
  }
  const base = podSpec(input, group, workload, pod)
  const template = {
    metadata: { labels: { ...pod.labels, ...labels }, annotations },
    spec: withContents(group.spec.pods ? asObserver(base, input) : base, input, group),
  }
  return {
    metadata: {
      name: groupObject(expanded.name, group.name),
      namespace,
      labels,
      annotations: { [TEMPLATE_ANNOTATION]: digest(template) },
      ownerReferences: [owner],
    },
    spec: {
      replicas: spec.suspend ? 0 : group.nodes.length,
      serviceName: headlessService(expanded.name),
      podManagementPolicy: 'Parallel',
      revisionHistoryLimit: 3,
      selector: { matchLabels: groupSelector(expanded.name, group.name) },
      updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 0 } },
      ...volumeClaimFields(workload, spec.suspend),
      template,
    },
  }
}

/** Returns the fields that give each pod a persistent volume, or no fields if the group has no `storage`. */
function volumeClaimFields(
  { storage }: PodWorkload,
  suspend: boolean,
): Pick<Spec, 'persistentVolumeClaimRetentionPolicy' | 'volumeClaimTemplates'> {
  if (!storage) return {}
  const { size, className, whenScaled } = storage
  return {
    // Suspending scales to zero and must keep the data. A group that shrinks follows `whenScaled`.
    persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete', whenScaled: suspend ? 'Retain' : whenScaled },
    volumeClaimTemplates: [
      {
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        metadata: { name: DATA_VOLUME },
        spec: {
          accessModes: ['ReadWriteOnce'],
          ...(className !== undefined && { storageClassName: className }),
          resources: { requests: { storage: size } },
        },
      },
    ],
  }
}

/** Returns the spec of a node's pod, without the user's own variables, volumes and further containers. */
function podSpec(input: BuildInput, group: Group, workload: PodWorkload, pod: PodOptions): BasePodSpec {
  const { spec, expanded, settings, owner } = input
  const { nodes } = settings
  const { serviceAccountName } = pod
  const name = revisionObject(expanded.name, spec, group.spec)
  const scripts = scriptVolume(scriptsOf(spec, group.name), name)
  const program = group.spec.service ? SERVICE_PROGRAM : spec
  const client = group.spec.service || runsClients(spec) ? sidecar(program, settings, scripts) : undefined
  const initContainers = client ? [client.installer] : []
  const node = nodeContainer(workload, nodes.imagePullPolicy, clientPortsOf(spec, group.spec), client?.container)
  const supervisor = supervisorEnvironment({ port: SUPERVISOR_PORT, stopTimeoutMs: longestStopMs(group) })
  node.env.push(...Object.entries(supervisor).map(([name, value]) => ({ name, value })))
  for (const mountPath of new Set(group.spec.client?.dataPaths))
    if (!node.volumeMounts.some(mount => mount.mountPath === mountPath))
      node.volumeMounts.push({ name: DATA_VOLUME, mountPath, subPath: HOST_FOLDER + mountPath.replaceAll('/', '=') })
  const mountsSetup = !group.spec.service && hasSetup(spec)
  if (mountsSetup) node.volumeMounts.push(setupMount)
  return {
    // With a shared namespace, the pod's first process reaps the orphans of a node that was killed.
    shareProcessNamespace: true,
    automountServiceAccountToken: false,
    // The deprecated `serviceAccount` is set too. Otherwise the API server would fill it in, and restore the name from
    // it after a removal.
    ...(serviceAccountName && { serviceAccountName, serviceAccount: serviceAccountName }),
    enableServiceLinks: false,
    terminationGracePeriodSeconds: GRACE_SECONDS + Math.ceil(longestStopMs(group) / 1_000),
    ...(nodes.imagePullSecrets.length > 0 && {
      imagePullSecrets: nodes.imagePullSecrets.map(secret => ({ name: secret })),
    }),
    securityContext: {
      runAsNonRoot: true,
      fsGroupChangePolicy: 'OnRootMismatch',
      seccompProfile: { type: 'RuntimeDefault' },
    },
    topologySpreadConstraints: [
      {
        maxSkew: 1,
        topologyKey: 'kubernetes.io/hostname',
        whenUnsatisfiable: 'ScheduleAnyway',
        labelSelector: { matchLabels: testnetSelector(expanded.name) },
      },
    ],
    ...placement(pod, groupSelector(expanded.name, group.name)),
    ...(initContainers.length > 0 && { initContainers }),
    containers: [node],
    volumes: [
      { name: 'testnet', configMap: { name: testnetObject(expanded.name) } },
      { name: 'group', configMap: { name } },
      { name: 'keys', secret: { secretName: name } },
      { name: ADMIN_VOLUME, secret: { secretName: testnetObject(expanded.name) } },
      ...(workload.storage ? [] : [{ name: DATA_VOLUME, emptyDir: {} }]),
      ...(client?.volumes ?? []),
      ...(mountsSetup ? [setupVolume(owner)] : []),
    ],
  }
}

/** Turns the pod of a client into one that only observes a selected pod, with the sidecar of the node image. */
function asObserver(
  { initContainers: _, containers, volumes, ...pod }: BasePodSpec,
  { spec, settings }: BuildInput,
): PodSpec {
  const { livenessProbe: _unsupervised, ...node } = containers[0]
  const observer = {
    ...node,
    image: settings.nodes.image,
    command: ['/usr/local/bin/node', ...flagsOf(spec), `/app/${bundleOf(spec)}.js`],
    args: ['--observe', `${CONFIG_DIR}/${ADMIN_TOKEN}`, String(ports.http), String(ports.admin)],
    env: node.env.filter(({ name }) => !name.startsWith('TRELLIS_')),
    ports: node.ports.filter(({ name }) => name === 'http' || name === 'admin'),
    volumeMounts: [{ name: ADMIN_VOLUME, mountPath: CONFIG_DIR, readOnly: true }],
    startupProbe: { tcpSocket: { port: 'admin' }, periodSeconds: 1, failureThreshold: 1_000_000 },
  }
  return { ...pod, containers: [observer], volumes: volumes.filter(({ name }) => name === ADMIN_VOLUME) }
}

/** Returns the container of a node. `client` has the sidecar's fields, and is absent for the built-in node. */
function nodeContainer(
  { image, resources }: PodWorkload,
  imagePullPolicy: string,
  ofClient: PodClientPorts,
  client?: PodSidecar['container'],
): NodeContainer {
  // Kubernetes updates a mounted directory while the pod runs, but not a single mounted file. Nodes read the
  // roster again.
  const shared = `${CONFIG_DIR}/testnet`
  // Every pod sees only its own files of the group's ConfigMap and Secret.
  const files = [
    { volume: 'group', file: GROUP_FILE, from: GROUP_FILE },
    { volume: 'group', file: 'node.json', from: '$(POD_NAME).json' },
    { volume: 'keys', file: 'keys.json', from: '$(POD_NAME).json' },
    { volume: ADMIN_VOLUME, file: ADMIN_FILE, from: ADMIN_FILE },
  ]
  const layers = [`${shared}/${TESTNET_FILE}`, ...files.map(({ file }) => `${CONFIG_DIR}/${file}`)]
  const probe = (path: string, port: string | number = 'http') => ({ httpGet: { path, port } })
  return {
    name: NODE_CONTAINER,
    image,
    imagePullPolicy,
    ...(client && { command: client.command }),
    args: layers.flatMap(path => ['--config', path]),
    env: [
      { name: 'POD_NAME', valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.name' } } },
      ...(client?.env ?? []),
    ],
    ports: [...Object.entries(ports).map(([name, containerPort]) => ({ name, containerPort })), ...ofClient.ports].map(
      port => ({ ...port, protocol: 'TCP' }),
    ),
    volumeMounts: [
      { name: 'testnet', mountPath: shared, readOnly: true },
      ...files.map(({ volume, file, from }) => ({
        name: volume,
        mountPath: `${CONFIG_DIR}/${file}`,
        readOnly: true,
        subPathExpr: from,
      })),
      { name: DATA_VOLUME, mountPath: DATA_DIR },
      ...(client?.volumeMounts ?? []),
    ],
    resources: { requests: { ...resources.requests }, limits: { ...resources.limits } },
    // This puts the last log lines of a crash into the pod's status, from which the Testnet's condition quotes them.
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: withoutRights,
    // This probe only shows when the node first answers. It must never end the container, because a fault may keep the
    // node down.
    startupProbe: { ...probe('/healthz'), periodSeconds: 1, failureThreshold: 1_000_000 },
    // This probe asks the node supervisor, so a node that hangs is left alone, as on one machine.
    livenessProbe: { ...probe('/healthz', SUPERVISOR_PORT), periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 },
    readinessProbe: { ...probe('/readyz'), periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 3 },
  }
}
