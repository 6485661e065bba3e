# Attackers with an old chain take the connection slots of a node while it restarts.
# Runs on testnet.yaml; see docs/attacks.md.
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: eclipse
spec:
  testnet: attacked
  faults:
    - name: eclipse
      duration: 40s
      select: { names: [small-0] }
      attack: { strategy: eclipse }
    - name: down
      at: 3s
      duration: 5s
      select: { names: [small-0] }
      kill: {}
