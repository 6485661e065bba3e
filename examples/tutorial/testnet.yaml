# Four validators that run client.mjs, for the tutorial.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: tutorial
spec:
  chain:
    protocol: exec
    blockInterval: 1s
    promises: { blocks: slots, finality: none, survivesCrash: nothing }
  chaos: { kernel: false }   # the same faults on every system
  groups:
    - name: validator
      role: validator
      count: 4
      client:
        exec:
          command: [node, ./client.mjs, '{name}', '{genesis}', '{host}', '{port.p2p}', '{peers}']
          status: [cat, status.json]
