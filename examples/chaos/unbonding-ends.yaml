# A validator leaves the set, and a month passes, in which its stake is released. It then loses its disk, and must sync all of that.
#   trellis chaos run unbonding-ends --on examples/clients/cometbft.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: unbonding-ends
spec:
  testnet: cometbft
  portable: true
  faults:
    - name: leaves
      select: { roles: [validator], count: 1, seed: leaver }
      validator: { change: leave }
    - name: month
      stage: 2
      timeJump: { by: 30d }
    - name: lost
      stage: 3
      duration: 3s
      select: { roles: [validator], count: 1, seed: leaver }
      kill: { wipe: true }
  heal:
    within: 30s
