# etcd (Raft), seen as a chain: each write to a new key below b/ is a block, and its revision less one is the height.
# The tests run etcd 3.4.23 of Debian 12 (package etcd-server).
apiVersion: trellis.dev/v1alpha1
kind: Preset
metadata: { name: etcd }
spec:
  chain:
    blockInterval: 500ms
    finality: { quorum: 1/2 }
    promises: { blocks: leader, finality: instant, survivesCrash: finalized }
  client:
    exec:
      command: [etcd, '--name={name}', --data-dir=data, '--initial-cluster-token={chain}', '--initial-cluster={members}',
        '--listen-peer-urls=http://{host}:{port.p2p}', '--initial-advertise-peer-urls=http://{host}:{port.p2p}',
        '--listen-client-urls=http://{host}:{port.api}', '--advertise-client-urls=http://{host}:{port.api}']
      member: '{name}=http://{host}:{port}'
      ports: { p2p: 2380, api: 2379 }
      # A member that has lost the log of Raft has forgotten its votes, and cannot return under its name.
      keep: [data/member/wal]
      # Yi8= and YjA= are b/ and b0 in base64. A serializable read tells what this member has, without asking the leader.
      api:
        head:
          post: /v3/kv/range
          body: { key: Yi8=, range_end: YjA=, serializable: true, limit: 1, keys_only: true }
          height: $number(header.revision) - 1
          finalized: $number(header.revision) - 1
        blocks:
          post: /v3/kv/range
          body: { key: Yi8=, range_end: YjA=, serializable: true, min_mod_revision: $from, max_mod_revision: $to + 1 }
          each: "kvs.$merge([$json($base64decode(value)), { 'height': $number(mod_revision) - 1, 'hash': $sha256(key & value) }])"
          parent: $previous.hash ?? $sha256('genesis')
          producer: producer ?? null
          transactions: transactions
      produce:
        when: $post('/v3/maintenance/status', {}).(leader = header.member_id)
        post: /v3/kv/put
        body:
          key: $base64encode('b/' & $mark)
          value: "$base64encode($string({ 'time': $millis(), 'producer': '{name}' }))"
      # Trellis sends a transaction again when it gets no answer. A second write to its key would take the first block away.
      submit:
        post: /v3/kv/txn
        body:
          compare: [{ key: "$base64encode('b/' & $transaction)", target: CREATE, create_revision: 0 }]
          success:
            - request_put:
                key: $base64encode('b/' & $transaction)
                value: "$base64encode($string({ 'time': $millis(), 'transactions': [$sha256($transaction)] }))"
        id: $sha256($transaction)
  # Members have equal votes, and a new one would have to be added to the cluster first. A load would make blocks faster than `blockInterval`.
  variations:
    size: true
    snapshots:
      # The log then refers to snapshots, so a wipe must keep them too.
      oneOf: { frequent: { client: { args: [--snapshot-count=20], exec: { keep: [data/member/snap] } } } }
    compaction:
      oneOf: { frequent: { client: { args: [--auto-compaction-mode=periodic, --auto-compaction-retention=3s] } } }
    commits:
      nodes: some
      oneOf:
        each write: { client: { args: [--backend-batch-limit=1] } }
        each second: { client: { args: [--backend-batch-interval=1s] } }
