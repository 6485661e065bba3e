# One validator computes another state from height 30 on, as a nondeterministic module would. This run fails, and says where.
#   trellis up examples/cosmos/drift.yaml --detach
#   trellis chaos run examples/cosmos/drift.yaml
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: drift
spec:
  chain: { protocol: cosmos }
  groups:
    - { name: validator, role: validator, count: 3 }
    - { name: drifting, role: validator, client: { env: { EXAMPLED_DRIFT_HEIGHT: '30' } } }
---
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: drift
spec:
  testnet: drift
  faults:
    - { name: slow, when: { height: 25 }, duration: 10s, latency: { delay: 20ms } }
  heal: { within: 20s }
