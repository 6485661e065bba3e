# Generates transactions of every type that the chain has, while half of the validators restart. The others keep what they
# have in memory, and all must still agree.
#   trellis chaos run examples/chaos/all-transactions.yaml --on examples/clients/geth.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: all-transactions
spec:
  testnet: geth
  portable: true
  faults:
    - name: generate
      duration: 40s
      transactions: {}
    - name: restart
      at: 15s
      duration: 5s
      select: { roles: [validator], percent: 50% }
      restart: { stagger: 6s }
  heal:
    within: 30s
