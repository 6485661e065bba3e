# All nodes halt at height 30, and go on with the next release. For a cluster, see docs/cosmos.md.
#   trellis up examples/cosmos/upgrade.yaml --detach
#   trellis chaos run examples/cosmos/upgrade.yaml
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: upgrade
spec:
  chain: { protocol: cosmos }
  groups:
    - { name: validator, role: validator, count: 4, client: { args: [--halt-height, '30'] } }
---
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: upgrade
spec:
  testnet: upgrade
  faults:
    - name: upgrade
      when: { height: 30 }
      # Here the next release is the same program without the halt. For your own, add `command: ./build/v2/mychaind`.
      replace: { args: [], keep: true }
  heal: { within: 60s }
