apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: halt }
spec:
  chain: { protocol: cometbft, blockInterval: 1s }
  groups:
    - { name: validator, role: validator, count: 4 }
