# Attackers surround two of five miners, which then restart. Without their votes the others cannot finalize.
# Runs on scarce-slots.yaml; see docs/attacks.md.
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: eclipse-publishers
spec:
  testnet: scarce-slots
  faults:
    - name: eclipse
      duration: 40s
      select: { names: [miner-0, miner-1] }
      attack: { strategy: eclipse }
    - name: down
      at: 8s
      duration: 4s
      select: { names: [miner-0, miner-1] }
      kill: {}
