# Lets every node reach a different majority. Messages reach all nodes over several hops, and one chain remains.
#   trellis chaos run examples/chaos/majorities-ring.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: majorities-ring
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: ring
      duration: 20s
      partition: { shape: majorities-ring }
  limits:
    - { figure: finality, during: faults, is: advances }
  heal:
    within: 20s
