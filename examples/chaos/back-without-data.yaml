# A validator is killed and loses its disk: it returns empty, syncs the chain from the others, and produces blocks again.
#   trellis chaos run examples/chaos/back-without-data.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: back-without-data
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: lost
      duration: 10s
      select: { roles: [validator], count: 1 }
      kill: { wipe: true }
  limits:
    # The other validators still have the quorum.
    - { figure: producers, during: lost, atLeast: 2 }
  heal:
    within: 20s
