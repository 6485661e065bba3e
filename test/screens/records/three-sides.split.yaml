apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: split }
spec:
  testnet: three-sides
  faults:
    - { name: split, duration: 30s, partition: { shape: groups, groups: [[boot, left], [middle], [right]] } }
