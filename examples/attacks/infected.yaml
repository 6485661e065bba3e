# Five honest nodes and eight attacking identities, on a stack that offers a block to a few peers only.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: infected
spec:
  chain:
    blockInterval: 1s
    finality: { checkpointInterval: 4 }
  network:
    stack: casper
    links:
      - { delay: 25ms }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 4 }
    - { name: attacker, role: attacker, count: 2, identities: 4 }
