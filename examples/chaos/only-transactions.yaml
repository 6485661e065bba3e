# Generates transactions of every type that the chain has, and does nothing to its nodes. So it also fits a development node that
# keeps no blocks, and nodes of which Trellis has only the URLs.
#   trellis chaos run examples/chaos/only-transactions.yaml --on examples/clients/geth.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: only-transactions
spec:
  testnet: geth
  portable: true
  faults:
    - name: generate
      duration: 40s
      transactions: {}
