# Four CometBFT validators that know only a seed, and find each other through it. Needs Linux, or a cluster:
#   trellis fetch cometbft
#   trellis up examples/clients/cometbft-seeds.yaml
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: cometbft-seeds
spec:
  chain: { protocol: cometbft, blockInterval: 1s }
  groups:
    - { name: seed, role: bootstrap }
    - { name: validator, role: validator, count: 4 }
