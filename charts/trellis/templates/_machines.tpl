{{/* Returns a nodeSelector as YAML: the given one, with the architecture of the images. Takes (list ROOT SELECTOR). */}}
{{- define "trellis.machines" -}}
{{- $selector := deepCopy (index . 1 | default dict) }}
{{- with (index . 0).Values.architecture }}
{{- $selector = merge $selector (dict "kubernetes.io/arch" .) }}
{{- end }}
{{- with $selector }}{{ toYaml . }}{{ end }}
{{- end }}
