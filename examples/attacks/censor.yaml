# Attackers relay everything except the blocks of one miner.
# In a healthy network 99 % of that miner's blocks arrive in time.
#   trellis chaos run examples/attacks/censor.yaml --on examples/attacks/outnumbered.yaml --simulated
# With 40 honest nodes and 80 identities: --on examples/attacks/large-testnet.yaml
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
