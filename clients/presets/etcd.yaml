# etcd (Raft), seen as a chain: each write to a new key below b/ is a block, and its revision less one is the height.
# The tests run etcd 3.4.23 of Debian 12 (package etcd-server).
apiVersion: trellis.dev/v1alpha1
kind: Preset
metadata: { name: etcd }
spec:
  chain:
    blockInterval: 500ms
    finality: { quorum: 1/2 }
    promises:
      blocks: leader
      finality: instant
      survivesCrash: finalized
      # It acknowledges a write only when that is committed.
      freshReads: true
      losesTransactionsOn: []
  client:
    exec:
      command: [etcd, '--name={name}', --data-dir=data, '--initial-cluster-token={chain}', '--initial-cluster={members}',
        '--listen-peer-urls=http://{host}:{port.p2p}', '--initial-advertise-peer-urls=http://{host}:{port.p2p}',
        '--listen-client-urls=http://{host}:{port.api}', '--advertise-client-urls=http://{host}:{port.api}']
      member: '{name}=http://{host}:{port}'
      ports: { p2p: 2380, api: 2379 }
      # A member that has lost the log of Raft has forgotten its votes, and cannot return under its name.
      keep: [data/member/wal]
      # A member answers only once it has a quorum, and by then the leader has sent it what it had lost.
      stored: ['{node}', stored.mjs, data/member]
      # Yi8= and YjA= are b/ and b0 in base64. A serializable read tells what this member has, without asking the leader.
      api:
        head:
          post: /v3/kv/range
          body: { key: Yi8=, range_end: YjA=, serializable: true, limit: 1, keys_only: true }
          height: $number(header.revision) - 1
          finalized: $number(header.revision) - 1
          # A learner answers this only at its port for peers.
          validators: "$merge([$get('http://{host}:{port.p2p}/members')[$not($exists(isLearner))].{ name: 1 }])"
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
      # The write and its block have one revision.
      submit:
        post: /v3/kv/txn
        body:
          success:
            - request_put: { key: $base64encode($key), value: $base64encode($value) }
            - request_put:
                key: $base64encode('b/' & $value)
                value: "$base64encode($string({ 'time': $millis(), 'transactions': [{ 'id': $value, 'key': $key, 'value': $value }] }))"
        id: $value
        height: $number(header.revision) - 1
      lookup:
        post: /v3/kv/range
        body: { key: "$base64encode('b/' & $id)", serializable: true }
        absent: $exists(header) and $not($exists(kvs))
        height: $number(kvs.mod_revision) - 1
      read:
        post: /v3/kv/range
        body: { key: $base64encode($key) }
        value: $base64decode(kvs.value) ?? null
      # A member that leaves becomes a learner, which follows the log without a vote. It joins by its promotion.
      validators:
        rejoinArgs: [--initial-cluster-state=existing]
        leave:
          post: /v3/cluster/member/add
          body:
            isLearner: true
            peerURLs: >-
              $append([], (
                $url := $substringAfter($split('{members}', ',')[$substringBefore($, '=') = $target], '=');
                $post('/v3/cluster/member/list', {}).members[$url in peerURLs].$post('/v3/cluster/member/remove', { 'ID': ID });
                [$url]
              ))
        join:
          post: /v3/cluster/member/promote
          body: { ID: "$post('/v3/cluster/member/list', {}).members[name = $target].ID" }
    files:
      stored.mjs: |
        // Counts the keys below b/ in a member's store (bbolt) and in its log. Entries above the commit index count too,
        // because Raft need not sync that index.
        import { globSync, readFileSync } from 'node:fs'
        process.chdir(process.argv[2])
        const read = pattern => globSync(pattern).sort().map(path => readFileSync(path))
        // Returns the fields of a protobuf message by number.
        function decode(bytes = []) {
          const fields = []
          let at = 0
          const varint = () => (bytes[at] > 127 ? bytes[at++] - 128 + 128 * varint() : bytes[at++])
          while (at < bytes.length) {
            const [tag, value] = [varint(), varint()]
            fields[tag >> 3] = tag % 8 === 2 ? bytes.subarray(at, (at += value)) : value
          }
          return fields
        }
        const pageAt = (db, id) => db.subarray(id * db.readUInt32LE(24))
        // Yields the keys and values below a page of the store.
        function* walk(db, page) {
          for (let index = 1; index <= page.readUInt16LE(10); index++) {
            const word = number => page.readUInt32LE(16 * index + 4 * number)
            const [isBranch, pair] = [page[8] === 1, page.subarray(16 * index + word(1))]
            if (isBranch) yield* walk(db, pageAt(db, word(2)))
            else yield [String(pair.subarray(0, word(2))), pair.subarray(word(2), word(2) + word(3))]
          }
        }
        const keys = new Set()
        for (const db of read('snap/*db').filter(db => db.length > 0)) {
          const [newest] = [db, pageAt(db, 1)].sort((a, b) => b.readUInt32LE(64) - a.readUInt32LE(64))
          const bucket = new Map(walk(db, pageAt(db, newest.readUInt32LE(32)))).get('key')
          if (!bucket) continue
          // A small bucket has its page inline.
          const root = bucket.readUInt32LE(0) ? pageAt(db, bucket.readUInt32LE(0)) : bucket.subarray(16)
          for (const [, value] of walk(db, root)) keys.add(String(decode(value)[1]))
        }
        const ENTRY = 2
        const log = []
        for (const wal of read('wal/*.wal'))
          for (let at = 0, size; at + 8 < wal.length && (size = wal.readUInt32LE(at)); at += 8 + size + (-size & 7)) {
            const { 1: type, 3: entry } = decode(wal.subarray(at + 8, at + 8 + size))
            const { 1: changesMembers, 3: index, 4: request } = type === ENTRY ? decode(entry) : []
            if (!index) continue
            const { 4: put, 6: txn } = changesMembers ? [] : decode(request)
            // An entry replaces those of an earlier leader from its index on.
            log.length = index
            log.push(String(decode(put ?? decode(decode(txn)[2])[2])[1]))
          }
        console.log(new Set([...keys, ...log].filter(key => key?.startsWith('b/'))).size)
  # Members have equal votes, and a new one would have to be added to the cluster first.
  # Each write is a block, and under a load the blocks of a long run came faster than they could be read.
  variations:
    size: true
    snapshots:
      oneOf:
        short:
          # Each member counts from its own last snapshot, so there is no fixed boundary.
          chain: { calendar: { snapshot: { lasts: 20 } } }
          # The log then refers to snapshots, so a wipe must keep them too.
          client: { args: ['--snapshot-count={calendar.snapshot}'], exec: { keep: [data/member/snap] } }
    compaction:
      oneOf:
        short:
          chain: { calendar: { compaction: { lasts: 3s } } }
          client: { args: [--auto-compaction-mode=periodic, '--auto-compaction-retention={calendar.compaction}s'] }
    commits:
      nodes: some
      oneOf:
        each write: { client: { args: [--backend-batch-limit=1] } }
        each second: { client: { args: [--backend-batch-interval=1s] } }
