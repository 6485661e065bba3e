# Isolates one validator. The others continue and finalize; afterwards it returns to their chain with its transactions.
#   trellis chaos run examples/chaos/isolate-miner.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: isolate-miner
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: alone
      duration: 30s
      select: { roles: [validator], count: 1 }
      partition: { shape: isolate }
  limits:
    - { figure: finality, during: faults, is: advances }
    - { figure: reorgDepth, during: recovery, atMost: 30 }
  heal:
    within: 20s
