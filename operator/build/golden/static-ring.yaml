apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: static-ring--testnet
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_static-ring
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: static-ring
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: static-ring
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 86f4caf9355832e4d80875aa93184ec2
spec:
  podSelector:
    matchLabels:
      trellis.dev/testnet: static-ring
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              trellis.dev/testnet: static-ring
      ports:
        - protocol: TCP
          port: 17400
        - protocol: TCP
          port: 17401
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: trellis-system
          podSelector:
            matchLabels:
              app.kubernetes.io/name: trellis-operator
      ports:
        - protocol: TCP
          port: 17402
        - protocol: TCP
          port: 17403
        - protocol: TCP
          port: 17409
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: trellis-runner
      ports:
        - protocol: TCP
          port: 17402
        - protocol: TCP
          port: 17403
        - protocol: TCP
          port: 17409
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: trellis-command
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: trellis-runner
      ports:
        - protocol: TCP
          port: 17402
  egress:
    - to:
        - podSelector:
            matchLabels:
              trellis.dev/testnet: static-ring
      ports:
        - protocol: TCP
          port: 17400
        - protocol: TCP
          port: 17401
    - ports:
        - protocol: UDP
          port: 53
        - protocol: TCP
          port: 53
        - protocol: UDP
          port: 5353
        - protocol: TCP
          port: 5353
---
apiVersion: v1
kind: Service
metadata:
  name: static-ring--nodes
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_static-ring
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: static-ring
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: static-ring
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 25866513e66822caff813992fca71bda
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    trellis.dev/testnet: static-ring
  ports:
    - name: p2p
      port: 17400
      protocol: TCP
      targetPort: p2p
    - name: websocket
      port: 17401
      protocol: TCP
      targetPort: websocket
    - name: http
      port: 17402
      protocol: TCP
      targetPort: http
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: static-ring--testnet
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_static-ring
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: static-ring
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: static-ring
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 4e1a5d700184ed50038a118e7707e266
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      trellis.dev/testnet: static-ring
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: static-ring--testnet
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_static-ring
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: static-ring
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: static-ring
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 57d43d1ff7a5bcef9d561596f357ca0f
data:
  testnet.json: '{"testnet":"static-ring","genesis":{"chainId":"static-ring","time":1767225600000,"blockIntervalMs":1000,"checkpointInterval":8,"quorum":{"numerator":2,"denominator":3},"maxBlockBytes":1048576,"validators":[{"publicKey":"c9304c77e9dae44c3e7d9571fb13d90d34e708f3f6eef34b41ad5c11c8028b51","weight":100},{"publicKey":"0c23a984bf3afd49f6368dd9ee269bb8a6890d2ed753b8747e5eff5fbda744c8","weight":100},{"publicKey":"d7f7d97b3244c11e05817963c7efc0ada5f3eb6d29568feca4e4a7c8a81319d9","weight":100},{"publicKey":"55e41ff2e7de2bc2b2cb2a1d475257eb8b69eccf17892923872305e104ed246a","weight":100},{"publicKey":"484642ef6f7187e6c3cd9cd65219d999957c327e78a3bf1cf60e193034db238c","weight":100},{"publicKey":"5c357d7b30878e21d074e9dba8101dc3f24472721e3edaddd150d76ed83077db","weight":100},{"publicKey":"89f329e907ba48fd342bfec00a67d4ca02e7f704ff34fc1c7e278f3000c73e05","weight":100},{"publicKey":"75b02b8765be3d185b839f87647f61f5cff02d36b49749ec9cfef5f8b47b43b8","weight":100}],"accounts":[{"address":"8207cb191669e7b11c7e1a82c723badca08d7dab1e1d0509807ad18af8f9c461","balance":1000000000},{"address":"d12a85d3ef50cf44bd5c398585f8a848aa00b854699c5eabe463c0059531be13","balance":1000000000},{"address":"86065e5678dcf49d2deafe7145e5da66fcd9e07d97a118a0fa755373182a057a","balance":1000000000},{"address":"13b293540225c12caa7452c17963aaac584a9ea7ccfaab7811a256e455e0ff95","balance":1000000000},{"address":"f51ccc8712c984ec35b140eadd3208f29006ca9086157c8b13a13f112f5255e3","balance":1000000000},{"address":"cda753767e1017f61e5e4d89b8a863c940d2f51afaec5908f08ce9d0b837589f","balance":1000000000},{"address":"b7d56eedf8a4af822eaf32cd58816d838f7dd125e4b1758f0af91cc756398341","balance":1000000000},{"address":"5596a585f1c4c1b1a22bb599f6c56a3eb525b31b1a2b9692206bf747e9f5092f","balance":1000000000},{"address":"a0b66b28c5ca420859d8c0b927348716e4e96236a2306ff57ad6bd10407b1a1c","balance":1000000000},{"address":"62d92d7d6c2802888b69f077b19de59588a39ad07ef8b4a35f474b96057b3921","balance":1000000000},{"address":"b109abdee705684b5cbf11f9219ab23dab10e586046040c126f27584b2f5826a","balance":1000000000},{"address":"91b6b710b27574d29dbb2cf09a70bd64093154402544b9a4f097965f9537651e","balance":1000000000},{"address":"82127869655340faaebbd7e82c463f5a2ee8c34da9a7810e6dc5d0fb6c0dc1f1","balance":1000000000},{"address":"dba6c28a014e12e80e15eee39e6a709ff65df201d7c50558a521082ec35b631e","balance":1000000000},{"address":"35fc2928c9a750a16eeb90a3f789048efaaf449c8cb9c60d99bc0e09af948037","balance":1000000000},{"address":"c0438850c72772a66bb37b2ed6866f231937d07866a8742d3da6a1a424557f95","balance":1000000000},{"address":"dd06b8dd039608c6ead3db95a521dc749dd48b31669754cc9438b930800f6a87","balance":1000000000},{"address":"63c5d2f2ec94cef21b93b34b2a2f58d9d5199b1afb33e90ca1b161c628a41e0b","balance":1000000000},{"address":"85d43a5c5b2e73c08a121c8c8827ee4aedcfa37ffeeb61972d9f3200aea11c20","balance":1000000000},{"address":"dddd8d2e9be4eca8837c7c5a9a62804213d4ab632e8ef542b0392e581304e0e2","balance":1000000000},{"address":"d9b863c9d51de5a5264531ab7c80b12acd5d0558363978259f6ae0c74614f761","balance":1000000000},{"address":"877720368a1797cf13ba0e20349e5217c189923e25f3ab5c1fbc4d1c3f6557a8","balance":1000000000},{"address":"af5973689e8275d85a7057ebb2cf7fc0bcfc5a22373cb432b80edee6a0a19732","balance":1000000000},{"address":"8b9d9d6afc05fec9fefad6194846f114ca647cafe1e722a809b1460a66a7f68e","balance":1000000000},{"address":"00a7beb108b333ceabbd99be31f2902422d2fdb8013786ae1417436b4dfd09f5","balance":1000000000},{"address":"9b7b034208584fd21b65d649ce6e7f053c55043707fa0ce75ae0b93c74d1f78a","balance":1000000000},{"address":"ecb987d01c2e572fb064bc93c06d35dad1cdceee00f2688380b1bcb1c33e7ae0","balance":1000000000},{"address":"f9318d632c628e9b7939f59574107fdf12068ab134fbdf77b7585401eedc9e65","balance":1000000000},{"address":"20b1821531a12865103a410fbb22d8873489f818284998d952d142df85c33760","balance":1000000000},{"address":"1db0151409010f38c8e2983757d8a8c9ed19e7b6a9cff636f2702c50bfda4a68","balance":1000000000},{"address":"2adf16e44483d25fa85d5fe945fb6b4f3cb722a9f492b6b5268712629237e5ac","balance":1000000000},{"address":"fb6248026cfed7e464c44b24a26d78e78ad42230b6377e7a8a88aba45dd82bf8","balance":1000000000},{"address":"6ef423babfed47e043a3d730073682b4a2b89ddcea6cc819ce167b9df805b773","balance":1000000000},{"address":"af266935c1b948b081feae56e54bd3c3b437424fdc873f0b28e8be116472953c","balance":1000000000},{"address":"f55ecdc5482f5654df88ce478c3fe79b273888eb462c364d05fd3e70d69d48f1","balance":1000000000},{"address":"36799025d40596375ce3144c58f809255709a70aed3aaf65807391273d6764e3","balance":1000000000},{"address":"191d0753f9db516ade7fd552790c457a3fc24ecd8a67c4657785e9b43f4e8099","balance":1000000000},{"address":"fcaed8632645f2d8a4f65c5231a2b8ae55da36698e5ffc3d457deda1dadd2d70","balance":1000000000},{"address":"10ce5ad8924a79701ded8778c9481e0b60cb1514ec386cd84d62f045a469d995","balance":1000000000},{"address":"519e3c4c9fa01107792899f57d7ea557a8ae28db4aa45d1728584fc473c454f1","balance":1000000000},{"address":"465393707cba6d84cb32c0317eb7f0b682d1382148b1e4c5ddeeefa631d0aa7b","balance":1000000000},{"address":"1efa0e2c52ad4926350d8d8d89f3f0196ef2ff96695c66847b5c6ef5fb06324f","balance":1000000000},{"address":"11d685271adef27a3a56036e98c16b852dc937822b3f7ded015ac1cbb2a8ec7e","balance":1000000000},{"address":"0442a66334693956abb91e373529528290adfbb7d7f83886e8b1e219328d87b3","balance":1000000000},{"address":"253761140f41c345501a2f039b1d4495316d6bd088ce242b92f0f1652aa11906","balance":1000000000},{"address":"f24a12626d358e806fa886bd54921eb121cf5393663cc9c7bb50416556a4d151","balance":1000000000},{"address":"ff2dffe5d09b9d8df0185d5cee2b603dcaf9b0ae65f360d323d16a1cfb11ca82","balance":1000000000},{"address":"4ff8d792e280d6a87052b24d630fa8189fd83542f9e0d86a0202cfce32bc4e2a","balance":1000000000},{"address":"bfe13e8ecb5e37b536fbd3286a49f5c5b0edb982ba37c7c39083fc7b2d0033fd","balance":1000000000},{"address":"c31d4edc829f21720e88bf3bcc19c45504cede2ce15166045c1ce2eee9fffbcc","balance":1000000000},{"address":"b4c7a9276bbe3a19ab6368e7d9de278bce42b9c031f55bffd252a5ea03567c50","balance":1000000000},{"address":"7795db1e21d078fe37aaf6605f92f90cbc66bc851bb87bdae84d2343aa508594","balance":1000000000},{"address":"3a0b64c3b83d9c30d511b51e17c5d966d2705b07ea06f9348d7a1f084f2f0106","balance":1000000000},{"address":"371da5168af1b1d80cda2004fd53ced73fdaa91eb1551b9f60d7cc80e7fd064f","balance":1000000000},{"address":"e9c4ead0b06b41c398951af3b0bab9313ebcdaff2ffff3e38ca70b159682d111","balance":1000000000},{"address":"15d5941b6b2c6eecd3fc22f63da4f666cc6b97d711ce5fa1c1df863a8335dadb","balance":1000000000},{"address":"893933bbf71742b9ad75d841f7618fcbb093e7697d0cd781d102cc1e38c07689","balance":1000000000},{"address":"61aff9acb72c714c68f141ea530bcf249bf46c7666d363e0c04f4b95a4dcd6df","balance":1000000000},{"address":"99d267c97565a8f7e257dbe9eafcc513679235d6d1989cea64e3d64809d6a579","balance":1000000000},{"address":"6b96aeff06a0401d3c14ae7962b7e8144053f6208477d7a1014b3831b3560cf5","balance":1000000000},{"address":"b60fcab51b87229c821fe9a1a69b985b44e162e0646a0b9dbfd72d30f27b7f8c","balance":1000000000},{"address":"861042d84d180895a0e3e85496a6b46efedb145cc99149efd724d79e159bd993","balance":1000000000},{"address":"9bb9c07ee1d288bab7e6a72c03bad1061da42433c134dc2ee144fe57c68203ac","balance":1000000000},{"address":"d3ded05ea26a3d3219edf27b0ea462730586e296239910575de644b2efa07a28","balance":1000000000}]},"roster":[],"links":[]}'
---
apiVersion: v1
kind: Secret
metadata:
  name: static-ring--testnet
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_static-ring
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: static-ring
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: static-ring
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 004a5610aa35d1ee3230074f225dd0b8
type: Opaque
data:
  adminToken: YS10b2tlbi1vZi10aGUtdGVzdA==
  admin.json: eyJhZG1pblRva2VuIjoiYS10b2tlbi1vZi10aGUtdGVzdCJ9
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: static-ring-miner.03b3609cf6
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_static-ring
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: static-ring
    trellis.dev/group: miner
    trellis.dev/role: miner
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: static-ring
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 6132bd8065e8ae99751d2b0a70a01473
data:
  group.json: '{"group":"miner","role":"miner","region":"default","dataDir":"/var/lib/trellis","logLevel":"info","listen":{"host":"0.0.0.0","p2p":17400,"http":17402,"admin":17403},"network":{"stack":"gossipsub","bootstrap":[],"discovery":{"dht":false,"exchange":false},"limits":{"outbound":0,"inbound":125,"perHost":8},"gossipsub":{"d":6,"dLow":5,"dHigh":12,"dLazy":6,"dOut":2,"dScore":4,"heartbeatMs":700,"fanoutTtlMs":60000}}}'
  static-ring-miner-0.json: '{"name":"miner-0","network":{"static":[{"name":"miner-1","peerId":"12D3KooWG4G6e1N4ktPcakR4CbmGQA4gDeRE6PTDicJCKTGvQrZs","addresses":["/dns/static-ring-miner-1.static-ring--nodes.lab.svc/tcp/17400/p2p/12D3KooWG4G6e1N4ktPcakR4CbmGQA4gDeRE6PTDicJCKTGvQrZs"]},{"name":"miner-7","peerId":"12D3KooWQfbWxymR1BHqPcfhGpb8ezoJY1G4pmQEAo5dTbnGfPHT","addresses":["/dns/static-ring-miner-7.static-ring--nodes.lab.svc/tcp/17400/p2p/12D3KooWQfbWxymR1BHqPcfhGpb8ezoJY1G4pmQEAo5dTbnGfPHT"]}]},"announce":"static-ring-miner-0.static-ring--nodes.lab.svc"}'
  static-ring-miner-1.json: '{"name":"miner-1","network":{"static":[{"name":"miner-0","peerId":"12D3KooWLNA9h5t1VbdA9v4SYzZPYiF6Q7KU9xkGfyy3vbZct5Ct","addresses":["/dns/static-ring-miner-0.static-ring--nodes.lab.svc/tcp/17400/p2p/12D3KooWLNA9h5t1VbdA9v4SYzZPYiF6Q7KU9xkGfyy3vbZct5Ct"]},{"name":"miner-2","peerId":"12D3KooWHFsWPCC2srTwxjqPKfbTdWpLxQoY2pyeZLg66KA4MW6j","addresses":["/dns/static-ring-miner-2.static-ring--nodes.lab.svc/tcp/17400/p2p/12D3KooWHFsWPCC2srTwxjqPKfbTdWpLxQoY2pyeZLg66KA4MW6j"]}]},"announce":"static-ring-miner-1.static-ring--nodes.lab.svc"}'
  static-ring-miner-2.json: '{"name":"miner-2","network":{"static":[{"name":"miner-1","peerId":"12D3KooWG4G6e1N4ktPcakR4CbmGQA4gDeRE6PTDicJCKTGvQrZs","addresses":["/dns/static-ring-miner-1.static-ring--nodes.lab.svc/tcp/17400/p2p/12D3KooWG4G6e1N4ktPcakR4CbmGQA4gDeRE6PTDicJCKTGvQrZs"]},{"name":"miner-3","peerId":"12D3KooWN38xKk3TVLqPYWeAv3LyE4SPNe8J1S3CPZjhvaBhd3Q1","addresses":["/dns/static-ring-miner-3.static-ring--nodes.lab.svc/tcp/17400/p2p/12D3KooWN38xKk3TVLqPYWeAv3LyE4SPNe8J1S3CPZjhvaBhd3Q1"]}]},"announce":"static-ring-miner-2.static-ring--nodes.lab.svc"}'
  static-ring-miner-3.json: '{"name":"miner-3","network":{"static":[{"name":"miner-2","peerId":"12D3KooWHFsWPCC2srTwxjqPKfbTdWpLxQoY2pyeZLg66KA4MW6j","addresses":["/dns/static-ring-miner-2.static-ring--nodes.lab.svc/tcp/17400/p2p/12D3KooWHFsWPCC2srTwxjqPKfbTdWpLxQoY2pyeZLg66KA4MW6j"]},{"name":"miner-4","peerId":"12D3KooWG2gywnhUrn8HQbY12S8asCyVdPh9U1zdU2gTi29HYmNS","addresses":["/dns/static-ring-miner-4.static-ring--nodes.lab.svc/tcp/17400/p2p/12D3KooWG2gywnhUrn8HQbY12S8asCyVdPh9U1zdU2gTi29HYmNS"]}]},"announce":"static-ring-miner-3.static-ring--nodes.lab.svc"}'
  static-ring-miner-4.json: '{"name":"miner-4","network":{"static":[{"name":"miner-3","peerId":"12D3KooWN38xKk3TVLqPYWeAv3LyE4SPNe8J1S3CPZjhvaBhd3Q1","addresses":["/dns/static-ring-miner-3.static-ring--nodes.lab.svc/tcp/17400/p2p/12D3KooWN38xKk3TVLqPYWeAv3LyE4SPNe8J1S3CPZjhvaBhd3Q1"]},{"name":"miner-5","peerId":"12D3KooWPTRKcbdm8JnoTET7KQVJpQsL7VnUfTRP6pmpCPmvzvwc","addresses":["/dns/static-ring-miner-5.static-ring--nodes.lab.svc/tcp/17400/p2p/12D3KooWPTRKcbdm8JnoTET7KQVJpQsL7VnUfTRP6pmpCPmvzvwc"]}]},"announce":"static-ring-miner-4.static-ring--nodes.lab.svc"}'
  static-ring-miner-5.json: '{"name":"miner-5","network":{"static":[{"name":"miner-4","peerId":"12D3KooWG2gywnhUrn8HQbY12S8asCyVdPh9U1zdU2gTi29HYmNS","addresses":["/dns/static-ring-miner-4.static-ring--nodes.lab.svc/tcp/17400/p2p/12D3KooWG2gywnhUrn8HQbY12S8asCyVdPh9U1zdU2gTi29HYmNS"]},{"name":"miner-6","peerId":"12D3KooWLABPDhTXa4HnaJSuVKnwFY2ayEgprm4YNhFHrH4g2U8H","addresses":["/dns/static-ring-miner-6.static-ring--nodes.lab.svc/tcp/17400/p2p/12D3KooWLABPDhTXa4HnaJSuVKnwFY2ayEgprm4YNhFHrH4g2U8H"]}]},"announce":"static-ring-miner-5.static-ring--nodes.lab.svc"}'
  static-ring-miner-6.json: '{"name":"miner-6","network":{"static":[{"name":"miner-5","peerId":"12D3KooWPTRKcbdm8JnoTET7KQVJpQsL7VnUfTRP6pmpCPmvzvwc","addresses":["/dns/static-ring-miner-5.static-ring--nodes.lab.svc/tcp/17400/p2p/12D3KooWPTRKcbdm8JnoTET7KQVJpQsL7VnUfTRP6pmpCPmvzvwc"]},{"name":"miner-7","peerId":"12D3KooWQfbWxymR1BHqPcfhGpb8ezoJY1G4pmQEAo5dTbnGfPHT","addresses":["/dns/static-ring-miner-7.static-ring--nodes.lab.svc/tcp/17400/p2p/12D3KooWQfbWxymR1BHqPcfhGpb8ezoJY1G4pmQEAo5dTbnGfPHT"]}]},"announce":"static-ring-miner-6.static-ring--nodes.lab.svc"}'
  static-ring-miner-7.json: '{"name":"miner-7","network":{"static":[{"name":"miner-0","peerId":"12D3KooWLNA9h5t1VbdA9v4SYzZPYiF6Q7KU9xkGfyy3vbZct5Ct","addresses":["/dns/static-ring-miner-0.static-ring--nodes.lab.svc/tcp/17400/p2p/12D3KooWLNA9h5t1VbdA9v4SYzZPYiF6Q7KU9xkGfyy3vbZct5Ct"]},{"name":"miner-6","peerId":"12D3KooWLABPDhTXa4HnaJSuVKnwFY2ayEgprm4YNhFHrH4g2U8H","addresses":["/dns/static-ring-miner-6.static-ring--nodes.lab.svc/tcp/17400/p2p/12D3KooWLABPDhTXa4HnaJSuVKnwFY2ayEgprm4YNhFHrH4g2U8H"]}]},"announce":"static-ring-miner-7.static-ring--nodes.lab.svc"}'
---
apiVersion: v1
kind: Secret
metadata:
  name: static-ring-miner.03b3609cf6
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_static-ring
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: static-ring
    trellis.dev/group: miner
    trellis.dev/role: miner
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: static-ring
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 1c4d7b1c655c8e976d6df1c68e4cfe3b
type: Opaque
data:
  static-ring-miner-0.json: eyJrZXlzIjp7Im5ldHdvcmsiOiIxMzhlZTQzYzAzZjM3Y2FjMzJhNmE3NTNlYzdjNzdhZjQxMTkyNDI2ZWUzOTc5OWZmOTA4NWQyYmFlMTMxZDY1IiwidmFsaWRhdG9yIjoiMzQ5NTFiOGFhYmZkNGMwMDdmODY3NjQ0ZGNkNTkwMWYxOTQ2NGVkMTQwYzgyMjhiYjFmNGU2ZDQ4M2I5MWI3NCJ9fQ==
  static-ring-miner-1.json: eyJrZXlzIjp7Im5ldHdvcmsiOiI1ZWNiZjkzNGRiYzU0ZjU3YjNjZTlkMDJkZjY5Y2IzZWUyODQ3ZDg3N2U2NTFhYTI1NzA4MWJhMjg5NjRmNWJmIiwidmFsaWRhdG9yIjoiNDVjMDFlMWM1NmMyYTQzNWVkM2ZjNzAwMjI4ODA2ODQ0ZTc4YzVhNmNmMTg0Yjg4NTY5ZDFkZGE2ZTg4MjhhYSJ9fQ==
  static-ring-miner-2.json: eyJrZXlzIjp7Im5ldHdvcmsiOiJhYzRhMWQ2NDM0MGQ5YmM2OTA2MTY0MjVjNDc4MjNkMDA0YmY3NWIxM2UyNjJkMTg5YTIwMjc1ZDkxY2FjNmY0IiwidmFsaWRhdG9yIjoiNzZhY2E5ODJhMGNiNTRkMTU2YTUxMWQ4ODU4YWYxY2RiNDhkMzM3OGY3NDA4NDY3Yzk1YTZhMzhhMzU1MzEyYiJ9fQ==
  static-ring-miner-3.json: eyJrZXlzIjp7Im5ldHdvcmsiOiJhYTM1NzhjODVlMmIxZjNiYWM4MmYxNzUwMWNjMTJlZDk2MWQ0YmNkNmM5N2I4MmNlNWY1YTUwMjVhNmFlZjA4IiwidmFsaWRhdG9yIjoiZGJjOTY4ZTQxMDk5ZWIyMjI0ZDdlMmZjMmFkMTRhZDg1NWQzZjY4OTRkY2I4YWM3Y2Y4YmNmYTFlZTY5ODY1NSJ9fQ==
  static-ring-miner-4.json: eyJrZXlzIjp7Im5ldHdvcmsiOiJjN2IxYThiMWM5ZmY0NjYzNzhiZTUwYzRmNDhhZDQ4ODU5MjUzMjQ3NzY0MzY5YzZlNGI0YzcyOGIxMDIxMjA4IiwidmFsaWRhdG9yIjoiZmZhZjEyMmVlMGU1NGFiNzA3YThkYTFjZGMyZmNmMmUyMDUyYTE3ODk3ZWEyMjYwMjIyNmE3NzBjNWI1MjJmMCJ9fQ==
  static-ring-miner-5.json: eyJrZXlzIjp7Im5ldHdvcmsiOiI0NzhiNGU5OTgxMmU3ZDY3NGEyZWY5ZDRmNzJiNDNjNDlhZGJiNTkxODJkMzQ4Y2RhZjRhZjMxNmU2NDI2MGM3IiwidmFsaWRhdG9yIjoiNDkwMWI1Y2UyZGYwMzYzODQ0MzAzMDc3NDMxNmNiZDliZmY5NGNjMDI4M2Q0ZjA5YTU4MWZmZTQ5YjQ3MzI0ZSJ9fQ==
  static-ring-miner-6.json: eyJrZXlzIjp7Im5ldHdvcmsiOiJhYzY0MDg5MTVkOTMxZTNkZWMzYjZiMzgyYjcwYjNlZGRlMDJlNmIxY2FiMjU1YzAyZjUxMWY0YzExNDM3NDE3IiwidmFsaWRhdG9yIjoiMjQwOTY5Zjk2NzQyYzQzNjQ3YWI4ZTI5ZWFjZjY2NmYxNjg2NDE4NjE2ZTA0MTM4Y2YzYWM5YThhMmNlYjlmNSJ9fQ==
  static-ring-miner-7.json: eyJrZXlzIjp7Im5ldHdvcmsiOiI1MmE5ZTYzZGNkMjA4MzNmOWUxZmQ2ZTJhMDY5M2UxOGU4YzkzNGViYTAwNmEwMTlhNDViNWU5M2NjYmQ1ZjU4IiwidmFsaWRhdG9yIjoiNTRiZTZhMzA1YTAxNmIyZjQ3NDBhYjhhNGU5YWMyODcwNmJlODQ1NmMyOTRiZWJmN2Q0NDQ3ZjVlMzI2YThkMyJ9fQ==
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: static-ring-miner
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_static-ring
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: static-ring
    trellis.dev/group: miner
    trellis.dev/role: miner
  annotations:
    trellis.dev/template: 9cb0063aee1bb0f664fb749e1844759e
    trellis.dev/intent: 09963c2d70dad6e7819ef345cdc218ca
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: static-ring
      uid: u-1
      controller: true
spec:
  replicas: 8
  serviceName: static-ring--nodes
  podManagementPolicy: Parallel
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      trellis.dev/testnet: static-ring
      trellis.dev/group: miner
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      partition: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: trellis-node
        app.kubernetes.io/instance: testnet_static-ring
        app.kubernetes.io/managed-by: trellis-operator
        app.kubernetes.io/part-of: trellis
        trellis.dev/testnet: static-ring
        trellis.dev/group: miner
        trellis.dev/role: miner
      annotations:
        trellis.dev/revision: 03b3609cf62770187d411157abb7d658
    spec:
      shareProcessNamespace: true
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 15
      securityContext:
        runAsNonRoot: true
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              trellis.dev/testnet: static-ring
      containers:
        - name: node
          image: trellis/node:0.1.0
          imagePullPolicy: IfNotPresent
          args:
            - --config
            - /etc/trellis/testnet/testnet.json
            - --config
            - /etc/trellis/group.json
            - --config
            - /etc/trellis/node.json
            - --config
            - /etc/trellis/keys.json
            - --config
            - /etc/trellis/admin.json
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.name
            - name: TRELLIS_SUPERVISOR
              value: '{"port":17409,"stopTimeoutMs":0}'
          ports:
            - name: p2p
              containerPort: 17400
              protocol: TCP
            - name: websocket
              containerPort: 17401
              protocol: TCP
            - name: http
              containerPort: 17402
              protocol: TCP
            - name: admin
              containerPort: 17403
              protocol: TCP
          volumeMounts:
            - name: testnet
              mountPath: /etc/trellis/testnet
              readOnly: true
            - name: group
              mountPath: /etc/trellis/group.json
              readOnly: true
              subPathExpr: group.json
            - name: group
              mountPath: /etc/trellis/node.json
              readOnly: true
              subPathExpr: $(POD_NAME).json
            - name: keys
              mountPath: /etc/trellis/keys.json
              readOnly: true
              subPathExpr: $(POD_NAME).json
            - name: admin
              mountPath: /etc/trellis/admin.json
              readOnly: true
              subPathExpr: admin.json
            - name: data
              mountPath: /var/lib/trellis
          resources:
            requests:
              cpu: 50m
              memory: 192Mi
            limits:
              memory: 512Mi
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          startupProbe:
            httpGet:
              path: /healthz
              port: http
            periodSeconds: 1
            failureThreshold: 1000000
          livenessProbe:
            httpGet:
              path: /healthz
              port: 17409
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
      volumes:
        - name: testnet
          configMap:
            name: static-ring--testnet
        - name: group
          configMap:
            name: static-ring-miner.03b3609cf6
        - name: keys
          secret:
            secretName: static-ring-miner.03b3609cf6
        - name: admin
          secret:
            secretName: static-ring--testnet
        - name: data
          emptyDir: {}
