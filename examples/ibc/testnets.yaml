# Two Cosmos SDK chains, a relayer that opens a channel, and transfers in both directions (docs/guides/several-chains.md):
#   trellis fetch cosmos
#   npm install --prefix examples/ibc/relayer
#   trellis chaos run examples/ibc/kill-relayer.yaml --on examples/ibc/testnets.yaml
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: hub }
spec:
  chain: { protocol: cosmos }
  groups: [{ name: validator, role: validator }]
---
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: zone }
spec:
  chain: { protocol: cosmos }
  groups: [{ name: validator, role: validator }]
  services: [{ name: relayer, from: ./relayer, uses: [validator-0, hub/validator-0] }]
  bridges: [{ name: channel, to: hub, ibc: {} }]
