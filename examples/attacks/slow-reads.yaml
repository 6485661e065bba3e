# Every identity asks one miner for bodies, and reads one of them a second.
#   trellis chaos run examples/attacks/slow-reads.yaml --on examples/attacks/loaded.yaml --simulated
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: slow-reads
spec:
  testnet: loaded
  faults:
    - name: slow-reads
      duration: 10s
      select: { names: [miner-0] }
      attack: { strategy: flood, tactic: slow-reads, requestsPerSecond: 4 }
