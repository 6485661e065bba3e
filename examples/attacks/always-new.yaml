# Attackers claim that every block offered to them is new to them, and relay none.
#   trellis chaos run examples/attacks/always-new.yaml --on examples/attacks/infected.yaml --simulated
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: always-new
spec:
  testnet: infected
  faults:
    - name: always-new
      duration: 20s
      select: { groups: [miner] }
      attack: { strategy: lie, tactic: always-new }
  heal: { observe: 2s }
