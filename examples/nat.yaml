# Eight of ten nodes are behind NAT: they can dial, but cannot be dialled. They connect to each other by hole punching.
#   trellis up examples/nat.yaml
#   trellis chaos run examples/chaos/halves.yaml --on examples/nat.yaml --simulated
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: nat
spec:
  groups:
    - { name: boot, role: bootstrap }
    - { name: server, role: full }
    - { name: miner, role: miner, count: 8, reachable: false }
