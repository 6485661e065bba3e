// When the API server refuses an object that the operator has built from a Testnet, this finds the field of the Testnet
// that caused the refusal, so that the error can name it. A *place* is the path of such a field. Pure.

import type { PodOptions } from '../api/cluster/pod-options.ts'
import { formatPath, type Path } from '../api/parsing/errors.ts'
import type { Testnet } from '../api/testnet/testnet.ts'

type Spec = Testnet['spec']

/** Each pattern matches the API server's message about one field of `pod`. */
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

/**
 * Returns the field that a refusal is about. `layers` begins with the one that takes precedence. `chartValue` names the
 * value in the chart that applies if no layer has the field.
 */
function podPlace(message: string, layers: readonly Layer[], chartValue: string): string | undefined {
  const field = podFields.find(([says]) => says.test(message))?.[1]
  if (!field) return undefined
  const places = layers.flatMap(([path, pod]) => (pod?.[field] === undefined ? [] : [formatPath([...path, field])]))
  if (places.length === 0) return `\`${chartValue}.${field}\` of the operator's chart`
  // Labels and annotations are merged from all layers, so any of them may have the refused one.
  return field === 'labels' || field === 'annotations' ? places.join(' or ') : places[0]
}

const exposeFields: Readonly<Record<string, readonly string[]>> = {
  Service: [],
  NetworkPolicy: ['from'],
  Ingress: ['ingress'],
  HTTPRoute: ['httpRoute'],
}

/**
 * Returns the path of the refused field, such as `spec.groups[1].pod.tolerations`. Returns undefined if the refusal is
 * about neither `pod` nor `expose`.
 */
export function refusedPlace(spec: Spec, group: string, kind: string, message: string): string | undefined {
  const index = spec.groups.findIndex(({ name }) => name === group)
  const found = spec.groups[index]
  if (!found) return undefined
  const path = ['spec', 'groups', index]
  const layers: Layer[] = [
    [[...path, 'pod'], found.pod],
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
