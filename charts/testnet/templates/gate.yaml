{{- with include "testnet.gate" . }}
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: {{ . }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "testnet.labels" $ | nindent 4 }}
  annotations:
    # Argo CD has no revisions, so the experiment always gets the same name there. As a hook, it is replaced at every
    # sync.
    argocd.argoproj.io/hook: PostSync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation
spec: {{- include "testnet.experiment" $ | fromJson | toYaml | nindent 2 }}
{{- end }}
