# Moves all clocks a month ahead, so that what waits for days comes due. Then one validator crashes, and must return into the new time.
# The testnet keeps that time after the run.
#   trellis chaos run examples/chaos/days-pass.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: days-pass
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: month
      timeJump: { by: 30d }
    - name: crash
      when: { after: month, delay: 5s }
      duration: 3s
      select: { roles: [validator], count: 1 }
      kill: {}
  heal:
    within: 20s
