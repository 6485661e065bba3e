# A validator misses bursts of transactions, and must catch up although no new one comes.
#   trellis chaos run examples/chaos/sync-in-silence.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: sync-in-silence
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: bursts
      duration: 10s
      transactions: { shape: bursts }
    - name: down
      at: 5s
      duration: 8s
      select: { roles: [validator], count: 1 }
      kill: {}
    - name: silence
      at: 10s
      duration: 20s
      transactions: { shape: silence }
  heal:
    within: 30s
