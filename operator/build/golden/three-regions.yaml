apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: three-regions--testnet
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 909dd27e67a1bce4aa42297521e82df2
spec:
  podSelector:
    matchLabels:
      trellis.dev/testnet: three-regions
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              trellis.dev/testnet: three-regions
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
              trellis.dev/testnet: three-regions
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
  name: three-regions--nodes
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 99c950f46dd71ba13eb66cbb8e3fd6bb
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    trellis.dev/testnet: three-regions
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
  name: three-regions--bootstrap
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: b18a94f3714f960cf511f1c1a42de991
spec:
  type: ClusterIP
  selector:
    trellis.dev/testnet: three-regions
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
  name: three-regions--testnet
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: f889bc55c5ba76aa1ea977cc6e062e2c
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      trellis.dev/testnet: three-regions
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: three-regions--testnet
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: a77a724d98b5b0f78766721bb3be6cd9
data:
  testnet.json: '{"testnet":"three-regions","genesis":{"chainId":"three-regions","time":1767225600000,"blockIntervalMs":2000,"checkpointInterval":8,"quorum":{"numerator":2,"denominator":3},"maxBlockBytes":1048576,"validators":[{"publicKey":"264634e98b3c6a29c40d6d0efdc1c798619ea2ae4a7710b9cc72c597c9349ca1","weight":100},{"publicKey":"b4e0c345ac71742b8eafebeca932938a8fdac6947795a956c6651ece83295cca","weight":100},{"publicKey":"a7957493b79b559f01dadb411523191032d56d00aea59d7e9de004490da87170","weight":100},{"publicKey":"84b6d0ebc59d054295ef0cbd343b1e99524bffb80225aef21d5594d3dba80538","weight":100},{"publicKey":"11d07b6864c7b3faa1ee23b254217ee68acc185598e5af568758c534647bc15c","weight":100}],"accounts":[{"address":"8e4d9e3bf9dc758e1e5a2f35bb444f7415591a48d78e95f810df16bcf9d9cdb7","balance":1000000000},{"address":"8f9cb894095fd23bb1eb2f52bbb18104100e75bd25dcab2265e10697f11457f9","balance":1000000000},{"address":"327dac1790ac630a60b3a1c1f76b3c401112c13065393cbdd29fd5d6b54e0d5f","balance":1000000000},{"address":"cd30db962010dc9adca164e5f4d02a509ca0008a0287d2287bf3e9e15a7c1f74","balance":1000000000},{"address":"92bfa37de27a6d818413bdeba4a499ec799b2a9fe8b3c6c292d89728ce885d2e","balance":1000000000},{"address":"9ae58458ffefa5972af5364bd9dca928515c43cadd6ed5ddd7627ed2f326c10a","balance":1000000000},{"address":"5c2a78eeb99daa9563cf05bd205a4c61758aa0c4dc09a31c97a328ab20ab1bd0","balance":1000000000},{"address":"2efbb15b9d89ce40764c4c5fe7e9b0a6a356046e8686f7a33e20a34d88952645","balance":1000000000},{"address":"595dbe8cfdab7fc1f3d68acc81a5b19df5c2e708dc1e2026c96f95913c0d31a8","balance":1000000000},{"address":"bd683e001702a3dc341bd9128d59253047c1e0cedf035387e970a5064bd52d0c","balance":1000000000},{"address":"7564d759d2628d627340be18b3752f6aceb0c3aeca2dc749dc9485a87772afc2","balance":1000000000},{"address":"995f81d2f1db2addadcac8c3704642dd37934331d8c51b9390d8aa4ec076947f","balance":1000000000},{"address":"202cf05b204439cff8593817a65b2e68183a1aea61b1bea1f822b7a1f1769582","balance":1000000000},{"address":"7f6c8155bcfe5227f15176a270f5b7433e98b2a029d174afa5c1986c86463de3","balance":1000000000},{"address":"4747697bc94980f34020bd621e3effc5fbf7aaea95f310f958bfa5b2f454defa","balance":1000000000},{"address":"0c38a744dfebfdd75cf7a74a69ac67f757dd3306b485303a3c22f8e7773a660f","balance":1000000000},{"address":"41e5004cca0a874b18d7d16d7363f006f683ff7f8a55e7cfbd331145e35cee99","balance":1000000000},{"address":"b273640a71e5c2001c55ec62f4acb9050efea94b97016bad17548d706205fb1d","balance":1000000000},{"address":"e203b582239856567bf770ca0db1435f04b80f3904b4fe07dbd72ed868c3bdb5","balance":1000000000},{"address":"d99976ad6009c71bd22647a3d151d577184e0811448f1f70eaebfadc9bd19a11","balance":1000000000},{"address":"fbd9c95f65d07edee2ddfc0386b28c958b8cc5a0a476ae68fac88505116978f0","balance":1000000000},{"address":"f2a91984dcf2fe88fc037408cfedc5817c6f9a04d0b163113526c67d858d6d13","balance":1000000000},{"address":"661d508741842b27f33a3f10c26ff62b7c50b7c129ad2b154af051788b95092e","balance":1000000000},{"address":"e4783352f8fc1e432346cf645b0293a2c8bdb224088eff0ce056a48698dee0bb","balance":1000000000},{"address":"d8bbf975f091d857bc8cd95d48157e9ad7522dbc3cee240b6619632dc09d8acc","balance":1000000000},{"address":"5ac88d90153653c0b617c263029ddeba84d3850c48fa271ab0324a212bdc6dad","balance":1000000000},{"address":"da121c5e3a60c6d3f92b10bc64b6f7832eb1416dd36868d90bd7cc5c6271480a","balance":1000000000},{"address":"3bc89ff3538e7bc95eaac8fb8b11f6971d7b80aef662263303e7dc873c791726","balance":1000000000},{"address":"48dd4482b719ee4da337064947f95a17e37b1c4f726082d6df97b79f09f220cf","balance":1000000000},{"address":"716a097539e565a2778b994c79dfa5e6cc4a4b33a1ed17fb5f505ad920d70417","balance":1000000000},{"address":"a669a5a1361709d003645215f7b21369fd86eb93a4540306e7aa91b629ab6df5","balance":1000000000},{"address":"ce8b90708f0e4e7e0c1cc9bb76abac7f6fca70cfa4d801bb31a785724e822a84","balance":1000000000},{"address":"66c86bc852931483e5443482c6a037b4b07d5c86aefd55a88a1facc575939ba4","balance":1000000000},{"address":"b8e74fdb2f423c32ff52949f3581880a4e219fffd5bb3a360016594974a035f2","balance":1000000000},{"address":"0b30db7cdc5d7ab3b7bd98626ef5502311f677eb91afd87f8a35465764012e2e","balance":1000000000},{"address":"a220ffe95fec5e7f7adbdc1d6c054b33a1055c2cbb8f042ab4d53be0b326a5bc","balance":1000000000},{"address":"347207c4e1edf34b8a34feede748c3cba66ca96eb429be0821fbd39df3e9ed44","balance":1000000000},{"address":"a728308e7b986a568ea41acd873b4270f2823cd0dd0a5d4ad32b36de86cdd4cd","balance":1000000000},{"address":"a0afa26e045d2d8f8949a015d29a913e406b649a843a21ceeecb1939156a5290","balance":1000000000},{"address":"73354e62a7f92023bac7bb1262687fcd1ba57ce9710dd2e5370c13ac6de121c4","balance":1000000000},{"address":"fd935c070bc71ee85241403311cdfe010176bbc8742f5acf903751a79213fd21","balance":1000000000},{"address":"a06598d9aa8ef43dc24fcf9b71db12c7a49c772cbe02f96bccf55b8f2d94548d","balance":1000000000},{"address":"eafc332c636aefe6fff31b49fccab7898191ddacd1e6fad28274070cb8a7d6d7","balance":1000000000},{"address":"5727a481b9b0de7f387c0af3df5123e6b95a2f40f6769e574fdf40f74b4c5e91","balance":1000000000},{"address":"832cbb9e7f11e3e60c7b51c72b9772a26db4ec18075d040854ca40b00ab24726","balance":1000000000},{"address":"6bbaeb2b1de7dfee8df0d3175d043454bf3be7a817d1716e7ca94273b3d052c4","balance":1000000000},{"address":"dffb529c193bc6e82734cd1121225459e556a41bfed998fa3fc78b0049d401b1","balance":1000000000},{"address":"163bdbf73d48bc677f967367e9b08aead2d38d31e67c83799126e0b8eb06272a","balance":1000000000},{"address":"79adbec14f99442507da5870ac072894fb2e6afa0ec7d097e97dbb0b9a4949b2","balance":1000000000},{"address":"57f489118036392d8828bee479010b875cd42097dbaaa7ddf143aeaf71f74f31","balance":1000000000},{"address":"d5e66795a0ab08cf4bc7df0e72c8dc72fb14563fb946b7de5c557a12a3009d12","balance":1000000000},{"address":"fb33b349d770115fc98f44781036fd133156b9abcc4dda151d29be504b1d605c","balance":1000000000},{"address":"d318a2f2e7f625ca44c9e19e84905f485255a8b977e4da4ca5e348ae17c43646","balance":1000000000},{"address":"80faf164e558931a2bfe918f071b7435f2915c87cfcc1451cc4d4576ce032e15","balance":1000000000},{"address":"798eb32f2869ac36888e586baaddff0c2d843f757a38459823ba36c20f2a5c08","balance":1000000000},{"address":"710c1fed210a38cc27889963abccefaab7adc739e7a1293b4392c6983404fba7","balance":1000000000},{"address":"39902360283ac63838d41be37084944a9019e2d4a09cf8ddb3e326f12057a08e","balance":1000000000},{"address":"8d484398125be79261796c43ccac5dc3cfdfc95b7a2dfee3fffbb06421db14f8","balance":1000000000},{"address":"c73efe3698a6c2e9714c9eaa36dea2f4742289811defd11a0f1607c56059f538","balance":1000000000},{"address":"e6563b755ba260e97a5c6c76a167135d9e4f315858a8beda7f5291778fff6d97","balance":1000000000},{"address":"949acb373f1e5b8622aba6d06c7153faf31cf3d59bddf15fcd792211b584e646","balance":1000000000},{"address":"193d344edafd587cce6a0e7610dc0833b1293e987f93ab3c66f38e98e6e0f95f","balance":1000000000},{"address":"c6f0c38bbc79d813313a052ddd31519e29dd8fbd4a6e21e2ccb84ca1e9854760","balance":1000000000},{"address":"52376c4c901d1759ba7ae26cbb986600de6f911aa0a5548c624da7512f11e130","balance":1000000000},{"address":"da392e7bc4dad94425d452a34b5a33a980cf80b36f4d9fffbf96c0a4b81b42af","balance":1000000000},{"address":"b235e797e3608670e733a5a5571f913f274e7d3cafe390a63d0633a11d564357","balance":1000000000},{"address":"c1a02fd82511a43f8f6d7586e00d2bf56a60a4cc7b4a7bdc097ec136f4722de2","balance":1000000000},{"address":"d0af25505fa45131232337e1d4f28ca60633b185c2daaa53b68151aba4b4cba3","balance":1000000000},{"address":"c049f83740c59d396c0e7119412b3216bbd5422f9c4e689bf36454daa2fae1db","balance":1000000000},{"address":"45dea0259794844a592fdf789f256198ea7ff881525b4c116af6df5d8d1f7da5","balance":1000000000},{"address":"3bdba65d0ac646761e7e900c3030ce165a17dde2d3f348b10c9c14b675ba62a5","balance":1000000000},{"address":"b4e702a5537f9d189bd8992c4ee0c6536eb9f5c6637f2159c8e30e06bd9a37ff","balance":1000000000},{"address":"ae767f3484081ddaca9d3f73b2f478bb21c88b42bde7c2aa832a27e1f65bcca3","balance":1000000000},{"address":"bfeefd02c0a52b5a828d246d6871c8c2361bdad75cdb84ddd4c97e499ceb543a","balance":1000000000},{"address":"c0f7bb4ff90af63afc66d82facd19fb5f55f876f2340ead16ec4c62b278e0ab9","balance":1000000000},{"address":"296980144a6538418b0c6a1c647821e316faaba703071071aae695dd6fd31c7d","balance":1000000000},{"address":"d888ccc5c05df09edb436b2465f547e883820075cab56ff82d60758d286a10f7","balance":1000000000},{"address":"ce2967d361bae4494c9602d1a4b2db2edd2e5c0ce278d753a0cb09fc83c940f4","balance":1000000000},{"address":"d18dec179b7cb55f0185323d7edae11291e2eadc3550f2c2be53114a5f7cac10","balance":1000000000},{"address":"5910cc81bbdbad3c59f0d223596213fd6e7f598785b401ab089e76b5ab27ba38","balance":1000000000},{"address":"f114c4cca750e5a0025a6fa8e9fd6dac213692596697b8596e64ed4ae5194121","balance":1000000000},{"address":"2320eda9cf6b0788993281f2a91623a30ff8abf761b30d7de62a9829a1249b98","balance":1000000000},{"address":"28ac0cbda2db37920f742ad146b4031a37eb25ef53bcfb353fc72503e5540466","balance":1000000000},{"address":"ef366576e27457bdbef1843287582f8a4351872f4da02be2bd6ddef05d445edd","balance":1000000000},{"address":"f62a19079580226b9bcebc67cf96619fbc4a957629f7f71dbabc5fb566305510","balance":1000000000},{"address":"cfb84de2c1bb11bbc3f024c253810573f72a4a81888c9a5c6dd36a175a94b2f6","balance":1000000000},{"address":"742b71f639a91e4747ad617b9a18ab7479e4dbdb6329f685f43936c35a15792a","balance":1000000000},{"address":"b589aae8e66141360b0da9083a1c5c96d22b90b9f1e4d3eb703778ae2ce6e7c6","balance":1000000000},{"address":"6092a2ad8c76dd7d0a5e495864e87c2d3091797cd081ad8123ea62413d1378a5","balance":1000000000},{"address":"baffc920301998ec00186a52772a9075c8d904dc2dbf605d81ceb72fec964d84","balance":1000000000},{"address":"6012b844f592724963bfcbf31069ea09895445dc1722e8cee66e8e25d21b81f8","balance":1000000000},{"address":"64c99a1670dcd4d5f0bf7fcdea0f267c9d27bd5978397549648bc860e9a23db3","balance":1000000000},{"address":"bd8e7348ff8f9add4079517917d11ae2217c4835149c7235984bdf798b61ed59","balance":1000000000},{"address":"d089068b7493119cbb51b62ab1d0ff1563ecb61114cf6f2635856bbe8fbaea2d","balance":1000000000},{"address":"a15e7541fc644f8dd3129baa0b96f29a593ea789eabf8fd9b96570d291b13980","balance":1000000000},{"address":"2aaa17af96d31fe0efaf4961b7f130f2767ca7612c64b44d23e3d33286d3e968","balance":1000000000},{"address":"a5a962b7832b33f901ef6984477e590eeb7c88c428b5d314284b7707e1bd19be","balance":1000000000},{"address":"f99b4d3cd7edeb64098f4af3789af9e3dc183f03436f723794da2c48cab65918","balance":1000000000},{"address":"800fa0111defa803ecc6451256f1afd715c6d6b206e657df45130d7de2fefd9d","balance":1000000000},{"address":"fff19cebb4b0dae858d5d9eca39375da2023f7714e7487f8f3a225cab805f3d7","balance":1000000000},{"address":"b1ee387f1928a16e130ca7bf0fd5b8599f8434c64ded2c980809d450b93e424a","balance":1000000000},{"address":"00b472af9966a56143c3cba8c930e917e18fee532579f47a9625c7581b31cd18","balance":1000000000},{"address":"1da99f23e6852395124108765ba91a9736df2f719fc4d6a85adbbbb8d75f46f2","balance":1000000000},{"address":"ad47b460bb5b25dd8abe5a880319a12e91429f3dd2c633791b4de4852e482174","balance":1000000000},{"address":"175ecca80c3219c1f3737c22930205bc33d7a4ba66edee6af63a0274067f8a79","balance":1000000000},{"address":"efc4e74323ad8b6a41dd16b421d6a50e1ab86a560153afe64b275c9d183a74aa","balance":1000000000},{"address":"89e667ee5d55f1e11850b4bade9311efadf038ad3967e520a5f08d9b466f0dd9","balance":1000000000},{"address":"31d158e3f100b97c854ab6af31bc9a70e4dfda9fe6dfca56f6dd730e06590eeb","balance":1000000000},{"address":"6511c3b5b694d1cdd7db4a0938eaf60b16ca252e5c7f7b9c2a5cff5cd262846f","balance":1000000000},{"address":"e47a2f6fe0df4ed91768ee48723e28298f0b6768703f30020b6ab7ad558ae9ab","balance":1000000000},{"address":"00c62d35c534086e7ff5180ef9e426e672a720377d8216a2c612a1ce2f46e2ad","balance":1000000000},{"address":"dcd2c2388ff167e92ffabf51c8c8ddb8721a9e9619d82c0e066e88b18206d508","balance":1000000000},{"address":"ccf5f22673e36c65465610b6062c8fce01481eab30f071d9a3ec2eaa459c20d4","balance":1000000000},{"address":"e4f7262622917b3081959e29fbf315f246d5d89ad28f0880116e3281facb849a","balance":1000000000},{"address":"788aebcffd88621cb7b21b1239835c2a333411ff5c30386915e914ba0cdac1df","balance":1000000000},{"address":"1797f8c929705cdef0310322e0eb99d7e72e7af08f40bf4380443f2ce1035b9e","balance":1000000000},{"address":"7d8cf2c694dda715a4a68e155ce6e86afacd40d060f0f6c43e48a33b796c53d9","balance":1000000000},{"address":"e237dd32ac3ab55d8b0c77947f4513ac13dfaca356ffc2fd72fb7125befb91cf","balance":1000000000},{"address":"e5e1e54d6d8b8d37dc32ee83a71d01bb7602b37f6e32b769f0b5a81e08b81cb8","balance":1000000000},{"address":"13c5bd6bcf5c0af904c1d0af824a277dcbdaf0632bee3d31a7d30816e7d2e170","balance":1000000000},{"address":"e90932f4dd39b81a343a7df55817def85e17949c3e54b17d64539e170de36f33","balance":1000000000},{"address":"bc8e1b838068245064c03b4be0f193c31b75576e5c0099840bf6a8dea9ba01a6","balance":1000000000},{"address":"d768dc6565eb1127095b13868a4269629757dcd63823db7c9a66e4649db1a614","balance":1000000000},{"address":"99a3d7715a94c963c83ff33a86081df85e50a8a4cf2eda642963c993949e33e8","balance":1000000000},{"address":"a3417bbd0f9714e4b5a60df704b85e008d9a5fdf9ef6b70e99868aad31d6a4ee","balance":1000000000},{"address":"c7a91dfc0fca84d0ee17ef60dba058ad6e321f3897e050d0fc0a942025be3fbc","balance":1000000000},{"address":"2358c0e1fd0305ae4156dccfa4133809414c3535f83ade94de12d7710eed048c","balance":1000000000},{"address":"2d2045aa6933ac4c9ffbcb045281f73487cd16e358c142b2c7e454faf512a27b","balance":1000000000},{"address":"19de869f4f420a77b557faa1768b5c789a0ba134f3fefda0f251d53be407404c","balance":1000000000},{"address":"1a8d501214917382e5ea0f541df783e42244bc3465a46ff633ed514b2e454fca","balance":1000000000},{"address":"97b60af42740a8c9b70d60a1301f50e6be18683bb23e1634c4d0781053b9f429","balance":1000000000},{"address":"159cdb38668303bae3417468a3204f51a20e18b0343dbd4e55a977fc4436abe1","balance":1000000000},{"address":"b1666801f451f3c3f066965a223d2aa005f78d15cff2882326577cb4ed2afe79","balance":1000000000},{"address":"8111460adae4c49524085a98311bcd9e4772e23bdf324c8e9ec2b15f8283d474","balance":1000000000},{"address":"5d0eb15a4556c18419a05894a61e2a52b4f84904d40bb79352e85b1c4d877dc2","balance":1000000000},{"address":"ffb9d26cfa6e3ee5dda42304ae8f4be7ab374ec5d8c878353e73af76ca4c0275","balance":1000000000},{"address":"c63af7de5b84db8a84500930468d35961b33ffcbfce06b8f7f57211e6a5ba094","balance":1000000000},{"address":"55f5996187484bbe2886000486f13dedb86697d0a6361af844e18ce24dae892e","balance":1000000000},{"address":"b6dd4f0bd18941d71dcd1c5ba06aa6cc51994a3fc417872b097f835e31f13378","balance":1000000000},{"address":"999150438db54550032496820d484631ab863af68978893b839eab3df0beb6d2","balance":1000000000},{"address":"48eca6e8c335a75578d20e3217ed1e5f7e5c641fd196293617d0a9e38b82826b","balance":1000000000},{"address":"ef69a970d9991581811db6a03edc7c47f5cafdb291d92480c3cffaba77d5538d","balance":1000000000},{"address":"485111f30be0af1d40b5c80b3401a8b96f90909ef90463acde06a9454340d6f6","balance":1000000000},{"address":"461d886fcc21f3a256646f25a537c01495fa008b4ee46d06ec85ad7ee9ebd7db","balance":1000000000},{"address":"244dfd095f35e370cb7cf029a57730b7146511f408958c6ebc845f95ebd04a66","balance":1000000000},{"address":"244a5eea049206101aa52c236c93015809bd58796cd67d2a5a84ff4ee3f54a3d","balance":1000000000},{"address":"b52cbd1e184a4a1d44e171dd3861f98f14b1cd1351e253b107a2a938773919f6","balance":1000000000},{"address":"cb2c5c81490d6cd53663eb1f4637c5117f553294135b4dad5bda80393e99447a","balance":1000000000},{"address":"ee41c7816355dbba2ea3e49b31fc7adac75880e1958bdacc45b933ce8d6e2adf","balance":1000000000},{"address":"5e162a8796bd346d8a4f4852914d6cee396baffc7f9d055e265d1d8ea6b07336","balance":1000000000},{"address":"7692a8cb2a7fcd220512ffe80b3ddf9e2b8d945c00e09ccedb9f2c9871a572f3","balance":1000000000},{"address":"d5685fe44c76e4dacabd3576c363eadf2cbc9fc4b99711baa6bebe97c1d2418b","balance":1000000000},{"address":"c36c3b6356f6c05702e18c5487952d97f4fd4f557e741a6291de34b9b81a39e1","balance":1000000000},{"address":"266559aa2b68e40a933353831c4efef07ad73ee73d381bb6db4e4250562873d5","balance":1000000000},{"address":"295f1bc4f9f1808f1c2b74cf797760e09f0a16cfbecf981ffa0a053df8e86cbf","balance":1000000000},{"address":"15a00ded8e693a6592eadb6cd5aa3ea2fa808ac634c3c7eabcd89b2b0b8df700","balance":1000000000},{"address":"4d88314abc10f63e55f348852652ded397038db8e31d34338cc48a9971380c36","balance":1000000000},{"address":"db5774c864e888f1a4d8d38f947342ebde5f9d3cbae8eff954d18afac69d3ab9","balance":1000000000},{"address":"44cc8f926aef07c02b06594549e85793e155c9c564b68c7b42d14148e2e09515","balance":1000000000},{"address":"fdfaecb0c028a4a67a06a598bde7103101be553e0ee1815378e5e8e3f6d21854","balance":1000000000},{"address":"0d8ac2930161496e9a82d1c0fdf5d74705171bdfb0beb2ecd872bceaf3987753","balance":1000000000},{"address":"26ad65b8ac16e755b37325bb6e152b2e4e5d5e6051f814a141365172b828c121","balance":1000000000},{"address":"cda5b26aaa54aa55587eec612452ee56d4223c1e0a1eb0a3ffe7d9866f11f2d0","balance":1000000000},{"address":"f20619710272af3eca9b5c4e21a8e60866385c931f41ee8b5fd18c412a71608b","balance":1000000000},{"address":"707320f377a44193ccbee3ebf54ac8bb423bc90d0c6d4ad4946afc4199ea6462","balance":1000000000},{"address":"9f41678eec1744b294be54a6be808445a85158e551bf31aa3e793d91a928bfef","balance":1000000000},{"address":"7cc97949845b64f32ba64999d35ef71413878e469dd7fa25f9d8f337357a19ab","balance":1000000000},{"address":"bc74341913b611d472b0fd9368a41ab8c1305433bf16d322be0d49c0efda5deb","balance":1000000000},{"address":"b9feb16f0f25f38e89b43ea81add3ac98a274d20392b67a2fc0b989f3bd3f52b","balance":1000000000},{"address":"8af84a144be77e622c32d743734797022cf6fb8aaa111b32072ef42e064762d3","balance":1000000000},{"address":"19796faa85ddb6dba42a2734999e0343e5f5de733eae8d4f2b3a6f265db76c62","balance":1000000000},{"address":"b54e7bbcae628cc7d8001ca130717f0adb88caf2039eb6eeb5477391f92833c2","balance":1000000000},{"address":"22bfca374d80a1cf3cb2d7d3950ad61b1897cccdf7d902b646c8d8149a51f24b","balance":1000000000},{"address":"9da82372ee2a1351bb25cfc2f55f23f13dfc2e958122d119ec21292035e7831c","balance":1000000000},{"address":"98b9eee480322f531b730a13776efc3b8d79779dddfae8115ddb06b35c8128d5","balance":1000000000},{"address":"5714849367b31ef3b6a9f4378ded7170dabf3734d5ec2810a9dbc15f79845e55","balance":1000000000},{"address":"c785516d32725780032c0a16e71600ed6a512e2aefe365a4d03bcfd32b99a33f","balance":1000000000},{"address":"f8f4972056c8d1275a94c046c65c9cf3896bb2d0058841d54d73fd53b432cb26","balance":1000000000},{"address":"b33a78240fe618501d13e1929728534d62f12dc2d899f3f3277d6b4251b3b188","balance":1000000000},{"address":"be2b2a30633856730a9113121f62a2ac3caf4255d5fa1178488e0f2de838bd29","balance":1000000000},{"address":"995a21249f38014de90b5f1ee1ac969799a45b0f671a2e4ce46b048ce5ac91a7","balance":1000000000},{"address":"847d5b140fa5cc7fcc8693244884e6a3a7034c1d26be466d03e796205d5ebe0e","balance":1000000000},{"address":"42887fe1814cc806bb95520ebbef0f63286280d90a6e2f865dcbac6f4c6e9bce","balance":1000000000},{"address":"1531eae9cf5828df86a06c0f8934471d610236c084fd522ed6f4ee639934ba19","balance":1000000000},{"address":"1ba98e68ad77709c956d8d0f51a8c3114c2d01d373000d21e18ff28d05bebefb","balance":1000000000},{"address":"f31a3ecbf8699950460a945ad112de0757c320a4d9be252219b1d66ab9e19fe2","balance":1000000000},{"address":"f337e95613b7f49af166b78af95c1d2140e8759debd643c7bc0785927e31f37e","balance":1000000000},{"address":"ddf2dcfadcc010e3f95ebccb55be9a21551b431559e8fe0c851d145f3a916af4","balance":1000000000},{"address":"af1f5266140887ce63b8177512ebbd26c91df6f9a514f40c353f6e2ca0ce762b","balance":1000000000},{"address":"7894c6e7e4833844720cc8464f4b026bb73a2acffb8b98dac3b425e6d42ccd1c","balance":1000000000},{"address":"b0a9adf8eeed7a9054c7f165a25aadd4f01aa6487607d6aa8270ab5dc68693bf","balance":1000000000},{"address":"9b413e9752d42ea3b03cb44e68cfac68234a3dba1ef1e86d30bc5e9f18041c13","balance":1000000000},{"address":"408eedbca6d2abadbc7591d0a303ff56dd951c50ee0f693d5b5fdda1e9cb18f8","balance":1000000000},{"address":"ae2a2fb0b8fbb1ee214ef1755f55bbd9cc3842d08cb5d49dc39f83c1dfa249d0","balance":1000000000},{"address":"9bf53500a4812bd47e79f5f56e92621d1fb145239544ac0989260c02e18b13e2","balance":1000000000},{"address":"08227c5e3fa097a75ab537bb8ff451fcdb0f942cb29588722fa9f9b7b82aeebe","balance":1000000000},{"address":"0d55bf184eebfa0ed9b435898419f2d28e0271b4d1b634e458b7e5fae07ff72d","balance":1000000000},{"address":"f99e181cd943ce2f4f6b3cb97c2d0299d36dcfdf70317630228473bedbab0183","balance":1000000000},{"address":"b326ba2bd38af3cec15eb0d48d33346748a19fe335d9e637b10e0124fde8a266","balance":1000000000},{"address":"9ec9d9fa8b546c64760d38d2863d949092b3d09eed8a6472ec864a51e94e0f09","balance":1000000000},{"address":"271df69ef498ecf128c52959a9ca37ff9dbe23c938670ce6f7952435f850d86a","balance":1000000000},{"address":"740c8b92dee527f1953a00270c17ab974613b10cf437a9308d939d29da94bf61","balance":1000000000},{"address":"a29ed74cf07cf86a53b7c30e4acb8fc97e1cadbff29dc0e9ba5ec5ed7c69b563","balance":1000000000},{"address":"f6e0cc8e5d4a3e7ac62e1b979b5347bd8744802ec42e27be387e4dfbe1f59f97","balance":1000000000},{"address":"7c6d2932fd1dedd61ece0d270dee9bf7b1756a144a6ff159038a2a28369b8c18","balance":1000000000},{"address":"9a9081b5bc06d810f37f1dd731cad2e0d4b77234a6e2e1b752a88939592a1a81","balance":1000000000},{"address":"fb4646f46560526712d960967f9a29cc1c9188f49078cecfde96d3a5f1207313","balance":1000000000},{"address":"29bba26189a74bc8e460d302e8f1817d9bfc4cd15eea5c833479852407f67b67","balance":1000000000},{"address":"ab95efbccea57773edfbdb792cd44075f750f1eb62ea287b24eaaf06153be0cc","balance":1000000000},{"address":"5c90f67fbe0a402960747b6647d0d868e6c43809fe49ebe25f926cec6df9d175","balance":1000000000},{"address":"dd94bfb5e1a110b2cdb76b233256190d3853f3121d3f4b63888f2160631591d5","balance":1000000000},{"address":"256f0e59d251dd65045636ac6bbe91cec7f803ca86b9e241179e7c318be2d0df","balance":1000000000},{"address":"6172091b299647116447b0f74c0664d72a8e7e428c996c62b602c558310acf90","balance":1000000000},{"address":"b3c5f930fe83f9c5d5ae3e70d97b3dacb3933ac5cee170f49f2d7ae8344cf15c","balance":1000000000},{"address":"b504dd5f7141a9fd39a5386789fc9d8e1d07b9a0172b5ca44b906d08301023d4","balance":1000000000},{"address":"6559d082a9f4835be72c88bb3184a7c67c1c4fb5c8e07732683f762ea61fe053","balance":1000000000},{"address":"6a8eca27ed2823ea5973557f403ebf94c993afefc02f50ac512b51d35b9d272c","balance":1000000000},{"address":"4a9746f55b2fd9f4ce10c9cb38cc2fee0847dfd1078518b45d8e4e9088ac7eda","balance":1000000000},{"address":"08de7c62d65d2ba5e8e410a3bd2a1547291e34fc806f92d7bcba80fefce8c1f5","balance":1000000000},{"address":"343627f6057bc1afd0cad53f5e681ef70e735d99dd7c4ba85e1b1796be5b75bd","balance":1000000000},{"address":"ec51975402ca7893e7c790b4542e71e5ef4b9610a49a8471963ee43ec6f295cb","balance":1000000000},{"address":"7019f8479dfa0c137781b886b4f971272c2b80257fc89c289a2d41af11d55ddb","balance":1000000000},{"address":"f18cb0ee29dc0816b9c0c97de6bc2e60fca69877123e6ab45a68ba9cd83db986","balance":1000000000},{"address":"dc00d9072053d6823713b55e39b4ed6104b6d7e6cddf947454fe032ed7e0a715","balance":1000000000},{"address":"b5a868452969367c3e6324571151a116557402171edd8eed50b327e2290ea1f3","balance":1000000000},{"address":"5641d4bb853bc423ae69bb73d6f24a30aeac496a8a754e6baa1de4ccb960b6ac","balance":1000000000},{"address":"a837174999fc2807a16b30ccf690903d245611363c51af964925be029d85795a","balance":1000000000},{"address":"e672b37f200e12dbf9852a9a6e62bc89ad8d3d9ab187395ac212a1b879b1241b","balance":1000000000},{"address":"8e46dab08ae8042651ff50c5234fff3fa0fd51df9d68bcf4f0a5b14c5ca35216","balance":1000000000},{"address":"dd66db02920a1f2283ec89ee9c5ccc7f0ea513b288f5d0f9382f173fba161d65","balance":1000000000},{"address":"690cc68be7e06d6f9a041cb2144a424e887144ef77502014541476a063dd23bd","balance":1000000000},{"address":"a5f76bde5db3b33b643154586d1e8966de5fc4f216b8b3da1a2b381c2c5f1ebc","balance":1000000000},{"address":"7a0986916b3ebd34e51b0987687adaa5f6a008ca003bfef645d981490a2b8cf4","balance":1000000000},{"address":"1e59615c01226a20c6848b7ad559865dafc4ed7d1657c937b46ac4556d4b8397","balance":1000000000},{"address":"a6025f2e68ed84adca5aeafdac85867f072dec1b86a49506150827a3d5ad3110","balance":1000000000},{"address":"aefdf05d2423bb724046496867510e03ade9ec27f4003db4fb2b9ad16a37d025","balance":1000000000},{"address":"6b099a6f1a9c4869f9c1edc55cf02dec12108e0bbc55c06be8c4696f0b1c0299","balance":1000000000},{"address":"efd19effa80a40f1a82d32e65b46325aa37c2ef89deada57fe5aa8da4b477ff4","balance":1000000000},{"address":"0a426c8026a82d597886256e0252be0f81b3d309a5b4f5aa544bec75230f4cae","balance":1000000000},{"address":"4250b749c9970bcdd6ca345fa144ab813882dfc251efe92abe1383737c314cfe","balance":1000000000},{"address":"e420487994736a474ab821d2d6e7a32dd491c000c39f9d7b0193596ef2d50e30","balance":1000000000},{"address":"de55d3a92413da6a7826c12069a395caa8ef36ebc55d94a3559a44636d149705","balance":1000000000},{"address":"eb8d1b7731e1658e0378c8046edbb7bacef552af4b509c5fe2bcbb5d329c04b8","balance":1000000000},{"address":"32f2ff468ad0f2ccb72a064b4d0de582cbd9346078f8c7af9cdcf5411839e9a3","balance":1000000000},{"address":"b9b24d66a58ed4501f88cca6621d5ec9ca6e4f4d53eb620b9fb43c6a93ba4628","balance":1000000000},{"address":"85a65990143d2f9c4ea355294ef53a224fd818178b123ca88e2929a274c8a511","balance":1000000000},{"address":"14c3baacc26c18aa813ef2f3eef46740ad900d4464e6a04922ba7a78887475ef","balance":1000000000},{"address":"95d0154671b345d05a1a6392699abc958d010847045e4db9696528ddf4456c32","balance":1000000000},{"address":"78726b9d4d28bb4f4e51d94f000c8523a681798c3b2e8b994da0c0d59067c59b","balance":1000000000},{"address":"f4df4f8ae1de195745bcac4e8a7c4a6db6dc942afff43bd7befc16f5e394be42","balance":1000000000},{"address":"81bca5647df8c49a16c6b4f5ff2e3a22fe8ec7fb96ba17df7f220e2d2018dd0a","balance":1000000000},{"address":"7fccfc471216c96e66619eabc102f60af2cbf4ef76e0ee96710b930c9128596b","balance":1000000000},{"address":"621af9f4f503e4aeba407b86c732fdddea5738c2ce06403301b194365f3e69e3","balance":1000000000},{"address":"3c3ad566303b51c58d1d9f525a7c12bc91ba9f430295b4108ac247fee84d5c04","balance":1000000000},{"address":"6dd7e26095509af6c7ea8bcdf876d40216b6f4cdc64c9aa2491dd8d42a008111","balance":1000000000},{"address":"6a077a58484cf9eb2559321ed9d72ee97d709a9a9c66bb0b0404860669b6b8d5","balance":1000000000}]},"roster":[{"name":"boot-0","peerId":"12D3KooWGJCuf6UGFFYwvRXnG1t9WLebd1FNph9x9jMLKwc5FAA3","region":"frankfurt"},{"name":"boot-1","peerId":"12D3KooWFz8jLeUbeeN37qw5CBRN89EcX9YMJydwwZ1SmCsViCBY","region":"virginia"},{"name":"boot-2","peerId":"12D3KooWNQMqEq9tufoxZEoXFHYFK2YX2d3kTE3kfs6eQ6GnSbo7","region":"reykjavik"},{"name":"frankfurt-0","peerId":"12D3KooWPnD3sMCKLoBd8ZQp26CtnVy6Pgak571r6NDjdwXnF66g","region":"frankfurt"},{"name":"frankfurt-1","peerId":"12D3KooWKnGhRBDx27EVfmtu4naBVhcgdnN8k8oQgwdouWBucv8j","region":"frankfurt"},{"name":"frankfurt-2","peerId":"12D3KooWJW8BJLz2FF5EvARyFjtkVjgv4V834aVW5PswcPXZJ9uw","region":"frankfurt"},{"name":"virginia-0","peerId":"12D3KooWQT9NcMCbM9kxRfz8GWo1zPMz4kPvEprBNZ2Qtze9ZpA1","region":"virginia"},{"name":"virginia-1","peerId":"12D3KooWAusWGzAADSC9TN2jdSS4PzqtKqrMciUN8MFy8C8UMGZC","region":"virginia"},{"name":"far-0","peerId":"12D3KooWBKunwWeg4a9VKvB2dSgf5pQJRN2a1J1K8koP9ahp1mFV","region":"reykjavik"},{"name":"load-0","peerId":"12D3KooWKyroN8faUVHL3tKoFrYszopw5KmHk3nrQpkJvuA1Tmnj","region":"frankfurt"},{"name":"load-1","peerId":"12D3KooWEKAhqZpZkvY7hHhUjHsR1kKiTAKs4fUzxi2Md2SskqP8","region":"virginia"},{"name":"load-2","peerId":"12D3KooWBXvduvHb7zWpW2gSuRDKQPF8MnFtNdh5qnfsqKi5owCJ","region":"reykjavik"}],"links":[{"from":"frankfurt","to":"virginia","link":{"drop":false,"delayMs":44,"jitterMs":1}},{"from":"frankfurt","to":"reykjavik","link":{"drop":false,"delayMs":20.9}},{"from":"virginia","to":"frankfurt","link":{"drop":false,"delayMs":47,"jitterMs":1}},{"from":"virginia","to":"reykjavik","link":{"drop":false,"delayMs":37.5}},{"from":"reykjavik","to":"frankfurt","link":{"drop":false,"delayMs":20.9}},{"from":"reykjavik","to":"virginia","link":{"drop":false,"delayMs":37.5}}]}'
---
apiVersion: v1
kind: Secret
metadata:
  name: three-regions--testnet
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 691b42d3e22f788d3745b9acdff17483
type: Opaque
data:
  adminToken: YS10b2tlbi1vZi10aGUtdGVzdA==
  admin.json: eyJhZG1pblRva2VuIjoiYS10b2tlbi1vZi10aGUtdGVzdCJ9
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: three-regions-boot.87043725c1
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
    trellis.dev/group: boot
    trellis.dev/role: bootstrap
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: b3b1a0ce6103499bdd019149c0f0dfff
data:
  group.json: '{"group":"boot","role":"bootstrap","dataDir":"/var/lib/trellis","logLevel":"warn","listen":{"host":"0.0.0.0","p2p":17400,"http":17402,"admin":17403},"network":{"stack":"gossipsub","static":[],"discovery":{"dht":true,"exchange":true},"limits":{"outbound":8,"inbound":125,"perHost":8},"gossipsub":{"d":6,"dLow":5,"dHigh":12,"dLazy":6,"dOut":2,"dScore":4,"heartbeatMs":700,"fanoutTtlMs":60000}}}'
  three-regions-boot-0.json: '{"name":"boot-0","region":"frankfurt","network":{"bootstrap":[{"name":"boot-1","peerId":"12D3KooWFz8jLeUbeeN37qw5CBRN89EcX9YMJydwwZ1SmCsViCBY","addresses":["/dns/three-regions-boot-1.three-regions--nodes.lab.svc/tcp/17400/p2p/12D3KooWFz8jLeUbeeN37qw5CBRN89EcX9YMJydwwZ1SmCsViCBY"]},{"name":"boot-2","peerId":"12D3KooWNQMqEq9tufoxZEoXFHYFK2YX2d3kTE3kfs6eQ6GnSbo7","addresses":["/dns/three-regions-boot-2.three-regions--nodes.lab.svc/tcp/17400/p2p/12D3KooWNQMqEq9tufoxZEoXFHYFK2YX2d3kTE3kfs6eQ6GnSbo7"]}]},"announce":"three-regions-boot-0.three-regions--nodes.lab.svc"}'
  three-regions-boot-1.json: '{"name":"boot-1","region":"virginia","network":{"bootstrap":[{"name":"boot-0","peerId":"12D3KooWGJCuf6UGFFYwvRXnG1t9WLebd1FNph9x9jMLKwc5FAA3","addresses":["/dns/three-regions-boot-0.three-regions--nodes.lab.svc/tcp/17400/p2p/12D3KooWGJCuf6UGFFYwvRXnG1t9WLebd1FNph9x9jMLKwc5FAA3"]},{"name":"boot-2","peerId":"12D3KooWNQMqEq9tufoxZEoXFHYFK2YX2d3kTE3kfs6eQ6GnSbo7","addresses":["/dns/three-regions-boot-2.three-regions--nodes.lab.svc/tcp/17400/p2p/12D3KooWNQMqEq9tufoxZEoXFHYFK2YX2d3kTE3kfs6eQ6GnSbo7"]}]},"announce":"three-regions-boot-1.three-regions--nodes.lab.svc"}'
  three-regions-boot-2.json: '{"name":"boot-2","region":"reykjavik","network":{"bootstrap":[{"name":"boot-0","peerId":"12D3KooWGJCuf6UGFFYwvRXnG1t9WLebd1FNph9x9jMLKwc5FAA3","addresses":["/dns/three-regions-boot-0.three-regions--nodes.lab.svc/tcp/17400/p2p/12D3KooWGJCuf6UGFFYwvRXnG1t9WLebd1FNph9x9jMLKwc5FAA3"]},{"name":"boot-1","peerId":"12D3KooWFz8jLeUbeeN37qw5CBRN89EcX9YMJydwwZ1SmCsViCBY","addresses":["/dns/three-regions-boot-1.three-regions--nodes.lab.svc/tcp/17400/p2p/12D3KooWFz8jLeUbeeN37qw5CBRN89EcX9YMJydwwZ1SmCsViCBY"]}]},"announce":"three-regions-boot-2.three-regions--nodes.lab.svc"}'
---
apiVersion: v1
kind: Secret
metadata:
  name: three-regions-boot.87043725c1
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
    trellis.dev/group: boot
    trellis.dev/role: bootstrap
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 6eeef8b65c9a9756e80e09a9b014f074
type: Opaque
data:
  three-regions-boot-0.json: eyJrZXlzIjp7Im5ldHdvcmsiOiIxMTZjY2EzNTBmNzQ3MjdiOWQ1NWQzZDU5NzNmNGJiNWRhODU5YzhlZjc3YjA0OGVkMjY2M2RhMWU5ZTllOGFmIn19
  three-regions-boot-1.json: eyJrZXlzIjp7Im5ldHdvcmsiOiI2NWI2ZDkxNmE5OWUxNWU1NWRkMzUwNjg3NTk1MDMyZTg3OTk0YjQ1MWNkZjQ3ZWQyOTg5YTYzZTk3ZTE1Y2ZiIn19
  three-regions-boot-2.json: eyJrZXlzIjp7Im5ldHdvcmsiOiJkYzNjNGRkZmMxNTk5MjM1N2E5NDA5ZGNjYTRiOTYxZDJkOGQ5ZTJhY2I0YmQ0ZmIzM2E4NTQ3ZTE3MWQ0OTBjIn19
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: three-regions-boot
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
    trellis.dev/group: boot
    trellis.dev/role: bootstrap
  annotations:
    trellis.dev/template: e3d5ad1ac364c426423c6f1a18f75f4f
    trellis.dev/intent: f8c8bf39ca9fc788d957615c3f52607f
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
spec:
  replicas: 3
  serviceName: three-regions--nodes
  podManagementPolicy: Parallel
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      trellis.dev/testnet: three-regions
      trellis.dev/group: boot
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      partition: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: trellis-node
        app.kubernetes.io/instance: testnet_three-regions
        app.kubernetes.io/managed-by: trellis-operator
        app.kubernetes.io/part-of: trellis
        trellis.dev/testnet: three-regions
        trellis.dev/group: boot
        trellis.dev/role: bootstrap
      annotations:
        trellis.dev/revision: 87043725c1deec61461679f590e878df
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
              trellis.dev/testnet: three-regions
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
            name: three-regions--testnet
        - name: group
          configMap:
            name: three-regions-boot.87043725c1
        - name: keys
          secret:
            secretName: three-regions-boot.87043725c1
        - name: admin
          secret:
            secretName: three-regions--testnet
        - name: data
          emptyDir: {}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: three-regions-frankfurt.be62a2515f
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
    trellis.dev/group: frankfurt
    trellis.dev/role: miner
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 5c281cf06aa8c80c409c1e9fc8fa3d02
data:
  group.json: '{"group":"frankfurt","role":"miner","region":"frankfurt","dataDir":"/var/lib/trellis","logLevel":"warn","listen":{"host":"0.0.0.0","p2p":17400,"http":17402,"admin":17403},"network":{"stack":"gossipsub","bootstrap":[{"name":"boot-0","peerId":"12D3KooWGJCuf6UGFFYwvRXnG1t9WLebd1FNph9x9jMLKwc5FAA3","addresses":["/dns/three-regions-boot-0.three-regions--nodes.lab.svc/tcp/17400/p2p/12D3KooWGJCuf6UGFFYwvRXnG1t9WLebd1FNph9x9jMLKwc5FAA3"]},{"name":"boot-1","peerId":"12D3KooWFz8jLeUbeeN37qw5CBRN89EcX9YMJydwwZ1SmCsViCBY","addresses":["/dns/three-regions-boot-1.three-regions--nodes.lab.svc/tcp/17400/p2p/12D3KooWFz8jLeUbeeN37qw5CBRN89EcX9YMJydwwZ1SmCsViCBY"]},{"name":"boot-2","peerId":"12D3KooWNQMqEq9tufoxZEoXFHYFK2YX2d3kTE3kfs6eQ6GnSbo7","addresses":["/dns/three-regions-boot-2.three-regions--nodes.lab.svc/tcp/17400/p2p/12D3KooWNQMqEq9tufoxZEoXFHYFK2YX2d3kTE3kfs6eQ6GnSbo7"]}],"static":[],"discovery":{"dht":true,"exchange":true},"limits":{"outbound":8,"inbound":125,"perHost":8},"gossipsub":{"d":6,"dLow":5,"dHigh":12,"dLazy":6,"dOut":2,"dScore":4,"heartbeatMs":700,"fanoutTtlMs":60000}}}'
  three-regions-frankfurt-0.json: '{"name":"frankfurt-0","announce":"three-regions-frankfurt-0.three-regions--nodes.lab.svc"}'
  three-regions-frankfurt-1.json: '{"name":"frankfurt-1","announce":"three-regions-frankfurt-1.three-regions--nodes.lab.svc"}'
  three-regions-frankfurt-2.json: '{"name":"frankfurt-2","announce":"three-regions-frankfurt-2.three-regions--nodes.lab.svc"}'
---
apiVersion: v1
kind: Secret
metadata:
  name: three-regions-frankfurt.be62a2515f
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
    trellis.dev/group: frankfurt
    trellis.dev/role: miner
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 9927bc3d34bb061c78df5ff9f057d0a1
type: Opaque
data:
  three-regions-frankfurt-0.json: eyJrZXlzIjp7Im5ldHdvcmsiOiI3MGFlNWE4ZDY3NmQxNTQ1ODkxOWRlYzJmNzljODc5Yzc1ZDVhODA4MTkzYTRmM2YxNjkwOWZjNzk5YWQxZDg1IiwidmFsaWRhdG9yIjoiZDAwYzBlNGM4OTMzNGY1ZjQyNzM3OGIyYmFjODVmOWI3NTA0NGQ0M2ZhNGQwNWE1ZGQ0NDlhZWFmN2Q3MDY3NyJ9fQ==
  three-regions-frankfurt-1.json: eyJrZXlzIjp7Im5ldHdvcmsiOiJmNzIzZGNkYzA1OTYwYjE2ZDRjYWYzMWY2YmQ1ODhjMGFhN2I0YWI0M2RhNWVmODBjMTllNGU4ZjE3OWI0MmQxIiwidmFsaWRhdG9yIjoiY2IzMzVkYWU5NzQyZGNiNjE3NGU2MGFhNDZkNjkwYjIxY2RmM2QzOTZmYWNiNzFkOWYzYTJkM2VmNDIyN2UwNyJ9fQ==
  three-regions-frankfurt-2.json: eyJrZXlzIjp7Im5ldHdvcmsiOiJkMzQyMGIwMDkyZTUxYjU5YzliZmU0YTM2MmRiZWUxMmU1YWNiOGVkMmMyMzRiYWQyNWJlODgzN2RkODI5YzEzIiwidmFsaWRhdG9yIjoiMTA4YjMyZTI5ZmM0ODk2YzJjZmM1MTcyNDhlMzNlNGQ1MzU1NWIxYjU2ZmJlZDc4NTI4MGYzNjI0NjNiOGRlYSJ9fQ==
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: three-regions-frankfurt
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
    trellis.dev/group: frankfurt
    trellis.dev/role: miner
  annotations:
    trellis.dev/template: 620f0b28e4018d23bd28b781b8022a40
    trellis.dev/intent: 888ed511fa6350812b128acfc0504e14
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
spec:
  replicas: 3
  serviceName: three-regions--nodes
  podManagementPolicy: Parallel
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      trellis.dev/testnet: three-regions
      trellis.dev/group: frankfurt
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      partition: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: trellis-node
        app.kubernetes.io/instance: testnet_three-regions
        app.kubernetes.io/managed-by: trellis-operator
        app.kubernetes.io/part-of: trellis
        trellis.dev/testnet: three-regions
        trellis.dev/group: frankfurt
        trellis.dev/role: miner
      annotations:
        trellis.dev/revision: be62a2515fe94de85f5aec74b8149bae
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
              trellis.dev/testnet: three-regions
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
            name: three-regions--testnet
        - name: group
          configMap:
            name: three-regions-frankfurt.be62a2515f
        - name: keys
          secret:
            secretName: three-regions-frankfurt.be62a2515f
        - name: admin
          secret:
            secretName: three-regions--testnet
        - name: data
          emptyDir: {}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: three-regions-virginia.0c7af243d5
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
    trellis.dev/group: virginia
    trellis.dev/role: miner
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: d45986709e323d23156aa592e957abd5
data:
  group.json: '{"group":"virginia","role":"miner","region":"virginia","dataDir":"/var/lib/trellis","logLevel":"warn","listen":{"host":"0.0.0.0","p2p":17400,"http":17402,"admin":17403},"network":{"stack":"gossipsub","bootstrap":[{"name":"boot-0","peerId":"12D3KooWGJCuf6UGFFYwvRXnG1t9WLebd1FNph9x9jMLKwc5FAA3","addresses":["/dns/three-regions-boot-0.three-regions--nodes.lab.svc/tcp/17400/p2p/12D3KooWGJCuf6UGFFYwvRXnG1t9WLebd1FNph9x9jMLKwc5FAA3"]},{"name":"boot-1","peerId":"12D3KooWFz8jLeUbeeN37qw5CBRN89EcX9YMJydwwZ1SmCsViCBY","addresses":["/dns/three-regions-boot-1.three-regions--nodes.lab.svc/tcp/17400/p2p/12D3KooWFz8jLeUbeeN37qw5CBRN89EcX9YMJydwwZ1SmCsViCBY"]},{"name":"boot-2","peerId":"12D3KooWNQMqEq9tufoxZEoXFHYFK2YX2d3kTE3kfs6eQ6GnSbo7","addresses":["/dns/three-regions-boot-2.three-regions--nodes.lab.svc/tcp/17400/p2p/12D3KooWNQMqEq9tufoxZEoXFHYFK2YX2d3kTE3kfs6eQ6GnSbo7"]}],"static":[],"discovery":{"dht":true,"exchange":true},"limits":{"outbound":8,"inbound":125,"perHost":8},"gossipsub":{"d":6,"dLow":5,"dHigh":12,"dLazy":6,"dOut":2,"dScore":4,"heartbeatMs":700,"fanoutTtlMs":60000}}}'
  three-regions-virginia-0.json: '{"name":"virginia-0","announce":"three-regions-virginia-0.three-regions--nodes.lab.svc"}'
  three-regions-virginia-1.json: '{"name":"virginia-1","announce":"three-regions-virginia-1.three-regions--nodes.lab.svc"}'
---
apiVersion: v1
kind: Secret
metadata:
  name: three-regions-virginia.0c7af243d5
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
    trellis.dev/group: virginia
    trellis.dev/role: miner
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 02fb7670bb36ba243e1dd1a56873831e
type: Opaque
data:
  three-regions-virginia-0.json: eyJrZXlzIjp7Im5ldHdvcmsiOiJiMWYzODI0MTI0MWE2NTNkNTg1NmFmNjRjNGFjMjQwNGUwY2ExNGZkNjA3MmZjNzY1MDczNGU2ZmY2ZWM5ODAxIiwidmFsaWRhdG9yIjoiYTMzMzE0NzFmYjFhMWQ0ZjkwYmZlMDRlNDFjM2U0MTY4M2VkZGNkMWQzYjI3YmRjYWZhZDIwYmY3MDg1ODQ4MiJ9fQ==
  three-regions-virginia-1.json: eyJrZXlzIjp7Im5ldHdvcmsiOiJkODI2MWU4NmI3YmQxN2U4NGM4MmM2ZDRiNTIzY2ZkMWEzZThmYmVlYjAyNDFiZWVkM2I4MjliOTI2YTY0OTA0IiwidmFsaWRhdG9yIjoiOWM2ZjUyZWMxMDExYTdiNDQ0MmI4NzAyMmYwYzc3MzMwZjYzM2QzZGMyNWM4MmFlNDliOGI0YjgxMDAyOTVjNyJ9fQ==
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: three-regions-virginia
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
    trellis.dev/group: virginia
    trellis.dev/role: miner
  annotations:
    trellis.dev/template: 414ba14c5a4e76fa9def1c5242efe089
    trellis.dev/intent: 5725d3d62a1af39a82071f71bbb584ae
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
spec:
  replicas: 2
  serviceName: three-regions--nodes
  podManagementPolicy: Parallel
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      trellis.dev/testnet: three-regions
      trellis.dev/group: virginia
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      partition: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: trellis-node
        app.kubernetes.io/instance: testnet_three-regions
        app.kubernetes.io/managed-by: trellis-operator
        app.kubernetes.io/part-of: trellis
        trellis.dev/testnet: three-regions
        trellis.dev/group: virginia
        trellis.dev/role: miner
      annotations:
        trellis.dev/revision: 0c7af243d51ea8cbc31d2718ed18cffa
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
              trellis.dev/testnet: three-regions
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
            name: three-regions--testnet
        - name: group
          configMap:
            name: three-regions-virginia.0c7af243d5
        - name: keys
          secret:
            secretName: three-regions-virginia.0c7af243d5
        - name: admin
          secret:
            secretName: three-regions--testnet
        - name: data
          emptyDir: {}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: three-regions-far.6082aee2e7
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
    trellis.dev/group: far
    trellis.dev/role: full
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: ed5f3358e37401c88902835a605d9e20
data:
  group.json: '{"name":"far-0","group":"far","role":"full","region":"reykjavik","dataDir":"/var/lib/trellis","logLevel":"warn","listen":{"host":"0.0.0.0","p2p":17400,"http":17402,"admin":17403},"network":{"stack":"gossipsub","bootstrap":[{"name":"boot-0","peerId":"12D3KooWGJCuf6UGFFYwvRXnG1t9WLebd1FNph9x9jMLKwc5FAA3","addresses":["/dns/three-regions-boot-0.three-regions--nodes.lab.svc/tcp/17400/p2p/12D3KooWGJCuf6UGFFYwvRXnG1t9WLebd1FNph9x9jMLKwc5FAA3"]},{"name":"boot-1","peerId":"12D3KooWFz8jLeUbeeN37qw5CBRN89EcX9YMJydwwZ1SmCsViCBY","addresses":["/dns/three-regions-boot-1.three-regions--nodes.lab.svc/tcp/17400/p2p/12D3KooWFz8jLeUbeeN37qw5CBRN89EcX9YMJydwwZ1SmCsViCBY"]},{"name":"boot-2","peerId":"12D3KooWNQMqEq9tufoxZEoXFHYFK2YX2d3kTE3kfs6eQ6GnSbo7","addresses":["/dns/three-regions-boot-2.three-regions--nodes.lab.svc/tcp/17400/p2p/12D3KooWNQMqEq9tufoxZEoXFHYFK2YX2d3kTE3kfs6eQ6GnSbo7"]}],"static":[],"discovery":{"dht":true,"exchange":true},"limits":{"outbound":8,"inbound":125,"perHost":8},"gossipsub":{"d":6,"dLow":5,"dHigh":12,"dLazy":6,"dOut":2,"dScore":4,"heartbeatMs":700,"fanoutTtlMs":60000}},"announce":"three-regions-far-0.three-regions--nodes.lab.svc"}'
  three-regions-far-0.json: "{}"
---
apiVersion: v1
kind: Secret
metadata:
  name: three-regions-far.6082aee2e7
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
    trellis.dev/group: far
    trellis.dev/role: full
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: c3a42e9ee2ef3f6fbb4fc10e3426c5f2
type: Opaque
data:
  three-regions-far-0.json: eyJrZXlzIjp7Im5ldHdvcmsiOiJkZmM0ODc2M2IzYjgyNDA2NjhlMTZlYjY4OTM5ODg2YTA0NTEwYmQxYWE1NDgxMTcxNGM1YWE0OWY4YzU4ZTI3In19
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: three-regions-far
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
    trellis.dev/group: far
    trellis.dev/role: full
  annotations:
    trellis.dev/template: ed300f0ef134a636e3a1119cc93ff4fa
    trellis.dev/intent: b8d5d257691f9005e2c4686013a8a7eb
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
spec:
  replicas: 1
  serviceName: three-regions--nodes
  podManagementPolicy: Parallel
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      trellis.dev/testnet: three-regions
      trellis.dev/group: far
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      partition: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: trellis-node
        app.kubernetes.io/instance: testnet_three-regions
        app.kubernetes.io/managed-by: trellis-operator
        app.kubernetes.io/part-of: trellis
        trellis.dev/testnet: three-regions
        trellis.dev/group: far
        trellis.dev/role: full
      annotations:
        trellis.dev/revision: 6082aee2e7ddba161a53cf86115ce4e2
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
              trellis.dev/testnet: three-regions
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
            name: three-regions--testnet
        - name: group
          configMap:
            name: three-regions-far.6082aee2e7
        - name: keys
          secret:
            secretName: three-regions-far.6082aee2e7
        - name: admin
          secret:
            secretName: three-regions--testnet
        - name: data
          emptyDir: {}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: three-regions-load.2e291f46f1
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
    trellis.dev/group: load
    trellis.dev/role: load
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: a2799971ee8a5fbb19b2fb240677591a
data:
  group.json: '{"group":"load","role":"load","dataDir":"/var/lib/trellis","logLevel":"warn","listen":{"host":"0.0.0.0","p2p":17400,"http":17402,"admin":17403},"network":{"stack":"gossipsub","bootstrap":[{"name":"boot-0","peerId":"12D3KooWGJCuf6UGFFYwvRXnG1t9WLebd1FNph9x9jMLKwc5FAA3","addresses":["/dns/three-regions-boot-0.three-regions--nodes.lab.svc/tcp/17400/p2p/12D3KooWGJCuf6UGFFYwvRXnG1t9WLebd1FNph9x9jMLKwc5FAA3"]},{"name":"boot-1","peerId":"12D3KooWFz8jLeUbeeN37qw5CBRN89EcX9YMJydwwZ1SmCsViCBY","addresses":["/dns/three-regions-boot-1.three-regions--nodes.lab.svc/tcp/17400/p2p/12D3KooWFz8jLeUbeeN37qw5CBRN89EcX9YMJydwwZ1SmCsViCBY"]},{"name":"boot-2","peerId":"12D3KooWNQMqEq9tufoxZEoXFHYFK2YX2d3kTE3kfs6eQ6GnSbo7","addresses":["/dns/three-regions-boot-2.three-regions--nodes.lab.svc/tcp/17400/p2p/12D3KooWNQMqEq9tufoxZEoXFHYFK2YX2d3kTE3kfs6eQ6GnSbo7"]}],"static":[],"discovery":{"dht":true,"exchange":true},"limits":{"outbound":8,"inbound":125,"perHost":8},"gossipsub":{"d":6,"dLow":5,"dHigh":12,"dLazy":6,"dOut":2,"dScore":4,"heartbeatMs":700,"fanoutTtlMs":60000}},"load":{"rate":10,"payloadBytes":128}}'
  three-regions-load-0.json: '{"name":"load-0","region":"frankfurt","announce":"three-regions-load-0.three-regions--nodes.lab.svc"}'
  three-regions-load-1.json: '{"name":"load-1","region":"virginia","announce":"three-regions-load-1.three-regions--nodes.lab.svc"}'
  three-regions-load-2.json: '{"name":"load-2","region":"reykjavik","announce":"three-regions-load-2.three-regions--nodes.lab.svc"}'
---
apiVersion: v1
kind: Secret
metadata:
  name: three-regions-load.2e291f46f1
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
    trellis.dev/group: load
    trellis.dev/role: load
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
  annotations:
    trellis.dev/intent: 3d817e07fb0efabf382f8ddfa7532e8d
type: Opaque
data:
  three-regions-load-0.json: eyJrZXlzIjp7Im5ldHdvcmsiOiI0Yzk3ZTJmMjgwZDhjODJlYzNmY2IyMWJjOTZlZTgzOTIzYTJlOWNhMWJjMDA3MDgyNmEwYjA0YjljOTJkNTdhIn0sImxvYWQiOnsiYWNjb3VudHMiOlsiY2IzYTQ1Mzk4YjQ1ZTRkZDE3M2IxNzQ1NDVkNDY3MjZjZDAxOWE3ZTkyYThmYzUxNTIxYzhmYzNmNmIzYTI1MCIsImFkNDllMjg3NjY0ZjQzZjg0MjUwODgxNGY3NjNiNDNiMjYyMjE3Y2U0MmVjZWMwNDdmODRiNzNjYzY3ZGEwZTYiLCJiNDExM2ZhMmNhYTU2YTI3MWRjMDhiNzdiOTNkNWMwMzE2Zjc2MDE0ZGIyNWYyMzg5NGE0OGJiN2E4ODM1OGYyIiwiMDViOWM5M2NhMWNlNDFiODgzY2YxNzk2NTc4MDlhODZmOGNmNmVlYWViY2Q4ZGQ2OTMwMjZlZTAwODQwZmNjMCIsImY2MzdhOWY0MTdmMzhhMDhmNzZlMTA1YzFmOWU4ZjNhZWMwYTNkYjk0MzE4MDhjNGJkMmUwOTE2OGU2MDM5ZWIiLCJkNGY4M2FhMTcyYTU2OWM4ZWQ3N2FkMmY3ODMwZDc4MjdmMTM4M2ViZjQwM2E2ODgyMmFiZDhjOWIyZTMzNTk4IiwiYWE4YzQ2ODQzMDBjY2UwMDM5ZWE2NjRkZDA1MDRhODE5OWQ2MmU5ZDA5NzEzMmNjN2YyMWZjNTczYjliZDQyMCIsImMzZjExYjdkZjFhODc4YzkxMmNiMzNjY2RmZWE3MDg3ZTk3OGRiN2E3ODBiMDQwMjljZTQzOWQyZDNhN2IyMmQiLCIxMTg0MGJjNzAwOTM2NWE3OTIxYzYxYzhiNDMwNzEwZDQxODAyZjg3ZTJjYTlkOTIwOGI3M2E4MDg3MDc0ZDRmIiwiNWZhOWZhMzBjOWFhZWY2NjhlNWVjYWNmZDQ3OGI0OWNjNmI3MGFkZTI4NjUwOTk5ZGJkODgxMWNkYTVmN2MwNCIsIjcyNDA2MDliMDJhM2QwMTVkMGFhYTI3NjgwMTUxNTJhZjQ4NGIzMDYzYWMzMjIwNmU5Mzg4ZGI4YTYyOTU3YTkiLCI3ZDkyNzIxOWUyMTEwODdmYjFjZDI3NWRhMDQ0ZWFiNjZkYTBjMGU5NjlkNTVlNjNkZjc4ZTc1NWViZWMzNDIwIiwiMjBiNThhZjExMmI2ZDAyYmMwZTA1M2JmMGZkZjJiZGVhZjlmYzA3NzI2ZDVmNDM0YzVkNGViYjliYTFlMWU4NyIsIjk5ZmQzODRlN2U3OTE4YzlkMjU2ZTMwOGQ5N2NhZjJjZWQ3ZTVlNjBjOTVlMDlhMDY2OGM5NWYyYTFjZjdiNTUiLCJjZTZmYWM3NGEzNjQxYzY2NzgzMTVhMTcxNWE3MmMzMjA1OTBhZTViYjM5ZDYyYmZhMzg0ZDM0NWMwNjhkYTYyIiwiNDdkNDI2YTVlODFkMmViMjE0OWRhMWQ4YjRlYmRiYWQ3NzA4MWQyOGE3NWM5NjI4YTRkOWZmYjJjZjlhYTQyZSIsIjU4NzI4YjUyOTg2MWZmZDU4YmQ4ZGQxODA1OTRmOTcyYjM1OTQ0MWZjMzYyNzcyNjQ5NzdjNDlkZTdlZjExNTciLCIxNDIxNzk2MWEwYjgyMTgxMWVhMjk0NmM1ZDJiMTM5NGRhNzU1NzQzODJjNDJiYmZmNzk1NDhjNzgxNWRlMmRhIiwiNDU2YTg2MTdjMTI2OWEzMWMzYWJjNTFjMTBhZDczNzY3YmQ0OGE2OTY0NDlkMDMzNGRhOTJlM2M0MWNmNDRjNyIsImI4ZWE4NjY5NmZhNDBmMTU2MGM4OTMwM2JlNzI4ZGNmYmY1YmM2YzYyNjU5OGNlMWJiMWNjNzM5ZTU5YTM0ZTciLCIxZmQzYTE2YWNiYTMyYWJhYTFhOWI3Y2FmNWE0NGExYWM4ODk3NjBmY2VjMWIyODNhYzhlOTI1Y2JhOGJhNWMzIiwiN2YzY2MzODQ2NDMwM2ZkNjAxMDUwYTJjNzBkNzM4NzY3MWM1M2JhYzRjMTE0ZGI1OWVlZTMwN2VmMDM2ZDcxMSIsIjQwODlkYjczMTBhMTNmODU0ODU5MTgzNDUwNjZiMDdkYjYwNjg3ZWZlYjExYjVlMzU2ZWNhZDVhMWVkOWYyYWMiLCJjM2UyMjY2MzRlNWZlMWM1ZWQxNmZkOTAyMmM4YjljNThjM2NjNzQ2NzQ5NWI2NmM0ZDU4MmE4Yzg1YjhkMDgwIiwiMjdiMmZjNGVjZTMwNTlkM2I2NGNlMjM0NGI5NzEzYmRkZjA4NjZlZjI3MWI1MWVhNTY0YWJkODI5N2MyNGVmNSIsIjEwMzE2NzU5YzUwYmIzMzQ5NDdjNzgyYjVkNTdhZTk2ZGY0ODY3YjY5MGU0YjEwYTRkZWY0NTUyZjBkNDJmMmIiLCI0ZTE0ZDg5ZDFhODQ4YWEyNmFlNDNhMjMzN2EwOTQ2MTlkNTdlZTg5ZmIzMzhkNWNjNjdhMDQwMzAyYTAzY2RmIiwiZDA2MjFlMDg3YzAwMGUzZjRkYmExZGY3NTMwOTY0M2MxYTg1YzIwZGMwMjNkNjgwMWIyMDkzYjM4ZDNmZDdkYyIsIjFmMjg3MDIyMTY0MzgzYmQ1N2IzYzExZjI2OTkzYTU5MzE3MDZlYzkyODUyMzVjYzJjYmM4ZjZiZTc0YTNiNWQiLCJiNTIyYmNlODM2ZWZjZjA4NWM5NGNkOWI3NjM3OWNlMTA1YTJiNjQ3OWQ1MTczZjFiY2U4MTk0Zjc0ODAzOTVhIiwiNzAzNWE3NjUxMTQ5YzVhMGIwZGE2YzRhMzUzNTg0YjYxNmNmMTJkOTYzOTRjYjJkMmNkMGQxZjhkNTM0MDhmYiIsIjQ4OGRhOTYwOGE0OGQ5ZjZhZGI3ZTVjMDdlMTgzNTI1MjY5M2IxYWU0MWM4ODZkNGI3N2VkNmJmNTRiZWRlZjciLCI0MWUwMzhlNDI1M2U5M2ViM2M4NmRlYTliMGI3YzVkMjI1MzdjY2FlM2Q3ZmM4OWE1MDEyNzljZGY2YmMxODhjIiwiZTYzYjg3ZmRlMTU4OTdhOTdlMWJiNmEwNzJmODc2ZDA0ODQzZDVkZjQ4YTk3NDVhYTllMmYyMTQ1OWQzYjg3NCIsIjdjZWU3YjYyMDM5ZjU2MzU2ZmJiMzdmOWRmMzAzNzBmYjdhYTkwOWI1YmExOTcwZTllZGJjMjNlNTgwOWZhYzciLCJjNDNjNzJhYTc2ZTliZTEzMzA0ZTU5YTZiYmY3ZDc4Yzc4ZTFkNjdmNzc1ZGZiYzgxNGZlMzllNGUwMWUzNTZiIiwiMjdkMDhlYmZiYjVjYjIzNWM5MGNhMTA2YTdlNTk4YjU1NTYwNjM5ZmQwYjUzMDFhMTdkYjA5NGJjMWFkYWUzNSIsImMwZjM5NGMxZWQ2Njg3MWYxNWZjY2ZmNDUwZTY0ODQ5NTM4ZWE3ZDRiM2Q3OTY1ODYyNjY3NGE3YTFhMjNlM2YiLCI4ZDBhMGE0ZTliMWMxNDUyZDIxMmQ0MjAxOWY2ODlkNmEzOTUwZDczN2ViMDQ4NDNkMWU1MzJhNDQxYzVjZTIwIiwiMzY4MjcxMGVlMzQyODY1NTk4NTQ0NTgzMjg3MzE0MGM5NDA5NjdhMzc4Y2RlNmNiYWY4MmE1NzAxMDk3MzNiNCIsIjc4NjBjYzVkNDcxYjc4NjBkMGI3NGI5NDI3YTdkM2FlNDgxOWFhYWY5ODNmODg5ZDVhMGU2ZmIzNmM2ZmI5YTIiLCJkMjhhNmMzNzA2MjhkZmI4YTczMjAyOWNlNGM3NDhjNDU3M2QyYzEzMTQ5ZTk5MGY5ZmZjODY1ZDAwMWQyNDZkIiwiM2IwYzQ4MjFmNDViNjQ1MmIyNmExNTk4YWRkNDI3MGNhYmEyOTFhOGFlMTdhZTlmNjJjNmVlMDZlMWM2ZTU4MyIsImRiMDA2Mjk3ODEwMTY3YjA2ZDA2NGUwNWY5ZjQ3Mjk2Y2I5MDQzNDk1Zjc3YTU3N2QxNjM3MDdhZmFhM2FjNGQiLCI2Y2VmYzg5OWY5ZWJiZTgzNzhhNDg2YjVmMzRlZDhjYmRkNGUwNGNkZTExNDA5N2UzMTE1NjE5MDg4MTRmMDg1IiwiNWY4YWEwYzg3ZTM2M2RhYmE5M2VkNjIzM2VlNTZiZTFmMGUyMmViYjAwNzUwNDU2OTllMGE5YzA4MGM3ZjFiOCIsIjJiOGUyMDI5ZGExMGJkMDM1NzgwZmEzYWVkMzA5ZDdkMjFhM2I3M2Y5ZmE5MWJlZGJkY2UzYzc1N2M2NjhjZDIiLCI3YTBkZTM2ZmIwODA0NzA5YTNmZmM0ODE2YTQ3ZTdkYjU0YTBlNjIzY2VlMDE4OTg1MGFjMjAyYTdhYzU4ZjVjIiwiMTYyOTIzMmU0Y2I3OTFjMWQ2YTFhYmI0MmE2ZWI3NjJkMDFkNjg2Zjc2ODY4ZjA2Njc2ZWViMjM2N2ZlMzk2MiIsImVkMTBiMzU4ZWMzZTYxM2Q1ZGIxYzZlMWFkNzczNGUxMmRkOTE4N2JjZWY2NTYyMTc2ODY4ODNjNGFkZjI2MDAiLCIyNTk1MTFiMzM1YWViYzMyNzE4ODk4YzVhYzM5ODQ0ZDk5YWZjZmJlN2ZjNzY4NDg2Njk0M2VhNjYyYjUxNWI3IiwiMzJiOTE0YmRiMmZiYTk4ZjBlMDUwYzhlMGU5NmNhNGFhMGZlOTBmYzQ4MmU2ODUyYTRkOWUyNTA3MGUxOGZlMCIsImY0MDI3YmI0N2NjMTM5YThhY2Q0ZDhkMTgxNGUyOWI1MzRkNWJkOTQyNGMzYmVjMWYxOTMyZjQ4NWRlMWM4NDIiLCJhMzQyOWNlYTZmODUxOGU1MmZiNjFmM2I4NzYxZGU5NjZiOTYwYWQ4OGZlNGU1OTA4YTQ2Y2VlZDcxOGVlYmY5IiwiMDkyMGVlOWI3NzlmNDI5OWI3N2JjZDdiYzk5MTY2Mjk4NWJhMjk3OWExZDQxNDI1NThiZmMxMjAxOTg0M2U4MSIsIjQzYTNkNzNlMTVhYTViYjAwMjEyMzI5MThjYjZjYzljYmMzOTQ5ZmMyOGZhNWNhNWFjYTcwYTM5NzcxYTkwMDYiLCJkYWMzMTVlZmRkMzEyYjk3ZWE0MDc1NmI5MGY4ZTNhZmZkZTYwY2FkN2Y3YjYxMTIzNWQxOGNhNWI5MzQ5YTNmIiwiMDY4ZTQwZTg4Mjk0ZDIwZjgyZjZjNjBlMzBjZWIyOGUxMGMxNjUxOTY3OWUxNjA3YmNhMDU5MzdhMGU4MTQxNyIsIjIyYzNkNDFiYTlmZjVkOGM5MDE0Zjc5MDkzZDU5NGI5MmYyYzhkNzc5MDcxZjQ3MWE0MjNkYWJjOWQwMDAxZjMiLCI0YzlmZmQ5YjEzZDk2OTY4ZjY1NTY5MDhlMmNmNWZhMmNhMDUyZTg2MzkxYTc0OGJmOTY1M2U4OGFhMDg4NDk2IiwiOGEyNWYxOTAzZjFhZGNmMGUzZDhhNDg2ZTVlOWE0Yjg1ZWRiNDJmM2I3NjI0ZjMzZjIwYjA0NGY2MDU0YzgzOCIsIjEzOTZkZDM3MjViMWQzOWQ2YWUwNTZjOWY0YzMxMmM1YzAxNjM0ZDE1MzFiMzc2NjEzMmU3MzcxZTRjYzU2YWMiLCJhZDEwNmNmN2JkMTM4ZDJkMDNmN2YwZDUzYzM2ZWNlYTNhMzQ5NzEwNzIxZjFmZTlmZmQzNGIyZDM1OTVlNTRmIiwiNTRmZjQ5ZjNhMWQzMjg4MjM5YTc3ZmVhYzEwYWFhMzA5MGRmOGY0MTZmYmIwMGFhZWJhOTYwYzdiYWMwMzAwYSJdfX0=
  three-regions-load-1.json: eyJrZXlzIjp7Im5ldHdvcmsiOiJhNmZjMWU4OTE3MzkyYTc1YzI1Nzk5NjgzZWQ3NDY0ZmJmZDY3NGE5OWUwNTNkNWU1ODdhMmRjOGI0OWYwMmExIn0sImxvYWQiOnsiYWNjb3VudHMiOlsiYWI1MDgyZWFkNzM1M2I1YzMwMjY0ZDU5OWIyNjJjYTgzZGU5MTZiNDVjN2JkYjg5ZWRjNWJmMTk0YTUwNWQxZSIsImZlODdmZmRkNGY3M2FjYzI3MDQ2Yzk1ZDQ2YjQyMmY0OWE1YThkMGIxMTI3N2NhMmIwNDc5MjRkM2RjMmZiM2UiLCI5ZWZiZTlkNDJlNjM3NDFhYmM5OWE2NzlhNjQ0ODBhOGY5MjdmYzY0OTQ1NDUxMGE3Zjk5ODE0MmYwM2Q1NTk4IiwiMGJmODg1ZGYyY2ZmZjMwNDJlMGI4YjRhMzU3MTJkNWJhZTA4MTUzYTE2M2Q5YzE2ZDdmZThiYzc4NmQyZmNhMiIsImQ1YTk2OWM5NTYwNDUyODhmMWJhNDZmNDkzYTBmNDMwNjY2OGU3ZjhiNDUxZGUwNGI0YWJiODQ0ZTdkY2NhNWUiLCIxN2QxNDU1MzIwZWQ5ODNiMzliNjhjNmY3Y2EzODM2MDlhN2YxMmY2ODhiYzRlMjc4Yjg3NmNkOWI5Nzk2YjZhIiwiOTZhMjkzNDY5MWIzY2FjN2I0MjZiNzZlMDhhNDRlNzU0MjJmYzdkOTYxNDI1ZGVlMTMyOTlkMDI2MmMxZGQ4MiIsIjdlOTZlMjgwMzdjZGYwNThmN2MwMjE1MjZmODA5NjNkNzE2NGNmMWMxNGRjNDFiOTVlNTg4MjE2NDJiNzU5MGEiLCIwNDI3ZWE4OTMwMDE0MDg5M2FmZmJkNGE0MDIxMjBjNDlmZGJlOTEwNzNhZTA1MjMwM2MyZDhiY2MzMTY1NDlhIiwiZTBmNDM2MzJhMGFhNWQ3OGU3YzQ1NzdjNWY5OGI5YTI1ODc0YTRjNDJiMGUyMGYxODRhYmY2ZjBlOGUxMjY3ZSIsIjg5Mjk1MGQyYzExN2Y1YmFmOTcwY2Y0MWQ1MThmYWI0YzQ2YTIzNmM1MzY0ZDZhMTM2M2VhODBhOTFlNzllMmQiLCI5MWIwOWZlZTdjZmY3ZDRkOTRmMDg1MWMyY2JhOTYzNmQ3YjE3MjM2NjQwNmU4ZmZmMGVhMjM1ZDAzNDIzMWVmIiwiOTRlMjAyNjI1MzY3MGU2ZDM3YWIwNWVmNjA3NDhmMDFiMWU5YTU3ZTRlMGM3NjAwZTgwN2IwN2FjZTlhYmQyZCIsImJjMmM5NTc4MWM0ZGY5MmY2NGExODJlMDI4YzM2NWJiMzAwZmU0NjNlYjU1YjNiNjFjNzNkNjZlY2UxMjFlYjkiLCJhYjU1YWM1N2ViNTVlYmNmMTcwZTUxMDI1YWM1ODE5OWM4OGU2ODgwZWYwODdkYmZkYzlmODMwZDM2ZDZhNGQ2IiwiMGZjNGZjNmFjNDc2N2JjZTNlOTEwMzQyNTE5MDY2MzAyZmFmZDY0MjkxMGY2NDY0ODJkODFhZDExZGE1MTYxNyIsIjhkZDExZWE4YTU1Mjc2Y2FlZmZhZWRkNWEwNGE2OWFjNDQ0OWViNWQzYzA3MzU0YmFiYjcyNzQ4MDVhNTE1OTkiLCIwZWU3YTE0N2ExMzczZTRiNWY5ODA4M2IwNWQyZjhlZmUwMTMwMmM5M2IxZDk0MTJmMDQ1NWQ2MjhjNmFmN2RkIiwiYjJmZjdlYjdhYTFkNWQzZDEyYjAwN2NiYzRjN2M1YTBkZDFkNDZhZjA5MmYzYzg3NTcwNjJiZmIyZGM4YjEzMSIsIjBlMTkwZDljYmEyMjFhODBkM2IzMjRmY2E4ZjE3ZTY5NTQ4ZmI4M2U0NTcxNzFhODAzODM0MzI0MmVlNjFmYjkiLCIzOTFmNTNkYmM2NWMwNjcwYjIyNjdlMzdmZWY5ZjcwOTk2YzkxOWEwNjlkOGJhMGM3NzAyYWI2ZGI1ZDcyMmFmIiwiMGFjNGE1N2NiYzJmMTc5YjBlODIxYzYwY2NhZWU3YWVkN2EyYTBiMGQ5OTM0MjRmNDQ4MzA5MTNiYzI1N2NlNiIsImJhMWY4YTliMWVkMDRjZWQ4MzM4MTA3Y2VlZTdhNTQ5ZDJjNTVhYzg4MmI3YTcxZmJhZGE3NDQ2ZWMxZjFlMjUiLCJkMjc0ZGJmZmRkMDgwMWM5ZDRmMjRmNWY3MmEwMjZhMDc3MjA3ZWMyZjQwZjAyYjE4ZmUxNDVlZDZiZWIxMzM4IiwiYjY5ODExN2NkMzE3ODY0NDc2ZjBmMTliMmQ5NzE3OTNjN2M1MDk0MzFkOWJlMzI4OTZiMjQ1MTRiNjVlZTE4MyIsImEwNWExMDA5ZWNkN2M4YzgyZjIzNTk2ZTQ5ZThhYzcwZTM3YWUwODE5Mjc2NDg3NmM2ODQyZDNkNmI0YzRhMjYiLCJhMWNjZDE5OGYzYmU4OGM2NWNlODJhY2EzYjY3YzA3MTVmZWQ3ODZmYjEzZjQxNDIwYTVkNWMxNmUzZjNhNDQwIiwiZjY5YzAyMWU5YjVmNGYwY2ViM2I5ZTE0ZDEzOWMyZTBmMzIyYzIzMDllOTQ1YTBhMzIxYTI0ZjhkYzI4NWZmMiIsIjY5OGFlNjRlMzMyYThiNzQzNjRiNzk3YTA1ZjYyYmUxMDUyMjJhMWU0MDI5YjQ1OGU3ODY5ODU5OGVkODg2ZjEiLCJmZTIyM2E1NGI0ODExZjhjYmJkYzNiZWEwNTE2NjZiZTk4MWZkNjEyNGYwNDZmZDlhMjUwMWE4NGY4NGIzM2UyIiwiZjk1MzU1NmQ5N2IzODRjZjgzOGJkOWQ5OGIyYmU5ZjE2NGM5NjE2ZTk5Nzk2NWNjYWYwMjMzMTM2ZjRkYWY4NiIsIjA1OTNkY2E4MzgwMjFiNDgwMWRjNzUyZjAzM2M0ZjNhMzUyNTQwY2I0OTk3ZTU4ZGZkMTk1OWFjYzhjMDRhZDAiLCI3ZWIwMzZiMjA5YjE2MTRjMTVhZjA3OGNmYTIzMDFmNzA2NWUxYzQxOGZlNzA4YjJhZGI2OGNlMjBiMTRmNjliIiwiNmUwZDE3NDFkZjA2OGM2NGRkZjY4OWYzNTEwM2U1ODIyMTNkOTVkMmI2ZjM1ZjlhM2JlYTY4M2MzZTBhODdmZCIsIjY0YjQyMmNjNTI0Y2MwZTE4ZWUwM2ZiZjUwYjRhNTUxMjI5MDg2NWI3YTEyMDI0MmRjYTNiMTgwNjE3MTI0ZWEiLCI5MDc2Yjk1OTEwNDAxMmViMTFlOGFhM2M2NDkwYzEwOWJhNDQ3NDA4YTRlZDI4NTA5ZWViYjc1NDYwYzgxYjExIiwiNjRiMmY3NmQ4OTMwMzY4Y2NhOWE1YjRmZWY3YTI0M2FmZTRjNjU5NTFlYmEyMTUxMTQ5MDdlMWRhNTJlOGVkYiIsImRmNTRlNWRhYmMzN2U4OTA2YWVlZDlmYTk5NjJjNDQxYTFhNTcyZTE1MmIxMzY0YjU2OWRlNDI3MjY3YmM3MTQiLCI3YmRkOTI2NTRmNjg2OWVjM2MyMzE1OGJlMDQzZjg1MjdjM2E3ZjVlMzkzNjY5N2JmZGQzOTA4OWI4NGE1YWQ5IiwiNGM4MzM2ZTUwMTlmZmRmY2NkODk1OWM0NDRkOTdmZWI1OTliNThkYmQxNjE5ZDY0NjIwMTZhZTEyOWY5MmI1OSIsImIzMGYyZmRlYWE0OGRiYWZiNTQwZjI3YTk1Y2QxMTU3MjgzZjIyMjc0YTY5MDliMzgxNjE5YmIwZTY5ZmYzYTEiLCIzMGNmMTNkZDA1MWQ1YTdlNThlYjYxOGEwMzZjYTAwYjBmNTk2MTE0OTY3ZmMxZDA1YThmNGNjMjM3OTYyNDM4IiwiZDA2ODllOTE1YTU2ZjkzZDQ2MWRjZmZkZDAwMDAxNDdlZTNmMTExNTlhNWI2OGM0MTc2Y2VmNTNhMDYxM2Y3NiIsIjFlOWM1NjA5MWQwNmVjYjZhZTBhNWYyYjBiZTkxYmM2YTRiNzE4YmMwZGFiYjYxYTlmZjEwYmIyYTNiYmE0ZDUiLCI3ZjE2ZDVjYTkyYzc3YzViOWYzODJhZTNmMTZlODE1YTM0NTEyNTczYTcyYzZjNTE2YTdhMjIwYWI4YTI4NmYzIiwiZGY3YWM1NjliN2M4NGI2OTgxYmI3YjVlZTM3NDhjNmE4NzBkZWJkNWU4M2Q5NDlhODNiOTJjODljNjhkN2IxNCIsIjc1NDg0MWNjMTdjZjc5MTc4NWYzMDVlOTYyZjc2MjZmMWFjM2QxYThiYTk4YTM5MTdiN2RmZGM2MDUzOGE3ZWEiLCI4YWE5OTNlMGRhOTU5Mjc2MjY0MDMwODNlMzMzYzgyZmM5MGZiOTk0NzExNjQzYzRkMDYwMTYxNTk2MTFmMGYxIiwiZmM0ODFhYTFlZDc5M2M1ZjU5N2Y1MmQ4NjMwYjY0ZGUzYWQ0YWI1ZDI5NDQ3NTU1ZTQxYzRlY2NkYzBjNTUzMCIsIjU0NjI1NzM3ZmIwYzJlMmM3MTRmZGEwOTdhNzU3ZWZiZDVhNWRlMzFmYjJiZTFkOWQ0NThiOTYyYzFmN2JhNzIiLCJhNmRjZDRiMTY3Mjg5OWRmZTk1NjRjM2IxN2NjYzZjZjNiNjg4YWI3ZDFmNWI2ZTYwMjQ0OWE3NmI1NDkwZGQ0IiwiM2IwNTk3MjA5NDJmMTdhZDZkNDY1MmUxZjYwZDIyOTRjOWQ5NjI2NzViNWJjNThhZTI4Y2YxNTkyOGEyYmI2NyIsIjBlMDg1OGM3YzNjMWY3NGRmM2MyMTY2YjQ4NmYyMzBlMDY0Y2ZmODhlM2M5MTIzMjQyZDcxNmYwMjRjMjc4MWMiLCI4ZWU0NmE3ZTlhMDNlMGU0ZTgzNjY3ZjhiOWIwMDMxODNjMzFiNDQyMTIyNGFjOGE3MDE5YTZmNWQ2ZDllOWE4IiwiN2E0NzU0MWIxMWJkMDk2YTZlYWY5MzI0YzlkZjliZWI2ZjI0Y2YyM2MwNDU3MDNmMjhlYTU3OTI1YmFhNTI2MSIsIjc1MTk1Y2Y1NmM0MGUxMGJkYWEwMTNiYWZkZmFkNWE5ZWZkYWMwMTliMGU1MWY0M2M1YmRhNjcxMDZiMzZiNjEiLCI0YzY1ZWI3ZTg5ZjNlOTEyNjJkZGZmYjM3NmVkYmQ2OGE5MGRjYzdjYWE4NzA4ZDFiYWM2Nzg0YmU2YjUxMWU5IiwiN2JkNjlmMzA5NWU1ZGU4NjZiZmViMDBjMzg0ZTU3YzI0NzZhY2JiYzk0MjJkMjZkMjM3OGY0MzRlM2JiMDFmNiIsIjlmNDg1NmZlNjhhZjU1NWVhZmViMzNiYWQ2YjZmMzg4ZDFlNGNlNTBlMzg0Mjk2NGI0YzZjYmU3M2I2NjQ0Y2YiLCJiZGNhNzYwOTEwYTc5NjQ5ZWUxZTFkMGQyNGJiZjgwOGI0NTA0NjY2MTU0NmNhMTQ5ZTM3MThlOTkzYjJmZDRmIiwiMmZmNGU2NjllMTJmZjcwYjIyODYzODViOTFiYTdjMDUzZTNlZDZiMTMxODdjOTQ0M2QwOWU1NDAxMjcxMmY2ZiIsImZmYzA3MmZkN2Y1MWYwMzU5MTIxOWU0NDlmZjQyNTQyZDViNDNiMGQzMDJhMzU3OWNkOWYxNDQ3MjVkZDc5MzAiLCJhMzQxYjBmYmJjMmM0MmZkMDUxOWZkMjMzYWM0M2M1Y2I3NDAwOTY4MmIxZDcxNjYzYTM2YmEwMzgyYmQ5Y2E1IiwiZjhlOGMyN2FmMDcwZjk5NjdjMWQ1YTU1Y2YwMzc1Yjg1Y2Y3ODg1MDI1NTA3ODQ1MzdiNjNmZWJiMjgwZWUyYSJdfX0=
  three-regions-load-2.json: eyJrZXlzIjp7Im5ldHdvcmsiOiJkMTY5OGU4NjgyNWY5ZGZjNjIwZTk0NTYyNzZmNWM0ZDEzYzIxZmJhZWQwNGM5MDUyOGJkYWE3M2ZjYmRkNWYzIn0sImxvYWQiOnsiYWNjb3VudHMiOlsiYmYzZmJlMzU3ZjA2M2Q3ZGJhZDZhMGI2MDM4ODcyMzU4MTc4OGE1ZjcyNTlmMTVhYWQzNjVhZmUwYmU3NmNjZiIsImZiZTNjMjI3ZTMzZGJjODNiZTcyNDhjYTVjMzdlNmUzZTFmMDc2ZGExNTYwMDFlOThkMDkzMmYxYmQzMmQ5NDYiLCIyODdkNTY5YzIzM2U0YzNmMzYzYjZjMjBiYjgxYzA1ZDYwODFiYTIwMjFjMGJkOGNiNDBlNDc5ZDRlZDdlYWY0IiwiYmNkNGY4ZWQyNWNkYjcxMGExMTJmYmI1ZWY4NWRkYTVjODc2NGZhM2ZjNTE2MTkwYjEwNzM4YWY2MTFiY2Y2MSIsIjhjYTI5ZTk1MjgzNjZmNzljNmM2ZDIzMTc2NWU1ZDQyN2I2NTZjMzhlZTM1NDMzZTlkYjFhZjkzZDEyOTcxYTIiLCJjZjYxNjIwYWY0Y2Y2YzMwZDMxYTQxNTFhYTA3MTdmYzE2NTcyYmE5OWQ3OGM4NTgxOTQ0MGI2ZWNhZWYwZTg4IiwiMDZlOGNlMjczYzEzOTUzNzAyZjNmYWRjZWZhMDg5YzUzZGZlOGZmNDBlOTUyZmY1MDA2NGIwY2VlNmE5ODAyZCIsImY3ZmU5MjM3MmMyMjliYjc1ZTJjM2E2MDljMGQ0NGNlNmE1MTBjNTdiNWM4ZGQyMjU1ODU4OWU2MjBiOTI4YzAiLCIwM2NlOTBmZDMwYmQ1N2M0Njk2OTA1NGEyMjZlYmFmMmEwNDMxM2YyMDBhMTI3N2EzMDRhZWI5OGE1ZjI4ZTE1IiwiOThjOGRjNDdiZDYyZThmNDVkMmEzNmU1ZDVmYzNjMjJkMjg2YWMwYjA0YWE3YTNjNzJiYjAzZTJkMDAwNWYwZSIsIjViMzdiYjhkMjAyN2JjMTM3Zjc4ZmFkY2QzNmU2ZDczYTc1Y2MwOTQ1ODNmMGM0OTU5ZTE5ZTRkYTVlZWU3ZDEiLCIzM2Y2ZjdmMzg2NTc1YTZhODc5NGUxZjc5MmZiMmVjZThmYzc0OGU5NGRlZDlhMjQzZGY1ZGU4MTc0MDcxZGJlIiwiMzkyNzEzYzNiZmM1NDAzNDJkNjcyY2RhYjYwZDliZWVjZWMwNjljZmZlOGFmOTMyNTY3OWUzZmQwNDA2MzUxYiIsImJlOTA1YjU2NGNlNGFhNTlhMjM1ZDhkOTM1YzE3NWJlYzYyZjdjYTg2MGYwYWQ0ZDg4Zjg4MDBmNmM0MmIwYzIiLCI5MTljNThmMGNjZTZiMTlkYzI0OGJiYWI1YmVmY2NmNTM5NTlhZTE4ZjA3ZmJlMWFlYzU3ZDk5NTExYzRmYjE5IiwiOWEwZDk0ODFiNGRmZWEwZGEwYjQyMTExNTdiNmZlMzc1MjUxMDc0NWFlYmMxMDJhNTI2MmE1MWVmNjYxOGE1OCIsImM0ZWY4N2MwNTk4OWYwNzRhZmE2NTIwZmQ1MDM2NDM0MzM2YjJiYTg4NDY1OGFmMWZhYmVmNTkxMDEwZWE1ODUiLCJiYTFjNjk2ZmJiMzAxNDhlZWFhMDY5ODBiZWY4ZmZmMTMzOTAyYmQ1NGEyZTYzNzVjNGVhNzVhMWRiNzRlYWI2IiwiZTM5ZjliOWQ5NTdkYWZlYmIyNjg5OTU1NzIzZWExZjY3MWJmMTcwYzM2YTYzMGExYjkyNzM1MjkwNjAyZDg4YiIsImQ3ZjIwN2VmNTIyODFjMDIxMjVkNWUyOWQzNGExYmM4ODg1MDc2YWM5ODBiYmY3MjVhMmYwZDU4NTA0NGY5ZWYiLCI2NjVhYzdjMGY0NmYxM2MyODYxNmYxNmEwMTMzZTE1NjRkOWNmNzI1OTVhYTczYzk2NmZmNGQxZmQ5MzQzYzlhIiwiNDE4NTE5M2VjNTQxNDdlMzdiMGI2OTViMDdkOTkyN2ViNDIzZDE3ZTU0NWM1M2MzMGJhYzc1MTMyZDRiMDA3YiIsImZmYmQwOTA1MTA3ZjRjNDIxNGI0NWEyODZmM2VkMGQxZTRhODk3NzA4YTM4ZjUwODYxMDRmYjNhNDA4NDE1M2MiLCIwZjk4NjM2MjRlY2Q5NjkzNTY0M2NjZjY5OTk2YTBmNjA1NTMxYjJhNTJkY2I0ZjQ2OGU5NTVkMWI1YmY2OGY5IiwiMTYyNzFiZDhhNmViYTRmY2JkZTU0ODUzODc5MTdiZGU2MjdiY2EzZmM0Yzk0MmExNzM2MTY1YjZhMjE0N2NlYiIsImRhYmQyM2UwMDJmMmYzYjA4YWMzM2JjZTM4M2VlZTY2NmNlMjBjM2NiMGQwMTVmNTYyM2RjYzAwMmQ1ZmJjYjgiLCJjYTY4ZmJmODUzYWFkMTk0ZGFiOTQ5NmQyM2M0ZGUwOTljYjBmY2MyNzFkNWViZTRmYjFlMWRjZDRmNDgyOWFhIiwiMjVkMmNjYjQxNDg2MjJiNGVhMjNhMDJiN2Y1M2Q4YjUwMjNmMmRkZDQ4MzI1NmQ2OTk2MDA1ZjNjOWExMDA1NCIsIjgxYzk4Yzc0M2JlMDY0YzUwZTkxZjQxNTcxYzk0ZDE2NWY1NDY4MGJhOTUxZWVkZTM1Yzk5ZjgxOTVjY2Q4YmUiLCJlNjczNWNlMGU5NWQ4ZWIzMDE4NmY2ZWFiOTczMDAwNmY3M2M3ZTI3ODNkODM5MjkxZjA4MWY5MGMwMmYwNDE5IiwiMzU1NzEyNTFiNjI4YWU3Y2EwZDNkMjBlNDgxN2VjZDIzNTg0NzViNTM1N2JmOTI3ZjgwOWVlZTU3ZDIyNzcwOCIsImIwM2RkYzE3NmNhNzEwMTg2YTFkODViM2VlNjk2ZGVhZDQ5MjM2ZGM2OGY5MTU1NWE4NWY2ZDJjOTQ3ODc3MGEiLCJlYzFlNzQ3YzU4Nzc3MDc5MTE2M2FjMzA0ZDQ5NjVjMDQ1YjQ2YTNjYzU4OWI0NTgyYWIwYWY0NTg2ZGVhODY4IiwiYThiYTYxN2VlMjU1OWY3ZDVhY2Q4ZWJiZjNjNGRkNzYwNTg4ZWRhNzcwNDU2ZGM3OGNhZWI0N2Y3YmExNGI0MiIsIjAzNjVlOGFjN2I3YzE1ZmExYWZjODY4N2MyNWY1MDkzOTExMDEyYjVkZTZhZWI1MmIyMjk0NzViZDJjM2JiNTkiLCJjZTc1MzMyYmI0NmJiOTgzMWJkMmZhMmMyMzViNGU2Mzc0MmI4Mjg1NTEzZWRkYmFiODc0NGJhNTEwZDY3YTc2IiwiYWYzNWY0MDk3ZDUwNTc3MzlkMGVmYjEwMGY4NDUzYWUxNWJhNmJiZDlmNDMxOTU4N2NmZTcxYjIxODI3YWE1YyIsIjExMTRhMmU4NzJiMjVkNmMwMzY4ZTgyNjViNGJlNjIwNGRjNDZiYjg3MmNiYjdhZWY0NDI5MDQ2YjllOTg4NDAiLCJjMzlkNTg2MWU0MDcxNjllZjU1MzhkNGUzMWMyODNmZTdlZGFjNzEwNTI4MWZkMGQyYzczZmIwYzBhNDk3Y2EwIiwiNTJmZjViYWQyYjg1MDJkMTA5MTYzMTE4MzUxYjcyODNiZDk4MDY2M2NjYzE4MDViNjIwMDZkNmUwNDZmOGIxOCIsIjQ0YTNjMDNjOWIxY2RhMmQxZDU1NjVhNGM2NmM3YjAyNzhhMWQ2ODZkMWQwMDRjMWZkYTFhYjRjZTNjMGNmNjMiLCJkOTRlYjE1NGJlY2M3MTQwZmZlNTM4NmVjODgzNDFhMTA2NWI5M2E5ZmFhMWFiNTE3YmUwNDVmMjY1NTllMTUzIiwiZmVhNjgxNjE5NmRkNTNhYmY5MTkwOTk4ZGQyMDIxNDA0NmJiMzA1MTg3ZGQ0NTQ5MmM5OGVhMTViMjY5NmI3MiIsImNjODdhOGQxZDcyMDI5ZGU5MTk3ODc1NmRmYTE5ZWU1MTE4NGI2ZGI1YjBkZTFhZTU4ZWJkNGJkODk5MWJjODYiLCI5MDliM2VlNjVhMGVkMDQyYjQ0MGViNzFiY2UzMGI2ZGQ5ZGVlMTJkYmFmY2NmZTkzNmUxZmQwZmMxNjBmNmMzIiwiOGFiNTQ5NjJjMGM4ZTYzOTJlMzU4NDFkYjk0NmQ0ZGQ2NTNhYzUwMDUxYWY0NmY5NDZmYjVkY2I4YjA2MDFlMCIsIjVkZjA4NTM4NmNiNDZjNWQ5YWFmODcxODI5OTU3MjljMjY1ZmUzMmZlZjUzOGU0ZjQ4NGUzZTEyZGNjYTFmNTIiLCI4Y2M3YThmODhkMDdiYjE1M2Q1N2M2MDhmMGE3ZmE1MDkyYzgzN2JjMjA1ODJjNWI0YWI5MTM4MzhiZWUwNjMzIiwiNzE5MDk3Nzg2NGZjMjAyNzMzNzkwMjkxYjQwMDkyZjBjNWU2YTc0NGUzNmZmOWVlODQ5YmVhOTYwMWRmODIwMSIsImI1ZDdhYzY4MDQ3ZTVhNWNmZTcyMzJlMDFjOTY3N2U4NmUwOTY5ZjA4Nzc5MzMwMjBiNGFlNTQ2MGUxMGUzOWYiLCI2MGU4OThiMWI3NTYxMWI1ZDMzODMzNTg0NTYzYWE1MzFiNjE0NzQxN2I5MDhjOWQ0OWI4NWIwNDAwMWQyZTg5IiwiNTdkNzg4NTE4MTRlMzhmMDdiNjIzYzAxNmNkMWQ0MTFmZjZjZTBmNWZjZWQwNTA4YjhiMzE2YzhjMTNhN2ExZSIsIjFjNDNiNTgzODYyZDI0ZjdkMmRiZTFiY2JmOWNkZWY3MDNkYjkzYTExM2NhMmNiNTI0NDNiYzJjMWYwNjIzNWEiLCIyMjg4YjNlYTg4Y2Q0OWY2OTQ3N2M1ZjI0ODYxYjFkY2MzNjUzZDNlN2VmYzk5N2ZjZTc1NTYwMGYwZDhkMWU3IiwiMjZlNTU4MWYyMjE2YWE2MjEwNmNmZGUzOTBlODU5NzI5OTI4YjE4OTgzY2FhYTExYTQ0ZTQ3MDZkNDI5NjQ1YiIsImJiOGRlYzhhNjhlZWVkNGY1MGNlZmVmYjhlYjZmNzAzOWM3YmQ3MzZmYjJlZWQ5OWViYTY0Y2UwNmJkNDc3NTAiLCJlMDkzMjllNzBiMzJiYTlkMDdkNjE5Y2UxYzI2MzQ1MTNkNDRkYmI5MTJiMjcyZDNhMWI2YTRmYjhmNmM5ZmUxIiwiZjI2NzMxMjVmN2Q5NWY0Y2FmYjJhNTM0NDcxNzI4ZmIwYzk3YWFkY2ZiY2FmMjQ5ZjI5YTZiNzg5Nzc0NjI0YyIsImY0OTM0NDg1NTdjZDZiODQzZTZjNzNhMTVhMWI1NzEyNjM1N2Y2OGNlMjA4ZGU0MGI5ZjA1MjhhZTgxOWJmMzYiLCI3ZDkzOTgxMmQ1YWU2NmM1YmQyMWVkYjg3NTdiODRmZmUyM2M4YjBhYjBkYTk3NDJjMzhmZmZhMTA5Mjk1ZTRiIiwiZGUwNGFiOGI4ODJjNGQ4OWY4ZDJjZGRjY2VhY2RjMTMyOWEwNTY1ZjcwYjEzOGQ2NGI2YWVlZjdlZjJhMzE3MCIsIjQwMmQxOGQ2Mzg5ZGZmZjZiODkzYzgwZDQ1MWZjZjcyZTlkYTk0ZGY2NDJhMTI3MTRmOWVlZDlhMmNiMzkwZmQiLCIyOWEyYzNjYWM5N2JjODc1NTkyYjljYzE3MjMwNDQ0MzNkOWFlYzk5NGNhMjMyMTkxMjJlOGY3ZGIwMWNjZGQ4IiwiYjY5YTY0MDUxZjJjOTdkZmUxZTdlNGNkMDlhNDE0NDA1ZDc1ZDRjNGE4YjkyN2NkNDE5MjE1YmM5ZGQzZmY4NSJdfX0=
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: three-regions-load
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-node
    app.kubernetes.io/instance: testnet_three-regions
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/testnet: three-regions
    trellis.dev/group: load
    trellis.dev/role: load
  annotations:
    trellis.dev/template: 7b3535a44aabccee5287344da3b7d7c1
    trellis.dev/intent: ec2477a25be8f7c67cb538676a3bda65
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: Testnet
      name: three-regions
      uid: u-1
      controller: true
spec:
  replicas: 3
  serviceName: three-regions--nodes
  podManagementPolicy: Parallel
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      trellis.dev/testnet: three-regions
      trellis.dev/group: load
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      partition: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: trellis-node
        app.kubernetes.io/instance: testnet_three-regions
        app.kubernetes.io/managed-by: trellis-operator
        app.kubernetes.io/part-of: trellis
        trellis.dev/testnet: three-regions
        trellis.dev/group: load
        trellis.dev/role: load
      annotations:
        trellis.dev/revision: 2e291f46f1c646db9c4533229946c3ed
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
              trellis.dev/testnet: three-regions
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
            name: three-regions--testnet
        - name: group
          configMap:
            name: three-regions-load.2e291f46f1
        - name: keys
          secret:
            secretName: three-regions-load.2e291f46f1
        - name: admin
          secret:
            secretName: three-regions--testnet
        - name: data
          emptyDir: {}
