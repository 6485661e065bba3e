# A chain with a calendar (docs/guides/calendar.md). The built-in node votes on a checkpoint every eight blocks, which is its epoch.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: epochs
spec:
  chain:
    blockInterval: 500ms
    finality: { checkpointInterval: 8 }
    calendar:
      epoch: { every: 8 }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 4 }
