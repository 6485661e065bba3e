# A small chain takes deposits from a contract on geth (docs/guides/several-chains.md):
#   trellis fetch geth
#   npm install --prefix examples/rollup
#   trellis chaos run examples/rollup/reorg.yaml --on examples/rollup/testnets.yaml
# With `latest` in place of `finalized` it fails, because it credits deposits from blocks that die.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: ethereum }
spec:
  chain: { execution: geth, blockInterval: 1s }
  groups: [{ name: validator, role: validator, count: 2 }]
  services:
    - { name: portal, uses: validator-0, prepare: [[node, ./portal.mjs, deploy]] }
---
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: rollup }
spec:
  dependsOn: [ethereum/validator-0]
  chain:
    protocol: exec
    promises: { blocks: unknown, finality: none, survivesCrash: nothing }
  groups:
    - name: node
      role: validator
      client:
        exec:
          command: [node, ./node.mjs, '{host}', '{port.api}', finalized]
          status: [cat, status.json]
          endpoints: { rpc: 'http://{host}:{port.api}' }
  bridges:
    - name: deposits
      from: ethereum
      send: { command: [node, ./portal.mjs, deposit] }
      sent:
        rpc: eth_getLogs
        params: [{ address: '{TRELLIS_PORTAL_ADDRESS}', fromBlock: '0x0' }]
        value: '$.{ "id": $substring(blockHash, 0, 10) & "/" & logIndex, "amount": data }'
      arrived: { get: /credits }
      locked: { rpc: eth_getBalance, params: ['{TRELLIS_PORTAL_ADDRESS}', latest] }
      issued: { get: /credits, value: '$sum([amount, 0])' }
