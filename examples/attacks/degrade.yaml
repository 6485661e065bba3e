# Identities that have behaved well so far drop half of the messages.
#   trellis chaos run examples/attacks/degrade.yaml --on examples/attacks/outnumbered.yaml --simulated
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: degrade
spec:
  testnet: outnumbered
  faults:
    - name: degrade
      duration: 12s
      select: { groups: [miner] }
      attack: { strategy: sybil, tactic: degrade }
  heal: { observe: 2s }
