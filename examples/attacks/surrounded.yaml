# A light node with one connection, among 4 honest full nodes and 16 attackers.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: surrounded
spec:
  chain:
    blockInterval: 1s
    finality: { checkpointInterval: 4 }
  network:
    stack: websocket
    links:
      - { delay: 25ms }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 3 }
    - { name: phone, role: light, network: { limits: { outbound: 1 } } }
    - { name: attacker, role: attacker, count: 16, network: { limits: { outbound: 2 } } }
