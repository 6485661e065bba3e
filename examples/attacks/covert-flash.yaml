# Identities that have behaved well so far go silent together.
# Runs on testnet.yaml; see docs/attacks.md.
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: covert-flash
spec:
  testnet: attacked
  faults:
    - name: covert-flash
      duration: 20s
      select: { groups: [miner] }
      attack: { strategy: sybil }
