# Attackers take the free slots of all nodes, so that nodes that restart find no honest peer with room.
# In a healthy network all are back on the honest chain within 20 s.
#   trellis chaos run examples/attacks/eclipse-network.yaml --on examples/attacks/scarce-slots.yaml --simulated
# With 40 honest nodes and 80 identities: --on examples/attacks/scarce-slots-large.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: eclipse-network
spec:
  testnet: scarce-slots
  faults:
    - name: eclipse
      duration: 40s
      select: { roles: [bootstrap, miner, full] }
      attack: { strategy: eclipse }
    - name: down
      at: 8s
      duration: 4s
      select: { roles: [miner, full], count: 3 }
      kill: {}
