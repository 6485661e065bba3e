# Three geths that know only a boot node, and find each other over UDP. Needs Linux:
#   trellis fetch geth
#   trellis up examples/clients/geth-discovery.yaml
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: geth-discovery
spec:
  chain: { execution: geth, blockInterval: 1s }
  groups:
    - { name: boot, role: bootstrap }
    - { name: validator, role: validator, count: 3 }
