# Attaches to the pods that network.sh starts (docs/guides/kubernetes/attach.md).
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: attached }
spec:
  chain: { protocol: exec }
  groups:
    - name: validators
      role: validator
      count: 4
      pods: { labels: { app: comet }, port: 26657 }
      client: { exec: { api: cometbft } }
