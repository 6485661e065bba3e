# Cuts the link between two validators. All other nodes reach both, so finality continues and no node falls far behind.
#   trellis chaos run examples/chaos/one-link.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: one-link
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: link
      duration: 20s
      # With two targets, each half is one of them. All other nodes keep their links.
      select: { roles: [validator], count: 2 }
      partition: { shape: halves }
  limits:
    - { figure: finality, during: faults, is: advances }
    - { figure: lag, during: faults, atMost: 10 }
  heal:
    within: 20s
