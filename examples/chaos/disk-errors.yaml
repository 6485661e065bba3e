# A fifth of the writes and syncs of one validator fail. It shows nothing as final that it has not stored, and recovers.
#   trellis chaos run examples/chaos/disk-errors.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: disk-errors
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: errors
      duration: 20s
      select: &one { roles: [validator], count: 1, seed: one }
      disk: { errors: 20% }
    # A client may give up after a failed write, so an operator would restart it.
    - { name: restart, at: 25s, duration: 2s, select: *one, restart: {} }
  limits:
    - { figure: finality, during: errors, is: advances }
  heal:
    within: 30s
