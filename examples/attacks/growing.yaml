# A node joins at height 42, through the only bootstrap node. Five hosts attack.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: growing
spec:
  chain:
    blockInterval: 500ms
    finality: { checkpointInterval: 4 }
  network:
    stack: gossipsub
    links:
      - { delay: 25ms }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 3 }
    - { name: late, role: full, joins: { height: 42 }, sync: snapshot }
    - { name: attacker, role: attacker, count: 5, network: { limits: { outbound: 1 } } }
