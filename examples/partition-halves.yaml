# Cuts the quickstart into two halves of four for twenty seconds. Neither half has two thirds of the weight,
# so neither may finalize; afterwards all must agree again, and no transaction may be lost.
#   trellis chaos run examples/partition-halves.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: partition-halves
spec:
  testnet: quickstart
  steadyState:
    within: 60s
  faults:
    - name: halves
      duration: 20s
      partition:
        shape: halves
  limits:
    # Twice the number of blocks that one half can produce in twenty seconds.
    - { figure: reorgDepth, during: recovery, atMost: 40 }
  heal:
    within: 20s
    lostTransactions: 0
