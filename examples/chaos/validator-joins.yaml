# A full node becomes a validator, and another validator crashes at the block that changes the set. The new one then leaves again.
#   trellis chaos run examples/chaos/validator-joins.yaml --on examples/clients/cometbft.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: validator-joins
spec:
  testnet: cometbft
  portable: true
  faults:
    - name: joins
      select: { roles: [full], count: 1, seed: newcomer }
      validator: { change: join }
    - name: crash
      when: { event: validators-changed }
      duration: 3s
      select: { roles: [validator], count: 1 }
      kill: {}
    # A stage begins only when the chain has healed, so by then the new validator has been seen to take part.
    - name: leaves
      stage: 2
      select: { roles: [full], count: 1, seed: newcomer }
      validator: { change: leave }
  heal:
    within: 20s
