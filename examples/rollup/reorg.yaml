# The node of geth that the rollup follows gives up five blocks, with the deposits in them.
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: reorg }
spec:
  testnet: rollup
  faults:
    - { name: fork, select: { testnet: ethereum, names: [validator-0] }, reorg: { depth: 5 } }
