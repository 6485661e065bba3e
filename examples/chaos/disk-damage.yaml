# One byte changes in the write-ahead log of a validator while it is down. It notices that, and syncs its chain again.
#   trellis chaos run examples/chaos/disk-damage.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: disk-damage
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: flip
      duration: 5s
      select: { roles: [validator], count: 1 }
      disk:
        damage: { file: '*.log', how: flip, at: 10% }
  heal:
    within: 30s
