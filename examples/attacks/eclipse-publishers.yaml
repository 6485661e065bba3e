# Attackers surround two of five miners, which then restart. Without their votes the others cannot finalize.
#   trellis chaos run examples/attacks/eclipse-publishers.yaml --on examples/attacks/scarce-slots.yaml --simulated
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
