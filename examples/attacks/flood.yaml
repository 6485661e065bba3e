# Every identity asks one miner for its headers 60 times a second.
# Runs on testnet.yaml; see docs/attacks.md.
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: flood
spec:
  testnet: attacked
  faults:
    - name: flood
      duration: 15s
      select: { names: [miner-0] }
      attack: { strategy: flood, requestsPerSecond: 60, dropWithin: 15s }
