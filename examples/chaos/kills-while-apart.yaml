# Kills every validator in turn while neither half has a quorum. A validator that forgets its last vote in a crash signs twice.
#   trellis chaos run examples/chaos/kills-while-apart.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: kills-while-apart
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: halves
      duration: 20s
      partition: { shape: halves }
    - name: roll
      at: 2s
      duration: 2s
      select: { roles: [validator] }
      kill: { stagger: 5s }
  heal:
    within: 30s
