#!/bin/sh
# Starts four CometBFT validators as a plain StatefulSet, without Trellis. Needs `cometbft` and `kubectl` in PATH.
# A pod that is deleted loses its blocks, and syncs them again.
set -eu
keys=$(mktemp -d)
trap 'rm -r "$keys"' EXIT
cometbft testnet --v 4 --o "$keys" >/dev/null
cp "$keys/node0/config/genesis.json" "$keys"
for n in 0 1 2 3; do
  cp "$keys/node$n/config/node_key.json" "$keys/comet-$n.node"
  cp "$keys/node$n/config/priv_validator_key.json" "$keys/comet-$n.validator"
  peers=${peers:+$peers,}$(cometbft show-node-id --home "$keys/node$n")@comet-$n.comet:26656
done
kubectl create secret generic comet --from-file "$keys"
kubectl apply -f - <<EOF
apiVersion: v1
kind: Service
metadata: { name: comet }
spec: { clusterIP: None, publishNotReadyAddresses: true, selector: { app: comet } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: comet }
spec:
  replicas: 4
  serviceName: comet
  selector: { matchLabels: { app: comet } }
  template:
    metadata: { labels: { app: comet } }
    spec:
      securityContext: { runAsNonRoot: true, runAsUser: 1000, seccompProfile: { type: RuntimeDefault } }
      volumes: [{ name: data, emptyDir: {} }, { name: keys, secret: { secretName: comet } }]
      initContainers:
        - name: init
          image: &image ${COMET_IMAGE:-cometbft/cometbft:v0.38.26}
          command: [/usr/bin/cometbft, init]
          env: [{ name: CMTHOME, value: /data }]
          volumeMounts: &mounts [{ name: data, mountPath: /data }, { name: keys, mountPath: /keys }]
          securityContext: &rights { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      containers:
        - name: cometbft
          image: *image
          command: [/usr/bin/cometbft, node, --proxy_app=kvstore, '--rpc.laddr=tcp://0.0.0.0:26657']
          env:
            - { name: CMTHOME, value: /data }
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: CMT_GENESIS_FILE, value: /keys/genesis.json }
            - { name: CMT_NODE_KEY_FILE, value: '/keys/\$(POD).node' }
            - { name: CMT_PRIV_VALIDATOR_KEY_FILE, value: '/keys/\$(POD).validator' }
            - { name: CMT_P2P_PERSISTENT_PEERS, value: '$peers' }
            - { name: CMT_P2P_ADDR_BOOK_STRICT, value: 'false' }
          volumeMounts: *mounts
          securityContext: *rights
EOF
