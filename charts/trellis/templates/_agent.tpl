{{/* Returns the name of the net agents' DaemonSet, service account and roles. */}}
{{- define "trellis.agent" -}}
{{- include "trellis.fullname" . }}-agent
{{- end -}}

{{- define "trellis.agentNamespace" -}}
{{- default (printf "%s-agents" (include "trellis.fullname" .)) .Values.agent.namespace -}}
{{- end -}}

{{- define "trellis.agentSelector" -}}
app.kubernetes.io/name: trellis-agent
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{/*
Returns the permissions of a net agent. It reads single objects, to follow the owners of a caller's pod and of the pod
that the caller names.
*/}}
{{- define "trellis.agentRules" -}}
- apiGroups: ['']
  resources: [pods, namespaces]
  verbs: [get]
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get]
- apiGroups: [trellis.dev]
  resources: [chaosexperiments, testnets]
  verbs: [get]
{{- end -}}
