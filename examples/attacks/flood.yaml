# Every identity asks one miner for 64 bodies, five times a second.
#   trellis chaos run examples/attacks/flood.yaml --on examples/attacks/loaded.yaml --simulated
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: flood
spec:
  testnet: loaded
  faults:
    - name: flood
      duration: 10s
      select: { names: [miner-0] }
      attack: { strategy: flood, requestsPerSecond: 5, dropWithin: 8s }
  heal: { observe: 2s }
