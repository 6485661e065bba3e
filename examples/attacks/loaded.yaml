# Blocks of about 60 kB on fast links, and 16 attackers.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: loaded
spec:
  chain:
    blockInterval: 1s
    finality: { checkpointInterval: 4 }
  network:
    stack: gossipsub
    links:
      - { delay: 25ms, rate: 1Gbit/s }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 3 }
    - { name: load, role: load }
    - { name: attacker, role: attacker, count: 16, network: { limits: { outbound: 1 } } }
  load: { rate: 2, payload: 30KiB }
