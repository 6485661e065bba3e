# Your own program writes and reads during a partition, and Trellis checks each operation (docs/guides/workload.md).
#   trellis chaos run examples/commands/writes.yaml --on examples/clients/etcd.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: writes
spec:
  testnet: etcd
  workload:
    command: [node, ./writes.mjs]
    image: registry.example.com/writes:1    # only for a cluster: your image with the script
  faults:
    - { name: cut, duration: 10s, partition: { shape: halves } }
