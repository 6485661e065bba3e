# Kills a validator right after it has produced a block or voted, four times. It must come back without signing anything else in its place.
#   trellis chaos run examples/chaos/crash-after-signing.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: crash-after-signing
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: crash
      when: { event: signed }
      duration: 3s
      repeat: { every: 8s, times: 4 }
      select: { pick: event-node }
      kill: {}
  heal:
    within: 30s
