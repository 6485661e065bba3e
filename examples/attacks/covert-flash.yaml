# Identities that have behaved well so far go silent together.
# In a healthy network 99 % of the blocks arrive in time.
#   trellis chaos run examples/attacks/covert-flash.yaml --on examples/attacks/outnumbered.yaml --simulated
# With 40 honest nodes and 80 identities: --on examples/attacks/large-testnet.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: covert-flash
spec:
  testnet: outnumbered
  faults:
    - name: covert-flash
      duration: 12s
      select: { groups: [miner] }
      attack: { strategy: sybil }
  heal: { observe: 2s }
