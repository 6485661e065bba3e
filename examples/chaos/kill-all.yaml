# Kills every node at the same moment, as a power failure would. The chain must continue from the blocks that they had.
#   trellis chaos run examples/chaos/kill-all.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: kill-all
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: all
      at: 3s
      duration: 2s
      kill: {}
  heal:
    within: 40s
    # Processes that have just started are slow at first.
    observe: 15s
