# 40 honest nodes and 80 attacking identities on 10 hosts. Few connections and rare votes keep it cheap to simulate.
#   trellis chaos run examples/attacks/covert-flash.yaml --on examples/attacks/large-testnet.yaml --simulated
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: large
spec:
  chain:
    blockInterval: 1s
    finality: { checkpointInterval: 8 }
  network:
    stack: gossipsub
    links:
      - { delay: 25ms, rate: 100Mbit/s }
    limits: { outbound: 4 }
  groups:
    - { name: boot, role: bootstrap, count: 2 }
    - { name: miner, role: miner, count: 5 }
    - { name: full, role: full, count: 33 }
    - name: attacker
      role: attacker
      count: 10
      identities: 8
      network:
        limits: { outbound: 2 }
