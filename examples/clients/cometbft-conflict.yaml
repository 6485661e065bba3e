# This run fails, as it must: with twins of half of the validators both sides have the quorum, and commit different blocks.
#   trellis chaos run examples/clients/cometbft-conflict.yaml --on examples/clients/cometbft-twins.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: cometbft-conflict
spec:
  testnet: cometbft-twins
  faults:
    - name: twins
      duration: 35s
      twins: { with: [validator-2], catchUpWithin: 25s, together: 0s }
    # This deletes the other side's branch while the partition lasts, so that no node ever hears of two final branches.
    - name: drop-branch
      at: 32s
      duration: 30s
      select: { names: [validator-0, validator-1, validator-3] }
      kill: { wipe: true }
  heal: { within: 5s }
