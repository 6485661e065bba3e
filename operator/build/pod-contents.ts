// What the pod of a node needs for an ordinary image (api/cluster/pod-contents.ts), and a container for each process with an image of its own.

import { processContainer } from '../../api/cluster/pod-layout.ts'
import type { PodOptions } from '../../api/cluster/pod-options.ts'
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
/** The configuration of a node has its keys, and only the sidecar needs it. */
const CONFIGURATION = '/etc/trellis/'

/** Keeps the names of the Testnet's volumes apart from ours. */
const volumeOf = (name: string): string => `extra-${name}`

/**
 * Returns when machines pull an image. A tag may have moved, so they ask the registry, unless the image may have been loaded into
 * them: when its name has no place in a registry, or when Trellis' own images were loaded.
 */
export function pullPolicyOf(image: string, pod: PodOptions, nodes: OperatorConfig['nodes']): string {
  const mayHaveMoved = image !== nodes.image && image.includes('/') && !image.includes('@') && nodes.image.includes('/')
  return pod.imagePullPolicy ?? (mayHaveMoved && nodes.imagePullPolicy !== 'Never' ? 'Always' : nodes.imagePullPolicy)
}

/** Returns the pod with these additions. Its first container is the node's. */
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
  const keepers = (group.spec.client?.exec?.processes ?? []).flatMap(({ name, image }): Container[] =>
    image === undefined
      ? []
      : [
          {
            name: processContainer(name),
            ...withImage(image),
            // Such an init container starts before the node, and gets its SIGTERM only when the node has shut its processes down.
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
  // The kubelet would replace `$(NAME)` and `$$`.
  const layout = Object.entries(layoutVariables(spec, group.spec)).map(([name, value]) => ({
    name,
    value: value.replaceAll('$', () => '$$'),
  }))
  const secrets = new Set([...(base.imagePullSecrets ?? []), ...(pod.imagePullSecrets ?? [])].map(({ name }) => name!))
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
    containers: [{ ...node, ...withImage(node.image!), ...shared, env: [...shared.env, ...layout] }, ...others],
    volumes: [...(base.volumes ?? []), ...(pod.volumes ?? []).map(each => ({ ...each, name: volumeOf(each.name) }))],
  } as PodSpec
}

/** Returns the policy that adds `pod.egress` to the testnet's; none without that field. */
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
