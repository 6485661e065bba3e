# Hermes 1.13.2, between the first node in `uses` and the first one of another testnet. Put `hermes` on your PATH, and write
# `from: ./hermes` in ../testnets.yaml. For other fees or coin types, change `gas_price` or the 118.
apiVersion: trellis.dev/v1alpha1
kind: Preset
metadata: { name: hermes }
spec:
  service:
    prepare:
      - [hermes, --config, config.toml, keys, add, --overwrite, --chain, '{TRELLIS_CHAIN_ID}', --mnemonic-file, mnemonic,
         --hd-path, "m/44'/118'/0'/0/{TRELLIS_RELAYER_ACCOUNT}"]
      - [hermes, --config, config.toml, keys, add, --overwrite, --chain, '{TRELLIS_OTHER_CHAIN_ID}', --mnemonic-file, other-mnemonic,
         --hd-path, "m/44'/118'/0'/0/{TRELLIS_RELAYER_ACCOUNT}"]
      - [hermes, --config, config.toml, create, channel, --new-client-connection, --yes,
         --a-chain, '{TRELLIS_CHAIN_ID}', --a-port, transfer, --b-chain, '{TRELLIS_OTHER_CHAIN_ID}', --b-port, transfer]
    command: [hermes, --config, config.toml, start]
    settingsFiles: [config.toml]
    files:
      # This file makes `trellis save` include the service, so that a restored relayer does not open a second channel.
      outputs.json: '{}'
      mnemonic: '{TRELLIS_ACCOUNT_0_MNEMONIC}'
      other-mnemonic: '{TRELLIS_OTHER_ACCOUNT_0_MNEMONIC}'
      config.toml: |
        [mode]
        clients = { enabled = true, refresh = true }
        connections = { enabled = false }
        channels = { enabled = false }
        # By default Hermes looks for packets that it has missed every 100 blocks, which is longer than a bridge's `within`.
        packets = { enabled = true, clear_interval = 20 }

        [[chains]]
        id = '{TRELLIS_CHAIN_ID}'
        rpc_addr = '{TRELLIS_RPC_URL}'
        grpc_addr = '{TRELLIS_GRPC_URL}'
        event_source = { mode = 'pull', interval = '500ms' }
        account_prefix = '{TRELLIS_CHAIN_PREFIX}'
        key_name = 'relayer'
        key_store_folder = '{home}/keys'
        store_prefix = 'ibc'
        gas_price = { price = 0.025, denom = '{TRELLIS_CHAIN_DENOM}' }
        gas_multiplier = 1.5
        max_gas = 10000000
        compat_mode = '0.38'

        [[chains]]
        id = '{TRELLIS_OTHER_CHAIN_ID}'
        rpc_addr = '{TRELLIS_OTHER_RPC_URL}'
        grpc_addr = '{TRELLIS_OTHER_GRPC_URL}'
        event_source = { mode = 'pull', interval = '500ms' }
        account_prefix = '{TRELLIS_OTHER_CHAIN_PREFIX}'
        key_name = 'relayer'
        key_store_folder = '{home}/keys'
        store_prefix = 'ibc'
        gas_price = { price = 0.025, denom = '{TRELLIS_OTHER_CHAIN_DENOM}' }
        gas_multiplier = 1.5
        max_gas = 10000000
        compat_mode = '0.38'
