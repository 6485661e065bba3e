// What a Testnet may ask of the cluster. The operator makes its objects with more rights than most authors have, so it allows only
// what the chart's value `limits` lists (SECURITY.md).
import { BlockList, isIP } from 'node:net'
import { z } from 'zod'
import type { Expose } from '../api/cluster/expose.ts'
import type { PodOptions } from '../api/cluster/pod-options.ts'
import type { Path, RuleViolation } from '../api/parsing/errors.ts'
import type { Testnet } from '../api/testnet/testnet.ts'
import { matchesWildcards } from '../foundation/text/wildcard.ts'

type Spec = Testnet['spec']
/** A value, and its place in the Testnet. */
type Wish = readonly [path: Path, value: string]

interface ChartLimit {
  /** What the chart allows by default. */
  readonly usual: readonly string[]
  readonly wishes: (spec: Spec) => Wish[]
  /** Default: the entries are patterns with `*`. */
  readonly allows?: (entries: readonly string[], value: string) => boolean
}

/** The value of a wish that has no name, which only the entry `*` allows. */
const ANY = '*'
/** No Service, policy or controller of anyone else has a reason to look at these keys. */
const OWN_KEYS = ['user.trellis.dev/*']
/** Anyone who gives an object such a name means it for the authors of Testnets. */
const OWN_NAMES = ['trellis-user-*']

const inPods =
  (pick: (pod: PodOptions) => Wish[]) =>
  ({ defaults, groups, chaos }: Spec): Wish[] => [
    ...below(['defaults', 'pod'], pick(defaults.pod ?? {})),
    ...groups.flatMap(({ pod = {} }, index) => below(['groups', index, 'pod'], pick(pod))),
    ...below(['chaos', 'runnerPod'], pick(chaos?.runnerPod ?? {})),
  ]
const inExposed =
  (pick: (expose: Expose) => Wish[]) =>
  ({ groups }: Spec): Wish[] =>
    groups.flatMap(({ expose }, index) => (expose ? below(['groups', index, 'expose'], pick(expose)) : []))
const inRoutes = (pick: (route: NonNullable<Expose['ingress' | 'httpRoute']>) => Wish[], expose: Expose): Wish[] =>
  (['ingress', 'httpRoute'] as const).flatMap(field => (expose[field] ? below([field], pick(expose[field])) : []))

const below = (path: Path, wishes: readonly Wish[]): Wish[] => wishes.map(([at, value]) => [[...path, ...at], value])
const one = (path: Path, value: string | undefined): Wish[] => (value === undefined ? [] : [[path, value]])
const keys = (field: string, values: object = {}): Wish[] => Object.keys(values).map(key => [[field], key])

/** Returns all values at the paths below an object of Kubernetes, in which `*` is any item of a list. */
const at = (value: unknown, ...paths: string[]): Wish[] => paths.flatMap(path => follow(value, path.split('.')))

function follow(value: unknown, [part, ...rest]: readonly string[]): Wish[] {
  if (value === undefined || value === null) return []
  if (part === undefined) return [[[], typeof value === 'string' ? value : ANY]]
  const steps = part === '*' && Array.isArray(value) ? [...value.keys()] : [part]
  return steps.flatMap(step => below([step], follow((value as Record<string, unknown>)[step], rest)))
}

const table = {
  podLabels: { usual: OWN_KEYS, wishes: inPods(({ labels }) => keys('labels', labels)) },
  podAnnotations: { usual: OWN_KEYS, wishes: inPods(({ annotations }) => keys('annotations', annotations)) },
  priorityClasses: { usual: [], wishes: inPods(pod => one(['priorityClassName'], pod.priorityClassName)) },
  tolerations: {
    usual: [],
    wishes: inPods(({ tolerations = [] }) => tolerations.map(({ key }, index) => [['tolerations', index], key || ANY])),
  },
  // Webhooks give pods the cloud credentials of their account even without its token.
  serviceAccounts: { usual: [], wishes: inPods(pod => one(['serviceAccountName'], pod.serviceAccountName)) },
  secrets: {
    usual: OWN_NAMES,
    wishes: inPods(pod =>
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
    wishes: inPods(pod =>
      at(pod, 'env.*.valueFrom.configMapKeyRef.name', 'envFrom.*.configMapRef.name', 'volumes.*.configMap.name'),
    ),
  },
  volumeClaims: {
    usual: OWN_NAMES,
    // A new claim can copy another one, or bind a volume that exists.
    wishes: inPods(pod =>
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
    wishes: inPods(pod => [
      ...at(pod, 'egress.*.to.*.podSelector').map(([path]): Wish => [path, 'namespace']),
      ...at(pod, 'egress.*.to.*.namespaceSelector').map(([path]): Wish => [path, 'cluster']),
      ...at(pod, 'egress.*.to.*.ipBlock.cidr'),
    ]),
    allows: allowsRange,
  },
  serviceTypes: { usual: ['ClusterIP'], wishes: inExposed(({ type = 'ClusterIP' }) => one(['type'], type)) },
  sourceRanges: {
    usual: ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', 'fc00::/7'],
    wishes: inExposed(({ type = 'ClusterIP', from = [] }) =>
      type === 'ClusterIP' ? [] : from.flatMap(({ ipBlock }, index) => one(['from', index, 'ipBlock'], ipBlock?.cidr)),
    ),
    allows: allowsRange,
  },
  exposeAnnotations: {
    usual: OWN_KEYS,
    wishes: inExposed(expose => [
      ...keys('annotations', expose.annotations),
      ...inRoutes(({ annotations }) => keys('annotations', annotations), expose),
    ]),
  },
  hosts: {
    usual: [],
    wishes: inExposed(expose =>
      inRoutes(({ hosts }) => Object.entries(hosts).map(([endpoint, host]) => [['hosts', endpoint], host]), expose),
    ),
  },
  tlsSecrets: {
    usual: [],
    wishes: inExposed(({ ingress }) => one(['ingress', 'tlsSecretName'], ingress?.tlsSecretName)),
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

/** Allows a Testnet everything. */
export const openLimits: ChartLimits = chartLimitsSchema.parse(
  Object.fromEntries(chartLimits.map(([name]) => [name, ['*']])),
)

/** Returns a violation for each value of the Testnet that the limits do not allow. */
export const checkChartLimits = (spec: Spec, limits: ChartLimits): RuleViolation[] =>
  chartLimits.flatMap(([name, { wishes, allows = matchesWildcards }]) =>
    wishes(spec)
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
