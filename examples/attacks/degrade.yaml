# Identities that have behaved well so far drop four of five messages.
# In a healthy network 99 % of the blocks arrive in time.
#   trellis chaos run examples/attacks/degrade.yaml --on examples/attacks/outnumbered.yaml --simulated
# With 40 honest nodes and 80 identities: --on examples/attacks/large-testnet.yaml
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
