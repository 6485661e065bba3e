# Sets the clock of one validator five seconds behind. Blocks of the others seem early to it, and it follows the chain late.
#   trellis chaos run examples/chaos/clock-behind.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: clock-behind
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: slow
      duration: 20s
      select: { roles: [validator], count: 1 }
      clock: { behind: 5s }
  limits:
    - { figure: finality, during: faults, is: advances }
    - { figure: reorgDepth, during: recovery, atMost: 20 }
  heal:
    within: 20s
