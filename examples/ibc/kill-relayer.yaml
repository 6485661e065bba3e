# The relayer is killed in the middle of its work, and must find all packets when it is back.
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: kill-relayer }
spec:
  testnet: zone
  faults:
    - { name: crash, at: 3s, duration: 12s, select: { names: [relayer] }, kill: {} }
