# Attackers claim a better chain and falsify their answers.
# Runs on testnet.yaml; see docs/attacks.md.
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: lie
spec:
  testnet: attacked
  faults:
    - name: lie
      duration: 30s
      select: { names: [miner-0] }
      attack: { strategy: lie, dropWithin: 30s }
