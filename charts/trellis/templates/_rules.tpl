{{/*
The operator's permissions in the namespaces it serves. `get`: to check the owner of an existing object. `create`: an apply needs it beside
`patch` when the object does not exist. `delete`: for the objects of a group that was removed from its Testnet.
*/}}
{{- define "trellis.rules" -}}
- apiGroups: [trellis.dev]
  resources: [testnets]
  # delete: when its ttl has expired.
  verbs: [list, watch, delete]
- apiGroups: [trellis.dev]
  resources: [testnets/status]
  verbs: [patch]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, watch, create, patch, delete]
# The gate of a release waits until these have updated the pods that a Testnet selects.
- apiGroups: [apps]
  resources: [deployments, daemonsets]
  verbs: [get]
- apiGroups: ['']
  resources: [services, configmaps]
  verbs: [get, list, watch, create, patch, delete]
# No get, list or watch. The policy in confinement.yaml limits these verbs to its own.
- apiGroups: ['']
  resources: [secrets]
  verbs: [create, patch, delete]
# The objects of a testnet.
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies, ingresses]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [gateway.networking.k8s.io]
  resources: [httproutes]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: ['']
  resources: [pods]
  # delete: one that its StatefulSet would not replace. patch: gives a pod its own image again when a runner has not.
  verbs: [list, watch, delete, patch]
# For the label by which a namespace lets Testnets select its pods. In a Role this covers only that Role's namespace.
- apiGroups: ['']
  resources: [namespaces]
  verbs: [get]
- apiGroups: ['']
  resources: [persistentvolumeclaims]
  verbs: [list, watch]
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [list, watch, create, patch]
- apiGroups: [trellis.dev]
  resources: [chaosexperiments]
  # create, delete: the runs of a schedule or of repeats.
  verbs: [get, list, watch, create, delete]
- apiGroups: [trellis.dev]
  resources: [chaosexperiments/status]
  verbs: [patch]
- apiGroups: [batch]
  resources: [jobs]
  # delete: of an experiment that is aborted or over.
  verbs: [get, list, watch, create, delete]
- apiGroups: ['']
  resources: [serviceaccounts]
  verbs: [get, create, delete]
- apiGroups: [rbac.authorization.k8s.io]
  resources: [rolebindings]
  verbs: [get, create, delete]
{{- end -}}

{{/* The permissions of a runner in the namespace of its experiment. */}}
{{- define "trellis.runnerRules" -}}
- apiGroups: [trellis.dev]
  resources: [chaosexperiments, testnets]
  verbs: [get]
- apiGroups: [trellis.dev]
  resources: [chaosexperiments/status]
  verbs: [patch]
# For the logs of the nodes in the evidence, without the lines of earlier experiments.
- apiGroups: ['']
  resources: [pods/log]
  verbs: [get]
- apiGroups: [trellis.dev]
  resources: [chaosexperiments]
  verbs: [list]
# For its journal, and the genesis of the testnet.
- apiGroups: ['']
  resources: [configmaps]
  verbs: [get, create, patch]
- apiGroups: ['']
  resources: [pods]
  # delete: faults that kill pods. patch: faults that replace their images.
  verbs: [list, watch, delete, patch]
# For pods that a Testnet selects: whether their namespace has opted in, and the addresses at which their peers dial them.
- apiGroups: ['']
  resources: [namespaces]
  verbs: [get]
- apiGroups: ['']
  resources: [services]
  verbs: [list]
# For the reason why a kubelet ends a container, and to report when its faults begin and end.
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [list, watch, create, patch]
{{- end -}}

{{- define "trellis.bindRunner" -}}
- apiGroups: [rbac.authorization.k8s.io]
  resources: [{{ if .Values.watch.namespaces }}roles{{ else }}clusterroles{{ end }}]
  resourceNames: [{{ include "trellis.runner" . }}]
  verbs: [bind]
{{- end -}}

{{/* The operator's service account, as the subject of a binding. */}}
{{- define "trellis.subject" -}}
- kind: ServiceAccount
  name: {{ include "trellis.serviceAccount" . }}
  namespace: {{ .Release.Namespace }}
{{- end -}}
