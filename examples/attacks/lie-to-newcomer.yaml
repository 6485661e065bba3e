# Attackers send false statuses, headers and parts of a snapshot to a node that joins.
#   trellis chaos run examples/attacks/lie-to-newcomer.yaml --on examples/attacks/growing.yaml --simulated
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: lie-to-newcomer
spec:
  testnet: growing
  faults:
    - name: lie-to-newcomer
      when: { height: 32 }
      duration: 20s
      select: { names: [late-0] }
      attack: { strategy: lie, recoverWithin: 15s }
  heal: { observe: 2s }
