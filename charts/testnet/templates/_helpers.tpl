{{/*
Returns the name of the Testnet, which is also the prefix of all other names. Every template calls this, so it also
checks the values.
*/}}
{{- define "testnet.name" -}}
{{- if .Values.experiment.schedule -}}
{{- fail "experiment.schedule cannot gate a release, because a schedule has no result: remove it, and apply the schedule as a ChaosExperiment of its own (docs/guides/kubernetes/schedules.md)" -}}
{{- end -}}
{{- $name := .Values.metadata.name | default .Release.Name -}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$" $name) -}}
{{- fail (printf "a Testnet cannot be called %s: set metadata.name to at most 30 lowercase letters, digits and dashes, a letter first" $name) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{/* Returns the labels of all objects. They include no version, so that a new chart alone changes nothing. */}}
{{- define "testnet.labels" -}}
{{- $own := dict "app.kubernetes.io/instance" .Release.Name "app.kubernetes.io/managed-by" .Release.Service "app.kubernetes.io/part-of" "trellis" -}}
{{- merge $own .Values.metadata.labels | toYaml -}}
{{- end -}}

{{/*
Returns a version that ties an experiment to this spec of the Testnet. Helm applies the experiment first, and without
the version it would run on the previous release.
*/}}
{{- define "testnet.version" -}}
{{- toJson .Values.spec | sha256sum | trunc 16 -}}
{{- end -}}

{{/* Returns the spec of the experiment as JSON. */}}
{{- define "testnet.experiment" -}}
{{- $target := dict "testnet" (include "testnet.name" .) "testnetVersion" (include "testnet.version" .) -}}
{{- merge $target (deepCopy .Values.experiment) (dict "whenBusy" "queue") | toJson -}}
{{- end -}}

{{/*
Returns the name of this release's gate, which is the experiment that it must pass, or nothing if `gate` is off. The
name is the first one, counting up from the revision, that no experiment has yet. A failed release can leave its
experiments behind, and Helm would adopt one of them together with its result.
*/}}
{{- define "testnet.gate" -}}
{{- if and .Values.gate (not .Values.spec.suspend) -}}
{{- $taken := list -}}
{{- if .Capabilities.APIVersions.Has "trellis.dev/v1alpha1" -}}
{{- range (lookup "trellis.dev/v1alpha1" "ChaosExperiment" .Release.Namespace "").items -}}
{{- $taken = append $taken .metadata.name -}}
{{- end -}}
{{- end -}}
{{- $gate := "" -}}
{{- range until (add1 (len $taken) | int) -}}
{{- $name := printf "%s-gate-%d" (include "testnet.name" $) (add $.Release.Revision .) -}}
{{- if not (or $gate (has $name $taken)) -}}
{{- $gate = $name -}}
{{- end -}}
{{- end -}}
{{- $gate -}}
{{- end -}}
{{- end -}}
