apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: arm }
spec:
  chain: { blockInterval: 1s, finality: { checkpointInterval: 4 } }
  network: { stack: websocket, topology: { shape: full } }
  groups: [{ name: miner, role: miner, count: 2 }]
---
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: power }
spec:
  testnet: arm
  faults: [{ name: power, at: 5s, duration: 1s, select: { names: [miner-1] }, powerLoss: {} }]
