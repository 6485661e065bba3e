// Merges the `pod` settings of the chart and the Testnet (api/cluster/pod-options.ts), and turns them into fields of a
// pod.
import { mergePodOptions, type PodOptions } from '../../api/cluster/pod-options.ts'
import type { Testnet, TestnetGroup } from '../../api/testnet/testnet.ts'
import type { OperatorConfig } from '../config.ts'
import type { Pod } from '../runtime/resource.ts'

type PodSpec = NonNullable<Pod['spec']>

/** Returns the pod options of a group, merged from the chart, `spec.defaults` and the group itself. */
export const nodePodOptions = (spec: Testnet['spec'], group: TestnetGroup, { nodes }: OperatorConfig): PodOptions =>
  onArchitecture(mergePodOptions(nodes.pod, spec.defaults.pod, group.pod), nodes.architecture)

/**
 * Returns the options with a selector for the machines that can run Trellis' images, unless they choose an
 * architecture themselves.
 */
export const onArchitecture = (options: PodOptions, architecture: string | undefined): PodOptions =>
  architecture ? { ...options, nodeSelector: { 'kubernetes.io/arch': architecture, ...options.nodeSelector } } : options

/**
 * Returns the pod options for the runners of a testnet. Runners get the labels of the nodes and run in the same pool of
 * machines. They do not get the nodes' account, variables or volumes. Nor do they get the rules that keep nodes apart,
 * which could leave no machine for a runner.
 */
export function runnerPodOptions(spec: Testnet['spec'] | undefined, ofChart: PodOptions | undefined): PodOptions {
  const { labels, annotations, nodeSelector, tolerations, priorityClassName, affinity } = spec?.defaults.pod ?? {}
  const inherited = {
    labels,
    annotations,
    nodeSelector,
    tolerations,
    priorityClassName,
    ...(affinity?.nodeAffinity ? { affinity: { nodeAffinity: affinity.nodeAffinity } } : {}),
  }
  return mergePodOptions(inherited, ofChart, spec?.chaos?.runnerPod)
}

/**
 * Returns the fields that decide where a pod runs. By default, a spread constraint counts the pods with the labels
 * `alike`.
 */
export function placement(options: PodOptions, alike: Record<string, string>): Partial<PodSpec> {
  const { nodeSelector, tolerations, affinity, topologySpreadConstraints: spread, priorityClassName } = options
  // The API server drops empty texts, and the stored object would then seem to have been changed.
  const withoutEmpty = (fields: object) => Object.fromEntries(Object.entries(fields).filter(([, text]) => text !== ''))
  return {
    ...(nodeSelector && { nodeSelector }),
    ...(tolerations && { tolerations: tolerations.map(withoutEmpty) }),
    ...(affinity && { affinity }),
    ...(spread && {
      topologySpreadConstraints: spread.map(each => ({ labelSelector: { matchLabels: alike }, ...each })),
    }),
    ...(priorityClassName && { priorityClassName }),
  } as Partial<PodSpec>
}
