# The Compose file beside this one as a testnet (docs/guides/compose.md).
#   IMAGE=your/cometbft trellis chaos run halves --on examples/compose/testnet.yaml
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: compose }
spec:
  compose: { files: [compose.yaml] }
  groups:
    - name: validator
      role: validator
      containers: { services: [node0, node1, node2, node3], port: 26657 }
      client:
        exec: { api: cometbft }
        dataPaths: ["/cometbft/{name}"] # The part of the shared folder that a wipe resets.
