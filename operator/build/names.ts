// Names, labels and addresses of a testnet's objects. All follow from the names of the testnet and its groups.

import { isService, type Role, type SERVICE_ROLE } from '../../api/testnet/roles.ts'
import { isNodeName } from '../../api/testnet/service.ts'
import type { ProcessSpec } from '../../testnet/spec.ts'
import type { ObjectMeta } from '../runtime/resource.ts'

export const TESTNET_LABEL = 'trellis.dev/testnet'
export const GROUP_LABEL = 'trellis.dev/group'
export const ROLE_LABEL = 'trellis.dev/role'

/** When a fault replaces the image of a pod, this annotation keeps the original image. */
export const OWN_IMAGE_ANNOTATION = 'trellis.dev/own-image'

export { POD_PORTS as ports } from '../../api/cluster/pod-layout.ts'

/**
 * Returns the annotations by which Prometheus finds pods without the Prometheus Operator. They are a convention of its
 * example configurations and charts.
 */
export const scrapeAnnotations = (port: number): Record<string, string> => ({
  'prometheus.io/scrape': 'true',
  'prometheus.io/port': String(port),
  'prometheus.io/path': '/metrics',
})

/**
 * Returns the name of a group's StatefulSet and its other objects. It has at most 51 characters, so that a pod's name
 * stays a DNS label.
 */
export const groupObject = (testnet: string, group: string): string => `${testnet}-${group}`
/** Returns the name of an exposed group's Secret. It cannot collide, because no group has a dot in its name. */
export const environmentSecret = (testnet: string, group: string): string => `${groupObject(testnet, group)}.env`
/** Returns the name of a node's pod. A service has a StatefulSet of its own, so its pod always has the index 0. */
export const podName = (testnet: string, node: string): string => `${testnet}-${node}${isNodeName(node) ? '' : '-0'}`
/** Returns the name of the pod that serves Trellis' ports for a node. For a selected pod, that is its observer. */
export const servingPodName = (testnet: string, node: ProcessSpec): string =>
  podName(testnet, node.attached ? `${node.group}-${node.index}` : node.name)
/** Returns the name of the node or the service that runs in a pod of the testnet. */
export function nodeOfPod(testnet: string, { name, labels }: Pick<ObjectMeta, 'name' | 'labels'>): string {
  const own = name.startsWith(`${testnet}-`) ? name.slice(testnet.length + 1) : name
  return isService({ role: labels?.[ROLE_LABEL] }) ? own.replace(/-0$/, '') : own
}
// These names have two dashes. A group's name begins with a letter or a digit, so they cannot collide with a group's.
export const headlessService = (testnet: string): string => `${testnet}--nodes`
export const bootstrapService = (testnet: string): string => `${testnet}--bootstrap`
export const testnetObject = (testnet: string): string => `${testnet}--testnet`

/**
 * Returns the host name of a node, which is known before its pod has an address. It leaves out the cluster's domain,
 * which the operator does not know.
 */
export const nodeHost = (testnet: string, node: string, namespace: string): string =>
  `${podName(testnet, node)}.${headlessService(testnet)}.${namespace}.svc`

/** Selects all pods of a testnet. These labels must stay as they are, because a StatefulSet's selector is immutable. */
export const testnetSelector = (testnet: string): Record<string, string> => ({ [TESTNET_LABEL]: testnet })
export const groupSelector = (testnet: string, group: string): Record<string, string> => ({
  [TESTNET_LABEL]: testnet,
  [GROUP_LABEL]: group,
})

/** Every object that the operator makes has these labels. The chart's admission policy recognises objects by them. */
export const ownerLabels = {
  'app.kubernetes.io/managed-by': 'trellis-operator',
  'app.kubernetes.io/part-of': 'trellis',
} as const

/** Returns the labels that every object of a testnet has. */
export const commonLabels = (testnet: string): Record<string, string> => ({
  'app.kubernetes.io/name': 'trellis-node',
  // Another application's Service may select pods by its release name. The underscore rules out a match.
  'app.kubernetes.io/instance': `testnet_${testnet}`,
  ...ownerLabels,
  ...testnetSelector(testnet),
})

export const groupLabels = (
  testnet: string,
  group: string,
  role: Role | typeof SERVICE_ROLE,
): Record<string, string> => ({
  ...commonLabels(testnet),
  // The chart's PodMonitors select nodes by this name.
  ...(isService({ role }) && { 'app.kubernetes.io/name': 'trellis-service' }),
  [GROUP_LABEL]: group,
  [ROLE_LABEL]: role,
})
