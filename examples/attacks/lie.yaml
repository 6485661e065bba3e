# Attackers send false statuses and headers to a light node, which then loses its bootstrap node.
#   trellis chaos run examples/attacks/lie.yaml --on examples/attacks/surrounded.yaml --simulated
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: lie
spec:
  testnet: surrounded
  faults:
    - name: lie
      duration: 20s
      select: { names: [phone-0] }
      attack: { strategy: lie, recoverWithin: 10s, dropWithin: 10s }
    - { name: down, at: 1s, duration: 19s, select: { names: [boot-0] }, kill: {} }
  heal: { observe: 2s }
