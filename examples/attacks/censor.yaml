# Attackers relay everything except the blocks of one miner.
#   trellis chaos run examples/attacks/censor.yaml --on examples/attacks/outnumbered.yaml --simulated
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: censor
spec:
  testnet: outnumbered
  faults:
    - name: censor
      duration: 20s
      select: { names: [miner-0] }
      attack: { strategy: censor }
  heal: { observe: 2s }
