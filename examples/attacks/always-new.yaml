# Attackers call every block that is offered to them new, and relay none. For the stacks casper and kademlia.
#   trellis chaos run examples/attacks/always-new.yaml --on examples/attacks/loaded.yaml --simulated
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: always-new
spec:
  testnet: loaded
  faults:
    - name: always-new
      duration: 20s
      select: { groups: [miner] }
      attack: { strategy: lie, tactic: always-new }
