# Four CometBFT validators that Trellis does not start (docs/guides/attach.md).
#   examples/attach/network.sh up
#   trellis up -d examples/attach/cometbft.yaml
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: attached }
spec:
  # A node that restarts alone may sync before Trellis can see what it has kept. A kill of all nodes does test that.
  chain: { promises: { acceptGaps: [durability] } }
  # Without this and `submit`, Trellis sends no transactions.
  load: { rate: 5 }
  groups:
    - name: validators
      role: validator
      nodes:
        - { name: node0, url: 'http://127.0.0.1:26607' }
        - { name: node1, url: 'http://127.0.0.1:26617' }
        - { name: node2, url: 'http://127.0.0.1:26627' }
        - { name: node3, url: 'http://127.0.0.1:26637' }
      client:
        exec:
          api: cometbft
          submit: { rpc: broadcast_tx_sync, params: { tx: "$base64encode($transaction & '=1')" }, id: hash, refused: code != 0 }
      # Without these commands, an experiment can only watch the nodes.
      commands:
        kill: [./network.sh, kill, '{name}']
        stop: [./network.sh, stop, '{name}']
        start: [./network.sh, start, '{name}']
        pause: [./network.sh, pause, '{name}']
        resume: [./network.sh, resume, '{name}']
