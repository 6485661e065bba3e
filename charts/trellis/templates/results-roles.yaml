{{- if .Values.rbac.create }}
{{- $name := include "trellis.results" . }}
{{- $subject := list (dict "kind" "ServiceAccount" "name" (include "trellis.resultsAccount" .) "namespace" .Release.Namespace) }}
{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "trellis.resultsLabels" . | nindent 4 }}
automountServiceAccountToken: false
---
{{- end }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels: {{- include "trellis.resultsLabels" . | nindent 4 }}
rules:
  # The store checks the tokens of runners.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  {{- if not .Values.watch.namespaces }}
  {{- include "trellis.resultsKeyRule" . | nindent 2 }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels: {{- include "trellis.resultsLabels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}
subjects: {{- toYaml $subject | nindent 2 }}
{{- range .Values.watch.namespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ . }}
  labels: {{- include "trellis.resultsLabels" $ | nindent 4 }}
rules: {{- include "trellis.resultsKeyRule" $ | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ . }}
  labels: {{- include "trellis.resultsLabels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects: {{- toYaml $subject | nindent 2 }}
{{- end }}
---
# Lets users reach the store. It shows the results of a namespace only to those who can read the key in that namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-proxy
  namespace: {{ .Release.Namespace }}
  labels: {{- include "trellis.resultsLabels" . | nindent 4 }}
rules:
  - apiGroups: ['']
    resources: [services/proxy]
    resourceNames: ['{{ $name }}:api']
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-proxy
  namespace: {{ .Release.Namespace }}
  labels: {{- include "trellis.resultsLabels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}-proxy
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: system:authenticated
{{- end }}
