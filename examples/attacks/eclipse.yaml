# Attackers with an old chain get into the address book of a node, and take its slots when it restarts.
# In a healthy network the node is back on the honest chain within 20 s.
#   trellis chaos run examples/attacks/eclipse.yaml --on examples/attacks/scarce-slots.yaml --simulated
# With 40 honest nodes and 80 identities: --on examples/attacks/scarce-slots-large.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: eclipse
spec:
  testnet: scarce-slots
  faults:
    - name: eclipse
      duration: 40s
      select: { names: [miner-0] }
      attack: { strategy: eclipse }
    - name: down
      at: 8s
      duration: 4s
      select: { names: [miner-0] }
      kill: {}
