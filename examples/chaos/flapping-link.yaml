# Isolates one validator five times. Its transactions must still arrive, each exactly once.
#   trellis chaos run examples/chaos/flapping-link.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: flapping-link
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: flap
      duration: 3s
      repeat: { every: 6s, times: 5, targets: same }
      select: { roles: [validator], count: 1 }
      partition: { shape: isolate }
  heal:
    within: 20s
