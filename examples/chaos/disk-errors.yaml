# A fifth of the writes and syncs of one miner fail. It shows nothing as final that it has not stored, and recovers.
#   trellis chaos run examples/chaos/disk-errors.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: disk-errors
spec:
  testnet: quickstart
  faults:
    - name: errors
      duration: 20s
      select:
        names: [miner-1]
      disk: { errors: 20% }
  limits:
    - { figure: finality, during: faults, is: advances }
  heal:
    within: 30s
