# A validator builds a branch in private and publishes it after 20 seconds.
#   trellis chaos run examples/attacks/withhold.yaml --on examples/attacks/staked.yaml --simulated
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: withhold
spec:
  testnet: staked
  faults:
    - name: withhold
      duration: 20s
      attack: { strategy: withhold }
  limits:
    - { figure: reorgDepth, during: recovery, atMost: 2 }
