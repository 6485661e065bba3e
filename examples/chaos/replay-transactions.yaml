# Generates transactions of every type that the chain has. Then a node loses its disk, and executes them all again from the genesis,
# at a later time and without the queries that another node has served. It must get the same results.
#   trellis chaos run examples/chaos/replay-transactions.yaml --on examples/clients/geth.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: replay-transactions
spec:
  testnet: geth
  portable: true
  faults:
    - name: generate
      duration: 30s
      transactions: {}
    - name: lost
      stage: 2
      duration: 3s
      select: { roles: [validator], count: 1 }
      kill: { wipe: true }
  heal:
    within: 40s
