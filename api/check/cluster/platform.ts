// Rules of a Testnet's Kubernetes settings: `pod`, and `expose`, which opens a group's endpoints to applications. The
// API server checks the rest when the operator creates Pods and Services from these settings.

import { type Expose, MAX_EXPOSED_HOSTS } from '../../cluster/expose.ts'
import type { PodOptions } from '../../cluster/pod-options.ts'
import type { Path, RuleViolation } from '../../parsing/errors.ts'
import type { Testnet } from '../../testnet/testnet.ts'
import { checkPodContents } from './pod-contents.ts'

/** Services, network policies and controllers select pods by these labels, so a user must not set them. */
const RESERVED_LABEL =
  /^((trellis\.dev|(statefulset|apps|batch)\.kubernetes\.io)\/.*|app\.kubernetes\.io\/(name|instance|managed-by|part-of)|controller-revision-hash|controller-uid|job-name)$/
const RESERVED_ANNOTATION = /^trellis\.dev\//

/** Checks every `pod` and `expose` of a Testnet. */
export const checkPlatform = ({ spec }: Testnet): RuleViolation[] => [
  ...checkPod(spec.defaults.pod, ['spec', 'defaults', 'pod']),
  ...checkPod(spec.chaos?.runnerPod, ['spec', 'chaos', 'runnerPod']),
  ...spec.groups.flatMap(({ pod, expose }, index) => [
    ...checkPod(pod, ['spec', 'groups', index, 'pod']),
    ...(expose ? checkExpose(expose, ['spec', 'groups', index, 'expose']) : []),
  ]),
]

/** Refuses reserved labels and annotations in the `pod` at this path, and checks its variables and volumes. */
export const checkPod = (pod: PodOptions | undefined, path: Path): RuleViolation[] => [
  ...reserved(pod?.labels, RESERVED_LABEL, [...path, 'labels']),
  ...reserved(pod?.annotations, RESERVED_ANNOTATION, [...path, 'annotations']),
  ...checkPodContents(pod, path),
]

/** Returns a violation for each key of `values` that matches the pattern of reserved keys. */
const reserved = (values: object | undefined, pattern: RegExp, path: Path): RuleViolation[] =>
  Object.keys(values ?? {})
    .filter(key => pattern.test(key))
    .map(key => ({
      path: [...path, key],
      atKey: true,
      message: 'is reserved for Trellis and Kubernetes',
      fix: 'use a key of your own',
    }))

/** Checks that `from` admits the callers that the Service's type and routes imply, and that routes have hosts. */
function checkExpose(expose: Expose, path: Path): RuleViolation[] {
  const { type = 'ClusterIP', from, annotations } = expose
  const violations = reserved(annotations, RESERVED_ANNOTATION, [...path, 'annotations'])
  const add = (at: Path, message: string, fix: string) => violations.push({ path: [...path, ...at], message, fix })
  if (type !== 'ClusterIP' && !from?.some(({ ipBlock }) => ipBlock))
    add(
      ['type'],
      'opens the group to callers outside the cluster, and `from` admits none',
      'add their addresses, such as `from: [{ ipBlock: { cidr: 10.0.0.0/8 } }]`',
    )
  for (const [index, { ipBlock, podSelector, namespaceSelector }] of (from ?? []).entries())
    if (!ipBlock === !(podSelector ?? namespaceSelector))
      add(['from', index], 'needs either `ipBlock` or selectors', 'write one entry for addresses and one for pods')
  for (const field of ['ingress', 'httpRoute'] as const) {
    const route = expose[field]
    if (!route) continue
    violations.push(...reserved(route.annotations, RESERVED_ANNOTATION, [...path, field, 'annotations']))
    const hosts = Object.values(route.hosts)
    if (hosts.length === 0 || hosts.length > MAX_EXPOSED_HOSTS || new Set(hosts).size < hosts.length)
      add(
        [field, 'hosts'],
        `needs from 1 to ${MAX_EXPOSED_HOSTS} different hosts`,
        'write one for each endpoint, such as `{ rpc: rpc.example.com }`',
      )
    if (!from)
      add(
        [field],
        'needs `from`, which by default admits only the pods of this namespace',
        "admit the proxy's pods, such as `from: [{ namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: ingress } } }]`",
      )
  }
  return violations
}
