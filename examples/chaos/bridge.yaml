# Cuts the testnet into two halves that one node in the middle can still reach. All messages pass through it, and one
# chain remains.
#   trellis chaos run examples/chaos/bridge.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: bridge
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: bridge
      duration: 20s
      partition: { shape: bridge }
  limits:
    - { figure: finality, during: faults, is: advances }
  heal:
    within: 20s
