# One node after the other restarts with the next release on its old data, until all have it.
#   trellis chaos run rolling-upgrade --on examples/clients/releases.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: rolling-upgrade
spec:
  testnet: releases
  portable: true
  faults:
    - name: roll
      replace: { release: next, stagger: 5s }
  heal:
    within: 40s
