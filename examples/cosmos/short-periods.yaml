# With short periods, a validator that is down for 20 s misses most of the signing window and is jailed. That is no failure.
#   trellis chaos run examples/cosmos/short-periods.yaml --on examples/cosmos/short-periods.yaml
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: short-periods }
spec:
  chain: { protocol: cosmos, periods: short }
  groups:
    - { name: validator, role: validator, count: 4 }
---
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: short-periods }
spec:
  testnet: short-periods
  faults:
    - { name: crash, duration: 20s, select: { names: [validator-3] }, kill: {} }
