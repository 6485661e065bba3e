# The Cosmos example chain with the sound market. README.md is the manual.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: market
spec:
  chain: { protocol: cosmos }
  groups:
    - name: validator
      role: validator
      count: 4
      client: &client
        command: marketd
        env: { BUG: '' }
    - name: full
      role: full
      client: *client
