# The node of an indexer gives up five blocks, and the indexer is cut off from it for a part of that time. Run it on ponder.yaml or
# ethers.yaml.
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: reorg-behind-a-cut
spec:
  testnet: indexed
  faults:
    - { name: fork, select: { names: [validator-0] }, reorg: { depth: 5 } }
    - { name: cut, at: 8s, duration: 15s, select: { names: [indexer] }, partition: { shape: isolate } }
  heal:
    within: 40s
