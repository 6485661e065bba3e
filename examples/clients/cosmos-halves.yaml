# Cuts four validators in half: no half has two thirds of the power, so all wait for the heal. The bank transfers that both
# halves accepted meanwhile must succeed afterwards.
#   trellis chaos run examples/clients/cosmos-halves.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: cosmos-halves
spec:
  testnet: cosmos
  faults:
    - { name: cut, duration: 20s, partition: { shape: halves } }
  heal: { within: 60s, lostTransactions: 0 }
