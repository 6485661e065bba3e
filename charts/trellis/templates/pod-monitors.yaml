{{- if .Values.podMonitor.enabled }}
{{- $monitor := "trellis.podMonitor" -}}
{{- /*
The monitors set honorLabels, so that a series about a testnet keeps that testnet's namespace and does not get the
operator's.
*/ -}}
{{- include $monitor (dict "root" . "name" "operator" "port" "metrics" "own" true "selector" (include "trellis.selector" . | fromYaml)) }}
---
{{- /* Nodes set these labels on their own series; for `up` and the others Prometheus adds them. */ -}}
{{- $nodes := dict "app.kubernetes.io/name" "trellis-node" "app.kubernetes.io/managed-by" "trellis-operator" }}
{{ include $monitor (dict "root" . "name" "nodes" "port" "http" "selector" $nodes "testnet" "testnet" "node" true) }}
---
{{ include $monitor (dict "root" . "name" "clients" "port" "metrics" "selector" $nodes "testnet" "testnet" "node" true "client" true) }}
---
{{- $runners := dict "app.kubernetes.io/name" "trellis-runner" "app.kubernetes.io/managed-by" "trellis-operator" }}
{{ include $monitor (dict "root" . "name" "runners" "port" "metrics" "selector" $runners "testnet" "target") }}
{{- if .Values.agent.enabled }}
---
{{ include $monitor (dict "root" . "name" "agents" "port" "net-agent" "namespace" (include "trellis.agentNamespace" .) "selector" (include "trellis.agentSelector" . | fromYaml)) }}
{{- end }}
{{- end }}
