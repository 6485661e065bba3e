# Three epochs end badly: a validator crashes while the last block is being made, no side has the quorum for it, and all nodes crash
# when the first of them has it.
#   trellis chaos run crash-at-boundary --on examples/epochs.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: crash-at-boundary
spec:
  testnet: epochs
  portable: true
  faults:
    - name: one
      when: { boundary: epoch, blocks: -1 }
      duration: 2s
      select: { roles: [validator], count: 1 }
      kill: {}
    - name: halves
      stage: 2
      when: { boundary: epoch, blocks: -1 }
      duration: 6s
      partition: { shape: halves }
    - name: all
      stage: 3
      when: { boundary: epoch }
      duration: 2s
      kill: {}
  heal:
    within: 20s
