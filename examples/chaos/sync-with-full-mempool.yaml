# A validator misses some full blocks, and catches up while the mempools of its peers are full. The chain must then drain.
#   trellis chaos run examples/chaos/sync-with-full-mempool.yaml --on examples/clients/geth.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: sync-with-full-mempool
spec:
  testnet: geth
  portable: true
  faults:
    - name: fill
      duration: 35s
      transactions: { shape: full-mempool }
    - name: down
      at: 10s
      duration: 10s
      select: { roles: [validator], count: 1 }
      kill: {}
  heal:
    within: 40s
