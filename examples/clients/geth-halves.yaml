# Cuts four validators in half: both halves produce blocks, and none become final. After the heal the geths of one half revert
# theirs, their transactions get new receipts, and finality resumes.
#   trellis chaos run examples/clients/geth-halves.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: geth-halves
spec:
  testnet: geth
  faults:
    - { name: cut, duration: 20s, partition: { shape: halves } }
  heal: { within: 60s, lostTransactions: 0 }
