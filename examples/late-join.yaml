# Nodes that join a running chain under load: two at height 60, and a miner after two minutes. They sync the whole chain.
#   trellis up examples/late-join.yaml
# `trellis nodes late-join` shows when they join. In an experiment at that time, the verdict names nodes that do not catch up.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: late-join
spec:
  load: { rate: 50 }
  groups:
    - { name: boot, role: bootstrap }
    # These miners must have the quorum, which is two thirds of the weight, without the late miner.
    - { name: miner, role: miner, count: 4 }
    - { name: load, role: load }
    - { name: late, role: full, count: 2, joins: { height: 60 } }
    - { name: later, role: miner, joins: { after: 2m } }
