# Each write and sync of a quarter of the validators takes 100 ms longer. Finality continues.
#   trellis chaos run examples/chaos/disk-slow.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: disk-slow
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: slow
      duration: 20s
      select: { roles: [validator], percent: 25% }
      disk: { delay: 100ms }
  limits:
    - { figure: finality, during: faults, is: advances }
  heal:
    within: 30s
