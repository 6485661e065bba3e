apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: three-sides }
spec:
  chain: { blockInterval: 1s, finality: { checkpointInterval: 4 } }
  groups:
    - { name: boot, role: bootstrap }
    - { name: left, role: miner, count: 1, weight: 160 }
    - { name: middle, role: miner, count: 2, weight: 160 }
    - { name: right, role: miner, count: 2, weight: 80 }
