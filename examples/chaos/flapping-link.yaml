# Isolates the load node five times. Its transactions must still arrive, each exactly once.
#   trellis chaos run examples/chaos/flapping-link.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: flapping-link
spec:
  testnet: quickstart
  faults:
    - name: flap-1
      duration: 3s
      select: &load { names: [load-0] }
      partition: &cut { shape: isolate }
    - { name: flap-2, at: 6s, duration: 3s, select: *load, partition: *cut }
    - { name: flap-3, at: 12s, duration: 3s, select: *load, partition: *cut }
    - { name: flap-4, at: 18s, duration: 3s, select: *load, partition: *cut }
    - { name: flap-5, at: 24s, duration: 3s, select: *load, partition: *cut }
  heal:
    within: 20s
    lostTransactions: 0
