# Keeps a chain under load for hours, with rare mild faults, and reports what drifts (docs/guides/soak.md).
#   trellis chaos run soak --on testnet.yaml --for 8h
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: soak
spec:
  testnet: quickstart
  soak: { for: 1h }
  faults: []
