apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: {{ include "testnet.name" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "testnet.labels" . | nindent 4 }}
  annotations: {{- merge (dict "trellis.dev/version" (include "testnet.version" .)) .Values.metadata.annotations | toYaml | nindent 4 }}
spec: {{- toYaml .Values.spec | nindent 2 }}
