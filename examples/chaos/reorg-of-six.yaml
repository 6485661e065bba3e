# One validator gives up exactly six blocks, as the node of a wallet or an indexer might.
#   trellis chaos run examples/chaos/reorg-of-six.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: reorg-of-six
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: fork
      select: { roles: [validator], count: 1 }
      reorg:
        depth: 6
  limits:
    - { figure: reorgDepth, during: recovery, atLeast: 6, atMost: 6 }
  heal:
    within: 30s
