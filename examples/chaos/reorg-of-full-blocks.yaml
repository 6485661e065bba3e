# One validator gives up three blocks while the blocks have no room for all that waits. What they held must return to its mempool.
#   trellis chaos run examples/chaos/reorg-of-full-blocks.yaml --on examples/clients/geth.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: reorg-of-full-blocks
spec:
  testnet: geth
  portable: true
  faults:
    - name: fill
      duration: 20s
      transactions: { shape: full-blocks }
    - name: fork
      at: 8s
      select: { roles: [validator], count: 1 }
      reorg:
        depth: 3
  heal:
    within: 30s
