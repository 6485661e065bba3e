# The hub halts for an upgrade while packets are in flight.
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: upgrade }
spec:
  testnet: zone
  faults:
    - { name: v2, select: { testnet: hub }, upgrade: { plan: v2, args: [--upgrade-handler, v2] } }
