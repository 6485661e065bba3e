# Cuts the miners in half: both halves produce blocks, and one reverts its own after the heal.
#   trellis chaos run examples/clients/monero-halves.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: monero-halves
spec:
  testnet: monero
  faults:
    - { name: cut, duration: 10s, partition: { shape: halves } }
