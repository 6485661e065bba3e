apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: smaller-wins }
spec:
  chain: { blockInterval: 1s, finality: { checkpointInterval: 4 } }
  groups:
    - { name: boot, role: bootstrap }
    - { name: many, role: miner, count: 3, weight: 60 }
    - { name: few, role: miner, count: 2, weight: 160 }
