# geth goes from Cancun to Prague at height 48, and to Osaka at height 64. A validator misses the first fork and has to catch up across it.
#   trellis chaos run examples/clients/geth-forks.yaml --on examples/clients/geth-forks.yaml
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: geth-forks }
spec:
  chain: { execution: geth, periods: short }
  groups:
    - { name: validator, role: validator, count: 4 }
---
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: geth-forks }
spec:
  testnet: geth-forks
  faults:
    - { name: crash, when: { boundary: prague, blocks: -2 }, duration: 6s, select: { names: [validator-3] }, kill: {} }
