# Your own commands: a step sends transfers to a node that is cut off, and a check finds them at every node after the heal.
#   trellis chaos run examples/commands/transfers.yaml --on examples/quickstart.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: transfers
spec:
  testnet: quickstart
  faults:
    - name: cut
      duration: 15s
      select: { names: [miner-0] }
      partition: { shape: isolate }
    - name: burst
      at: 2s
      repeat: { every: 4s, times: 3 }
      select: { names: [miner-0] }
      run:
        command: [node, ./transfers.mjs, send, '10']
        timeout: 3500ms
        image: registry.example.com/transfers:1    # only for a cluster: your image with the script
  checks:
    - { name: all-arrived, command: [node, ./transfers.mjs, check], image: registry.example.com/transfers:1 }
