# Three members of etcd that already run, seen as a chain (docs/guides/attach.md). Each write is a block, so the cluster
# must be new, and nobody else may write to it.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: attached-etcd }
spec:
  chain:
    promises: { emptyBlocks: false }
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
              compare: [{ key: "$base64encode('b/' & $transaction)", target: CREATE, create_revision: 0 }]
              success:
                - request_put:
                    key: $base64encode('b/' & $transaction)
                    value: "$base64encode($string({ 'time': $millis(), 'transactions': [$sha256($transaction)] }))"
            id: $sha256($transaction)
