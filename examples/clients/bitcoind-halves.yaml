# Cuts four miners in half: both halves produce blocks, and one reverts its own after the heal.
#   trellis chaos run examples/clients/bitcoind-halves.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: bitcoind-halves
spec:
  testnet: bitcoind
  faults:
    - { name: cut, duration: 30s, partition: { shape: halves } }
  heal: { within: 60s, lostTransactions: 0 }
