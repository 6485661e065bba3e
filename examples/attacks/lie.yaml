# Attackers send false statuses and headers to a light node, which then loses its bootstrap node.
#   trellis chaos run examples/attacks/lie.yaml --on examples/attacks/light.yaml --simulated
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: lie
spec:
  testnet: light
  faults:
    - name: lie
      duration: 30s
      select: { names: [phone-0] }
      attack: { strategy: lie, recoverWithin: 15s }
    - { name: restart, at: 1s, duration: 3s, select: { names: [boot-0] }, kill: {} }
