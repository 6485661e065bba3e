# Plants a fork in the network of network.sh, so this run must fail. Afterwards, `network.sh down` deletes both chains.
#   trellis chaos run examples/attach/fork.yaml --on examples/attach/cometbft.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: planted-fork }
spec:
  testnet: attached
  faults:
    - { name: fork, run: { command: [./network.sh, fork] } }
