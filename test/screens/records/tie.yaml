apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: tie }
spec:
  chain: { blockInterval: 1s, finality: { checkpointInterval: 4 } }
  groups:
    - { name: boot, role: bootstrap }
    - { name: left, role: miner, count: 2, weight: 120 }
    - { name: right, role: miner, count: 3, weight: 120 }
