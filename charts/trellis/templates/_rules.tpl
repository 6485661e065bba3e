{{/*
Returns the operator's permissions in the namespaces that it serves. It needs `get` to check the owner of an existing
object. An apply needs `create` as well as `patch` if the object does not exist yet. `delete` is for the objects of a
group that was removed from its Testnet.
*/}}
{{- define "trellis.rules" -}}
- apiGroups: [trellis.dev]
  resources: [testnets]
  # The operator deletes a Testnet when its ttl has expired.
  verbs: [list, watch, delete]
- apiGroups: [trellis.dev]
  resources: [testnets/status]
  verbs: [patch]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, watch, create, patch, delete]
# An experiment that gates a release waits until these workloads have updated the pods that a Testnet selects.
- apiGroups: [apps]
  resources: [deployments, daemonsets]
  verbs: [get]
- apiGroups: ['']
  resources: [services, configmaps]
  verbs: [get, list, watch, create, patch, delete]
# The operator cannot get, list or watch Secrets. The policy in confinement.yaml limits the other verbs to its own
# Secrets.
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
  # The operator deletes a pod that its StatefulSet would not replace. It patches a pod to restore its image if a runner
  # has failed to do so.
  verbs: [list, watch, delete, patch]
# The operator reads the label by which a namespace lets Testnets select its pods. In a Role, this covers only that
# Role's namespace.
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
  # The operator creates and deletes the runs of a schedule or of repeats.
  verbs: [get, list, watch, create, delete]
- apiGroups: [trellis.dev]
  resources: [chaosexperiments/status]
  verbs: [patch]
- apiGroups: [batch]
  resources: [jobs]
  # The operator deletes the Job of an experiment that is aborted or over.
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
# The runner reads the logs of the nodes for the evidence, without the lines of earlier experiments.
- apiGroups: ['']
  resources: [pods/log]
  verbs: [get]
- apiGroups: [trellis.dev]
  resources: [chaosexperiments]
  verbs: [list]
# The runner needs these for its journal, and for the genesis of the testnet.
- apiGroups: ['']
  resources: [configmaps]
  verbs: [get, create, patch]
- apiGroups: ['']
  resources: [pods]
  # Some faults delete pods, and others patch them to replace their images.
  verbs: [list, watch, delete, patch]
# For pods that a Testnet selects, the runner reads whether their namespace has opted in, and at which addresses their
# peers dial them.
- apiGroups: ['']
  resources: [namespaces]
  verbs: [get]
- apiGroups: ['']
  resources: [services]
  verbs: [list]
# The runner reads why a kubelet has ended a container, and reports when its own faults begin and end.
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
