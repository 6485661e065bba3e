# Kills a validator, lets it catch up over a slow link, and isolates it before it has caught up. It must then resume the sync.
#   trellis chaos run examples/chaos/cut-while-syncing.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: cut-while-syncing
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: down
      duration: 16s
      select: &one { roles: [validator], count: 1, seed: one }
      kill: {}
    - { name: narrow, at: 15s, duration: 25s, select: *one, bandwidth: { rate: 64kbit/s } }
    - name: cut
      when: { after: down, event: syncing, delay: 2s }
      duration: 10s
      select: *one
      partition: { shape: isolate }
  limits:
    - { figure: finality, during: faults, is: advances }
    - { figure: reorgDepth, during: recovery, atMost: 30 }
  heal:
    within: 30s
