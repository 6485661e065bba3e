# A Cosmos SDK chain whose next release needs a coordinated upgrade, which its validators vote for.
#   trellis chaos run coordinated-upgrade --on examples/cosmos/releases.yaml
# With this flag the example application is its own next release. For your chain, write `command: ./build/v2/mychaind` instead.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: halting-releases
spec:
  chain: { protocol: cosmos }
  releases:
    next: { args: [--upgrade-handler, v2] }
    sideBySide: false
    halt: { plan: v2 }
  groups:
    - { name: validator, role: validator, count: 4 }
    - { name: full, role: full }
