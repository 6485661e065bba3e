# The disk of one validator is full. The others continue, and it catches up when there is space again.
#   trellis chaos run examples/chaos/disk-full.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: disk-full
spec:
  testnet: quickstart
  portable: true
  faults:
    - name: full
      duration: 20s
      select: &one { roles: [validator], count: 1, seed: one }
      disk: { full: true }
    # A client may give up after a failed write, so an operator would restart it.
    - { name: restart, at: 25s, duration: 2s, select: *one, restart: {} }
  limits:
    - { figure: finality, during: full, is: advances }
  heal:
    within: 30s
