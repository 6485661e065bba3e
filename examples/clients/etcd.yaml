# Three members of etcd, seen as a chain. Needs etcd in PATH (Debian: etcd-server).
#   trellis up examples/clients/etcd.yaml
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: etcd
spec:
  groups:
    - { name: member, role: validator, count: 3, client: etcd }
