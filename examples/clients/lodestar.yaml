# A proof-of-stake devnet: each node has Lodestar with 16 validators, and geth (docs/guides/presets/ethereum.md). It needs `geth` and Lodestar 1.5.1
# in PATH, and finalizes its first block after three minutes.
#   trellis up examples/clients/lodestar.yaml
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: lodestar
spec:
  chain: { protocol: exec, blockInterval: 3s, finality: { checkpointInterval: 8 } }
  groups:
    - name: validator
      role: validator
      count: 2
      weight: 16
      client:
        env: { LODESTAR_PRESET: minimal }
        settingsFiles: [execution.json]
        exec:
          api: beacon
          ports: { p2p: 9000, api: 9596, rpc: 8545, engine: 8551 }
          endpoints: { beacon: 'http://{host}:{port.api}', rpc: 'http://{host}:{port.rpc}', engine: '' }
          startTimeout: 2m
          setup: [[node, ./lodestar/setup.mjs, '{genesis}']]
          prepare: [[geth, --datadir, execution, init, execution.json]]
          dials: once
          processes:
            - name: geth
              listens: engine
              command: [
                geth, --datadir, execution, --syncmode, full, --nodiscover, --nat, none, --port, '0', --ipcdisable,
                --http, --http.addr, '{host}', --http.port, '{port.rpc}', --http.api, 'eth,net,web3,debug',
                --authrpc.addr, '{host}', --authrpc.port, '{port.engine}', --authrpc.jwtsecret, jwt.hex,
              ]
            - name: dial
              command: [node, ./lodestar/dial.mjs, 'http://{host}:{port.api}', '{peers}']
              peer: '{name}=/ip4/{host}/tcp/{port}'
          command: [
            lodestar, dev, --rcConfig, '{name}.json', --dataDir, consensus,
            --listenAddress, '{host}', --port, '{port.p2p}', --discv5, 'false', --subscribeAllSubnets,
            --rest.address, '{host}', --rest.port, '{port.api}', --rest.namespace, '*', --beaconNodes, 'http://{host}:{port.api}',
            --execution.urls, 'http://{host}:{port.engine}', --jwt-secret, jwt.hex, --chain.blsVerifyAllMainThread,
          ]
          # This database keeps the validators from signing twice.
          keep: [consensus/validator-db]
