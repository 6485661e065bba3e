# Every attacker publishes six valid transactions of 8 KiB a second, which pay no fee.
#   trellis chaos run examples/attacks/free-transactions.yaml --on examples/attacks/narrow.yaml --simulated
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: free-transactions
spec:
  testnet: narrow
  faults:
    - name: free-transactions
      duration: 8s
      select: { groups: [miner] }
      attack: { strategy: flood, tactic: free-transactions, requestsPerSecond: 6 }
  heal: { observe: 2s }
