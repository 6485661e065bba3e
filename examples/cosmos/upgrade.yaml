# The validators vote for the plan v2, and halt at its height. Three get the next release immediately, and one 10 s later.
#   trellis up examples/cosmos/upgrade.yaml --detach
#   trellis chaos run examples/cosmos/upgrade.yaml
# With this flag the example application is its own next release. For your chain, write `command: ./build/v2/mychaind` instead.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: upgrade
spec:
  chain: { protocol: cosmos }
  groups:
    - { name: validator, role: validator, count: 4 }
---
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: upgrade }
spec:
  testnet: upgrade
  faults:
    - name: v2
      select: { names: [validator-0, validator-1, validator-2] }
      upgrade: { plan: v2, args: [--upgrade-handler, v2] }
    - name: late
      when: { after: v2, delay: 10s }
      select: { names: [validator-3] }
      upgrade: { args: [--upgrade-handler, v2] }
