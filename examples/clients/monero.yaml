# Two miners of Monero. Needs monerod in PATH (Debian: monero), and 600 MB of memory for each node.
#   trellis up examples/clients/monero.yaml
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: monero
spec:
  groups:
    - { name: miner, role: miner, count: 2, client: monero }
