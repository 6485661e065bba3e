# Pauses half of the validators. Without a quorum nothing is finalized until they resume.
#   trellis chaos run examples/chaos/pause-half.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: pause-half
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: asleep
      duration: 15s
      select: { roles: [validator], percent: 50% }
      pause: {}
  limits:
    - { figure: finality, during: faults, is: stalls }
    - { figure: reorgDepth, during: recovery, atMost: 30 }
  heal:
    within: 30s
    lostTransactions: 0
