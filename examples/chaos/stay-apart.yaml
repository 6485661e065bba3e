# Cuts the testnet into halves that both finalize their own blocks. They must stay apart for ever, because a common chain
# would drop finalized blocks. Needs the testnet examples/half-quorum.yaml; delete and restart it afterwards.
#   trellis chaos run examples/chaos/stay-apart.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: stay-apart
spec:
  testnet: half-quorum
  portable: true
  expect: apart
  faults:
    - name: long
      duration: 30s
      partition: { shape: halves }
  limits:
    - { figure: finality, during: faults, is: advances }
  heal:
    within: 10s
