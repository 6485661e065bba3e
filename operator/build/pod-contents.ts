// Adds the user's `pod` settings (api/cluster/pod-contents.ts) to the pod of a node, such as variables, volumes and the
// user id. It also adds a container for each process that has an image of its own.

import { processContainer } from '../../api/cluster/pod-layout.ts'
import type { PodOptions } from '../../api/cluster/pod-options.ts'
import { required } from '../../foundation/required.ts'
import { layoutVariables } from '../../testnet/containers/container-layout.ts'
import { clientOf } from '../../testnet/expand.ts'
import type { OperatorConfig } from '../config.ts'
import type { NetworkPolicy, Pod } from '../runtime/resource.ts'
import type { BuildInput, Group } from './input.ts'
import { groupLabels, groupObject, groupSelector } from './names.ts'
import { nodePodOptions } from './pod-options.ts'
import { keeperCommand } from './sidecar.ts'

type PodSpec = NonNullable<Pod['spec']>
type Container = PodSpec['containers'][number]

/** The numeric user of the node image. */
const NODE_USER = 65_532
const usualUser: NonNullable<PodOptions['securityContext']> = {
  runAsUser: NODE_USER,
  runAsGroup: NODE_USER,
  fsGroup: NODE_USER,
}
const FIRST_UNPRIVILEGED_PORT = 1_024
/** Only the sidecar may mount this folder, because the configuration of a node contains its keys. */
const CONFIGURATION = '/etc/trellis/'

/** Prefixes the name of a volume from the Testnet, so that it cannot collide with Trellis' own volumes. */
const volumeOf = (name: string): string => `extra-${name}`

/**
 * Returns the pull policy for an image. A tag may have moved, so machines normally ask the registry. They do not if the
 * image may have been loaded into them, which is assumed when its name or that of Trellis' own image has no slash.
 */
export function pullPolicyOf(image: string, pod: PodOptions, nodes: OperatorConfig['nodes']): string {
  const mayHaveMoved = image !== nodes.image && image.includes('/') && !image.includes('@') && nodes.image.includes('/')
  return pod.imagePullPolicy ?? (mayHaveMoved && nodes.imagePullPolicy !== 'Never' ? 'Always' : nodes.imagePullPolicy)
}

/** Returns the pod with the user's settings and the containers of its processes. The first container is the node's. */
export function withContents(base: PodSpec, { spec, settings }: BuildInput, group: Group): PodSpec {
  const pod = nodePodOptions(spec, group.spec, settings)
  const { readOnlyRootFilesystem = true, ...user } = pod.securityContext ?? usualUser
  const [node, ...others] = base.containers as [Container, ...Container[]]
  const withImage = (image: string) => ({ image, imagePullPolicy: pullPolicyOf(image, pod, settings.nodes) })
  // The API server drops empty texts and `readOnly: false`, and the stored object would then seem to have been changed.
  const variables = (pod.env ?? []).map(({ value, ...rest }) => ({ ...rest, ...(value && { value }) }))
  const mounts = (pod.volumeMounts ?? []).map(({ name, readOnly, ...rest }) => ({
    ...rest,
    name: volumeOf(name),
    ...(readOnly && { readOnly }),
  }))
  const shared = {
    env: [...(node.env ?? []).filter(({ name }) => !variables.some(own => own.name === name)), ...variables],
    ...(pod.envFrom?.length && { envFrom: pod.envFrom }),
    volumeMounts: [...(node.volumeMounts ?? []), ...mounts],
    securityContext: { ...node.securityContext, readOnlyRootFilesystem },
  } as Required<Pick<Container, 'env' | 'volumeMounts' | 'securityContext'>>
  // Each of these containers runs a *keeper*, a small program through which the sidecar starts the process there.
  const keepers = (group.spec.client?.exec?.processes ?? []).flatMap(({ name, image }): Container[] =>
    image === undefined
      ? []
      : [
          {
            name: processContainer(name),
            ...withImage(image),
            // Such an init container starts before the node, and gets its SIGTERM only when the node has shut its
            // processes down.
            restartPolicy: 'Always',
            command: keeperCommand(name),
            ...shared,
            env: shared.env.filter(({ name }) => !name.startsWith('TRELLIS_')),
            volumeMounts: shared.volumeMounts.filter(({ mountPath }) => !mountPath.startsWith(CONFIGURATION)),
            resources: node.resources ?? {},
            terminationMessagePolicy: 'FallbackToLogsOnError',
          },
        ],
  )
  // Each `$` is doubled, because the kubelet would replace `$(NAME)` and `$$`.
  const layout = Object.entries(layoutVariables(spec, group.spec)).map(([name, value]) => ({
    name,
    value: value.replaceAll('$', () => '$$'),
  }))
  const secrets = new Set([...(base.imagePullSecrets ?? []), ...(pod.imagePullSecrets ?? [])].map(({ name }) => name))
  const ports = Object.values(clientOf({ spec }, group.spec)?.client.ports ?? {})
  return {
    ...base,
    ...(secrets.size > 0 && { imagePullSecrets: [...secrets].map(name => ({ name })) }),
    securityContext: {
      ...base.securityContext,
      ...user,
      // This setting belongs to the pod's own network, so `restricted` allows it.
      ...(ports.some(port => port < FIRST_UNPRIVILEGED_PORT) && {
        sysctls: [{ name: 'net.ipv4.ip_unprivileged_port_start', value: '0' }],
      }),
    },
    ...(keepers.length > 0 && { initContainers: [...(base.initContainers ?? []), ...keepers] }),
    containers: [
      {
        ...node,
        ...withImage(required(node.image, 'the image of the node')),
        ...shared,
        env: [...shared.env, ...layout],
      },
      ...others,
    ],
    volumes: [...(base.volumes ?? []), ...(pod.volumes ?? []).map(each => ({ ...each, name: volumeOf(each.name) }))],
  } as PodSpec
}

/** Returns the policy that allows the traffic in `pod.egress`, or an empty list if that field is not set. */
export function egressPolicies(
  { spec, settings, expanded, namespace, owner }: BuildInput,
  group: Group,
): NetworkPolicy[] {
  const { egress = [] } = nodePodOptions(spec, group.spec, settings)
  if (egress.length === 0) return []
  return [
    {
      metadata: {
        name: `${groupObject(expanded.name, group.name)}.egress`,
        namespace,
        labels: groupLabels(expanded.name, group.name, group.role),
        ownerReferences: [owner],
      },
      spec: {
        podSelector: { matchLabels: groupSelector(expanded.name, group.name) },
        policyTypes: ['Egress'],
        egress: egress as object[],
      },
    },
  ]
}
