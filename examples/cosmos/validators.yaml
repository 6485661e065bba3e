# A full node becomes a validator while another one's stake grows. Then a validator is jailed for its absence, and returns.
#   trellis chaos run examples/cosmos/validators.yaml --on examples/cosmos/validators.yaml
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: staking
spec:
  chain:
    protocol: cosmos
    cosmos:
      genesis:
        app_state:
          slashing:
            params: { signed_blocks_window: '10', downtime_jail_duration: 60s }
  groups:
    - { name: validator, role: validator, count: 3 }
    - { name: full, role: full, count: 1 }
---
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: staking
spec:
  testnet: staking
  faults:
    - { name: joins, select: { roles: [full] }, validator: { change: join } }
    - { name: grows, select: { names: [validator-0] }, validator: { change: weight, weight: 130 } }
    - { name: away, when: { after: joins }, duration: 20s, select: { names: [validator-2] }, pause: {} }
    - { name: returns, when: { after: away }, select: { names: [validator-2] }, validator: { change: unjail } }
