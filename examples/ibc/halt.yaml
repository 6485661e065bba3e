# The hub stands still past the timeouts of some packets. They must be refunded, and the others delivered.
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: halt }
spec:
  testnet: zone
  faults:
    - { name: halt, duration: 20s, select: { testnet: hub }, pause: {} }
