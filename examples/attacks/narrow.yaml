# Five honest nodes and four attackers on links of 2 Mbit/s.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: narrow
spec:
  chain:
    blockInterval: 500ms
    finality: { checkpointInterval: 4 }
  network:
    stack: websocket
    links:
      - { delay: 25ms, rate: 2Mbit/s }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 4 }
    - { name: attacker, role: attacker, count: 4 }
