# Sets the clock of one validator three seconds ahead. The others delay its blocks until they are due, and one chain
# remains.
#   trellis chaos run examples/chaos/clock-ahead.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: clock-ahead
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: fast
      duration: 20s
      select: { roles: [validator], count: 1 }
      clock: { ahead: 3s }
  limits:
    - { figure: finality, during: faults, is: advances }
    - { figure: reorgDepth, during: recovery, atMost: 20 }
  heal:
    within: 20s
