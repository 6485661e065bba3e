# Four bitcoind nodes that produce blocks, and one that does not. Needs Bitcoin Core's bitcoind in PATH:
#   trellis up examples/clients/bitcoind.yaml
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: bitcoind
spec:
  chain: { protocol: bitcoin, blockInterval: 2s }
  groups:
    - { name: miner, role: miner, count: 4, client: bitcoind }
    - { name: full, role: full, client: bitcoind }
