# A repeated check: while one node is paused, another must keep answering, and its final block must never go back.
#   trellis chaos run examples/commands/throughout.yaml --on examples/quickstart.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: throughout
spec:
  testnet: quickstart
  faults:
    - { name: nap, duration: 5s, select: { names: [miner-1] }, pause: {} }
  checks:
    - name: final-stays
      every: 1s
      node: miner-0
      request: { get: /status, expect: finalized.height >= $previous.finalized.height }
