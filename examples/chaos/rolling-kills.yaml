# Kills every validator in turn, six seconds apart and for four seconds, so that never more than one is down.
#   trellis chaos run examples/chaos/rolling-kills.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: rolling-kills
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: roll
      duration: 4s
      select: { roles: [validator] }
      kill: { stagger: 6s }
  limits:
    - { figure: finality, during: faults, is: advances }
    - { figure: reorgDepth, during: recovery, atMost: 20 }
  heal:
    within: 30s
