# Kills one validator for good. The others recover from a partition and finalize without it.
#   trellis chaos run examples/chaos/gone-for-good.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: gone-for-good
spec:
  testnet: quickstart
  portable: true
  faults:
    # Without a duration it lasts until the end of the run.
    - name: gone
      select: { roles: [validator], count: 1 }
      kill: {}
    - name: halves
      at: 5s
      duration: 15s
      partition: { shape: halves }
  limits:
    - { figure: finality, during: recovery, is: advances }
  heal:
    within: 20s
