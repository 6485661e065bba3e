// The objects of a search that runs in a cluster. It is a Job, which the command creates with its user's permissions. Pure.

import type { WrittenTestnet } from '../../../chaos/explore/candidate.ts'
import { placement } from '../../../operator/build/pod-options.ts'
import { withoutRights } from '../../../operator/build/security.ts'
import { RESULTS_ACCESS_OBJECT, resultsMounts, type StoreFacts } from '../../../operator/results/protocol.ts'
import { resultWriterMounts, resultWriterVolumes } from '../../../operator/results/writer-pod.ts'
import type { Job, KubeObject } from '../../../operator/runtime/resource.ts'
import type { SearchSettings } from '../../library/protocol.ts'

/** Label of the Job, its pods and its Testnets: the name of the search. */
export const SEARCH_LABEL = 'trellis.dev/search'
/** Annotations of the Job: the id of its result, and the name of the testnet in its file. */
export const searchAnnotations = { result: 'trellis.dev/result', testnet: 'trellis.dev/testnet-name' } as const
/** Name of the account of all searches of a namespace, of its Role and of their binding. */
export const SEARCH_ACCOUNT = 'trellis--search'
/** The file in a search's folder that has its report. */
export const SEARCH_REPORT_FILE = 'report.json'
const ORDER_FOLDER = '/etc/trellis-search'
const ORDER_KEY = 'order.json'
export const SEARCH_ORDER_FILE = `${ORDER_FOLDER}/${ORDER_KEY}`

/** Pods that may be lost. Kubernetes waits longer for each next one, up to six minutes. */
const MAX_LOST_PODS = 50
/** The time for taking the testnets down. */
const GRACE_SECONDS = 60
/** A Job that has ended stays for a day, for the log of its pod. */
const KEPT_SECONDS = 86_400

/** All that the pod needs to know. */
export interface SearchOrder {
  readonly name: string
  readonly namespace: string
  readonly createdAt: string
  /** The id of its result, and the URL of the store. */
  readonly id: string
  readonly url: string
  readonly testnet: WrittenTestnet
  readonly settings: SearchSettings & { readonly seed: string }
}

const labelsOf = ({ name }: SearchOrder) => ({
  'app.kubernetes.io/name': 'trellis-search',
  'app.kubernetes.io/part-of': 'trellis',
  [SEARCH_LABEL]: name,
})

/** Returns the account for runs with real nodes. It can do what its user could do with `trellis up` and `chaos run`, and no more. */
export function searchAccountObjects(namespace: string) {
  const metadata = { name: SEARCH_ACCOUNT, namespace, labels: { 'app.kubernetes.io/part-of': 'trellis' } }
  const apiGroup = 'rbac.authorization.k8s.io'
  const rules = [
    {
      apiGroups: ['trellis.dev'],
      resources: ['testnets', 'chaosexperiments'],
      verbs: ['get', 'list', 'create', 'patch', 'delete'],
    },
    { apiGroups: [''], resources: ['pods'], verbs: ['list'] },
    { apiGroups: [''], resources: ['pods/log'], verbs: ['get'] },
    { apiGroups: [''], resources: ['configmaps'], resourceNames: [RESULTS_ACCESS_OBJECT], verbs: ['get'] },
  ]
  return {
    role: { apiVersion: `${apiGroup}/v1`, kind: 'Role', metadata, rules },
    binding: {
      apiVersion: `${apiGroup}/v1`,
      kind: 'RoleBinding',
      metadata,
      roleRef: { apiGroup, kind: 'Role', name: SEARCH_ACCOUNT },
      subjects: [{ kind: 'ServiceAccount', name: SEARCH_ACCOUNT, namespace }],
    },
    account: { apiVersion: 'v1', kind: 'ServiceAccount', metadata, automountServiceAccountToken: false },
  }
}

export function searchJob(order: SearchOrder, { search }: StoreFacts): Job & { apiVersion: string; kind: string } {
  const { name, namespace, id, settings } = order
  const { pod, image, imagePullPolicy, imagePullSecrets, resources } = search
  const labels = labelsOf(order)
  const annotations = { [searchAnnotations.result]: id, [searchAnnotations.testnet]: order.testnet.metadata.name }
  const container = {
    name: 'search',
    image,
    imagePullPolicy,
    command: ['/usr/local/bin/node', '/app/trellis-search.js'],
    workingDir: resultsMounts.scratch,
    env: [{ name: 'HOME', value: resultsMounts.scratch }],
    volumeMounts: [{ name: 'order', mountPath: ORDER_FOLDER, readOnly: true }, ...resultWriterMounts],
    resources: resources as object,
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: withoutRights,
  }
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name, namespace, labels, annotations },
    spec: {
      backoffLimit: MAX_LOST_PODS,
      ttlSecondsAfterFinished: KEPT_SECONDS,
      template: {
        metadata: { labels: { ...pod.labels, ...labels }, annotations: { ...pod.annotations } },
        spec: {
          restartPolicy: 'Never',
          // A simulated search sends no request to the API server.
          ...(!settings.simulated && { serviceAccountName: SEARCH_ACCOUNT }),
          automountServiceAccountToken: !settings.simulated,
          enableServiceLinks: false,
          terminationGracePeriodSeconds: GRACE_SECONDS,
          imagePullSecrets: imagePullSecrets.map(secret => ({ name: secret })),
          securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
          ...placement(pod, labels),
          containers: [container],
          volumes: [{ name: 'order', configMap: { name } }, ...resultWriterVolumes(id)],
        },
      },
    },
  }
}

/** Returns the objects that the Job owns: its order, and the policy that lets it out where the namespace denies all egress. */
export function objectsOfSearchJob(order: SearchOrder, { metadata: { uid = '' } }: KubeObject) {
  const { name, namespace } = order
  const labels = labelsOf(order)
  const metadata = { name, namespace, labels, ownerReferences: [{ apiVersion: 'batch/v1', kind: 'Job', name, uid }] }
  return {
    order: {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata,
      immutable: true,
      data: { [ORDER_KEY]: JSON.stringify(order) },
    },
    policy: {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata,
      spec: { podSelector: { matchLabels: labels }, policyTypes: ['Ingress', 'Egress'], egress: [{}] },
    },
  }
}
