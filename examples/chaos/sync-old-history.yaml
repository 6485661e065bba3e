# A node gets the next release and loses its disk. It must sync all blocks that the previous release has made.
#   trellis chaos run sync-old-history --on examples/clients/releases.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: sync-old-history
spec:
  testnet: releases
  portable: true
  faults:
    - name: new
      at: 15s
      select: { roles: [validator], count: 1, seed: newcomer }
      replace: { release: next }
    - name: lost
      stage: 2
      duration: 5s
      select: { roles: [validator], count: 1, seed: newcomer }
      kill: { wipe: true }
  heal:
    within: 40s
