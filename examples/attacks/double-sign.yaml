# A validator signs two blocks for each height that it wins, and two votes for each checkpoint.
#   trellis chaos run examples/attacks/double-sign.yaml --on examples/attacks/staked.yaml --simulated
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: double-sign
spec:
  testnet: staked
  faults:
    - name: double-sign
      duration: 20s
      attack: { strategy: withhold, tactic: double-sign }
  heal: { observe: 2s }
