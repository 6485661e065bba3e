# Sets the clock of one miner three seconds ahead. The others delay its blocks until they are due, and one chain
# remains.
#   trellis chaos run examples/chaos/clock-ahead.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: clock-ahead
spec:
  testnet: quickstart
  faults:
    - name: fast
      duration: 20s
      select:
        names: [miner-1]
      clock: { ahead: 3s }
  limits:
    - { figure: finality, during: faults, is: advances }
    - { figure: reorgDepth, during: recovery, atMost: 20 }
  heal:
    within: 20s
    lostTransactions: 0
