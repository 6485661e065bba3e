# All nodes lose power, and with it what they wrote and did not sync. They come back with every final block, and no
# validator signs twice.
#   trellis chaos run examples/chaos/power-loss.yaml --on examples/quickstart.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: power-loss
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: outage
      duration: 5s
      powerLoss: {}
  heal:
    within: 30s
