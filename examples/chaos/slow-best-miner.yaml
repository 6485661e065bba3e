# Gives the validator with the most weight a slow link with little bandwidth. Its blocks come late, and finality continues.
# In examples/weights.yaml it has half of all the weight, so finality needs its vote.
#   trellis chaos run examples/chaos/slow-best-miner.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: slow-best-miner
spec:
  testnet: weights
  portable: true
  faults:
    - name: far
      duration: 30s
      select: { pick: most-weight }
      latency: { delay: 400ms, jitter: 50ms }
    - name: narrow
      duration: 30s
      select: { pick: most-weight }
      bandwidth: { rate: 64kbit/s }
  limits:
    - { figure: finality, during: faults, is: advances }
    - { figure: reorgDepth, during: recovery, atMost: 20 }
  heal:
    within: 20s
