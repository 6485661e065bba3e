// `pod`: where Kubernetes puts the pods of nodes and runners, and what it calls them
// (docs/guides/kubernetes/platform.md). On one machine and in the simulator there are no pods, and these settings are
// ignored.
import { z } from 'zod'
import { annotationsSchema, labelsSchema, subdomainName } from '../parsing/metadata.ts'
import { podContents } from './pod-contents.ts'

/**
 * Any object of Kubernetes. Its whole schema would double the size of our definitions, so the API server checks it only
 * in the pod.
 */
export const kubernetesObject = z.record(z.string(), z.unknown())

const toleration = z.strictObject({
  key: z.string().max(317).optional().describe('Key of the taint. Default: any key, with the operator `Exists`.'),
  operator: z.enum(['Equal', 'Exists']).optional().describe('`Exists` accepts any value. Default: `Equal`.'),
  value: z.string().max(63).optional().describe('Value of the taint.'),
  effect: z
    .enum(['NoSchedule', 'PreferNoSchedule', 'NoExecute'])
    .optional()
    .describe('Effect of the taint. Default: any.'),
  tolerationSeconds: z
    .int()
    .optional()
    .describe('With `NoExecute`: how long the pod stays on a tainted machine. Default: for ever.'),
})

/**
 * The options of a runner's pod. Only the chart may name its service account, because the operator gives that account
 * rights.
 */
export const runnerPodSchema = z.strictObject({
  labels: labelsSchema
    .optional()
    .describe("Further labels. The operator's chart must allow their keys in `limits.podLabels`."),
  annotations: annotationsSchema
    .optional()
    .describe('Further annotations. The chart must allow their keys in `limits.podAnnotations`.'),
  nodeSelector: labelsSchema.optional().describe('Labels that the machine of a pod must have.'),
  tolerations: z
    .array(toleration)
    .max(32)
    .optional()
    .describe('Taints of machines that the pods tolerate. The chart must allow their keys in `limits.tolerations`.'),
  affinity: kubernetesObject.optional().describe('As `affinity` in the spec of a pod.'),
  topologySpreadConstraints: z
    .array(kubernetesObject)
    .max(8)
    .optional()
    .describe(
      "As in a pod. A constraint without `labelSelector` counts the pods of the same group, or the testnet's runners. Default: nodes are spread over machines where that is possible.",
    ),
  priorityClassName: subdomainName('testnets')
    .optional()
    .describe('The PriorityClass of the pods. The chart must allow it in `limits.priorityClasses`.'),
})

export const accountPodSchema = runnerPodSchema.extend({
  serviceAccountName: subdomainName('testnet-nodes')
    .optional()
    .describe(
      "The ServiceAccount of the pods, whose token is not mounted. The operator's chart must allow it in `limits.serviceAccounts`. Default: `default`.",
    ),
})

export const podSchema = accountPodSchema.extend(podContents)
export type PodOptions = z.infer<typeof podSchema>

/**
 * Returns the options of all layers. Labels and annotations add up; every other field is that of the last layer that
 * has it.
 */
export function mergePodOptions(...layers: readonly (PodOptions | undefined)[]): PodOptions {
  const given = layers.flatMap(layer => Object.entries(layer ?? {}).filter(([, value]) => value !== undefined))
  const all = (field: 'labels' | 'annotations') => Object.assign({}, ...layers.map(layer => layer?.[field]))
  return { ...Object.fromEntries(given), labels: all('labels'), annotations: all('annotations') }
}
