// The schemas of the charts' values, from which `values.schema.json` is generated. Values that become the operator's
// configuration use its schema.
import { z } from 'zod'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { operatorConfigSchema } from '../../operator/config.ts'
import { resultStoreConfigSchema } from '../../operator/results/config.ts'

const config = operatorConfigSchema.shape
const nodes = config.nodes.shape
const runner = config.runner.unwrap().shape

/** A prefix of names is empty, or a DNS label that leaves room for the chart's suffixes. */
const namePrefix = z
  .string()
  .max(40)
  .regex(/^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$/)
const namespaceName = z
  .string()
  .max(63)
  .regex(/^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/)
const objectName = z
  .string()
  .max(253)
  .regex(/^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$/)
const texts = z.record(z.string(), z.string())
const labelValue = z.string().max(63)
const reservedLabels = ['name', 'instance', 'version', 'managed-by', 'part-of'].map(
  label => `app.kubernetes.io/${label}`,
)
/** Labels that the chart sets itself are refused, as its selectors depend on them. */
const labels = z
  .object(Object.fromEntries([...reservedLabels, 'helm.sh/chart'].map(label => [label, z.never().optional()])))
  .catchall(labelValue)
/** A selector has the labels by which other objects are selected. Any key is allowed. */
const selector = z.record(z.string().max(317), labelValue)
/** An object of a Kubernetes type may have any fields here, because the API server validates it. */
const kubernetes = z.record(z.string(), z.unknown())
const quantities = z.record(z.string(), z.union([z.string(), z.number()]))
const ownResources = z.strictObject({ requests: quantities.optional(), limits: quantities.optional() })
const pullSecrets = z.array(z.strictObject({ name: objectName.min(1) })).max(16)

const image = z.strictObject({
  repository: z
    .string()
    .min(1)
    .max(255)
    .regex(/^[a-z0-9]+([._:/-]+[a-z0-9]+)*$/),
  tag: z.string().regex(/^([A-Za-z0-9_][A-Za-z0-9._-]{0,127})?$/),
  digest: z.string().regex(/^(sha256:[0-9a-f]{64})?$/),
  pullPolicy: nodes.imagePullPolicy.unwrap(),
})

export const chartValuesSchema = z.strictObject({
  nameOverride: namePrefix,
  fullnameOverride: namePrefix,
  global: kubernetes,
  image,
  imagePullSecrets: pullSecrets,
  architecture: z.string().regex(/^[a-z0-9]{0,63}$/),
  replicas: z.int().min(0).max(16),
  watch: z.strictObject({ namespaces: z.array(namespaceName).max(64).meta({ uniqueItems: true }) }),
  concurrency: config.concurrency.unwrap(),
  logLevel: config.logLevel.unwrap(),
  nodes: z.strictObject({
    image,
    imagePullSecrets: pullSecrets,
    resources: nodes.resources,
    pod: nodes.pod.unwrap(),
    scraper: z.union([z.strictObject({}), config.scraper.unwrap()]),
  }),
  limits: config.limits.unwrap(),
  runner: z.strictObject({ resources: runner.resources, pod: runner.pod.unwrap() }),
  results: z.strictObject({
    retentionDays: z.int().min(1).max(3_650),
    size: resultStoreConfigSchema.shape.size,
    volume: z.strictObject({
      enabled: z.union([z.boolean(), z.literal('auto')]),
      className: objectName,
      existingClaim: objectName,
    }),
    bucket: z.strictObject({
      url: z.string().regex(/^(https?:\/\/[^\s?#@]+)?$/),
      prefix: z.string().regex(/^([A-Za-z0-9_-]+\/)*$/),
      region: z.string().min(1).max(64),
      secretName: objectName,
    }),
    resources: ownResources,
  }),
  agent: z.strictObject({
    enabled: z.boolean(),
    namespace: z.union([z.literal(''), namespaceName]),
    port: runner.agentPort.unwrap(),
    nodeSelector: selector,
    tolerations: z.array(kubernetes),
    image,
    resources: z.strictObject({ requests: quantities.optional(), limits: quantities.optional() }),
  }),
  crds: z.strictObject({ enabled: z.boolean(), keep: z.boolean() }),
  rbac: z.strictObject({ create: z.boolean(), userRoles: z.boolean(), commands: z.boolean(), confine: z.boolean() }),
  serviceAccount: z.strictObject({ create: z.boolean(), name: objectName, annotations: texts }),
  readApi: z.strictObject({
    subjects: z.array(
      z.strictObject({
        kind: z.enum(['User', 'Group', 'ServiceAccount']),
        name: z.string().min(1),
        namespace: namespaceName.optional(),
        apiGroup: z.string().optional(),
      }),
    ),
  }),
  service: z.strictObject({ annotations: texts }),
  networkPolicy: z.strictObject({ enabled: z.boolean() }),
  podMonitor: z.strictObject({
    enabled: z.boolean(),
    interval: z.string().regex(/^\d+(ms|s|m|h)$/),
    labels,
  }),
  scrapeAnnotations: z.boolean(),
  prometheusRule: z.strictObject({
    enabled: z.boolean(),
    labels,
    runbooks: z
      .string()
      .max(2_048)
      .regex(/^(https?:\/\/[^\s"'{}]+)?$/),
  }),
  dashboards: z.strictObject({
    enabled: z.boolean(),
    labels,
    annotations: texts,
    namespace: z.union([z.literal(''), namespaceName]),
  }),
  resources: z.strictObject({ requests: quantities.optional(), limits: quantities.optional() }),
  commonLabels: labels,
  deploymentAnnotations: texts,
  podLabels: labels,
  podAnnotations: texts,
  nodeSelector: selector,
  tolerations: z.array(kubernetes),
  affinity: kubernetes,
  topologySpreadConstraints: z.array(kubernetes),
  priorityClassName: objectName,
  test: z.strictObject({ timeoutSeconds: z.int().min(10).max(3_600) }),
})

/**
 * `spec` and `experiment` accept unknown fields, so that the chart works with any version of the operator. The cluster
 * checks them.
 */
const testnetValuesSchema = z.strictObject({
  // These two fields are accepted so that the file of a Testnet can be passed as a file of values.
  apiVersion: z.literal(API_VERSION).optional(),
  kind: z.literal('Testnet').optional(),
  metadata: z.strictObject({ name: z.string(), labels: selector, annotations: texts }),
  spec: kubernetes,
  experiment: z.looseObject({
    testnet: z.never().optional(),
    testnetVersion: z.never().optional(),
  }),
  gate: z.boolean(),
  test: z.strictObject({
    enabled: z.boolean(),
    image: z.string().max(512),
    imagePullSecrets: pullSecrets,
    podLabels: selector,
    podAnnotations: texts,
    nodeSelector: selector,
    tolerations: z.array(kubernetes),
  }),
  global: kubernetes.optional(),
})

/** Returns the values.schema.json of each chart, by path. */
export function chartValuesFiles(): Record<string, string> {
  return Object.fromEntries(
    Object.entries({ trellis: chartValuesSchema, testnet: testnetValuesSchema }).map(([chart, values]) => {
      const schema = z.toJSONSchema(values, { target: 'draft-7', io: 'input', reused: 'inline' })
      const text = JSON.stringify({ ...schema, title: `Values of the chart ${chart}` }, null, 2)
      return [`charts/${chart}/values.schema.json`, `${text}\n`]
    }),
  )
}
