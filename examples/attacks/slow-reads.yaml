# Every identity asks the bootstrap node for bodies and reads one of them a second, while a new node needs it.
#   trellis chaos run examples/attacks/slow-reads.yaml --on examples/attacks/crowded.yaml --simulated
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: slow-reads
spec:
  testnet: crowded
  faults:
    - name: slow-reads
      when: { height: 20 }
      duration: 16s
      select: { names: [boot-0] }
      attack: { strategy: flood, tactic: slow-reads, requestsPerSecond: 2, recoverWithin: 5s }
  heal: { observe: 2s }
