{{- $name := include "trellis.results" . }}
{{- $results := .Values.results }}
{{- $keptIn := include "trellis.resultsKeptIn" . }}
{{- $image := include "trellis.image" (dict "image" .Values.image "version" .Chart.AppVersion) }}
{{- $config := dict
  "service" (printf "%s/%s" .Release.Namespace $name)
  "port" 8083
  "namespaces" .Values.watch.namespaces
  "keptIn" $keptIn
  "retentionDays" (int $results.retentionDays)
  "size" $results.size
  "folder" "/var/lib/trellis-results" }}
{{- if eq $keptIn "bucket" }}
{{- $_ := set $config "bucket" (pick $results.bucket "url" "prefix" "region") }}
{{- end -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "trellis.resultsLabels" . | nindent 4 }}
spec:
  # The store keeps the index of the results in memory, so two must never run at once. While it is replaced, runners and
  # commands wait.
  replicas: 1
  strategy:
    type: Recreate
  revisionHistoryLimit: 3
  selector:
    matchLabels: {{- include "trellis.resultsSelector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "trellis.resultsLabels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "trellis.resultsAccount" . }}
      automountServiceAccountToken: true
      enableServiceLinks: false
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with include "trellis.machines" (list . .Values.nodeSelector) }}
      nodeSelector: {{- . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity.nodeAffinity }}
      affinity:
        nodeAffinity: {{- toYaml . | nindent 10 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        {{- /* OpenShift assigns the group of a volume itself. */}}
        {{- if not (.Capabilities.APIVersions.Has "security.openshift.io/v1") }}
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        {{- end }}
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: results
          image: {{ $image }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [/usr/local/bin/node, /app/results.js]
          args:
            - {{ toJson $config | quote }}
          {{- if eq $keptIn "bucket" }}
          env:
            {{- range list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" }}
            - name: {{ . }}
              valueFrom:
                secretKeyRef:
                  name: {{ required "results.bucket.url needs results.bucket.secretName, a Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY" $results.bucket.secretName }}
                  key: {{ . }}
            {{- end }}
          {{- end }}
          ports:
            - name: api
              containerPort: 8083
          # The store listens only after it has read its index.
          startupProbe:
            tcpSocket:
              port: api
            periodSeconds: 1
            failureThreshold: 600
          livenessProbe:
            httpGet:
              path: /v1/store
              port: api
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            tcpSocket:
              port: api
            periodSeconds: 5
          resources: {{- toYaml $results.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          terminationMessagePolicy: FallbackToLogsOnError
          {{- if ne $keptIn "bucket" }}
          volumeMounts:
            - name: results
              mountPath: {{ $config.folder }}
      volumes:
        - name: results
          {{- if eq $keptIn "volume" }}
          persistentVolumeClaim:
            claimName: {{ default $name $results.volume.existingClaim }}
          {{- else }}
          emptyDir:
            sizeLimit: {{ $results.size }}
          {{- end }}
          {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "trellis.resultsLabels" . | nindent 4 }}
spec:
  type: ClusterIP
  selector: {{- include "trellis.resultsSelector" . | nindent 4 }}
  ports:
    - name: api
      port: 8083
      targetPort: api
{{- if and (eq $keptIn "volume") (not $results.volume.existingClaim) }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "trellis.resultsLabels" . | nindent 4 }}
  annotations:
    kubernetes.io/description: If this claim stays Pending, set results.volume.className, results.bucket, or results.volume.enabled=false.
    # The results outlive the release, and the next one finds them.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Delete=false
spec:
  accessModes: [ReadWriteOnce]
  {{- with $results.volume.className }}
  storageClassName: {{ . }}
  {{- end }}
  resources:
    requests:
      storage: {{ $results.size }}
{{- end }}
{{- if .Values.networkPolicy.enabled }}
---
# Limits only the port, because no selector matches the API server's proxy. The store checks every request itself.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "trellis.resultsLabels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "trellis.resultsSelector" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - port: 8083
          protocol: TCP
  # The store must reach the API server and the bucket, even if the namespace denies all egress.
  egress:
    - {}
{{- end }}
