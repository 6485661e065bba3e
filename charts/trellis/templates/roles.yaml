{{- if .Values.rbac.create }}
{{- $name := include "trellis.operator" . }}
# This role covers the lease of the leader election, in the operator's own namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-lease
  namespace: {{ .Release.Namespace }}
  labels: {{- include "trellis.labels" . | nindent 4 }}
rules:
  # `create` cannot be limited to a name.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [{{ $name }}]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-lease
  namespace: {{ .Release.Namespace }}
  labels: {{- include "trellis.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}-lease
subjects: {{- include "trellis.subject" . | nindent 2 }}
{{- range .Values.watch.namespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ . }}
  labels: {{- include "trellis.labels" $ | nindent 4 }}
rules:
  {{- include "trellis.rules" $ | nindent 2 }}
  {{- include "trellis.bindRunner" $ | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "trellis.runner" $ }}
  namespace: {{ . }}
  labels: {{- include "trellis.labels" $ | nindent 4 }}
  annotations:
    # Experiments that are running when the release is uninstalled still need this role.
    helm.sh/resource-policy: keep
rules: {{- include "trellis.runnerRules" $ | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ . }}
  labels: {{- include "trellis.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects: {{- include "trellis.subject" $ | nindent 2 }}
{{- else }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels: {{- include "trellis.labels" . | nindent 4 }}
rules:
  {{- include "trellis.rules" . | nindent 2 }}
  {{- include "trellis.bindRunner" . | nindent 2 }}
  # The operator watches Kubernetes nodes to detect lost machines.
  - apiGroups: ['']
    resources: [nodes]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "trellis.runner" . }}
  labels: {{- include "trellis.labels" . | nindent 4 }}
  annotations:
    # Experiments that are running when the release is uninstalled still need this role.
    helm.sh/resource-policy: keep
rules: {{- include "trellis.runnerRules" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels: {{- include "trellis.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}
subjects: {{- include "trellis.subject" . | nindent 2 }}
---
# This role lets the operator detect lost machines sooner, by the leases that their kubelets renew.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: kube-node-lease
  labels: {{- include "trellis.labels" . | nindent 4 }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: kube-node-lease
  labels: {{- include "trellis.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects: {{- include "trellis.subject" . | nindent 2 }}
{{- end }}
{{- end }}
