# All nodes get the next release one after the other. When the chain works again, they return to the previous one on their new data.
#   trellis chaos run downgrade --on examples/clients/releases.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: downgrade
spec:
  testnet: releases
  portable: true
  faults:
    - name: up
      replace: { release: next, stagger: 3s }
    - name: down
      stage: 2
      at: 10s
      replace: { release: previous, stagger: 3s }
  heal:
    within: 40s
