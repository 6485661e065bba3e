# Cuts the testnet into halves, neither with two thirds of the weight, so neither may finalize. Afterwards one of the
# two chains is abandoned, and no transaction is lost with it.
#   trellis chaos run examples/chaos/halves.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: halves
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: halves
      duration: 20s
      partition: { shape: halves }
  limits:
    - { figure: finality, during: faults, is: stalls }
    - { figure: reorgDepth, during: recovery, atMost: 40 }
  heal:
    within: 20s
