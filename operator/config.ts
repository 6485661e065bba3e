// The operator's configuration, which the chart writes and the operator reads once, when it starts.
import { z } from 'zod'
import { checkPod } from '../api/check/cluster/platform.ts'
import { accountPodSchema, type PodOptions, podSchema } from '../api/cluster/pod-options.ts'
import { canonicalCpu, canonicalMemory, cpu, memory } from '../api/values/quantity.ts'
import { chartLimitsSchema } from './limits.ts'

const name = z.string().min(1).max(253)
/** The only architecture that the image has. */
const architecture = z.string().min(1).max(63).optional()
const labels = z.record(z.string().max(317), z.string().max(63))
const podChoice = z.strictObject({ namespace: labels.default({}), pod: labels })
// Converts quantities to the API server's own notation; otherwise each stored object would seem to have been changed.
const processorTime = cpu({ min: '1m', max: '1024' }).transform(canonicalCpu)
const bytes = memory({ min: '1Mi', max: '16Ti' }).transform(canonicalMemory)
/** Returns the schema for the resources of a pod, with these defaults. */
const resources = (usual: { readonly cpu: string; readonly memory: string; readonly memoryLimit: string }) =>
  z
    .strictObject({
      requests: z
        .strictObject({ cpu: processorTime.default(usual.cpu), memory: bytes.default(usual.memory) })
        .prefault({}),
      limits: z.strictObject({ memory: bytes.default(usual.memoryLimit) }).prefault({}),
    })
    .prefault({})

function checkOptions(options: PodOptions, context: z.RefinementCtx): void {
  for (const { path, message, fix } of checkPod(options, []))
    context.addIssue({ code: 'custom', path: [...path], message: `${message}: ${fix}` })
}

export const operatorConfigSchema = z.strictObject({
  /** The operator serves the Testnets of these namespaces, or of all if the list is empty. */
  namespaces: z.array(name).max(64).default([]),
  /** The namespace of the operator and of its lease. */
  namespace: name,
  /** The name of the lease, which is the chart's full name. */
  lease: name.default('trellis-operator'),
  listen: z
    .strictObject({
      host: z.string().default('0.0.0.0'),
      /** The port of /healthz, /readyz and /metrics. */
      health: z.int().min(0).max(65_535).default(8081),
      /** The port of the read API. */
      api: z.int().min(0).max(65_535).default(8082),
    })
    .prefault({}),
  /** The defaults for nodes, where their Testnet sets nothing else. */
  nodes: z.strictObject({
    image: z.string().min(1).max(512),
    imagePullPolicy: z.enum(['Always', 'IfNotPresent', 'Never']).default('IfNotPresent'),
    imagePullSecrets: z.array(name).max(16).default([]),
    architecture,
    resources: resources({ cpu: '50m', memory: '192Mi', memoryLimit: '512Mi' }),
    pod: podSchema.superRefine(checkOptions).optional(),
    /** Adds annotations to the pods with the address of their metrics. */
    scrapeAnnotations: z.boolean().optional(),
  }),
  limits: chartLimitsSchema.prefault({}),
  /** The settings for the runners of ChaosExperiments. Without this field, the operator ignores experiments. */
  runner: z
    .strictObject({
      /** Runners use the operator's own image. */
      image: z.string().min(1).max(512),
      imagePullPolicy: z.enum(['Always', 'IfNotPresent', 'Never']).default('IfNotPresent'),
      imagePullSecrets: z.array(name).max(16).default([]),
      architecture,
      /** The role with a runner's rights, which the operator binds. A Role must exist in every served namespace. */
      role: z.strictObject({ kind: z.enum(['ClusterRole', 'Role']), name }),
      /**
       * The name of the admission policy for privileged fields, of its binding, and of the ClusterRole for steps.
       * Without it, no privileged field runs.
       */
      commands: name.optional(),
      /** The URL of the store of results. Without it no evidence is kept. */
      results: z.url().optional(),
      resources: resources({ cpu: '100m', memory: '192Mi', memoryLimit: '2Gi' }),
      /** The port of the net agent on every machine. Without it the cluster has no agents. */
      agentPort: z.int().min(1).max(65_535).optional(),
      /** With `serviceAccountName`, runs share that account instead of each having its own. */
      pod: accountPodSchema.superRefine(checkOptions).optional(),
      scrapeAnnotations: z.boolean().optional(),
    })
    .optional(),
  /** These two select the pods that may connect to nodes: those of the operator, and those that scrape metrics. */
  operator: podChoice,
  scraper: podChoice.optional(),
  /** The operator reconciles this many testnets at the same time. */
  concurrency: z.int().min(1).max(64).default(4),
  logLevel: z.enum(['error', 'warn', 'info', 'debug']).default('info'),
})
export type OperatorConfig = z.infer<typeof operatorConfigSchema>
