# A small, fast testnet for a search: few nodes make many runs, and most bugs need no more.
#   trellis explore examples/explore.yaml --simulated --for 2m
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: explore
spec:
  chain:
    blockInterval: 500ms
    finality: { checkpointInterval: 4 }
  variations:
    network.stack: [gossipsub, websocket, casper, kademlia]
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 4 }
    # A twin runs only during a `twins` fault.
    - { name: twin, role: twin, twinOf: miner }
