// Finds the field of a Testnet behind the API server's refusal of an object that the operator made of it. Pure.

import type { PodOptions } from '../api/cluster/pod-options.ts'
import { formatPath, type Path } from '../api/parsing/errors.ts'
import type { Testnet } from '../api/testnet/testnet.ts'

type Spec = Testnet['spec']

/** How the API server names each field. */
const podFields: readonly (readonly [says: RegExp, field: keyof PodOptions])[] = [
  [/spec\.nodeSelector/, 'nodeSelector'],
  [/spec\.tolerations/, 'tolerations'],
  [/spec\.affinity/, 'affinity'],
  [/spec\.topologySpreadConstraints/, 'topologySpreadConstraints'],
  [/spec\.volumes/, 'volumes'],
  [/\.volumeMounts/, 'volumeMounts'],
  [/\.env\[/, 'env'],
  [/runAsNonRoot|runAsUser/, 'securityContext'],
  [/spec\.egress/, 'egress'],
  [/PriorityClass/, 'priorityClassName'],
  [/serviceaccount "[^"]*" not found/, 'serviceAccountName'],
  [/(metadata|template)\.labels/, 'labels'],
  [/(metadata|template)\.annotations/, 'annotations'],
]

type Layer = readonly [path: Path, pod: PodOptions | undefined]

/** `layers`: the one that wins first. `chartValue`: where the value comes from when the Testnet does not have it. */
function podPlace(message: string, layers: readonly Layer[], chartValue: string): string | undefined {
  const field = podFields.find(([says]) => says.test(message))?.[1]
  if (!field) return undefined
  const given = layers.flatMap(([path, pod]) => (pod?.[field] === undefined ? [] : [formatPath([...path, field])]))
  if (given.length === 0) return `\`${chartValue}.${field}\` of the operator's chart`
  // These add up, so any layer may have the refused one.
  return field === 'labels' || field === 'annotations' ? given.join(' or ') : given[0]
}

const exposeFields: Readonly<Record<string, readonly string[]>> = {
  Service: [],
  NetworkPolicy: ['from'],
  Ingress: ['ingress'],
  HTTPRoute: ['httpRoute'],
}

/** Returns the place, such as `spec.groups[1].pod.tolerations`; undefined when the refusal is about none of `pod` and `expose`. */
export function refusedPlace(spec: Spec, group: string, kind: string, message: string): string | undefined {
  const index = spec.groups.findIndex(({ name }) => name === group)
  if (index < 0) return undefined
  const path = ['spec', 'groups', index]
  const layers: Layer[] = [
    [[...path, 'pod'], spec.groups[index]!.pod],
    [['spec', 'defaults', 'pod'], spec.defaults.pod],
  ]
  if (kind === 'StatefulSet') return podPlace(message, layers, 'nodes.pod')
  if (kind === 'NetworkPolicy' && message.includes('spec.egress')) return podPlace(message, layers, 'nodes.pod')
  const field = exposeFields[kind]
  return field && formatPath([...path, 'expose', ...field])
}

/** Returns the message with the place of the runner's setting that it is about, if there is one. */
export function withRunnerPlace(message: string, spec: Spec | undefined, ofChart: PodOptions | undefined): string {
  const layers: Layer[] = [
    [['spec', 'chaos', 'runnerPod'], spec?.chaos?.runnerPod],
    [["the chart's runner", 'pod'], ofChart],
    [['spec', 'defaults', 'pod'], spec?.defaults.pod],
  ]
  const place = podPlace(message, layers, 'runner.pod')
  return place ? `${message}. Correct ${place}` : message
}
