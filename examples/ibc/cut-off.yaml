# The relayer, which runs in the testnet `zone`, cannot reach the hub.
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: cut-off }
spec:
  testnet: zone
  faults:
    - { name: cut, duration: 15s, link: { to: hub } }
