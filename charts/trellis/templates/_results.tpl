{{/* Name of the Deployment, the Service, the claim and the account of the store of results. */}}
{{- define "trellis.results" -}}
{{- include "trellis.fullname" . }}-results
{{- end -}}

{{- define "trellis.resultsUrl" -}}
http://{{ include "trellis.results" . }}.{{ .Release.Namespace }}.svc:8083
{{- end -}}

{{- define "trellis.resultsSelector" -}}
app.kubernetes.io/name: trellis-results
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "trellis.resultsLabels" -}}
app.kubernetes.io/name: trellis-results
{{ include "trellis.commonLabels" . }}
{{- end -}}

{{/* The store has an account of its own, unless you make the accounts and roles yourself. */}}
{{- define "trellis.resultsAccount" -}}
{{- ternary (include "trellis.results" .) (include "trellis.serviceAccount" .) (and .Values.serviceAccount.create .Values.rbac.create) -}}
{{- end -}}

{{/*
Returns where the store keeps results: `bucket`, `volume` or `pod`. A claim that no storage class can bind would hang
`helm --wait`, so `auto` looks at the cluster. Without a connection to the cluster, `lookup` finds nothing, not even
kube-system. The chart then creates the claim, because users notice a waiting pod, but might not notice lost results.
*/}}
{{- define "trellis.resultsKeptIn" -}}
{{- $volume := .Values.results.volume -}}
{{- $keptIn := "pod" -}}
{{- if .Values.results.bucket.url -}}
{{- $keptIn = "bucket" -}}
{{- else if kindIs "bool" $volume.enabled -}}
{{- $keptIn = ternary "volume" "pod" $volume.enabled -}}
{{- else if or $volume.className $volume.existingClaim (not (lookup "v1" "Namespace" "" "kube-system")) -}}
{{- $keptIn = "volume" -}}
{{- else if eq (dig "status" "phase" "" (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (include "trellis.results" .))) "Bound" -}}
{{- $keptIn = "volume" -}}
{{- else -}}
{{- range (lookup "storage.k8s.io/v1" "StorageClass" "" "").items -}}
{{- if eq (dig "metadata" "annotations" "storageclass.kubernetes.io/is-default-class" "" .) "true" -}}
{{- $keptIn = "volume" -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $keptIn -}}
{{- end -}}

{{/*
Lets the store write the ConfigMap with the key that readers need, and no other. An apply names its object, so `create`
can be limited to that name too.
*/}}
{{- define "trellis.resultsKeyRule" -}}
- apiGroups: ['']
  resources: [configmaps]
  resourceNames: [trellis--results]
  verbs: [create, patch]
{{- end -}}
