{{/* The prefix of the names of all objects, short enough for the suffixes. Dots are replaced, because a Service's name may have none. */}}
{{- define "trellis.fullname" -}}
{{- $name := default .Chart.Name .Values.nameOverride -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 40 | trimSuffix "-" -}}
{{- else if contains $name .Release.Name -}}
{{- .Release.Name | replace "." "-" | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name $name | replace "." "-" | trunc 40 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{/* Name of the operator's Deployment, Service, service account and lease. */}}
{{- define "trellis.operator" -}}
{{- include "trellis.fullname" . }}-operator
{{- end -}}

{{/*
Returns the name of the role for the runners of experiments. It is a Role if only some namespaces are served.
*/}}
{{- define "trellis.runner" -}}
{{- include "trellis.fullname" . }}-runner
{{- end -}}

{{/*
Returns the name of the admission policy for steps and checks, which run the user's commands. Its binding, and the role
of the runners that start those commands, have the same name.
*/}}
{{- define "trellis.commands" -}}
{{- include "trellis.fullname" . }}-commands
{{- end -}}

{{- define "trellis.serviceAccount" -}}
{{- if .Values.serviceAccount.create -}}
{{- default (include "trellis.operator" .) .Values.serviceAccount.name -}}
{{- else -}}
{{- default "default" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{/* Selector labels of the operator's pods. They must not change, because a Deployment's selector cannot. */}}
{{- define "trellis.selector" -}}
app.kubernetes.io/name: trellis-operator
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "trellis.labels" -}}
app.kubernetes.io/name: trellis-operator
{{ include "trellis.commonLabels" . }}
{{- end -}}

{{/* Returns the labels of all objects, including those that do not belong to the operator. */}}
{{- define "trellis.commonLabels" -}}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/part-of: trellis
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- with .Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/* Returns a regular expression for a list of wildcard patterns, by the rule of foundation/text/wildcard.ts. */}}
{{- define "trellis.wildcards" -}}
^({{ range $index, $pattern := . }}{{ if $index }}|{{ end }}{{ if eq $pattern "*" }}.*{{ else }}{{ regexQuoteMeta $pattern | replace "\\*" "[^/]*" }}{{ end }}{{ end }})$
{{- end -}}

{{/* An image reference, from `image` of the values and the chart's version. */}}
{{- define "trellis.image" -}}
{{- $tag := default .version .image.tag -}}
{{- if .image.digest -}}
{{- printf "%s@%s" .image.repository .image.digest -}}
{{- else -}}
{{- printf "%s:%s" .image.repository $tag -}}
{{- end -}}
{{- end -}}

{{/*
Returns a PodMonitor. With `own` it selects pods in the release's namespace, with `namespace` in that namespace, and
otherwise in all served namespaces. `testnet` is the trellis.dev label that has the name of the testnet. `node` says
that the pods are nodes, whose names are `<testnet>-<group>-<index>`.
*/}}
{{- define "trellis.podMonitor" -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "trellis.fullname" .root }}-{{ .name }}
  namespace: {{ .root.Release.Namespace }}
  labels: {{- include "trellis.labels" .root | nindent 4 }}
    {{- with .root.Values.podMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- if not .own }}
  namespaceSelector:
    {{- if .namespace }}
    matchNames: [{{ .namespace }}]
    {{- else if .root.Values.watch.namespaces }}
    matchNames: {{- toYaml .root.Values.watch.namespaces | nindent 6 }}
    {{- else }}
    any: true
    {{- end }}
  {{- end }}
  selector:
    matchLabels: {{- toYaml .selector | nindent 6 }}
  podMetricsEndpoints:
    - port: {{ .port }}
      interval: {{ .root.Values.podMonitor.interval }}
      honorLabels: true
      {{- if .testnet }}
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_label_trellis_dev_{{ .testnet }}]
          targetLabel: testnet
        {{- if .node }}
        - sourceLabels: [__meta_kubernetes_pod_label_trellis_dev_group]
          targetLabel: group
        - sourceLabels: [__meta_kubernetes_pod_name]
          regex: '.*-([0-9]+)'
          targetLabel: __tmp_index
        - sourceLabels: [__meta_kubernetes_pod_label_trellis_dev_group, __tmp_index]
          separator: '-'
          targetLabel: node
        {{- if .client }}
        - sourceLabels: [__meta_kubernetes_pod_annotation_trellis_dev_metrics_path]
          regex: (.+)
          targetLabel: __metrics_path__
        - targetLabel: component
          replacement: client
        {{- end }}
        {{- else }}
        - sourceLabels: [__meta_kubernetes_pod_label_trellis_dev_experiment]
          targetLabel: experiment
        {{- end }}
      {{- end }}
{{- end -}}
