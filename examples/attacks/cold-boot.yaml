# A node starts without chain and address book, while attackers fill its slots and those of the bootstrap nodes.
# Runs on scarce-slots.yaml; see docs/attacks.md.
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
