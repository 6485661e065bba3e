apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: quickstart--testnet
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_quickstart
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: quickstart
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: quickstart
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 93c59ce3c74da54356b341b8d928038e
spec:
  podSelector:
    matchLabels:
      trellis.dev/testnet: quickstart
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              trellis.dev/testnet: quickstart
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
              trellis.dev/testnet: quickstart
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
  name: quickstart--nodes
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_quickstart
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: quickstart
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: quickstart
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 2f07feae14889bf7a2fcd934392c8098
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    trellis.dev/testnet: quickstart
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
apiVersion: v1
kind: Service
metadata:
  name: quickstart--bootstrap
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_quickstart
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: quickstart
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: quickstart
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: ae3a5b0ef84514118cd714468569565c
spec:
  type: ClusterIP
  selector:
    trellis.dev/testnet: quickstart
    trellis.dev/role: bootstrap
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
  name: quickstart--testnet
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_quickstart
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: quickstart
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: quickstart
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 758332b0bd15b0bd4ceb4439c6f7039a
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      trellis.dev/testnet: quickstart
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: quickstart--testnet
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_quickstart
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: quickstart
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: quickstart
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: d27d332dfd964547b22a04c3f7a66216
data:
  testnet.json: '{"testnet":"quickstart","genesis":{"chainId":"quickstart","time":1767225600000,"blockIntervalMs":1000,"checkpointInterval":4,"quorum":{"numerator":2,"denominator":3},"maxBlockBytes":1048576,"validators":[{"publicKey":"7dbd7a84945f56a6ada0dcac55d3b0f626db2712fdce5e47c34c810cc173a87c","weight":100},{"publicKey":"3d3134e98b7c1519bcfc3d360f6f4a99bdc51989bc9d3b303439f8b3af55cce2","weight":100},{"publicKey":"30bd5236dc7393f53be5097d2de302bc827745b6d6ecfe85392cf8e2873a311f","weight":100},{"publicKey":"14bea00c2bfdebe611e10687d1ce27ac1e3db17e30befb4b7726723f49c31f67","weight":100},{"publicKey":"d7061366d9537c6770e59d0ef2a3f2c25f22737877ae005987ad3e761c7e6a04","weight":100},{"publicKey":"2459bea9a74f06e6e8546ce11535a5e3542bad0c4c99e6cdc0ce0d1550c5ff96","weight":100}],"accounts":[{"address":"ac105da74df8661c82ffcb965dceff4114af4e3d06eac9275e68e853008da181","balance":1000000000},{"address":"0c56470e478751203004e8cd4cbd43a275d952071794b60584e1e0c76d65a2ce","balance":1000000000},{"address":"617ab994c9d059b406c3d26aedb56f561d19f2cc83e5f1568aabc8dac3d83ff0","balance":1000000000},{"address":"d5c5be5344ae87d7b959c2175059b5a43372c24ac6d932b876ec77dd178da2ba","balance":1000000000},{"address":"fd5dacaa24e66e23753f0366a3e715374e27e5d3dccbdcf097a284f496f639de","balance":1000000000},{"address":"e4780cd559e8e67612aee783560fd475d201449fa6b37cd9dc47dae90ebc7853","balance":1000000000},{"address":"4821b9dabb3de23fd65b8dd05b5ff979ae46e287dd7a08e55c1885a00be1372f","balance":1000000000},{"address":"5e09eb39172597a5f1bd06884f6930267e2ad77f52415d1092fb0f8eb9242f5f","balance":1000000000},{"address":"83eb43bca848e4ace57c13c29524e62912be8a3c6f8f485ffe3906097a04962d","balance":1000000000},{"address":"e777a82bef3bc7f04edf827c4603fbf2f9342a2cb9f57a15bb11443fcf0b0f6a","balance":1000000000},{"address":"1b25cc8b7c7a23777c52ba31035f70974fb80c519b912db73763bde5ad26ccba","balance":1000000000},{"address":"9c0cf62337ebff6e08f5c65302ff23946246f12737b7beb6e6ccdb6817045966","balance":1000000000},{"address":"affc490c7a69fadac603e0992535b37a741fa14d4b32d6df9c26c5876fc49784","balance":1000000000},{"address":"2fb09d41c2a59830daf7ce0bbec8c6405776c56f1c9886bb6a1b0e7fd08bed88","balance":1000000000},{"address":"a9739fd81b28a5b018336d8a3b8d10dfec6b434bfa87388b91cfb36ffa2bd67f","balance":1000000000},{"address":"8c2f0b079cc118764d4824ab6ad79a6e08dbcb46ac91cac2b2e3db1e7708ded0","balance":1000000000},{"address":"9bffbd759b8dc5bbeba40e557b7d0639a761c8ad1a199a822d2d2cd573ea4ad9","balance":1000000000},{"address":"8fb76fc7ee16545852156fae80b8a7284f82ecfa74f3f5416022d71662275bde","balance":1000000000},{"address":"fac0e2a7db1e2bd18c1c319d6ba332cd37584a9c7433d8230fe41568e67c550c","balance":1000000000},{"address":"4e96db04fc73ab6299e0ff47562e68436ba5faf8ba021fbe6996042d1d6947b5","balance":1000000000},{"address":"4651ec003031ce4354b09e1c8f5297aa9cb4189a0409ac0babe13164b369c331","balance":1000000000},{"address":"0adaa7d824906abc961545946e51569c7ae1ad75ccb9b1779d43e79197cadf43","balance":1000000000},{"address":"9d0530c92379e5aa07891ab867ebd93a20ad485ab59dd2e253cbc3dd91aa05aa","balance":1000000000},{"address":"7ae7085b8857e2d7aa8c460f578e5d3118eb56eae399bc59d15ca07050303230","balance":1000000000},{"address":"b4becd28f2eb514f83fdc61b51a4bcb49c688ad77a717d964d85690a2b5ca42e","balance":1000000000},{"address":"867f18c8357b3cfdf15e6f34ab4afdca3ec041a8a602c48e5cb11f9fd94901a0","balance":1000000000},{"address":"87a5d8e16b90386a782d0fd96807e0e5141ba4213cc417e717681d288ca7b23a","balance":1000000000},{"address":"e0609e21d59313e0be88b5e2619588a796334a791735c4b200bb4b5a46bf096a","balance":1000000000},{"address":"e67923d267d57a4757a065cb717e710e12dd4b7f85f382059ac2db95ea3c4b6d","balance":1000000000},{"address":"28f49c22874728bc7deef5f5460cb0f3adce53f1cc1ccc4f2d39b573fe56d3a5","balance":1000000000},{"address":"f1ed48ce8433e8140a4789e5ee41dec824d67d677245bbfa645cfcde31277c02","balance":1000000000},{"address":"55529d3de5ef7a5c8c6ec283a9a8041014935fc85b28384dfc3e7f30b91b61dd","balance":1000000000},{"address":"533a36ccd5c0a8eddeb6dc14646290264cd2aed8c14db9206557aa8105b1bdbf","balance":1000000000},{"address":"ba4816717e0938755c7ec8a2ba75f7e2adfd2c8e52284f2651bc412d493601da","balance":1000000000},{"address":"aae7e5cb98eca255758ed5f28a1472b46e3c967eedeb18426d576fddb3f59128","balance":1000000000},{"address":"17b5ce9c7d91895ae8e6ff54b2fb6f099bbd89f4f0253f567a9a05fb8c615736","balance":1000000000},{"address":"cfe1519fa52bfdd82f4d25ef7932e388d30ee44b1660d4caed0fbf441f03ba71","balance":1000000000},{"address":"90f87141e10223247a08bf9d03459c681a163ed0c42eb73b52288ec6dcc0518b","balance":1000000000},{"address":"2468de89857777b613efbc63abf5f84d5eabf2d57b8fe60cc53e2dd1c24b8b86","balance":1000000000},{"address":"bb09345b6fea35bd6cee536ddcae7b247d9d980191aeea9736dd15820aadca96","balance":1000000000},{"address":"cbc1271d1c14caf8fac886bb32e1ba0c8f87621d762cbf4d2d23b030b83890e5","balance":1000000000},{"address":"2d0d532f6f8051eb6fee104ba5e709628b13ea1e7daa84ab096176964cb44f11","balance":1000000000},{"address":"63f6771e8c4493ba79a7b25f9e782ca5569bb31fd5c65d60f76f01a8e690d018","balance":1000000000},{"address":"7ec7d1f65f5057ee4e1e9489ff56df457dbfa8a6928e8bcbd11ef1e196ecb6f9","balance":1000000000},{"address":"1ff9e0309e2e009efebde0a5f2c8b3c8b17b4577df4a3b1d1b13dca5e752f8cf","balance":1000000000},{"address":"a8133a385c6b681c9e941517040f7d51ce6a0212df161c09b7d9fb3b9b73e083","balance":1000000000},{"address":"42fa0bc1161f68da07e6e28bd06f36024c794ef7f198cbbae0184fd727527962","balance":1000000000},{"address":"4bda9432081547d313e8e5d3e187031667134d96e5f93735eea854f5293b7541","balance":1000000000},{"address":"c170302dbdf2054b96d46f8125c2d7f76c659c8071748af346f6a2ab902bc691","balance":1000000000},{"address":"a22b2de94b42aad4fce8f1511f68b085ca0febddb1855125858a7e0034015ba2","balance":1000000000},{"address":"d060220d68cd752921291314da50e529b22ac7173e1afbc6fa4f488e52dc163f","balance":1000000000},{"address":"f894e9b1ca5a5c543810a966fdc289e7a475e5f1cbb3dcdb906af61ca35ec1e0","balance":1000000000},{"address":"0fd3fa9393f27dc85a648d5f6d84296771f1a1331131c33b45ec5898e218c2af","balance":1000000000},{"address":"3d3b80d9cb8abc671ea9953fc01c0b08143fd73947b404755927e356a101b0b6","balance":1000000000},{"address":"f507dcf3b7cad4993fbebcd43595a4d253e57e9d1a2c5051e1587bdddff26fae","balance":1000000000},{"address":"c77c13cf83b021ca5ca7dbb34bf357c68b431b000543c227b8035c26a7f44a76","balance":1000000000},{"address":"258e6a97fde63f940e28f73bb6540b83c98e479db31605e42c9024c81840fea7","balance":1000000000},{"address":"472f89616c5c99d0f3160b5a43c14cb293879c8e25317ae6c3042182b66e97ed","balance":1000000000},{"address":"8caf6e5339e0a99f1883343f09afd6fb0547616d1194f9b3bf923398a8db8e56","balance":1000000000},{"address":"93ae5d524c7b0b30a3e29b5ba88eda59be8b31d6f9d3a2a9ed3f8b14fdbe0c91","balance":1000000000},{"address":"9cdf2a9e3f4533ffe53b87747b553919126ec9af6552a971622eeff4948c8a80","balance":1000000000},{"address":"a3ebfa49573e06f21f5eb2e6c905c052924bc31e99429020a19dad5c8ba4376e","balance":1000000000},{"address":"6f2eef7160fb62d897291442c793ca7786631b02cf397c8d46b26e91246464fd","balance":1000000000},{"address":"42cc123952051a97c139b9bcf4344cd17d653f583db41c5f3dabb2d3be703d18","balance":1000000000},{"address":"e0195d96c98c155f2055ea08e0d7c4a7114cd2472f711ddde22de432bc9abed9","balance":1000000000},{"address":"45cadc412d22e1d8696cc27c5bf953fd0e2bc2e894bb0b2527e5bb8617c58d15","balance":1000000000},{"address":"e9852fa9a28cbcc202ad4aedc700a8fb4655625258c99fe26124e446b32b4d74","balance":1000000000},{"address":"607999c211ab2baf6830a302b1009df209f728cab865ec7ccbd312c139d0e637","balance":1000000000},{"address":"bd64254b02f4492f1202fa2d1aed2c5f2303124c5ed55e461d84b7dba325cf0a","balance":1000000000},{"address":"6fdf012f5f0d3191c4503945681ebf4777a081292d1b0cc2023641a6dd288a5d","balance":1000000000},{"address":"292e4841139e3e1bc93f73581b66c3f5ec5e2d9ff70e35fc8fde6e54df3eacc8","balance":1000000000},{"address":"4ae39e136bc71c8c30ad17b660e4424e13ef878412816643fb8dc97d3d7217cf","balance":1000000000},{"address":"c970c8a72b86671d8bc7f34f7e3d7c63632457317887f3d7852c24f10ea7266b","balance":1000000000},{"address":"0566ba3a349280f6ed2635a91e6ddc735930667ea5082ee55c9284908058ae84","balance":1000000000},{"address":"39ae713f6eaf67ee0b9383fe6b69c7f2ef44e9077ac292ecd4e57fbae46cde9c","balance":1000000000},{"address":"47c96b59da030dcf8874265d27ac740ca5983ffe894f22a78581a4b637cf4e30","balance":1000000000},{"address":"9de279f36d76d780fde1512b86ce50151e614eb7a2a27684a2a689cfb4a268f3","balance":1000000000},{"address":"320fb903971e01c48e119b400e660e59870e8cf00055e25248b46f6159c1e5ed","balance":1000000000},{"address":"5d9e337107c3b0b911fd4f2830470909213de43d0f0fc9f4b338400ed39f02d9","balance":1000000000},{"address":"5b673c6d78035822ccb446eeaa06a4c8a048d7122235f30af120b49d64487ad5","balance":1000000000},{"address":"44ebe9db6b2ae048ab34bee246b5a7abab66b2e6d0a906b228ae79a6c487f248","balance":1000000000},{"address":"6dd563aa4b40f0cb04e53134e8884229fd979856e71e4747097183b29074eb57","balance":1000000000},{"address":"51a7ec51eaed607893bc9d47e2281a214f9a044e7dbf6b3e0c140d5b56812679","balance":1000000000},{"address":"6d8f7e3af9f62929c16858c983717616bc141c2c418bce925c123c3cd59d3f29","balance":1000000000},{"address":"f86a705bdbaa5ad6a58e023986a3b1a5d2413132ae563296983817c4985ca403","balance":1000000000},{"address":"2d2eaeb340cdd9140aaa662d14b24076d5c23afef77d6da2809ee15c4c536d9a","balance":1000000000},{"address":"b2c0f61183c9b9536b84c2e95ee4c8ed29ea3871b4b1a4dc8b3350f0ec3f42b5","balance":1000000000},{"address":"a60d33ff69215aad16972c90f4541e6fecad67fc89faa65b22e9bc3f0074bf2d","balance":1000000000},{"address":"5e90a409fb62e9ff9cf47516f4485a7d8d5eb83bc0c97a4e7c7f7133e9055907","balance":1000000000},{"address":"e8185bc967afdbac06feafd195181ec33a32c8a8fd48d209662803cf0b001ac3","balance":1000000000},{"address":"ac337607ec985901e2fe2cd123d436bb94996c4072b33f022b726fffbee8515d","balance":1000000000},{"address":"30fad14ba0c7d30ea4aa43880c67ef8f2b0350ede92fba7649ca424c5e00bb47","balance":1000000000},{"address":"a29cbb87840e4c83e924175fd87910222c00c1f6a62db6d7341f39c8031677ce","balance":1000000000},{"address":"fa9ad864bcbb5c4511fcc46eec04b0afc527d43a354a198390d054aa5fe8a7cb","balance":1000000000},{"address":"a44a407fb69c973df38ad671771c270a75375ba2b80187ad18297d1f2ad2f92c","balance":1000000000},{"address":"6e34a1707a1b81bd4596f77bf8920441f366de6e2fd61396d7f98a81c22abcfd","balance":1000000000}]},"roster":[{"name":"boot-0","peerId":"12D3KooWSw6cRbC9GMPgnpzfFPZqZGnBdq1CXUYvoCrvAXNwNzEA","region":"east"},{"name":"miner-0","peerId":"12D3KooWFJzuys9fyWPmkjs2or5wgVQXrvpw4pbQFEsNDG6H4E5T","region":"east"},{"name":"miner-1","peerId":"12D3KooWStsbCfsBH7Jnw8ktAzyhVkEYNm4bu13o2CQMjFyzHyff","region":"west"},{"name":"miner-2","peerId":"12D3KooWBBiaFjhuEHUXoGLSY5F6DiXB3BJ9QcBLxAcgauErREyL","region":"east"},{"name":"miner-3","peerId":"12D3KooWPkxy5ZxnHYay7jUw3PFWyRm2hmBEExanq7bfWVYJ1oZw","region":"west"},{"name":"miner-4","peerId":"12D3KooWARcxdb9cYBxXjrbgKhJmKutgTHfZXsowyKroiFbjHzDG","region":"east"},{"name":"miner-5","peerId":"12D3KooWKPjanJXsDkEf1tw6UJtt2gLSBMmdyp9PM76kVSG1JLNk","region":"west"},{"name":"load-0","peerId":"12D3KooWF6cM67VRYt6ybRtS2TipjbW5TQPmCBwCH6k4Fk7qCPg8","region":"west"}],"links":[{"from":"east","to":"west","link":{"drop":false,"delayMs":40,"jitterMs":2}},{"from":"west","to":"east","link":{"drop":false,"delayMs":40,"jitterMs":2}}]}'
---
apiVersion: v1
kind: Secret
metadata:
  name: quickstart--testnet
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_quickstart
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: quickstart
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: quickstart
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 5578e10c2a84c27a5e3d1478e2f386b8
type: Opaque
data:
  adminToken: YS10b2tlbi1vZi10aGUtdGVzdA==
  admin.json: eyJhZG1pblRva2VuIjoiYS10b2tlbi1vZi10aGUtdGVzdCJ9
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: quickstart-boot.90aa01e269
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_quickstart
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: quickstart
    trellis.dev/group: boot
    trellis.dev/role: bootstrap
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: quickstart
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: cd332abc085b57872617c4e30ca5d013
data:
  group.json: '{"name":"boot-0","group":"boot","role":"bootstrap","region":"east","dataDir":"/var/lib/trellis","logLevel":"info","listen":{"host":"0.0.0.0","p2p":17400,"http":17402,"admin":17403},"network":{"stack":"gossipsub","bootstrap":[],"static":[],"discovery":{"dht":true,"exchange":true},"limits":{"outbound":8,"inbound":125,"perHost":8},"gossipsub":{"d":6,"dLow":5,"dHigh":12,"dLazy":6,"dOut":2,"dScore":4,"heartbeatMs":700,"fanoutTtlMs":60000}},"announce":"quickstart-boot-0.quickstart--nodes.lab.svc"}'
  quickstart-boot-0.json: "{}"
---
apiVersion: v1
kind: Secret
metadata:
  name: quickstart-boot.90aa01e269
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_quickstart
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: quickstart
    trellis.dev/group: boot
    trellis.dev/role: bootstrap
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: quickstart
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: f8a213c9032f03b995559e2cf77677f2
type: Opaque
data:
  quickstart-boot-0.json: eyJrZXlzIjp7Im5ldHdvcmsiOiIzZGQ4MzUzMTBjNTcyNTljODI5ZTYzZTZkOWZiOWI1NDNiNTgzNDRmOWUxY2U4ZjQ2ZTI1N2E1N2EyZWI5YjY2In19
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quickstart-boot
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_quickstart
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: quickstart
    trellis.dev/group: boot
    trellis.dev/role: bootstrap
  annotations:
    trellis.dev/template: 8b209b8a203dbb376600729ac2bd5cc6
    trellis.dev/intent: 5beda51de8d02eaaffcaa99b838a63ca
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: quickstart
      uid: u-1
      controller: true
spec:
  replicas: 1
  serviceName: quickstart--nodes
  podManagementPolicy: Parallel
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      trellis.dev/testnet: quickstart
      trellis.dev/group: boot
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      partition: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: trellis-node
        app.kubernetes.io/instance: testnet_quickstart
        app.kubernetes.io/managed-by: trellis-operator
        app.kubernetes.io/part-of: trellis
        trellis.dev/testnet: quickstart
        trellis.dev/group: boot
        trellis.dev/role: bootstrap
      annotations:
        trellis.dev/revision: 90aa01e2690f0f0b99375c50151d043a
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
              trellis.dev/testnet: quickstart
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
            name: quickstart--testnet
        - name: group
          configMap:
            name: quickstart-boot.90aa01e269
        - name: keys
          secret:
            secretName: quickstart-boot.90aa01e269
        - name: admin
          secret:
            secretName: quickstart--testnet
        - name: data
          emptyDir: {}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: quickstart-miner.5b5cc931bd
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_quickstart
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: quickstart
    trellis.dev/group: miner
    trellis.dev/role: miner
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: quickstart
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 70728cb0319c979313244b475b6a865c
data:
  group.json: '{"group":"miner","role":"miner","dataDir":"/var/lib/trellis","logLevel":"info","listen":{"host":"0.0.0.0","p2p":17400,"http":17402,"admin":17403},"network":{"stack":"gossipsub","bootstrap":[{"name":"boot-0","peerId":"12D3KooWSw6cRbC9GMPgnpzfFPZqZGnBdq1CXUYvoCrvAXNwNzEA","addresses":["/dns/quickstart-boot-0.quickstart--nodes.lab.svc/tcp/17400/p2p/12D3KooWSw6cRbC9GMPgnpzfFPZqZGnBdq1CXUYvoCrvAXNwNzEA"]}],"static":[],"discovery":{"dht":true,"exchange":true},"limits":{"outbound":8,"inbound":125,"perHost":8},"gossipsub":{"d":6,"dLow":5,"dHigh":12,"dLazy":6,"dOut":2,"dScore":4,"heartbeatMs":700,"fanoutTtlMs":60000}}}'
  quickstart-miner-0.json: '{"name":"miner-0","region":"east","announce":"quickstart-miner-0.quickstart--nodes.lab.svc"}'
  quickstart-miner-1.json: '{"name":"miner-1","region":"west","announce":"quickstart-miner-1.quickstart--nodes.lab.svc"}'
  quickstart-miner-2.json: '{"name":"miner-2","region":"east","announce":"quickstart-miner-2.quickstart--nodes.lab.svc"}'
  quickstart-miner-3.json: '{"name":"miner-3","region":"west","announce":"quickstart-miner-3.quickstart--nodes.lab.svc"}'
  quickstart-miner-4.json: '{"name":"miner-4","region":"east","announce":"quickstart-miner-4.quickstart--nodes.lab.svc"}'
  quickstart-miner-5.json: '{"name":"miner-5","region":"west","announce":"quickstart-miner-5.quickstart--nodes.lab.svc"}'
---
apiVersion: v1
kind: Secret
metadata:
  name: quickstart-miner.5b5cc931bd
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_quickstart
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: quickstart
    trellis.dev/group: miner
    trellis.dev/role: miner
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: quickstart
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 4b09eed1a1c4568c775d9a16b42c6472
type: Opaque
data:
  quickstart-miner-0.json: eyJrZXlzIjp7Im5ldHdvcmsiOiJlZjI4ODFlOTI4ZDYzZmIzZTJjZjNiZTFmMjA0MTE2ZDY4YmE2N2U3ODliMTNiZGVkNDFhNTU0YTNjYWFjOTFlIiwidmFsaWRhdG9yIjoiZDQ4M2Q4MGJkY2YyOTJlMWEwYTI3YzhjMDJkMjljZGVhZWZhMzExYWFiZjk5MTYwZTM5NzcwODRjNTFlODc1MSJ9fQ==
  quickstart-miner-1.json: eyJrZXlzIjp7Im5ldHdvcmsiOiIyNmUwNTQ0NzI3MWIwYzZiZGI2YWJiZTM0MTVmY2Y1NTY0NDUzNDVhMGRiYzliMDNkMjc3OGY0ZDI1MTEyODlhIiwidmFsaWRhdG9yIjoiYzA0OWNhZjNlODQ5M2M0OGZjNjcxZWVmZjU5MmE3ZWU1MmM4MWQ2Yjc2YTQ1YWNlNTMxNmRjZjY2NWQyOTZiZiJ9fQ==
  quickstart-miner-2.json: eyJrZXlzIjp7Im5ldHdvcmsiOiJiN2Q2YjQ0NzczMGUyNTFhZjI2OWU5ZGU4YTFlODk4YzE3NGNiMTk4YjI4NTc0ZTRiMWQ4YjMxZTE5MzQxYjA4IiwidmFsaWRhdG9yIjoiNjIzNWVhYjJiZTRlZTc5ZGE2OWE0ZTY0YzVmN2Y3NDFmNjkxZTZjYmUyNTA3ZTJhM2FiMmZmNmY5MWNiMWFhYSJ9fQ==
  quickstart-miner-3.json: eyJrZXlzIjp7Im5ldHdvcmsiOiI3ZDg4MWZjMTcxNzIyNmE1OGQ4YzJmZWYzNzhjMzVlOGYzNzc5NDBlODc0MmI3YWE5YjczYTM3ZDRhMjRjYzMxIiwidmFsaWRhdG9yIjoiZWQzNjYyNTA0NTFkNTFkZDNhMWIxMmIzZDhhNDEzMTg4YmI5MjY2OTRmY2MwMDNiODUzOWQ3ODA1NTI0OTZlMSJ9fQ==
  quickstart-miner-4.json: eyJrZXlzIjp7Im5ldHdvcmsiOiIyYThiZWM5Y2QzMGIyN2U2ZmIzZjJlNmE5MWE0Y2ZjZjMzNjc4NTQ2OGFiZTliNGRlZWQ1MDdmNWVkY2M4NzBlIiwidmFsaWRhdG9yIjoiNjJiZWY4NGY3YmFiNjU5OTQ3ZWJmYzc1N2I3MTgzMDE4MWY4YWIwYmRhOGI5YzVlYzIzNzc1YjMyZjBlNWI0MCJ9fQ==
  quickstart-miner-5.json: eyJrZXlzIjp7Im5ldHdvcmsiOiJiM2ZkYzAzMjUxYTUxNmM5N2ZhOGE4Y2M5Y2Q1MDNkNDQ3MmIwZGJiMjExYzU4MmMyNTc2N2U1MDIwMmFjZjBiIiwidmFsaWRhdG9yIjoiNjU5OTU2MDQ5ZDI4ODEyYzRlMmRjMTJjZjc0MGVhYTA5NzIzNGYzNTJkMjUzN2M0MDkwMTUwYzRiMGE0NDMzOCJ9fQ==
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quickstart-miner
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_quickstart
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: quickstart
    trellis.dev/group: miner
    trellis.dev/role: miner
  annotations:
    trellis.dev/template: cc3f025701ceec4ce7ea7443baf5d00a
    trellis.dev/intent: 90aa8ce8c4bd2f8f9d11e58247fb8c70
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: quickstart
      uid: u-1
      controller: true
spec:
  replicas: 6
  serviceName: quickstart--nodes
  podManagementPolicy: Parallel
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      trellis.dev/testnet: quickstart
      trellis.dev/group: miner
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      partition: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: trellis-node
        app.kubernetes.io/instance: testnet_quickstart
        app.kubernetes.io/managed-by: trellis-operator
        app.kubernetes.io/part-of: trellis
        trellis.dev/testnet: quickstart
        trellis.dev/group: miner
        trellis.dev/role: miner
      annotations:
        trellis.dev/revision: 5b5cc931bd1f2e24b0d18c66aeba3d38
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
              trellis.dev/testnet: quickstart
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
            name: quickstart--testnet
        - name: group
          configMap:
            name: quickstart-miner.5b5cc931bd
        - name: keys
          secret:
            secretName: quickstart-miner.5b5cc931bd
        - name: admin
          secret:
            secretName: quickstart--testnet
        - name: data
          emptyDir: {}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: quickstart-load.1dfa7b58c1
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_quickstart
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: quickstart
    trellis.dev/group: load
    trellis.dev/role: load
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: quickstart
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 4458ce6bc6e711bfafe08f0bf36ae993
data:
  group.json: '{"name":"load-0","group":"load","role":"load","region":"west","dataDir":"/var/lib/trellis","logLevel":"info","listen":{"host":"0.0.0.0","p2p":17400,"http":17402,"admin":17403},"network":{"stack":"gossipsub","bootstrap":[{"name":"boot-0","peerId":"12D3KooWSw6cRbC9GMPgnpzfFPZqZGnBdq1CXUYvoCrvAXNwNzEA","addresses":["/dns/quickstart-boot-0.quickstart--nodes.lab.svc/tcp/17400/p2p/12D3KooWSw6cRbC9GMPgnpzfFPZqZGnBdq1CXUYvoCrvAXNwNzEA"]}],"static":[],"discovery":{"dht":true,"exchange":true},"limits":{"outbound":8,"inbound":125,"perHost":8},"gossipsub":{"d":6,"dLow":5,"dHigh":12,"dLazy":6,"dOut":2,"dScore":4,"heartbeatMs":700,"fanoutTtlMs":60000}},"announce":"quickstart-load-0.quickstart--nodes.lab.svc","load":{"rate":20,"payloadBytes":128}}'
  quickstart-load-0.json: "{}"
---
apiVersion: v1
kind: Secret
metadata:
  name: quickstart-load.1dfa7b58c1
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_quickstart
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: quickstart
    trellis.dev/group: load
    trellis.dev/role: load
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: quickstart
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 9f6a5545bbcbacdb7479f361168e746d
type: Opaque
data:
  quickstart-load-0.json: eyJrZXlzIjp7Im5ldHdvcmsiOiJmZGMzZjI0ZDM2MmUyOTY3ZGM5ZTk0MTljNjg0YWM3MjRlMzE5MDIyN2I1OWVlYWFhMzA5NmYyZTA0MGJjN2M4In0sImxvYWQiOnsiYWNjb3VudHMiOlsiNzhlZjk2YjE2ZGE5YTU3OTZjNmU3NTY1N2M4N2IwMmNiNWIzY2E5NTM3NjUxOWYwZWQ0MzgxMjM3M2M1OTYzNiIsImRmMmExZGM3NTQ5ZTAxMGYxZTBmZDNjNTZhMWI5YmZkYmJlZDZkMjdiYzU1Y2IxZmFjZDI3NjQ4NzNkYmY4MmEiLCJhOGM1ZTc0NWEzNTliNWY5NGEzYjg5M2E2NTE2MzlkM2ViYjFlNzc3ZjlhOTI0ZGU1MzNmMjk0YzJmZDEwNzk2IiwiNzY4YTg2M2NhM2I4NTYzNDhmMThiNDRiZTE0NWUwMzA1MjE2YTc4YjU5OGM1YWI0NDE2ODZiNDg3NDM0ZjBlNyIsImU3ZGZlYTJjODY5YjU5ZTM2ZTI4MTE3MjQ0NTczZDZmM2JjODMxN2FkNzA5ZmYyNzliZGU5YzE4YjM3NjY4ZDIiLCI0MjM0OGY4YzlkMzljNzViMDdhZTJhMmRlNTI5MTYwZTM0ODQ1YmUzOTE4ZTlkZTUyN2M5NThhM2VjMGIxNWI4IiwiNjRkZGY1NWFjNjA0MTJkNWVhNTk4NTA1NmE0ZWQ3ZmJhOWE4MzUyNDg5YWYwOGI1ZmUwZWY3ODE4ODBjODUzOCIsIjc0ZGFmZmU3OWU5OWNjZDRlMGNkZWEwODRjNTAzZWQzYWNhNGYyYjkzMWJiNDA1MWY5YzBjMTQ1NzQ5ZDhmYTkiLCI0YTg0Y2RiN2RlYzBiZTI4Zjk3NmU2NjlmYTAxZWZkMzg5MTY2OTA2ZjMzNDFiZTc3NzMyZTJmM2IwZDE2MTkwIiwiM2RiODBhMTFkNzBmYmIwM2FlNDk5YzYxZmZjNzk2N2UzYjM2YTQyZjE0ZjI2NTliNDVjMGI3NmEwMGI4MDIwOSIsImMxNjUzMDhkYTlhOTlkODZlMTdmZTNlNTNlNGMzZDdmNjMwNGI5YzRkYjhhMGQxM2Y2N2I2MDNmNmUwMjJhYmMiLCIwY2Q2NWMzOTQ1NTAzMGY0MWIxOTA1Y2QxNjdiZGM0M2I0YjY4ODA0ODg0OGFmY2E5MTkwZDY5Nzk0MTAzMGY0IiwiODJlMTg1YTQ4MjVmYjgyNmExNDZkMTcxNjQ2YTExYzhlYmU2NzM2YzM5NjU4MzQ3ODJkYTBjYmE0Y2IzYWY3NyIsImUxNWRiYjMxYTI3ZWRiNmNjODRhNzY4MjNhZDdjNTZmMzk0ZGJlODNkMGUxMmNmYmFkOGQ1OTBmY2IxNDRlMDIiLCIxZGQ5MzVhNDA5ZmI5NDQyY2U0MjY2MzI0Y2EyOWFiNzk0MjMzZGZlZmRhYWJkZmQxNWUwOWExMjJkYjdmMWJlIiwiYzliYTU0Y2M2NzYxNzA2MjI1ZDUxMzQ4NjQxYTYxN2IxOTYzM2U1Mjg2NzQyODBmN2ZmYzc2ZTM2ZTExNWVmMyIsIjEyNGJjZTcwZDllODdlNzg2YzhkODAzZjcxYTc2MGIxZDc1NWVjZjNhNTVkMWQ5MDEzZjlkMDkyMGNiMjA2MzkiLCJlMzdlOGI5MDVmZTM3OGU4Njc4NDc3M2NkYWJjZDdiM2QwZTAxZjE2MmEyMjY5MjUyYjc4ZDNhOGNiZjkyYzE3IiwiOTI2YTdkZDY2NDE2MmIwNjZlOTNmM2RhMDRlOGVjZWVhODFjNmUxMmRlY2M3Zjg2YWM2YTVkMjFjMWNhNDk4ZSIsIjU1OTU1Mjk3YjhjYzg3NzhmMmMzZmI4Njk5YzQ3ZWJjOTNkNjExNjhmN2JlYmYyNThkOTc4YzZlMjljZmNlYmEiLCIwMjVmMWRjNWUwNjA0NjE2N2MyNGVkODU2YzVlMzBkOTIxZTdmNWI4MWEzOTMzMjRkMTA2NGFlNDk4ODIzNDcwIiwiOTU4MWZiYzY1ZDQ0ODZmZThmNzQwYWJkNmUyZDg1MTRmM2ViZWEwOTU0ZWUwNjlhZmIxNDNiM2M2ZTc4MmE2NyIsIjViZjQyYzg4NDMyNWE3Y2RkMzk1ZDM0MWE1YjhiODMyOGE1ZjZiYTRmODE1OWVlNzA0NjcyMDUyYzc4YjVhNmQiLCJmOTE3NTI1ODM5ODdiYjAyMWQwYzhhOTg4NmU4M2UyNTA4Y2Q4MzEyMzJjMjFiNGJiYWIxYThhODFkZjY5YzEyIiwiYTJjNjllYmYwNzBkYTFkODZiNDcyNGM5MmRkOWFkYzZjNWY4NTJmMTgwYTEyMWFhNTBhMzZiOGM2YWE1OTM0ZSIsIjViNjE2ZGE2MjkwOGE2NTk0MmRhOTlmZDdkNmNjMzA2ZTgwNDIzM2Q2ZDQ5ZDg0OTFhOTgwYjUxYmVlZDhiMDEiLCJjNDY1MDc0NGRjY2RlYjcyMmU5ZWY2ZWNiOTJiMTM3MjY1MWMwZmEyZWU2MDExNGJjYzllOGMzMGM3ZDI0NTZlIiwiNWY3ZTk2OThkNjJlNzllNTQ2ODI4MGQ4MDE0OWIyYzI3NDE5NTg0MzI3NWViNmQxNjcwNzVhOTBkMzI5Yjk1ZCIsImNjNWM2ZDJkZDY4Yzg2N2ZhYjJjYTBmODI0Y2ZkZmUxYzE4YmVlMjA4M2E4ZGE2MWQzOTVkOTM3MGVlMTA2MWMiLCJlNjdlODljNDZkZjkyNmE2ZmU4YWE2ODMwYzc5NTY4YTQ1OWE3YmE5OGNjNzUwZmUzODVjZmYxODkwM2MzMjY4IiwiYzE0MmY2NGQ1ZDJkOWRlMTdhNTg2MTg3NDAwYTAxZmZhZTBkZjUzMjEwZDFiOWQyNWY3MmFmMmEwMWJkNjUxMyIsIjk4MTBhMThhNmNkYTJkODFlNjgzZWVlNTEyYTVlMGJjODVhZGUyYWZiZWYwMWJjNTQyOWFmODNhNzc3NTg5Y2YiXX19
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quickstart-load
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_quickstart
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: quickstart
    trellis.dev/group: load
    trellis.dev/role: load
  annotations:
    trellis.dev/template: 6239cb3df2096d7a22bfb8eb1bd70243
    trellis.dev/intent: d4bf0bf2c3d75e2e3e26aaa90909f06d
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: quickstart
      uid: u-1
      controller: true
spec:
  replicas: 1
  serviceName: quickstart--nodes
  podManagementPolicy: Parallel
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      trellis.dev/testnet: quickstart
      trellis.dev/group: load
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      partition: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: trellis-node
        app.kubernetes.io/instance: testnet_quickstart
        app.kubernetes.io/managed-by: trellis-operator
        app.kubernetes.io/part-of: trellis
        trellis.dev/testnet: quickstart
        trellis.dev/group: load
        trellis.dev/role: load
      annotations:
        trellis.dev/revision: 1dfa7b58c1811a66437951caa58f2d4d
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
              trellis.dev/testnet: quickstart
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
            name: quickstart--testnet
        - name: group
          configMap:
            name: quickstart-load.1dfa7b58c1
        - name: keys
          secret:
            secretName: quickstart-load.1dfa7b58c1
        - name: admin
          secret:
            secretName: quickstart--testnet
        - name: data
          emptyDir: {}
