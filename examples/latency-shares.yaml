# How much of a network may be slow? Delays a fifth, a third, a half, two thirds and all of the miners by half a second, for
# ten seconds and for a minute: ten runs with one table of results.
#   trellis plan examples/latency-shares.yaml --on examples/quickstart.yaml
#   trellis chaos run examples/latency-shares.yaml --on examples/quickstart.yaml --report shares.html
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: latency-shares
spec:
  testnet: quickstart
  variations:
    faults.far.select.percent: [20%, 34%, 51%, 67%, 100%]
    faults.far.duration: [10s, 60s]
  faults:
    - name: far
      duration: 10s
      select: { groups: [miner] }
      latency: { delay: 500ms, jitter: 200ms }
