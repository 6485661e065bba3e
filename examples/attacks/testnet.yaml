# Seven honest nodes, and one attacker with eight identities. The node small-0 has few connection slots.
#   trellis chaos run examples/attacks/flood.yaml --on examples/attacks/testnet.yaml --simulated
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: attacked
spec:
  chain:
    blockInterval: 1s
    finality: { checkpointInterval: 4 }
  network:
    stack: gossipsub
    # Set one to false to see what it is good for.
    defences: { scores: true, requestLimits: true, hostLimits: true }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 5 }
    - name: small
      role: full
      network:
        limits: { outbound: 1, inbound: 3, perHost: 2 }
    - name: attacker
      role: attacker
      identities: 8
      network:
        limits: { outbound: 3 }
