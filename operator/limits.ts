// What a Testnet may ask of the cluster. The operator makes its objects with more rights than most authors have, so it
// allows only what the chart's value `limits` lists (SECURITY.md).
import { BlockList, isIP } from 'node:net'
import { z } from 'zod'
import type { Expose } from '../api/cluster/expose.ts'
import type { PodOptions } from '../api/cluster/pod-options.ts'
import type { Path, RuleViolation } from '../api/parsing/errors.ts'
import type { Testnet } from '../api/testnet/testnet.ts'
import { matchesWildcards } from '../foundation/text/wildcard.ts'

type Spec = Testnet['spec']
/** A value that a Testnet asks for, and its path in the spec. */
type RequestedValue = readonly [path: Path, value: string]

interface ChartLimit {
  /** What the chart allows by default. */
  readonly usual: readonly string[]
  readonly requested: (spec: Spec) => RequestedValue[]
  /** Returns whether the chart's entries allow a value. By default, the entries are patterns with `*`. */
  readonly allows?: (entries: readonly string[], value: string) => boolean
}

/** This stands for a requested value that has no name, such as a selector. Only the entry `*` allows it. */
const ANY = '*'
/** These keys are allowed by default, because no other Service, policy or controller has a reason to look at them. */
const OWN_KEYS = ['user.trellis.dev/*']
/** These names are allowed by default, because whoever gives an object such a name means it for Testnets. */
const OWN_NAMES = ['trellis-user-*']

/** Returns a function that collects the values that `pick` finds in all pod options of a spec. */
const inPods =
  (pick: (pod: PodOptions) => RequestedValue[]) =>
  ({ defaults, groups, chaos }: Spec): RequestedValue[] => [
    ...below(['defaults', 'pod'], pick(defaults.pod ?? {})),
    ...groups.flatMap(({ pod = {} }, index) => below(['groups', index, 'pod'], pick(pod))),
    ...below(['chaos', 'runnerPod'], pick(chaos?.runnerPod ?? {})),
  ]
/** Returns a function that collects the values that `pick` finds in the `expose` of each group. */
const inExposed =
  (pick: (expose: Expose) => RequestedValue[]) =>
  ({ groups }: Spec): RequestedValue[] =>
    groups.flatMap(({ expose }, index) => (expose ? below(['groups', index, 'expose'], pick(expose)) : []))
const inRoutes = (
  pick: (route: NonNullable<Expose['ingress' | 'httpRoute']>) => RequestedValue[],
  expose: Expose,
): RequestedValue[] =>
  (['ingress', 'httpRoute'] as const).flatMap(field => (expose[field] ? below([field], pick(expose[field])) : []))

/** Prefixes the path of each requested value with `path`. */
const below = (path: Path, requested: readonly RequestedValue[]): RequestedValue[] =>
  requested.map(([at, value]) => [[...path, ...at], value])
const one = (path: Path, value: string | undefined): RequestedValue[] => (value === undefined ? [] : [[path, value]])
const keys = (field: string, values: object = {}): RequestedValue[] => Object.keys(values).map(key => [[field], key])

/** Returns all values at the dotted paths below a Kubernetes object. A `*` in a path stands for each item of a list. */
const at = (value: unknown, ...paths: string[]): RequestedValue[] =>
  paths.flatMap(path => valuesAtPath(value, path.split('.')))

function valuesAtPath(value: unknown, [part, ...rest]: readonly string[]): RequestedValue[] {
  if (value === undefined || value === null) return []
  if (part === undefined) return [[[], typeof value === 'string' ? value : ANY]]
  const steps = part === '*' && Array.isArray(value) ? [...value.keys()] : [part]
  return steps.flatMap(step => below([step], valuesAtPath((value as Record<string, unknown>)[step], rest)))
}

/** One entry for each field of the chart's `limits`. */
const table = {
  podLabels: { usual: OWN_KEYS, requested: inPods(({ labels }) => keys('labels', labels)) },
  podAnnotations: { usual: OWN_KEYS, requested: inPods(({ annotations }) => keys('annotations', annotations)) },
  priorityClasses: { usual: [], requested: inPods(pod => one(['priorityClassName'], pod.priorityClassName)) },
  tolerations: {
    usual: [],
    requested: inPods(({ tolerations = [] }) =>
      tolerations.map(({ key }, index) => [['tolerations', index], key || ANY]),
    ),
  },
  // Accounts are limited because webhooks give a pod the cloud credentials of its account, even without the token.
  serviceAccounts: { usual: [], requested: inPods(pod => one(['serviceAccountName'], pod.serviceAccountName)) },
  secrets: {
    usual: OWN_NAMES,
    requested: inPods(pod =>
      at(
        pod,
        'imagePullSecrets.*.name',
        'env.*.valueFrom.secretKeyRef.name',
        'envFrom.*.secretRef.name',
        'volumes.*.secret.secretName',
      ),
    ),
  },
  configMaps: {
    usual: OWN_NAMES,
    requested: inPods(pod =>
      at(pod, 'env.*.valueFrom.configMapKeyRef.name', 'envFrom.*.configMapRef.name', 'volumes.*.configMap.name'),
    ),
  },
  volumeClaims: {
    usual: OWN_NAMES,
    // A new claim can copy another one, or bind a volume that exists.
    requested: inPods(pod =>
      at(
        pod,
        'volumes.*.persistentVolumeClaim.claimName',
        ...['dataSource.name', 'dataSourceRef.name', 'volumeName', 'selector'].map(
          field => `volumes.*.ephemeral.volumeClaimTemplate.spec.${field}`,
        ),
      ),
    ),
  },
  egress: {
    usual: ['namespace'],
    requested: inPods(pod => [
      ...at(pod, 'egress.*.to.*.podSelector').map(([path]): RequestedValue => [path, 'namespace']),
      ...at(pod, 'egress.*.to.*.namespaceSelector').map(([path]): RequestedValue => [path, 'cluster']),
      ...at(pod, 'egress.*.to.*.ipBlock.cidr'),
    ]),
    allows: allowsRange,
  },
  serviceTypes: { usual: ['ClusterIP'], requested: inExposed(({ type = 'ClusterIP' }) => one(['type'], type)) },
  sourceRanges: {
    usual: ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', 'fc00::/7'],
    requested: inExposed(({ type = 'ClusterIP', from = [] }) =>
      type === 'ClusterIP' ? [] : from.flatMap(({ ipBlock }, index) => one(['from', index, 'ipBlock'], ipBlock?.cidr)),
    ),
    allows: allowsRange,
  },
  exposeAnnotations: {
    usual: OWN_KEYS,
    requested: inExposed(expose => [
      ...keys('annotations', expose.annotations),
      ...inRoutes(({ annotations }) => keys('annotations', annotations), expose),
    ]),
  },
  hosts: {
    usual: [],
    requested: inExposed(expose =>
      inRoutes(({ hosts }) => Object.entries(hosts).map(([endpoint, host]) => [['hosts', endpoint], host]), expose),
    ),
  },
  tlsSecrets: {
    usual: [],
    requested: inExposed(({ ingress }) => one(['ingress', 'tlsSecretName'], ingress?.tlsSecretName)),
  },
} satisfies Record<string, ChartLimit>

type LimitName = keyof typeof table
const chartLimits = Object.entries(table) as [LimitName, ChartLimit][]
const entries = z.array(z.string().min(1).max(512)).max(64)

export const chartLimitsSchema = z.strictObject({
  ...(Object.fromEntries(chartLimits.map(([name, { usual }]) => [name, entries.default([...usual])])) as Record<
    LimitName,
    z.ZodDefault<typeof entries>
  >),
  /** The images that the author of any experiment may give nodes (chaos/command-policy.ts). */
  experimentImages: entries.default([]),
})
export type ChartLimits = z.infer<typeof chartLimitsSchema>

/** These limits allow a Testnet everything. */
export const openLimits: ChartLimits = chartLimitsSchema.parse(
  Object.fromEntries(chartLimits.map(([name]) => [name, ['*']])),
)

/** Returns a violation for each value of the Testnet that the limits do not allow. */
export const checkChartLimits = (spec: Spec, limits: ChartLimits): RuleViolation[] =>
  chartLimits.flatMap(([name, { requested, allows = matchesWildcards }]) =>
    requested(spec)
      .filter(([, value]) => !(value === ANY ? limits[name].includes(ANY) : allows(limits[name], value)))
      .map(([path, value]) => ({
        path: ['spec', ...path],
        message: `has \`${value}\`, but \`limits.${name}\` of the operator's chart allows ${limits[name].length === 0 ? 'nothing' : `only ${limits[name].join(', ')}`}`,
        fix: 'change the Testnet, or have the administrator of the cluster add it there',
      })),
  )

function allowsRange(entries: readonly string[], range: string): boolean {
  return entries.some(entry => entry === ANY || entry === range || containsRange(entry, range))
}

/** Returns whether the CIDR range `inner` lies within `outer`. It returns false if either is not a CIDR range. */
function containsRange(outer: string, inner: string): boolean {
  const [network = '', bits] = outer.split('/')
  const [address = '', innerBits] = inner.split('/')
  const version = isIP(network)
  const length = Number(bits)
  if (version === 0 || version !== isIP(address) || !(length <= Math.min(Number(innerBits), version === 4 ? 32 : 128)))
    return false
  const list = new BlockList()
  list.addSubnet(network, length, `ipv${version as 4 | 6}`)
  return list.check(address, `ipv${version as 4 | 6}`)
}
