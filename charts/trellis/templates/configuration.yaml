{{- $nodes := dict
  "image" (include "trellis.image" (dict "image" .Values.nodes.image "version" .Chart.AppVersion))
  "imagePullPolicy" .Values.nodes.image.pullPolicy
  "imagePullSecrets" (list)
  "resources" .Values.nodes.resources -}}
{{- range .Values.nodes.imagePullSecrets }}
{{- $_ := set $nodes "imagePullSecrets" (append $nodes.imagePullSecrets .name) }}
{{- end }}
{{- with .Values.nodes.pod }}
{{- $_ := set $nodes "pod" . }}
{{- end }}
{{- $annotated := and .Values.scrapeAnnotations (not .Values.podMonitor.enabled) }}
{{- if $annotated }}
{{- $_ := set $nodes "scrapeAnnotations" true }}
{{- end }}
{{- $config := dict
  "namespaces" .Values.watch.namespaces
  "namespace" .Release.Namespace
  "lease" (include "trellis.operator" .)
  "listen" (dict "health" 8081 "api" 8082)
  "nodes" $nodes
  "limits" .Values.limits
  "operator" (dict
    "namespace" (dict "kubernetes.io/metadata.name" .Release.Namespace)
    "pod" (include "trellis.selector" . | fromYaml))
  "concurrency" (int .Values.concurrency)
  "logLevel" .Values.logLevel -}}
{{- $_ := set $config "runner" (dict
  "image" (include "trellis.image" (dict "image" .Values.image "version" .Chart.AppVersion))
  "imagePullPolicy" .Values.image.pullPolicy
  "imagePullSecrets" $nodes.imagePullSecrets
  "role" (dict "kind" (ternary "Role" "ClusterRole" (gt (len .Values.watch.namespaces) 0)) "name" (include "trellis.runner" .))
  "results" (include "trellis.resultsUrl" .)
  "resources" .Values.runner.resources) }}
{{- if $annotated }}
{{- $_ := set $config.runner "scrapeAnnotations" true }}
{{- end }}
{{- if and .Values.rbac.create .Values.rbac.commands }}
{{- $_ := set $config.runner "commands" (include "trellis.commands" .) }}
{{- end }}
{{- if .Values.agent.enabled }}
{{- $_ := set $config.runner "agentPort" (int .Values.agent.port) }}
{{- end }}
{{- with .Values.architecture }}
{{- $_ := set $nodes "architecture" . }}
{{- $_ := set $config.runner "architecture" . }}
{{- end }}
{{- with .Values.runner.pod }}
{{- $_ := set $config.runner "pod" . }}
{{- end }}
{{- with .Values.nodes.scraper }}
{{- $_ := set $config "scraper" . }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "trellis.operator" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "trellis.labels" . | nindent 4 }}
data:
  config.json: |
    {{- $config | toPrettyJson | nindent 4 }}
