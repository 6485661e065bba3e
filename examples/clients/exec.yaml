# Four miners and a full node of a chain that Trellis does not know. Put your own program in the place of chain.mjs, and let
# watch.mjs print its state (docs/guides/own-client.md):
#   trellis up examples/clients/exec.yaml
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: exec
spec:
  chain: { protocol: exec, blockInterval: 1s, promises: { finality: none } }
  groups:
    - name: miner
      role: miner
      count: 4
      client: &chain
        exec:
          command: [node, ./exec/chain.mjs, '{name}', '{genesis}', '{host}', '{port.p2p}', '{port.api}', '{peers}']
          watch: [node, ./exec/watch.mjs, 'http://{host}:{port.api}']
          submit: [node, ./exec/send.mjs, 'http://{host}:{port.api}', '{transaction}']
    - name: full
      role: full
      client: *chain
