# A validator that is cut off misses half of the last ten blocks, so the chain slashes and jails it.
#   trellis up examples/cosmos/jail.yaml --detach
#   trellis chaos run examples/cosmos/jail.yaml
# It stays out of the set until its operator unjails it, after a minute at the earliest (docs/guides/presets/cosmos.md).
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: jail
spec:
  chain:
    protocol: cosmos
    cosmos:
      genesis:
        app_state:
          slashing:
            params: { signed_blocks_window: '10', downtime_jail_duration: 60s }
  groups:
    - { name: validator, role: validator, count: 4 }
---
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: jail
spec:
  testnet: jail
  faults:
    - { name: cut, duration: 30s, select: { names: [validator-3] }, partition: { shape: isolate } }
  heal:
    within: 60s
    # By default a jailing is merely allowed. With this, the run fails unless it happens.
    validators: { leave: expected }
