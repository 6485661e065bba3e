{{- if .Values.agent.enabled }}
{{- $name := include "trellis.agent" . }}
{{- $namespace := include "trellis.agentNamespace" . }}
{{- $labels := printf "app.kubernetes.io/name: trellis-agent\n%s" (include "trellis.commonLabels" .) }}
{{- $subject := list (dict "kind" "ServiceAccount" "name" $name "namespace" $namespace) }}
{{- if not .Values.agent.namespace }}
# Only the agents need privileges, so the namespaces of the operator and of the testnets can stay restricted.
apiVersion: v1
kind: Namespace
metadata:
  name: {{ $namespace }}
  labels: {{- $labels | nindent 4 }}
    pod-security.kubernetes.io/enforce: privileged
---
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ $namespace }}
  labels: {{- $labels | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ $name }}
  namespace: {{ $namespace }}
  labels: {{- $labels | nindent 4 }}
spec:
  revisionHistoryLimit: 3
  selector:
    matchLabels: {{- include "trellis.agentSelector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
      {{- with pick .Values.podAnnotations "trellis.dev/images-loaded-at" }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: true
      enableServiceLinks: false
      # The agent needs this to find the processes of a pod, whichever container runtime has started them.
      hostPID: true
      # Before it exits, an agent waits until the leases of its faults have expired, and then removes its rules. Without
      # a fault it exits immediately.
      terminationGracePeriodSeconds: 60
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      nodeSelector: {{- include "trellis.machines" (list . (merge (dict "kubernetes.io/os" "linux") .Values.agent.nodeSelector)) | nindent 8 }}
      {{- with .Values.agent.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        runAsUser: 0
        runAsGroup: 0
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: agent
          image: {{ include "trellis.image" (dict "image" .Values.agent.image "version" .Chart.AppVersion) }}
          imagePullPolicy: {{ .Values.agent.image.pullPolicy }}
          args: [--machine, $(MACHINE), --state, /run/trellis-agent, --port, '7075']
          env:
            - name: MACHINE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
          ports:
            # A runner knows the address of each pod's machine, and that stays the same when the agent is replaced.
            - name: net-agent
              containerPort: 7075
              hostPort: {{ .Values.agent.port }}
          startupProbe:
            httpGet:
              path: /healthz
              port: net-agent
            periodSeconds: 1
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /healthz
              port: net-agent
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources: {{- toYaml .Values.agent.resources | nindent 12 }}
          securityContext:
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              # The first three let the agent open the network namespace of another user's process, enter it, and write
              # its rules. KILL is for pauses, kills and restarts in the pods that a Testnet selects.
              add: [SYS_PTRACE, SYS_ADMIN, NET_ADMIN, KILL]
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - name: state
              mountPath: /run/trellis-agent
      volumes:
        # This volume stores the leases of the faults in force, so that a new agent can take over from one that was
        # killed.
        - name: state
          hostPath:
            path: /run/{{ $name }}
            type: DirectoryOrCreate
{{- if .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
rules:
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  {{- if not .Values.watch.namespaces }}
  {{- include "trellis.agentRules" . | nindent 2 }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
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
  labels: {{- $labels | nindent 4 }}
rules: {{- include "trellis.agentRules" $ | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ . }}
  labels: {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects: {{- toYaml $subject | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
