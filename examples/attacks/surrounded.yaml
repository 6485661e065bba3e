# A light node with two connections, among 4 honest full nodes and 16 attacking identities.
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
    - { name: phone, role: light, network: { limits: { outbound: 2 } } }
    - { name: attacker, role: attacker, count: 8, identities: 2, network: { limits: { outbound: 2 } } }
