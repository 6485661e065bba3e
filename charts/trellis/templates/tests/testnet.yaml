{{- $name := printf "%s-test" (include "trellis.fullname" .) }}
{{- $namespace := .Values.watch.namespaces | first | default .Release.Namespace }}
{{- /*
The test's labels leave out the operator's selector labels, so that the operator's Service does not select the test.
*/}}
{{- define "trellis.testLabels" -}}
app.kubernetes.io/name: trellis-test
{{ include "trellis.commonLabels" . }}
{{- end }}
{{- define "trellis.hook" -}}
helm.sh/hook: test
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "trellis.testLabels" . | nindent 4 }}
  annotations: {{- include "trellis.hook" . | nindent 4 }}
    helm.sh/hook-weight: '-1'
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ $namespace }}
  labels: {{- include "trellis.testLabels" . | nindent 4 }}
  annotations: {{- include "trellis.hook" . | nindent 4 }}
    helm.sh/hook-weight: '-1'
rules:
  - apiGroups: [trellis.dev]
    resources: [testnets]
    verbs: [create]
  - apiGroups: [trellis.dev]
    resources: [testnets]
    resourceNames: [{{ $name | trunc 30 | trimSuffix "-" }}]
    verbs: [get, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ $namespace }}
  labels: {{- include "trellis.testLabels" . | nindent 4 }}
  annotations: {{- include "trellis.hook" . | nindent 4 }}
    helm.sh/hook-weight: '-1'
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "trellis.testLabels" . | nindent 4 }}
  annotations: {{- include "trellis.hook" . | nindent 4 }}
    helm.sh/hook-weight: '-1'
data:
  test.mjs: |
    {{- .Files.Get "files/test.mjs" | nindent 4 }}
  testnet.json: {{ .Files.Get "files/testnet.yaml" | fromYaml | toJson | quote }}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "trellis.testLabels" . | nindent 4 }}
  annotations: {{- include "trellis.hook" . | nindent 4 }}
spec:
  restartPolicy: Never
  serviceAccountName: {{ $name }}
  automountServiceAccountToken: true
  {{- with .Values.imagePullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with include "trellis.machines" (list . .Values.nodeSelector) }}
  nodeSelector: {{- . | nindent 4 }}
  {{- end }}
  {{- with .Values.tolerations }}
  tolerations: {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext:
    runAsNonRoot: true
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: test
      image: {{ include "trellis.image" (dict "image" .Values.image "version" .Chart.AppVersion) }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: [/usr/local/bin/node, /test/test.mjs]
      env:
        - name: NODE_EXTRA_CA_CERTS
          value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
        - name: NAMESPACE
          value: {{ $namespace }}
        - name: TESTNET
          value: {{ $name | trunc 30 | trimSuffix "-" }}
        - name: TIMEOUT_SECONDS
          value: {{ .Values.test.timeoutSeconds | quote }}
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
      volumeMounts:
        - name: script
          mountPath: /test
          readOnly: true
  volumes:
    - name: script
      configMap:
        name: {{ $name }}
