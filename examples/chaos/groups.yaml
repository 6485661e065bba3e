# Separates the miners from all other nodes. The side with the weight continues; the other stops, and catches up
# afterwards.
#   trellis chaos run examples/chaos/groups.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: groups
spec:
  testnet: quickstart
  faults:
    - name: roles
      duration: 20s
      partition:
        shape: groups
        groups: [[miner], [boot, load]]
  limits:
    - { figure: finality, during: faults, is: advances }
  heal:
    within: 20s
    lostTransactions: 0
