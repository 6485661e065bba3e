# Separates the validators from all other nodes. The side with the weight continues; the other stops, and catches up
# afterwards.
#   trellis chaos run examples/chaos/groups.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: groups
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: roles
      duration: 20s
      select: { roles: [bootstrap, full, light, load] }
      partition: { shape: isolate }
  limits:
    - { figure: finality, during: faults, is: advances }
  heal:
    within: 20s
