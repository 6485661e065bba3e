# Judges a network without any fault.
#   trellis chaos run examples/attach/watch.yaml --on examples/attach/cometbft.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: watch }
spec:
  testnet: attached
  faults: []
  heal: { observe: 20s }
