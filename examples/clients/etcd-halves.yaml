# Cuts one member off: the other two are a majority and go on, and it catches up after the heal.
#   trellis chaos run examples/clients/etcd-halves.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: etcd-halves
spec:
  testnet: etcd
  faults:
    - { name: cut, duration: 10s, partition: { shape: halves } }
  heal: { lostTransactions: 0 }
