# A full node asks to become a validator while a coordinated upgrade is on its way. The next release must know of it.
#   trellis chaos run join-during-upgrade --on examples/cosmos/releases.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: join-during-upgrade
spec:
  testnet: halting-releases
  portable: true
  faults:
    - name: upgrade
      upgrade: {}
    - name: joins
      at: 5s
      select: { roles: [full], count: 1 }
      validator: { change: join }
  heal:
    within: 40s
