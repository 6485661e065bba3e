# Confio's relayer from npm, between the first node in `uses` and the first one of another testnet. TRUSTING_SECONDS in `env`
# shortens the trusting period of its light clients.
apiVersion: trellis.dev/v1alpha1
kind: Preset
metadata: { name: ts-relayer }
spec:
  service:
    prepare: [['{node}', ./relayer.cjs, open]]
    command: ['{node}', ./relayer.cjs, relay]
