# 40 honest nodes and 80 attacking identities on 10 hosts. 80 identities cannot fill the usual 125 slots, so nodes have fewer.
#   trellis chaos run examples/attacks/eclipse.yaml --on examples/attacks/scarce-slots-large.yaml --simulated
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: scarce-slots-large
spec:
  chain:
    blockInterval: 1s
    finality: { checkpointInterval: 8 }
  network:
    stack: websocket
    links:
      - { delay: 25ms, rate: 100Mbit/s }
    limits: { outbound: 4, inbound: 12 }
  groups:
    - name: boot
      role: bootstrap
      count: 2
      network:
        limits: { inbound: 64 }
    - { name: miner, role: miner, count: 5 }
    - { name: full, role: full, count: 33 }
    - name: attacker
      role: attacker
      count: 10
      identities: 8
      network:
        limits: { outbound: 1, inbound: 125 }
