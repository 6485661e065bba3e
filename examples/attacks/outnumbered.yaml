# 12 honest nodes, and 24 attacking identities that enter the mesh of every node they find.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: outnumbered
spec:
  chain:
    blockInterval: 1s
    finality: { checkpointInterval: 4 }
  network:
    stack: gossipsub
    links:
      - { delay: 25ms }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 4 }
    - { name: full, role: full, count: 7 }
    - name: attacker
      role: attacker
      count: 3
      identities: 8
      network:
        limits: { outbound: 12 }
        gossipsub: { d: 12, dLow: 12, dHigh: 12 }
