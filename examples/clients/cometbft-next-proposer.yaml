# Kills the validator whose turn is next, five times. Each time the others must go on to a second round without it.
#   trellis up examples/clients/cometbft.yaml --detach
#   trellis chaos run examples/clients/cometbft-next-proposer.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: cometbft-next-proposer
spec:
  testnet: cometbft
  faults:
    - name: proposer
      duration: 5s
      repeat: { every: 15s, times: 5 }
      select: { pick: next-proposer }
      kill: {}
