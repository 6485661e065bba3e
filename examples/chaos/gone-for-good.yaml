# Kills one miner of six for good. The others recover from a partition and finalize without it.
#   trellis chaos run examples/chaos/gone-for-good.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: gone-for-good
spec:
  testnet: quickstart
  faults:
    # Without a duration it lasts until the end of the run.
    - name: gone
      select: { names: [miner-5] }
      kill: {}
    - name: halves
      at: 5s
      duration: 15s
      partition: { shape: halves }
  limits:
    - { figure: finality, during: recovery, is: advances }
  heal:
    within: 20s
