# Cuts the two nodes apart for an epoch: each fills half of the slots, and finality stalls. After the heal one branch wins, and
# finality returns. A much longer cut makes Lodestar 1.5.1 ban its peer.
#   trellis chaos run examples/clients/lodestar-halves.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: lodestar-halves
spec:
  testnet: lodestar
  steadyState: { within: 5m }
  faults:
    - { name: cut, duration: 24s, partition: { shape: halves } }
