# Kills the bootstrap nodes. Nodes that already know the network do not need them, and find them again when they return.
#   trellis chaos run examples/chaos/bootstrap-gone.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: bootstrap-gone
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: gone
      duration: 20s
      select:
        roles: [bootstrap]
      kill: {}
  limits:
    - { figure: finality, during: faults, is: advances }
  heal:
    within: 30s
