{{- if .Values.test.enabled }}
{{- $name := printf "%s-test" (include "testnet.name" .) }}
{{- /* Helm waits only for hooks that are pods or jobs, and `--logs` expects a pod for each hook. So the pod is the only one. */}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "testnet.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "testnet.labels" . | nindent 4 }}
rules:
  - apiGroups: [trellis.dev]
    resources: [testnets]
    resourceNames: [{{ include "testnet.name" . | quote }}]
    verbs: [get]
  - apiGroups: [trellis.dev]
    resources: [chaosexperiments]
    resourceNames: [{{ $name }}]
    verbs: [get, create, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "testnet.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace | quote }}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- merge (include "testnet.labels" . | fromYaml) .Values.test.podLabels | toYaml | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
    {{- with .Values.test.podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  restartPolicy: Never
  serviceAccountName: {{ $name }}
  automountServiceAccountToken: true
  {{- range $field := list "imagePullSecrets" "nodeSelector" "tolerations" }}
  {{- with get $.Values.test $field }}
  {{ $field }}: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
  securityContext:
    runAsNonRoot: true
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: test
      image: {{ .Values.test.image | default (printf "trellis-operator:%s" .Chart.AppVersion) | quote }}
      imagePullPolicy: IfNotPresent
      command:
        - /usr/local/bin/node
        - --input-type=module
        - --eval
        - |
          {{- .Files.Get "files/test.mjs" | trim | nindent 10 }}
      env:
        - name: NODE_EXTRA_CA_CERTS
          value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
        - name: NAMESPACE
          value: {{ .Release.Namespace | quote }}
        - name: EXPERIMENT
          value: {{ $name }}
        - name: SPEC
          value: {{ include "testnet.experiment" . | quote }}
      resources:
        requests:
          cpu: 10m
          memory: 64Mi
        limits:
          memory: 128Mi
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
{{- end }}
