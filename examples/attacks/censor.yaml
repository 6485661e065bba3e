# Attackers relay everything except the blocks of one miner.
# Runs on testnet.yaml; see docs/attacks.md.
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: censor
spec:
  testnet: attacked
  faults:
    - name: censor
      duration: 30s
      select: { names: [miner-0] }
      attack: { strategy: censor }
