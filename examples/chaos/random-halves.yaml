# Cuts the testnet into random halves. The seed chooses them: another seed gives other sides and the same outcome.
#   trellis chaos run examples/chaos/random-halves.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: random-halves
spec:
  testnet: quickstart
  portable: true
  seed: spring
  faults:
    - name: random
      duration: 20s
      partition: { shape: random-halves }
  limits:
    - { figure: reorgDepth, during: recovery, atMost: 40 }
  heal:
    within: 20s
