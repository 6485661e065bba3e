# Three members of etcd that already run, seen as a chain (docs/guides/attach.md). Each write is a block, so the cluster
# must be new, and nobody else may write to it.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: attached-etcd }
spec:
  chain:
    promises: { emptyBlocks: false, freshReads: true }
  load: { rate: 5 }
  groups:
    - name: members
      role: validator
      nodes:
        - { name: node0, url: 'http://127.0.0.1:12379' }
        - { name: node1, url: 'http://127.0.0.1:22379' }
        - { name: node2, url: 'http://127.0.0.1:32379' }
      client:
        preset: etcd
        exec:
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
