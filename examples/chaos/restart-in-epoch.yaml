# A validator restarts in the middle of an epoch. At the end of it, it must come to the same result as the nodes that kept running.
#   trellis chaos run restart-in-epoch --on examples/epochs.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: restart-in-epoch
spec:
  testnet: epochs
  portable: true
  faults:
    - name: restart
      when: { boundary: epoch, blocks: 3 }
      duration: 1s
      select: { roles: [validator], count: 1 }
      restart: {}
  heal:
    within: 20s
