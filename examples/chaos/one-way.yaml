# Cuts one direction only: two miners can send to all nodes but receive nothing. They build on the last blocks they
# received; the rest, with two thirds of the weight, continues.
#   trellis chaos run examples/chaos/one-way.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: one-way
spec:
  testnet: quickstart
  faults:
    - name: deaf
      duration: 20s
      select:
        groups: [miner]
        count: 2
      partition:
        shape: isolate
        direction: in
  limits:
    - { figure: reorgDepth, during: recovery, atMost: 40 }
  heal:
    within: 20s
    lostTransactions: 0
