# The disk of one miner is full. It leaves the network, and comes back when there is space again.
#   trellis chaos run examples/chaos/disk-full.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: disk-full
spec:
  testnet: quickstart
  faults:
    - name: full
      duration: 20s
      select:
        names: [miner-1]
      disk: { full: true }
  limits:
    - { figure: finality, during: faults, is: advances }
  heal:
    within: 30s
