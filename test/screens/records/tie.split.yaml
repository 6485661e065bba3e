apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: split }
spec:
  testnet: tie
  faults:
    - { name: split, duration: 30s, partition: { shape: groups, groups: [[boot, left], [right]] } }
