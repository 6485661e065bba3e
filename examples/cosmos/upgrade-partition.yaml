# A validator is cut off shortly before an upgrade. The others halt and go on, and it reaches the height only after the heal.
#   trellis up examples/cosmos/upgrade-partition.yaml --detach
#   trellis chaos run examples/cosmos/upgrade-partition.yaml
# Start the run before height 15, so that the vote of 20 s ends in time.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: upgrade-partition
spec:
  chain: { protocol: cosmos }
  groups:
    - { name: validator, role: validator, count: 4 }
---
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: upgrade-partition }
spec:
  testnet: upgrade-partition
  faults:
    - name: v2
      upgrade: { plan: v2, height: 50, args: [--upgrade-handler, v2] }
    - name: cut
      when: { height: 47 }
      duration: 25s
      select: { names: [validator-3] }
      partition: { shape: isolate }
