# Four CometBFT validators, two of which have a twin for the fault `twins` (docs/guides/byzantine.md):
#   trellis chaos run examples/chaos/twins.yaml --on examples/clients/cometbft-twins.yaml
#   trellis chaos run examples/clients/cometbft-conflict.yaml --on examples/clients/cometbft-twins.yaml
# The nodes run the test application e2e, because the default one, kvstore, is not made for validators that misbehave.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: cometbft-twins
spec:
  chain: { protocol: cometbft, blockInterval: 500ms }
  groups:
    - { name: validator, role: validator, count: 4, client: { args: [--proxy_app, e2e] } }
    - { name: twin, role: twin, twinOf: validator, count: 2, client: { args: [--proxy_app, e2e] } }
