# The previous release halts at a height, and each node goes on with the next one.
#   trellis chaos run coordinated-upgrade --on examples/cosmos/releases.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: coordinated-upgrade
spec:
  testnet: halting-releases
  portable: true
  faults:
    - name: upgrade
      upgrade: {}
  heal:
    within: 40s
