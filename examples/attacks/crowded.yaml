# A node joins at height 24 of a chain with blocks of about 60 kB, and has one connection. There are 64 attacking identities on 8 hosts.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: crowded
spec:
  chain:
    blockInterval: 1s
    finality: { checkpointInterval: 4 }
  network:
    stack: websocket
    links:
      - { delay: 25ms, rate: 1Gbit/s }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 3 }
    - { name: load, role: load }
    - { name: late, role: full, joins: { height: 24 }, network: { limits: { outbound: 1 } } }
    - { name: attacker, role: attacker, count: 8, identities: 8, network: { limits: { outbound: 1 } } }
  load: { rate: 2, payload: 30KiB }
