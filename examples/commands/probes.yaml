# Probes: while one node is paused, another must keep answering, and its final block must never go back.
#   trellis chaos run examples/commands/probes.yaml --on examples/quickstart.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: probes
spec:
  testnet: quickstart
  faults:
    - { name: nap, duration: 5s, select: { names: [miner-1] }, pause: {} }
  probes:
    - name: final-stays
      node: miner-0
      request: { get: /status, expect: finalized.height >= $previous.finalized.height }
