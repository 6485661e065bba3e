# Isolates one miner. The others continue and finalize; afterwards it returns to their chain with its transactions.
#   trellis chaos run examples/chaos/isolate-miner.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: isolate-miner
spec:
  testnet: quickstart
  faults:
    - name: alone
      duration: 30s
      select:
        names: [miner-2]
      partition: { shape: isolate }
  limits:
    - { figure: finality, during: faults, is: advances }
    - { figure: reorgDepth, during: recovery, atMost: 30 }
  heal:
    within: 20s
    lostTransactions: 0
