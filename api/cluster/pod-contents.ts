// The fields of `pod` that an image needs: its user, its registry, variables, volumes, and connections to the outside
// (docs/guides/kubernetes/own-image.md). They have the names and forms of Kubernetes.
import { z } from 'zod'
import { objectName, subdomainName } from '../parsing/metadata.ts'

/** The API server checks such a value in the object that the operator makes of it. */
const kubernetesObject = z.record(z.string(), z.unknown())

const pullPolicies = ['Always', 'IfNotPresent', 'Never'] as const

const id = z.int().min(0).max(2_147_483_647).optional()
const optional = z.boolean().optional().describe('With `true` the pod starts even if this is missing.')
const source = (kind: string) =>
  z.strictObject({ name: subdomainName('signer').describe(`A ${kind} in the namespace of the testnet.`), optional })
const keyOf = (kind: string) =>
  source(kind)
    .extend({ key: z.string().min(1).max(253).describe('The key whose value the variable gets.') })
    .optional()
    .describe(`A key of a ${kind}.`)

const securityContext = z.strictObject({
  runAsUser: id.describe("The user's number. Default: the one that the platform assigns, or else the image's."),
  runAsGroup: id.describe("The group's number. Default: the image's."),
  fsGroup: id.describe('The group that owns the volumes. A user other than root usually needs one for `storage`.'),
  runAsNonRoot: z
    .boolean()
    .optional()
    .describe(
      '`false` allows root, and an image that names its user instead of giving a number. A `restricted` namespace refuses that. Default: `true`.',
    ),
  readOnlyRootFilesystem: z
    .boolean()
    .optional()
    .describe('With `false` a client may write wherever its user may. Default: `true`.'),
})

const variable = z.strictObject({
  name: z.string().min(1).max(256).describe('Name of the variable.'),
  value: z.string().max(4_096).optional().describe('The value of the variable. Not with `valueFrom`.'),
  valueFrom: z
    .strictObject({ secretKeyRef: keyOf('Secret'), configMapKeyRef: keyOf('ConfigMap') })
    .optional()
    .describe('Where the kubelet reads the value.'),
})

const variables = z.strictObject({
  prefix: z.string().min(1).max(64).optional().describe('A prefix for the name of each variable.'),
  secretRef: source('Secret').optional().describe('A Secret whose keys become variables.'),
  configMapRef: source('ConfigMap').optional().describe('A ConfigMap whose keys become variables.'),
})

/**
 * The kinds of volumes that a user may add. `projected` is left out, because it can mount the token of the service
 * account.
 */
export const volumeKinds = ['configMap', 'secret', 'emptyDir', 'persistentVolumeClaim', 'ephemeral'] as const
const volumeName = objectName(50, 'certificates')
const volumeKind = kubernetesObject.optional().describe('As in a volume of a pod.')
const volume = z.strictObject({
  name: volumeName.describe('The name by which `volumeMounts` refers to the volume.'),
  ...(Object.fromEntries(volumeKinds.map(kind => [kind, volumeKind])) as Record<
    (typeof volumeKinds)[number],
    typeof volumeKind
  >),
})

const mount = z.strictObject({
  name: volumeName.describe('One of `volumes`.'),
  mountPath: z
    .string()
    .max(512)
    .regex(/^\/./, 'expected an absolute path')
    .describe("Where the volume is mounted. It must lie outside of the node's folder."),
  subPath: z.string().min(1).max(512).optional().describe('The file or folder of the volume. Default: all of it.'),
  readOnly: z.boolean().optional().describe('Whether the mount is read-only. Default: `false`.'),
})

const egressRule = z.strictObject({
  to: z
    .array(kubernetesObject)
    .min(1)
    .max(16)
    .describe('The destinations: `podSelector`, `namespaceSelector` or `ipBlock`, as in a NetworkPolicy.'),
  ports: z
    .array(kubernetesObject)
    .min(1)
    .max(16)
    .optional()
    .describe('The allowed ports, as in a NetworkPolicy. Default: all.'),
})

const list = <T extends z.ZodType>(item: T, most: number, description: string) =>
  z.array(item).max(most).optional().describe(description)

export const podContents = {
  securityContext: securityContext
    .optional()
    .describe(
      "The user of the pods. It replaces the default, in which `runAsUser`, `runAsGroup` and `fsGroup` are 65532. `{}` leaves them to the platform or the image. On one machine, containers default to the image's user, and processes run as you.",
    ),
  imagePullSecrets: list(
    z.strictObject({ name: subdomainName('registry').describe('A Secret in the namespace of the testnet.') }),
    16,
    "The credentials of registries, besides those of the operator's chart. Ignored outside a cluster.",
  ),
  imagePullPolicy: z
    .enum(pullPolicies)
    .optional()
    .describe(
      "When machines pull the images of a node and its processes. Default: `Always` for a name with a slash and no digest, if Trellis' own images come from a registry; otherwise the policy of the operator's chart. On one machine the default is `IfNotPresent`.",
    ),
  env: list(
    variable,
    64,
    'Variables from Secrets and ConfigMaps, for all commands of a node. On one machine, containers get those with a `value`, and processes get none. Use `client.env` for them.',
  ),
  envFrom: list(variables, 16, 'Whole Secrets and ConfigMaps as variables. Ignored outside a cluster.'),
  volumes: list(volume, 16, `Further volumes, each with one of ${volumeKinds.join(', ')}. Ignored outside a cluster.`),
  volumeMounts: list(
    mount,
    16,
    'Where the entries of `volumes` are mounted in the containers of a node. Ignored outside a cluster.',
  ),
  egress: list(
    egressRule,
    16,
    'What the pods may connect to besides their peers and DNS, such as another chain or a signer. Ignored outside a cluster.',
  ),
}
