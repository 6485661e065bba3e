# Runs one of four validators twice, once on each side of a partition. That is less than a third of the weight, so only one
# side finalizes, and the verdict says whether the nodes found a proof of the double signatures.
#   trellis chaos run examples/chaos/twins.yaml --on examples/twins.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: twins
spec:
  testnet: twins
  portable: true
  faults:
    - name: twins
      duration: 25s
      select: { count: 1 }
      twins: {}
  heal:
    within: 20s
