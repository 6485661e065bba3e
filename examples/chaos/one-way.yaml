# Cuts one direction only: a quarter of the validators can send to all nodes but receive nothing. Afterwards they
# follow the chain of the others.
#   trellis chaos run examples/chaos/one-way.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: one-way
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: deaf
      duration: 20s
      select: { roles: [validator], percent: 25% }
      partition:
        shape: isolate
        direction: in
  limits:
    - { figure: reorgDepth, during: recovery, atMost: 40 }
  heal:
    within: 20s
