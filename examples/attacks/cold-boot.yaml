# A node starts without chain and address book, while attackers fill its slots and those of the bootstrap nodes.
# In a healthy network the node is on the honest chain within 20 s.
#   trellis chaos run examples/attacks/cold-boot.yaml --on examples/attacks/scarce-slots.yaml --simulated
# With 40 honest nodes and 80 identities: --on examples/attacks/scarce-slots-large.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: cold-boot
spec:
  testnet: scarce-slots
  faults:
    - name: eclipse
      duration: 40s
      select: { roles: [bootstrap, full] }
      attack: { strategy: eclipse }
    - name: down
      at: 8s
      duration: 4s
      select: { roles: [full], count: 1 }
      kill: { wipe: true }
