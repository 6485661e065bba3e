# A validator loses its databases. It starts from the genesis, executes all blocks again, and must reach the same state.
#   trellis up examples/clients/cosmos.yaml --detach
#   trellis chaos run examples/cosmos/wipe.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: wipe
spec:
  testnet: cosmos
  faults:
    - { name: lost, duration: 5s, select: { names: [validator-1] }, kill: { wipe: true } }
  heal: { within: 60s }
