# Half of the validators get the next release and keep it. Both releases must make blocks that the other one accepts.
#   trellis chaos run mixed-releases --on examples/clients/releases.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: mixed-releases
spec:
  testnet: releases
  portable: true
  faults:
    - name: half
      select: { roles: [validator], percent: 50% }
      replace: { release: next, stagger: 5s }
  heal:
    within: 40s
    observe: 20s
