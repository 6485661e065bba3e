# A quarter of the validators get a hundredth of a core each, which slows even an idle client. Finality continues, and they catch up afterwards.
#   trellis chaos run examples/chaos/slow-cpu.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: slow-cpu
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: slow
      duration: 20s
      select: { roles: [validator], percent: 25% }
      cpu: { limit: 10m }
  limits:
    - { figure: finality, during: faults, is: advances }
  heal:
    within: 30s
