# Four miners and a full node of Litecoin Core (Debian: litecoind), which has the options and the API of bitcoind.
#   trellis up examples/clients/bitcoind.yaml
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: bitcoind
spec:
  groups:
    - name: miner
      role: miner
      count: 4
      # Once its extension blocks are active, Litecoin builds no block without a transaction for them. -2 means never.
      client: &litecoin { preset: bitcoind, command: litecoind, args: ['-vbparams=mweb:-2:0'] }
    - { name: full, role: full, client: *litecoin }
