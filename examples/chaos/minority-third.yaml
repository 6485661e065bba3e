# Cuts off less than a third of the nodes, which finality must survive: the majority keeps finalizing.
#   trellis chaos run examples/chaos/minority-third.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: minority-third
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: third
      duration: 20s
      select: { roles: [validator] }
      partition: { shape: minority-third }
  limits:
    - { figure: finality, during: faults, is: advances }
    - { figure: reorgDepth, during: recovery, atMost: 30 }
  heal:
    within: 20s
