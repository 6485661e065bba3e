# Kills, freezes and restarts attached nodes, through the `commands` of their Testnet.
#   trellis chaos run examples/attach/faults.yaml --on examples/attach/cometbft.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: own-commands }
spec:
  testnet: attached
  faults:
    - { name: crash, duration: 6s, select: { names: [node0, node1] }, kill: {} }
    - { name: freeze, at: 15s, duration: 6s, select: { names: [node2] }, pause: {} }
    - { name: restart, at: 26s, duration: 2s, select: { names: [node3] }, restart: {} }
