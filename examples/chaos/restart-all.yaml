# Restarts every node at the same moment. They must find each other again, and no block may be lost.
#   trellis chaos run examples/chaos/restart-all.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: restart-all
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: all
      duration: 20s
      restart: {}
  heal:
    within: 40s
    # Processes that have just started are slow at first.
    observe: 15s
