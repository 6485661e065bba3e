# Cuts the link between two miners. All other nodes reach both and forward their blocks, so no block is late.
#   trellis chaos run examples/chaos/one-link.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: one-link
spec:
  testnet: quickstart
  faults:
    - name: link
      duration: 20s
      # Each side is one named node.
      partition: { shape: groups, groups: [[miner-0], [miner-1]] }
  limits:
    - { figure: finality, during: faults, is: advances }
    - { figure: lag, during: faults, atMost: 10 }
  heal:
    within: 20s
