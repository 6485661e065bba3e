# A validator leaves the set, and all nodes restart with the smaller one. It then joins again.
#   trellis chaos run examples/chaos/validator-leaves.yaml --on examples/clients/cometbft.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: validator-leaves
spec:
  testnet: cometbft
  portable: true
  faults:
    - name: leaves
      select: { roles: [validator], count: 1, seed: leaver }
      validator: { change: leave }
    - name: restart
      stage: 2
      duration: 2s
      restart: {}
    - name: joins
      stage: 3
      select: { roles: [validator], count: 1, seed: leaver }
      validator: { change: join }
  heal:
    within: 20s
