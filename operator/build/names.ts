// Names, labels and addresses of a testnet's objects. All follow from the names of the testnet and its groups.

import { isService, type Role, type SERVICE_ROLE } from '../../api/testnet/roles.ts'
import { isNodeName } from '../../api/testnet/service.ts'
import type { ProcessSpec } from '../../testnet/spec.ts'
import type { ObjectMeta } from '../runtime/resource.ts'

export const TESTNET_LABEL = 'trellis.dev/testnet'
export const GROUP_LABEL = 'trellis.dev/group'
export const ROLE_LABEL = 'trellis.dev/role'

/** Annotation of a pod whose image a fault has replaced: the image with which it was made. */
export const OWN_IMAGE_ANNOTATION = 'trellis.dev/own-image'

export { POD_PORTS as ports } from '../../api/cluster/pod-layout.ts'

/** Annotations by which Prometheus finds pods without its operator: a convention of its example configurations and charts. */
export const scrapeAnnotations = (port: number): Record<string, string> => ({
  'prometheus.io/scrape': 'true',
  'prometheus.io/port': String(port),
  'prometheus.io/path': '/metrics',
})

/** The StatefulSet of a group, and its other objects. At most 51 characters: a pod's name stays a DNS label. */
export const groupObject = (testnet: string, group: string): string => `${testnet}-${group}`
/** The Secret for the applications of an exposed group. No group has a dot in its name. */
export const environmentSecret = (testnet: string, group: string): string => `${groupObject(testnet, group)}.env`
/** Returns the name that a StatefulSet gives the pod. A service is the first and only pod of its own. */
export const podName = (testnet: string, node: string): string => `${testnet}-${node}${isNodeName(node) ? '' : '-0'}`
/** Returns the pod that serves the ports of a node. For a selected pod, that is its observer. */
export const podOfNode = (testnet: string, node: ProcessSpec): string =>
  podName(testnet, node.attached ? `${node.group}-${node.index}` : node.name)
/** Returns the name of the node or the service that runs in a pod of the testnet. */
export function nodeOfPod(testnet: string, { name, labels }: Pick<ObjectMeta, 'name' | 'labels'>): string {
  const own = name.startsWith(`${testnet}-`) ? name.slice(testnet.length + 1) : name
  return isService({ role: labels?.[ROLE_LABEL] }) ? own.replace(/-0$/, '') : own
}
// Two dashes: a group's name begins with a letter or a digit, so no group of this testnet can have this name.
export const headlessService = (testnet: string): string => `${testnet}--nodes`
export const bootstrapService = (testnet: string): string => `${testnet}--bootstrap`
export const testnetObject = (testnet: string): string => `${testnet}--testnet`

/** Host name of a node, valid before its pod has an address. Without the cluster's domain, which is not known. */
export const nodeHost = (testnet: string, node: string, namespace: string): string =>
  `${podName(testnet, node)}.${headlessService(testnet)}.${namespace}.svc`

/** Selects all pods of a testnet. Must not change, because a StatefulSet's selector cannot. */
export const testnetSelector = (testnet: string): Record<string, string> => ({ [TESTNET_LABEL]: testnet })
export const groupSelector = (testnet: string, group: string): Record<string, string> => ({
  [TESTNET_LABEL]: testnet,
  [GROUP_LABEL]: group,
})

/** Labels of every object that the operator makes. The chart's policy recognises its objects by them. */
export const ownerLabels = {
  'app.kubernetes.io/managed-by': 'trellis-operator',
  'app.kubernetes.io/part-of': 'trellis',
} as const

/** Labels of every object of a testnet. */
export const commonLabels = (testnet: string): Record<string, string> => ({
  'app.kubernetes.io/name': 'trellis-node',
  // Another application's Service may select by the name of its release, which has no underscore.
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
