apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: dag }
spec:
  chain: { blockInterval: 1s, consensus: dag, finality: { checkpointInterval: 4 } }
  network: { stack: kademlia }
  groups:
    - { name: boot, role: bootstrap }
    - { name: left, role: miner, count: 1, weight: 160 }
    - { name: right, role: miner, count: 2, weight: 120 }
