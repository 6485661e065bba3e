apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: split }
spec:
  testnet: halt
  faults:
    - { name: split, duration: 45s, partition: { shape: halves } }
