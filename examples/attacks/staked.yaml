# Five honest miners, and an attacker with 23 % of the weight.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: staked
spec:
  chain:
    blockInterval: 1s
    finality: { checkpointInterval: 4 }
  network:
    stack: gossipsub
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 5, weight: 100 }
    - { name: attacker, role: attacker, weight: 150 }
