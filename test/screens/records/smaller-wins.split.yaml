apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: split }
spec:
  testnet: smaller-wins
  faults:
    - { name: split, duration: 30s, partition: { shape: groups, groups: [[boot, many], [few]] } }
