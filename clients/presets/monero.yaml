# Monero on a regtest chain. The tests run monerod 0.18.0 of Debian 12 (package monero).
apiVersion: trellis.dev/v1alpha1
kind: Preset
metadata: { name: monero }
spec:
  chain:
    blockInterval: 2s
    promises:
      blocks: lottery
      finality: none
      survivesCrash: blocks
      # A node that has fallen behind may wait for its next exchange of heights, which comes once a minute.
      healsWithin: 100s
      # Soon after a start it has given no answer for more than 5 s.
      respondsWithin: 15s
    # Monero has no setting for it.
    calendar: { coinbase-maturity: { lasts: 60 } }
  client:
    exec:
      command: [monerod, --regtest, --fixed-difficulty=1, --data-dir=data, --log-file=/dev/null, --non-interactive,
        # Without this, every start deletes the chain.
        --keep-fakechain,
        '--p2p-bind-ip={host}', '--p2p-bind-port={port.p2p}', '--add-exclusive-node={peer}', --allow-local-ip,
        # A node that has no peer to dial would look for others. Nothing listens at this address.
        '--add-exclusive-node=127.0.0.1:1',
        # Through relays all peers have the same address.
        --max-connections-per-ip=64,
        '--rpc-bind-ip={host}', '--rpc-bind-port={port.api}', --confirm-external-bind, --rpc-ssl=disabled, --disable-rpc-ban,
        --no-zmq, --no-igd, --disable-dns-checkpoints, --check-updates=disabled]
      ports: { p2p: 18080, api: 18081 }
      # This downloads a release to a path of the caller's choice.
      closedMethods: [update]
      api:
        url: http://{host}:{port.api}/json_rpc
        notReady: status = 'BUSY'
        # get_last_block_header would report height 0 until the node is synchronized, and get_info waits for the end of a reorg.
        head: { get: /get_height, height: height - 1, hash: hash }
        blocks:
          rpc: get_block_headers_range
          params: { start_height: $from, end_height: $to }
          each: headers
          parent: prev_hash
          time: timestamp
        compare:
          block:
            rpc: get_block
            params: { height: $height }
            # The depth grows with each new block.
            value: "$ ~> |block_header|{}, 'depth'|"
      produce:
        rpc: generateblocks
        params:
          amount_of_blocks: 1
          # Monero's own tests mine to this address.
          wallet_address: 42ey1afDFnn4886T7196doS9GPMzexD9gXpsZJDwVjeRVdFCSoHnv7KPbBeGpzJBzHRCAs9UxqeoyFQMYbqSWYTfJJQAWDm
        hash: blocks
  # It has no `size`, because a node without peers mines nothing.
  variations:
    weights: true
    lateNode: true
    writes:
      nodes: some
      oneOf: { synced: { client: { args: ['--db-sync-mode=safe:sync'] } } }
    batches:
      nodes: some
      oneOf: { single blocks: { client: { args: [--block-sync-size=1] } } }
