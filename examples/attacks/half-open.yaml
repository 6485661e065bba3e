# Attackers hold silent connections to the bootstrap node while a new node needs it.
#   trellis chaos run examples/attacks/half-open.yaml --on examples/attacks/growing.yaml --simulated
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: half-open
spec:
  testnet: growing
  faults:
    - name: half-open
      when: { height: 32 }
      duration: 18s
      select: { names: [boot-0] }
      attack: { strategy: flood, tactic: half-open, requestsPerSecond: 10, recoverWithin: 5s }
  heal: { observe: 2s }
