# Two validators change their weights in one block, at which a validator crashes. They then get their old weights back.
#   trellis chaos run examples/chaos/weight-changes.yaml --on examples/clients/cometbft.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: weight-changes
spec:
  testnet: cometbft
  portable: true
  faults:
    - name: change
      select: { roles: [validator], count: 2, seed: pair }
      validator: { change: weight, weight: 130 }
    - name: crash
      when: { event: validators-changed }
      duration: 3s
      select: { roles: [validator], count: 1 }
      kill: {}
    - name: back
      stage: 2
      select: { roles: [validator], count: 2, seed: pair }
      validator: { change: weight }
  heal:
    within: 20s
