# A node starts without chain and address book, while attackers fill its slots and those of the bootstrap nodes.
#   trellis chaos run examples/attacks/cold-boot.yaml --on examples/attacks/scarce-slots.yaml --simulated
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
