# Four validators, two of which have a twin: a second node with the same key, which runs only during a fault `twins`.
#   trellis up examples/twins.yaml
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: twins
spec:
  chain: { blockInterval: 500ms }
  groups:
    - { name: bootstrap, role: bootstrap }
    - { name: validator, role: validator, count: 4 }
    - { name: twin, role: twin, twinOf: validator, count: 2 }
