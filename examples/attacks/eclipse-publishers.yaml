# Attackers surround two of five miners, which then restart. Without their votes the others cannot finalize.
# In a healthy network both are back on the honest chain within 20 s.
#   trellis chaos run examples/attacks/eclipse-publishers.yaml --on examples/attacks/scarce-slots.yaml --simulated
# With 40 honest nodes and 80 identities: --on examples/attacks/scarce-slots-large.yaml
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
