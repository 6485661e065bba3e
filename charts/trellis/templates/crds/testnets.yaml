# Generated from the schemas in api/ by `npm run generate`.
{{- if .Values.crds.enabled }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: testnets.trellis.dev
  {{- if .Values.crds.keep }}
  annotations:
    # Uninstalling the chart leaves the definitions, and with them the testnets.
    helm.sh/resource-policy: keep
  {{- end }}
spec:
  group: trellis.dev
  scope: Namespaced
  names:
    kind: Testnet
    listKind: TestnetList
    plural: testnets
    singular: testnet
    shortNames:
      - tn
    categories:
      - trellis
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
        - name: Nodes
          type: string
          jsonPath: .status.nodes.summary
          description: ready/desired
        - name: Height
          type: integer
          jsonPath: .status.height.max
          description: Of the highest head, 5 to 30 s ago
        - name: Heads
          type: integer
          jsonPath: .status.headCount
          description: Different heads at one moment
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Lowest
          type: integer
          jsonPath: .status.height.min
          description: Of the lowest head
          priority: 1
        - name: Finalized
          type: integer
          jsonPath: .status.finalizedHeight
          priority: 1
        - name: Suspended
          type: boolean
          jsonPath: .spec.suspend
          priority: 1
        - name: Stack
          type: string
          jsonPath: .spec.network.stack
          priority: 1
        - name: Reason
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].message
          priority: 1
      schema:
        openAPIV3Schema:
          type: object
          description: A blockchain test network, which runs on one machine or on Kubernetes.
          required:
            - spec
          properties:
            apiVersion:
              type: string
              description: Version of the format of this document.
            kind:
              type: string
              description: What this document describes.
            metadata:
              type: object
              properties:
                name:
                  type: string
                  minLength: 1
                  maxLength: 30
                  pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                  description: "Name of the testnet: lowercase letters, digits and dashes, beginning with a letter. A name, such as `quickstart`. At most 30 characters."
            spec:
              type: object
              properties:
                seed:
                  description: "The random seed. The same seed gives the same keys, genesis and topology. Default: the testnet's name. A seed, such as `spring` or `42`. At most 128 characters."
                  minimum: -9007199254740991
                  maximum: 9007199254740991
                  minLength: 1
                  maxLength: 128
                  x-kubernetes-int-or-string: true
                image:
                  description: "The container image of all nodes. On one machine, a Testnet that names an image runs in Docker or Podman (docs/guides/containers.md). Default on Kubernetes: the operator's node image, or the image that the makers of a client publish. The protocols `bitcoin` and `exec` have no default. The name of an image, such as `registry.example.com/trellis-node:0.1.0`. At most 512 characters."
                  type: string
                  minLength: 1
                  maxLength: 512
                  pattern: ^([a-zA-Z0-9][-a-zA-Z0-9.]*(:\d+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[A-Za-z0-9_][-A-Za-z0-9_.]{0,127})?(@sha256:[0-9a-f]{64})?$
                compose:
                  type: object
                  properties:
                    files:
                      minItems: 1
                      maxItems: 16
                      type: array
                      items:
                        type: string
                        minLength: 1
                        maxLength: 1024
                      description: The Compose files, relative to this file. Later ones override earlier ones. From 1 to 16 items.
                      x-kubernetes-list-type: atomic
                    profiles:
                      description: The profiles to enable. From 1 to 256 items.
                      minItems: 1
                      maxItems: 256
                      type: array
                      items:
                        type: string
                        minLength: 1
                        maxLength: 253
                      x-kubernetes-list-type: atomic
                    envFiles:
                      description: "Files with the variables that the Compose files use. Default: `.env`. From 1 to 16 items."
                      minItems: 1
                      maxItems: 16
                      type: array
                      items:
                        type: string
                        minLength: 1
                        maxLength: 1024
                      x-kubernetes-list-type: atomic
                    services:
                      description: "If several Testnets have the same `files`: the services besides its nodes that belong to this one. By default, a service belongs to the last Testnet that it needs, by `depends_on` or an address, or else to the first that needs it. Testnets are ordered by `dependsOn`, and then by name. From 1 to 256 items."
                      minItems: 1
                      maxItems: 256
                      type: array
                      items:
                        type: string
                        minLength: 1
                        maxLength: 253
                      x-kubernetes-list-type: atomic
                    relayers:
                      description: "The services that carry transfers to other Testnets of the project, each with the services that it uses on both chains, such as `{ hermes: [hub1, zone1] }`. They belong to this Testnet."
                      type: object
                      additionalProperties:
                        minItems: 1
                        maxItems: 256
                        type: array
                        items:
                          type: string
                          minLength: 1
                          maxLength: 253
                        x-kubernetes-list-type: atomic
                    allowExits:
                      description: The services that may end or crash, such as a load tool or a periodic job. From 1 to 256 items.
                      minItems: 1
                      maxItems: 256
                      type: array
                      items:
                        type: string
                        minLength: 1
                        maxLength: 253
                      x-kubernetes-list-type: atomic
                    connectOutside:
                      description: Lets all services reach your network and the internet.
                      type: boolean
                    others:
                      description: "Trellis fills this in: the services that are no nodes. At most 64 items."
                      maxItems: 64
                      type: array
                      items:
                        type: object
                        properties:
                          name:
                            type: string
                            maxLength: 63
                            description: Its name in faults and verdicts. At most 63 characters.
                          neededBy:
                            maxItems: 256
                            type: array
                            items:
                              type: string
                              maxLength: 63
                            description: The nodes that depend on it or name its address. At most 256 items.
                            x-kubernetes-list-type: atomic
                          uses:
                            description: "For one of `relayers`: what it uses. At most 1024 items."
                            maxItems: 1024
                            type: array
                            items:
                              type: string
                              maxLength: 127
                            x-kubernetes-list-type: atomic
                          mayFinish:
                            type: boolean
                            description: Whether its restart policy lets it end with exit code 0.
                          allowsExits:
                            type: boolean
                            description: Whether `allowExits` names it.
                          sharesNetwork:
                            type: boolean
                            description: Whether another container has the same network namespace.
                        required:
                          - name
                          - neededBy
                          - mayFinish
                          - allowsExits
                          - sharesNetwork
                      x-kubernetes-list-type: atomic
                    startedBy:
                      description: "Trellis fills this in: the Testnet that starts a shared project. At most 63 characters."
                      type: string
                      maxLength: 63
                    subnets:
                      description: "Trellis fills this in: the fixed subnets, which allow one run at a time. From 1 to 256 items."
                      minItems: 1
                      maxItems: 256
                      type: array
                      items:
                        type: string
                        minLength: 1
                        maxLength: 253
                      x-kubernetes-list-type: atomic
                  required:
                    - files
                  description: The Compose project that starts the nodes. Trellis changes none of its files and volumes.
                chain:
                  description: "The blockchain: its protocol, block interval, finality and genesis. It cannot change in a live testnet."
                  default:
                    finality:
                      checkpointInterval: 8
                      quorum: 2/3
                    genesis:
                      time: 2026-01-01T00:00:00Z
                      balance: 1000000000
                      accounts: []
                    maxBlockBytes: 1MiB
                  type: object
                  properties:
                    protocol:
                      description: "The chain that the nodes run. `trellis`: Trellis' own. `cometbft`, `bitcoin`: a client of that protocol. `cosmos`: an application of the Cosmos SDK (docs/guides/presets/cosmos.md). `exec`: any program that `client.exec` of the groups describes (docs/guides/own-client.md). Default: that of a preset in a file, or `trellis`."
                      type: string
                      enum:
                        - trellis
                        - cometbft
                        - cosmos
                        - bitcoin
                        - exec
                    execution:
                      description: "Every node runs this Ethereum execution client, with Trellis' own chain as its consensus layer (docs/guides/presets/geth.md). Default: none."
                      type: string
                      enum:
                        - geth
                    consensus:
                      description: "Structure of Trellis' own chain. `chain`: one block of each height counts. `dag`: a block also merges blocks that were produced in parallel; needs the stack kademlia. Default: `dag` with that stack, otherwise `chain`."
                      type: string
                      enum:
                        - chain
                        - dag
                    blockInterval:
                      description: "Mean time between blocks. CometBFT and Cosmos chains need at least 300ms, Bitcoin 200ms and geth 1s. Default: 1s. If clients of `protocol: exec` make their own blocks, there is no default: each run measures the interval. If you set it and the measurement disagrees, the run stops before its first fault. A duration, from `50ms` to `1h`."
                      type: string
                      maxLength: 32
                      pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('50ms')
                          message: must be at least 50ms
                        - rule: duration(self) <= duration('1h')
                          message: must be at most 1h
                    finality:
                      description: How many blocks and votes finality needs.
                      default:
                        checkpointInterval: 8
                        quorum: 2/3
                      type: object
                      properties:
                        checkpointInterval:
                          default: 8
                          description: "Number of blocks from one checkpoint to the next. With `api: beacon`, the slots of an epoch. Default: `8`. From 1 to 1024."
                          type: integer
                          minimum: 1
                          maximum: 1024
                        quorum:
                          default: 2/3
                          description: "Share of the validators' weight whose votes justify a checkpoint. `2/3` is safe while less than a third of the weight is faulty. With `1/2` or less, the sides of a partition can finalize conflicting blocks; use that for experiments with `expect: apart`. With `protocol: exec` the field changes nothing in your chain, and tells the verdict which quorum it has. There `1/2` means more than half, as in Raft. Default: `2/3`. A fraction, at most `1/1`."
                          type: string
                          maxLength: 32
                          pattern: ^[1-9]\d{0,5}\/[1-9]\d{0,5}$
                          x-kubernetes-validations:
                            - rule: double(self.split('/')[0]) / double(self.split('/')[1]) <= 1.0 / 1.0
                              message: must be at most 1/1
                    genesis:
                      description: The first block, and the accounts that it funds.
                      default:
                        time: 2026-01-01T00:00:00Z
                        balance: 1000000000
                        accounts: []
                      type: object
                      properties:
                        time:
                          default: 2026-01-01T00:00:00Z
                          description: "Timestamp of the genesis block, in UTC. It is not the start of the testnet, so the same file always gives the same genesis. Default: `2026-01-01T00:00:00Z`. A time, such as `2026-01-01T00:00:00Z`. At most 32 characters."
                          type: string
                          maxLength: 32
                          format: date-time
                          pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
                        balance:
                          default: 1000000000
                          description: "Initial balance of each account that Trellis funds on its own chain: for load, runs and applications. Default: `1000000000`. At least 0."
                          type: integer
                          minimum: 0
                          maximum: 9007199254740991
                        accounts:
                          default: []
                          description: Further funded accounts on Trellis' own chain, for your own transactions. At most 4096 items.
                          maxItems: 4096
                          type: array
                          items:
                            type: object
                            properties:
                              address:
                                type: string
                                maxLength: 64
                                pattern: ^[0-9a-f]{64}$
                                description: The ed25519 public key of the account, as 64 lowercase hex digits. At most 64 characters.
                              balance:
                                type: integer
                                minimum: 0
                                maximum: 9007199254740991
                                description: Initial balance of the account. At least 0.
                            required:
                              - address
                              - balance
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - address
                    cosmos:
                      type: object
                      properties:
                        genesis:
                          type: object
                          description: "Fields to change in the genesis.json that the program's `init` writes, such as `app_state.slashing.params`. Objects are merged, and lists are replaced. Default: none."
                          x-kubernetes-preserve-unknown-fields: true
                        genesisFile:
                          description: "The output of the program's `export`. The chain begins with that state at its height, and the validators of this testnet get all voting power. The path is relative to this file; in a cluster it is an absolute path in the image. Default: a new chain. A path, such as `./exported.json`. At most 1024 characters."
                          type: string
                          maxLength: 1024
                          pattern: ^\.{0,2}\/.
                        gasPrice:
                          description: "The gas price that the nodes demand and Trellis' transfers pay. All accounts get funds in its denomination. Default: that of the genesis or of the program's app.toml, if there is one. A price, such as `0.025uatom`. At most 256 characters."
                          type: string
                          maxLength: 256
                          pattern: ^([0-9]+(?:\.[0-9]+)?)([a-zA-Z][a-zA-Z0-9/:._-]{2,127})$
                        stake:
                          description: 'The tokens that a validator bonds for each unit of its `weight`. Every funded account gets a billion times this amount. Default: 10^6, which is usually one unit of voting power, or 10^18 if the staking coin is also the coin of an EVM. An amount in quotes, such as `"1000000"`. At most 40 characters.'
                          type: string
                          maxLength: 40
                          pattern: ^[1-9][0-9]*$
                      description: "Settings of `protocol: cosmos` (docs/guides/presets/cosmos.md)."
                      x-kubernetes-validations:
                        - rule: "!has(self.genesisFile) || self.genesisFile.startsWith('/')"
                          message: "is read in a pod: copy the file into the image, and write its absolute path there"
                          fieldPath: .genesisFile
                    promises:
                      type: object
                      properties:
                        blocks:
                          type: string
                          enum:
                            - lottery
                            - turns
                            - slots
                            - duties
                            - leader
                            - unknown
                          description: "Who produces the next block. `lottery`: any validator, by chance and weight. `turns`: validators in a rotation by weight, and the next one steps in for a missing one. `slots`: the same, but the slot of a missing one stays empty. `duties`: slots whose proposers are drawn by weight, in epochs of `finality.checkpointInterval` slots. `leader`: one validator produces all blocks until another one replaces it, as in Raft. `unknown`: nothing is promised. Default: `turns` for cometbft and cosmos, `lottery` for bitcoin and with `exec.produce`, `duties` with `api: beacon`, `unknown` for exec."
                        emptyBlocks:
                          type: boolean
                          description: "With `false` the chain produces blocks only for transactions, so an experiment sends some during the whole run. Default: `true`."
                        finality:
                          type: string
                          enum:
                            - checkpoints
                            - instant
                            - reported
                            - none
                          description: "How blocks become final. `checkpoints`: later, with the votes of the quorum. `instant`: immediately, with the votes of more than the quorum. That is two thirds of the weight, unless `chain.finality.quorum` says otherwise. `reported`: by rules that only the clients know, if at all. `none`: never. Default: `instant` for cometbft and cosmos, `none` for bitcoin, `checkpoints` with `api: beacon`, `reported` for exec."
                        finalityDistance:
                          description: "Largest usual distance between the head and the newest final block, in blocks, or with `blocks: duties` in slots. For `finality: checkpoints` or `reported` only. Default: three epochs with `blocks: duties`, otherwise measured before the faults. From 0 to 100000."
                          type: integer
                          minimum: 0
                          maximum: 100000
                        validators:
                          type: string
                          enum:
                            - fixed
                            - changing
                          description: "`fixed`: the validators and their weights are those of the groups. `changing`: they are read from the chain. Default: `changing` for cometbft and cosmos, otherwise `fixed`."
                        reportsDoubleSigning:
                          description: "Set `true` if the clients report all evidence of double signing. The verdict then takes the lack of a report to mean that nobody signed twice. Evidence against an honest validator fails a run with either value. Default: `true` for cometbft and cosmos, otherwise `false`."
                          type: boolean
                        survivesCrash:
                          type: string
                          enum:
                            - blocks
                            - finalized
                            - nothing
                          description: "Which blocks the chain must still have after nodes were killed and restarted. `blocks`: each node keeps its final blocks, and every other block that the nodes had agreed on remains on at least one node. A power loss may take those that are not final, or on a chain without finality the five newest. `finalized`: only the final blocks. `nothing`: a node may restart without any blocks, even after a clean shutdown. Default: `nothing` with `api: ethereum`, `bitcoin` and `beacon`, otherwise `blocks`."
                        blockTimes:
                          description: "What the timestamp of a block means. `production`: the moment at which it was produced. `other`: anything else, such as the time of a template or of an earlier vote; Trellis then uses the time at which it first saw the block. Default: `other` with `api: ethereum`, and with `api: bitcoin` unless `produce` marks the blocks; otherwise `production`."
                          type: string
                          enum:
                            - production
                            - other
                        prunes:
                          description: "With `true` a node may lack old blocks, because it deletes them or starts from a snapshot. With `false` a node that no longer serves them fails a run. Default: `true` for cosmos, with `api: beacon`, and where the settings of a client turn on state sync, `prune` or `min-retain-blocks`; otherwise `false`."
                          type: boolean
                        repeatsTransactions:
                          description: "Set `true` if the chain may include the same transaction in two blocks, and rejects the second copy only when it executes it. With `false` a second inclusion fails a run. Default: `true` for cometbft, otherwise `false`."
                          type: boolean
                        losesTransactionsOn:
                          description: "What may cost a transaction that a node has accepted. `restart`: a fault ended the process of that node. `full-mempool`: that node refused another one because its mempool was full; for a node that is no validator, any node did. `reorg`: that node reverted blocks. Trellis must have seen this while the transaction waited, and before it was overdue. None excuses the loss of a final transaction. Default: `[restart, full-mempool]` for trellis, cometbft and cosmos and with `api: ethereum`, all three with `api: bitcoin`, otherwise `[restart]`. At most 3 items."
                          maxItems: 3
                          type: array
                          items:
                            type: string
                            enum:
                              - restart
                              - full-mempool
                              - reorg
                          x-kubernetes-list-type: atomic
                        offersTransactionsOnce:
                          description: "Set `true` if a node announces a transaction only once, and not to peers that connect later. A transaction that waited during a fault, or before the nodes had recovered, then need not be included, unless the node that accepted it is a validator and has kept running. Default: `true` for bitcoin, otherwise `false`."
                          type: boolean
                        blockWithin:
                          description: "Longest time that connected, healthy validators with the quorum may need for the next block, during faults and after them. With `blocks: turns`, or with instant finality and no leader, the limit is multiplied by the number of missing validators. If validators take turns and one is missing, all delays within one rotation count together. Unless `blocks` is `turns` or `leader`, the limit is at least 18 mean block intervals. Default: `15s`, or 10 block intervals if that is longer. A duration, from `100ms` to `168h`."
                          type: string
                          maxLength: 32
                          pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                          x-kubernetes-validations:
                            - rule: duration(self) >= duration('100ms')
                              message: must be at least 100ms
                            - rule: duration(self) <= duration('168h')
                              message: must be at most 168h
                        respondsWithin:
                          description: "Longest time for which a healthy node may not answer, or may lag behind its peers without importing a block. Shorter hangs are added up over a period of four times this limit. Default: `5s`; a node that lags gets 5 block intervals if that is longer. A duration, from `100ms` to `168h`."
                          type: string
                          maxLength: 32
                          pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                          x-kubernetes-validations:
                            - rule: duration(self) >= duration('100ms')
                              message: must be at least 100ms
                            - rule: duration(self) <= duration('168h')
                              message: must be at most 168h
                        healsWithin:
                          description: "Time that the clients need to reconnect and catch up after a fault. Set it if they wait long before they dial again. The default of `heal.within` is then at least this time, plus the time that TCP may wait before it retransmits. Default: an estimate from the length of the faults. A duration, from `1s` to `2h`."
                          type: string
                          maxLength: 32
                          pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                          x-kubernetes-validations:
                            - rule: duration(self) >= duration('1s')
                              message: must be at least 1s
                            - rule: duration(self) <= duration('2h')
                              message: must be at most 2h
                        readLag:
                          description: "Number of blocks by which the state that a node serves may be behind its own head. A read of an older state fails a run. Default: `1`, because many clients store a block before they execute it. From 0 to 100000."
                          type: integer
                          minimum: 0
                          maximum: 100000
                        freshReads:
                          description: "Set `true` if a read at any node sees every write that was acknowledged as executed before the read began. Default: `false`."
                          type: boolean
                        receiptsShowFees:
                          description: "Set `false` if a sender pays another fee than its receipt shows. An account's balance after each of its payments is then learned from reads, which must still agree with each other and with what it receives. Default: `true`."
                          type: boolean
                        indexWithin:
                          description: "Longest time that a running node may need, once it has a block, until it finds the transactions of that block by their ids and serves their events. Default: `respondsWithin`. A duration, from `100ms` to `168h`."
                          type: string
                          maxLength: 32
                          pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                          x-kubernetes-validations:
                            - rule: duration(self) >= duration('100ms')
                              message: must be at least 100ms
                            - rule: duration(self) <= duration('168h')
                              message: must be at most 168h
                        indexDepth:
                          description: "Number of newest blocks whose transactions a node finds by their ids. Set `0` for a client without an index. Default: all blocks that the node has. From 0 to 1000000000."
                          type: integer
                          minimum: 0
                          maximum: 1000000000
                        haltMessage:
                          description: "A regular expression for the message with which a release halts at the height of an upgrade. Case is ignored, and the message must also name the height. Default: `\\b(halt|upgrade)`. At most 200 characters."
                          type: string
                          minLength: 1
                          maxLength: 200
                        knownBugs:
                          description: "Public bugs of the client. A failure with a listed symptom, on a node that ran a listed release, is reported as known: its check gets no tick, but the run can pass. Every other failure still counts. A list replaces that of the preset, so with `[]` these bugs fail a run. Default: for cometbft and cosmos, `index-lost-at-crash` of the releases that report 0.38 or 0.39; for btcd, `confirmed-in-mempool` of 0.26; otherwise none. At most 32 items."
                          maxItems: 32
                          type: array
                          items:
                            type: object
                            properties:
                              symptom:
                                type: string
                                enum:
                                  - lost-transaction
                                  - stuck-transaction
                                  - executed-twice
                                  - executed-after-refusal
                                  - double-spend
                                  - wrong-receipt
                                  - changed-result
                                  - index-lost-at-crash
                                  - confirmed-in-mempool
                                  - not-indexed
                                  - wrong-lookup
                                  - stale-read
                                  - wrong-read
                                  - wrong-events
                                description: "The kind of failure. Another bug with the same symptom also counts as known. `lost-transaction`: an accepted transaction is in no block and no mempool. `stuck-transaction`: one stays in a mempool. `executed-twice`: one succeeds twice. `executed-after-refusal`: one succeeds although it was refused. `double-spend`: two conflicting ones succeed. `wrong-receipt`: a receipt contradicts its transaction. `changed-result`: two readings of a block have different results. `index-lost-at-crash`: a node finds no transaction of a block that it got just before it crashed, was killed or lost power. `confirmed-in-mempool`: it says that a transaction of its blocks is still in its mempool. `not-indexed`: it does not find any other transaction of its blocks. `wrong-lookup`: it names a wrong block or result for one. `stale-read`: a read misses an acknowledged write despite `freshReads`, but equals a recent state of its node. `wrong-read`: a read equals no such state. `wrong-events`: the events of a range differ from those of its blocks."
                              versions:
                                minItems: 1
                                maxItems: 32
                                type: array
                                items:
                                  type: string
                                  minLength: 1
                                  maxLength: 64
                                description: The releases that have the bug, as the nodes report them. `v0.38` stands for every `0.38.x`, and `"*"` for any release, also one that reports no version. From 1 to 32 items.
                                x-kubernetes-list-type: atomic
                              issue:
                                type: string
                                maxLength: 200
                                pattern: ^https?:\/\/\S+$
                                description: The public report of the bug. A URL, such as `https://example.org/issues/1`. At most 200 characters.
                            required:
                              - symptom
                              - versions
                              - issue
                          x-kubernetes-list-type: atomic
                        acceptGaps:
                          description: "Promises that may stay untested, by the ids of their findings, such as `[durability]`. A run is inconclusive if one of its faults tests a promise and Trellis could not check it. With this field the run can pass, and its sentence names the gap. A violation that Trellis does see still fails the run. Default: none. At most 32 items."
                          maxItems: 32
                          type: array
                          items:
                            type: string
                            maxLength: 80
                            pattern: ^(fork|state|signing|results|reads|durability|history|transactions|lookups|crash|alarms|halt|responsive|healed|finalizing|validators|pace|attack|limits|conditions|effect|(service|check)-.+)$
                          x-kubernetes-list-type: atomic
                      description: What the chain guarantees, and therefore what a verdict demands of it (docs/how-it-works/verdicts.md). Trellis' own chain takes only `blockWithin`, `respondsWithin` and `acceptGaps`.
                    maxBlockBytes:
                      default: 1MiB
                      description: "Maximum size of a block. geth needs at least 512KiB. Default: `1MiB`. A size, from `1KiB` to `4MiB`."
                      minimum: 0
                      maximum: 9007199254740991
                      maxLength: 32
                      pattern: ^\d+(\.\d+)?(B|kB|KB|MB|GB|KiB|MiB|GiB|k|M|G|Ki|Mi|Gi)?$
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                        - rule: "(type(self) == int ? quantity(string(self)) : quantity(string(self).replace('KB', 'kB').replace('B', ''))).compareTo(quantity('1Ki')) >= 0"
                          message: must be at least 1KiB
                        - rule: "(type(self) == int ? quantity(string(self)) : quantity(string(self).replace('KB', 'kB').replace('B', ''))).compareTo(quantity('4Mi')) <= 0"
                          message: must be at most 4MiB
                network:
                  description: How the nodes are connected, and what the links between them are like.
                  default:
                    stack: gossipsub
                    topology:
                      shape: discovered
                    regions: []
                    links: []
                  type: object
                  properties:
                    stack:
                      default: gossipsub
                      description: "The protocols by which Trellis' own nodes find each other and spread blocks, votes and transactions (docs/how-it-works/built-in-node.md). Default: `gossipsub`."
                      type: string
                      enum:
                        - gossipsub
                        - websocket
                        - casper
                        - kademlia
                    topology:
                      description: Which nodes are connected to each other.
                      default:
                        shape: discovered
                      type: object
                      properties:
                        shape:
                          default: discovered
                          description: "`discovered`: nodes find each other through a group of role `bootstrap`; clients of other projects without such a group get `full`. The other shapes give each node fixed peers. `full`: all others. `ring`: its two neighbours. `star`: the first node. `random`: at least `degree` others. `full` and `star` allow 65 nodes. Default: `discovered`."
                          type: string
                          enum:
                            - discovered
                            - full
                            - ring
                            - star
                            - random
                        degree:
                          description: Minimum number of peers of each node. The shape `random` needs it, and the others refuse it. It must be below the number of nodes. From 2 to 32.
                          type: integer
                          minimum: 2
                          maximum: 32
                      x-kubernetes-validations:
                        - rule: "!has(self.degree) || self.shape == 'random'"
                          message: applies to shape random only
                          fieldPath: .degree
                        - rule: has(self.degree) || self.shape != 'random'
                          message: shape random needs a degree, for example 4
                    regions:
                      default: []
                      description: "Where the nodes are. Two regions need coordinates, or a delay in `links`. Default: one region, named `default`. At most 64 items."
                      maxItems: 64
                      type: array
                      items:
                        type: object
                        properties:
                          name:
                            type: string
                            minLength: 1
                            maxLength: 63
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                            description: Name of the region, by which groups, links and faults refer to it. A name, such as `frankfurt`. At most 63 characters.
                          place:
                            description: "A city or cloud region that gives the region its coordinates. Not with `latitude` and `longitude`. Default: the region's name, if that is one of the places."
                            type: string
                            enum:
                              - af-south-1
                              - cape-town
                              - ap-east-1
                              - hong-kong
                              - ap-east-2
                              - taipei
                              - ap-northeast-1
                              - tokyo
                              - ap-northeast-2
                              - seoul
                              - ap-northeast-3
                              - osaka
                              - ap-south-1
                              - mumbai
                              - ap-south-2
                              - hyderabad
                              - ap-southeast-1
                              - singapore
                              - ap-southeast-2
                              - sydney
                              - ap-southeast-3
                              - jakarta
                              - ap-southeast-4
                              - melbourne
                              - ap-southeast-5
                              - kuala-lumpur
                              - ap-southeast-7
                              - bangkok
                              - ca-central-1
                              - montreal
                              - ca-west-1
                              - calgary
                              - eu-central-1
                              - frankfurt
                              - eu-central-2
                              - zurich
                              - eu-north-1
                              - stockholm
                              - eu-south-1
                              - milan
                              - eu-south-2
                              - zaragoza
                              - eu-west-1
                              - dublin
                              - eu-west-2
                              - london
                              - eu-west-3
                              - paris
                              - il-central-1
                              - tel-aviv
                              - me-central-1
                              - dubai
                              - me-south-1
                              - bahrain
                              - mx-central-1
                              - queretaro
                              - sa-east-1
                              - sao-paulo
                              - us-east-1
                              - ashburn
                              - us-east-2
                              - columbus
                              - us-west-1
                              - san-jose
                              - us-west-2
                              - boardman
                          latitude:
                            description: Degrees north. Needs `longitude`. From -90 to 90.
                            type: number
                            minimum: -90
                            maximum: 90
                          longitude:
                            description: Degrees east. Needs `latitude`. From -180 to 180.
                            type: number
                            minimum: -180
                            maximum: 180
                        required:
                          - name
                        x-kubernetes-validations:
                          - rule: has(self.latitude) == has(self.longitude)
                            message: give both latitude and longitude, or a place
                          - rule: "!has(self.place) || !has(self.latitude)"
                            message: "cannot be combined with coordinates: keep one of the two"
                            fieldPath: .place
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                    links:
                      default: []
                      description: Permanent delay, jitter, loss and bandwidth of the links between nodes. Faults add to them. At most 4096 items.
                      maxItems: 4096
                      type: array
                      items:
                        type: object
                        properties:
                          from:
                            description: Region of the sender. The entry also applies in the opposite direction, unless another entry sets the same property there. An entry without `from` and `to` sets the defaults of all links. At most 63 characters.
                            type: string
                            minLength: 1
                            maxLength: 63
                          to:
                            description: Region of the receiver. It may equal `from`, for the links within a region. At most 63 characters.
                            type: string
                            minLength: 1
                            maxLength: 63
                          delay:
                            description: "One-way delay. Default: computed from the distance between the regions, and none within a region. A duration, at most `10s`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) <= duration('10s')
                                message: must be at most 10s
                          jitter:
                            description: "Standard deviation of the delay. Default: none. A duration, at most `10s`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) <= duration('10s')
                                message: must be at most 10s
                          correlation:
                            description: "How much a packet's jitter depends on that of the previous packet. Needs `jitter`. Default: `0%`. A percentage, at most `100%`."
                            type: string
                            maxLength: 32
                            pattern: ^\d{1,3}(\.\d+)?%$
                            x-kubernetes-validations:
                              - rule: double(self.replace('%', '')) <= double('100')
                                message: must be at most 100%
                          loss:
                            description: "Share of the packets that are lost. TCP retransmits them, so data arrives late. Default: `0%`. A percentage, at most `99%`."
                            type: string
                            maxLength: 32
                            pattern: ^\d{1,3}(\.\d+)?%$
                            x-kubernetes-validations:
                              - rule: double(self.replace('%', '')) <= double('99')
                                message: must be at most 99%
                          rate:
                            description: "Bandwidth from one node to one other node, headers included and over all their connections. Each direction has its own limit. Default: unlimited. A rate, from `8bit/s` to `100Gbit/s`."
                            type: string
                            maxLength: 32
                            pattern: ^\d+(\.\d+)?(bit|kbit|Mbit|Gbit|B|kB|KB|MB|GB|KiB|MiB|GiB)\/s$
                            x-kubernetes-validations:
                              - rule: "self.endsWith('bit/s') ? quantity(self.replace('bit/s', '')).compareTo(quantity('8')) >= 0 : quantity(self.replace('/s', '').replace('KB', 'kB').replace('B', '')).compareTo(quantity('1')) >= 0"
                                message: must be at least 8bit/s
                              - rule: "self.endsWith('bit/s') ? quantity(self.replace('bit/s', '')).compareTo(quantity('100000000000')) <= 0 : quantity(self.replace('/s', '').replace('KB', 'kB').replace('B', '')).compareTo(quantity('12500000000')) <= 0"
                                message: must be at most 100Gbit/s
                        x-kubernetes-validations:
                          - rule: has(self.from) == has(self.to)
                            message: give both from and to, or none so that the entry applies to all links
                          - rule: "[has(self.delay), has(self.jitter), has(self.correlation), has(self.loss), has(self.rate)].exists(given, given)"
                            message: "sets no property of the links: add for example a delay"
                      x-kubernetes-list-type: atomic
                    discovery:
                      type: object
                      properties:
                        bootstrap:
                          description: "The node dials the nodes of role `bootstrap`. Default: `true`, or `false` with fixed peers (`topology.shape`)."
                          type: boolean
                        dht:
                          description: "The node looks for peers in the distributed hash table. For the stack gossipsub only. Default: `true`, or `false` with fixed peers (`topology.shape`)."
                          type: boolean
                        exchange:
                          description: "The node requests addresses from its peers. Default: `true`, or `false` with fixed peers (`topology.shape`)."
                          type: boolean
                      description: How Trellis' own nodes find peers.
                    limits:
                      type: object
                      properties:
                        outbound:
                          description: "Number of connections that the node opens and keeps, besides those to fixed peers. Default: `8`; `125` with the stack casper; `0` with fixed peers (`topology.shape`). From 0 to 125."
                          type: integer
                          minimum: 0
                          maximum: 125
                        inbound:
                          description: "Maximum number of connections that the node accepts. Default: `125`. From 0 to 1000."
                          type: integer
                          minimum: 0
                          maximum: 1000
                        perHost:
                          description: "Maximum number of connections with one IP address. Default: `8`. From 1 to 1000."
                          type: integer
                          minimum: 1
                          maximum: 1000
                      description: Connection limits of Trellis' own nodes.
                    defences:
                      type: object
                      properties:
                        scores:
                          description: "Peers that misbehave are disconnected and banned. Default: `true`."
                          type: boolean
                        meshScores:
                          description: "Gossipsub prefers the peers that deliver messages first for its mesh. Default: `true`."
                          type: boolean
                        lazyGossip:
                          description: "Gossipsub announces recent messages to peers outside its mesh. Default: `true`."
                          type: boolean
                        eagerGossip:
                          description: "Shortly after a node has relayed a block, it announces the block to the peers to which it has not sent it. Default: `true`."
                          type: boolean
                        floodPublish:
                          description: "Gossipsub sends a node's own messages to all its peers. Default: it does so only for its own blocks below 14 KiB."
                          type: boolean
                        freeRelayLimit:
                          description: "A node limits the rate at which it relays transactions of accounts without funds, which cost their sender nothing. Default: `true`."
                          type: boolean
                        handshakeShares:
                          description: "A node limits the unfinished handshakes of each host, so that a few hosts cannot block all new connections. Default: `true`."
                          type: boolean
                        reputationBudget:
                          description: "A node limits the data that it serves to all peers with a bad reputation together. Default: `true`."
                          type: boolean
                        requestLimits:
                          description: "A node limits the rate of requests from each peer. A request for more items or bytes counts more. Default: `true`."
                          type: boolean
                        hostLimits:
                          description: "One host gets at most `limits.perHost` connections. Default: `true`."
                          type: boolean
                        addressBuckets:
                          description: "A node limits the entries of its address book for each host, for each peer that reported them and for each range of IP addresses, so that an attacker cannot fill it. Default: `true`."
                          type: boolean
                        testBeforeEvict:
                          description: "Before a node drops a once working address from its full address book, it dials it, and keeps it if it answers. Default: `true`."
                          type: boolean
                        anchors:
                          description: "After a restart a node first dials the outbound peers that last delivered blocks. Default: `true`."
                          type: boolean
                        stableAnswers:
                          description: "A host that asks for addresses again gets the same ones, so that it cannot learn the whole address book. Default: `true`."
                          type: boolean
                        outboundSpread:
                          description: "Outbound peers are chosen at random, and spread over ranges of IP addresses and over regions. Default: `true`."
                          type: boolean
                        inboundEviction:
                          description: "A node at its limit of inbound connections makes room for a new peer by dropping one from the range of IP addresses that has the most. Default: `true`."
                          type: boolean
                        partitionSearch:
                          description: "A node that suspects that it is cut off dials extra peers in other ranges of IP addresses. Default: `true`."
                          type: boolean
                      description: Switches for the defences of Trellis' own nodes, to measure what each one prevents (docs/guides/byzantine.md).
                    gossipsub:
                      type: object
                      properties:
                        d:
                          description: "Target number of peers in the mesh of a topic. It must be between `dLow` and `dHigh`. Default: `6`. From 0 to 64."
                          type: integer
                          minimum: 0
                          maximum: 64
                        dLow:
                          description: "With fewer mesh peers than this, the node grafts more. Default: `5`. From 0 to 64."
                          type: integer
                          minimum: 0
                          maximum: 64
                        dHigh:
                          description: "With more mesh peers than this, the node prunes some. Default: `12`. From 0 to 64."
                          type: integer
                          minimum: 0
                          maximum: 64
                        dLazy:
                          description: "Minimum number of peers outside the mesh that learn of new messages at each heartbeat. Default: `6`. From 0 to 64."
                          type: integer
                          minimum: 0
                          maximum: 64
                        dOut:
                          description: "Minimum number of outbound connections in the mesh. It must be 0, or below `dLow` and at most half of `d`. Default: `2`. From 0 to 64."
                          type: integer
                          minimum: 0
                          maximum: 64
                        dScore:
                          description: "Number of mesh peers that are kept for their score when the mesh is pruned. It must not exceed `d`. Default: `4`. From 0 to 64."
                          type: integer
                          minimum: 0
                          maximum: 64
                        heartbeat:
                          description: "Interval at which the node maintains its mesh and announces recent messages. Default: `700ms`. A duration, from `50ms` to `60s`."
                          type: string
                          maxLength: 32
                          pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                          x-kubernetes-validations:
                            - rule: duration(self) >= duration('50ms')
                              message: must be at least 50ms
                            - rule: duration(self) <= duration('60s')
                              message: must be at most 60s
                        fanoutTtl:
                          description: "How long the node keeps the peers of a topic that it publishes to without subscribing. Default: `60s`. A duration, from `1s` to `1h`."
                          type: string
                          maxLength: 32
                          pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                          x-kubernetes-validations:
                            - rule: duration(self) >= duration('1s')
                              message: must be at least 1s
                            - rule: duration(self) <= duration('1h')
                              message: must be at most 1h
                      description: Parameters of the stack gossipsub, named as in its specification. Other stacks refuse them.
                    casper:
                      type: object
                      properties:
                        infectionTarget:
                          default: 3
                          description: "A node stops offering an item when this many peers have taken it. The hub of a `star` offers it to all its peers. Default: `3`. From 1 to 32."
                          type: integer
                          minimum: 1
                          maximum: 32
                        saturation:
                          default: 80%
                          description: "A node stops offering an item when this share of the peers that it contacted already had it. Default: `80%`. A percentage, at most `99%`."
                          type: string
                          maxLength: 32
                          pattern: ^\d{1,3}(\.\d+)?%$
                          x-kubernetes-validations:
                            - rule: double(self.replace('%', '')) <= double('99')
                              message: must be at most 99%
                      description: Parameters of the stack casper, which spreads items by infection gossip. Other stacks refuse them.
                    kademlia:
                      type: object
                      properties:
                        bucketSize:
                          default: 20
                          description: "Number of peers in each bucket of the routing table: Kademlia's k. Default: `20`. From 1 to 64."
                          type: integer
                          minimum: 1
                          maximum: 64
                        relayFactor:
                          default: 5
                          description: "Number of peers without an item to which a node tries to relay it. The hub of a `star` relays it to all its peers. Default: `5`. From 1 to 32."
                          type: integer
                          minimum: 1
                          maximum: 32
                        relaySaturation:
                          default: 80%
                          description: "A node stops offering an item when this share of the peers that it contacted already had it. Default: `80%`. A percentage, at most `99%`."
                          type: string
                          maxLength: 32
                          pattern: ^\d{1,3}(\.\d+)?%$
                          x-kubernetes-validations:
                            - rule: double(self.replace('%', '')) <= double('99')
                              message: must be at most 99%
                      description: Parameters of the stack kademlia, which relays items to peers at all distances of its routing table. Other stacks refuse them.
                  x-kubernetes-validations:
                    - rule: self.links.all(l, !has(l.from) || self.regions.exists(r, r.name == l.from))
                      message: spec.network.regions lacks the region that `from` names
                      fieldPath: .links
                    - rule: self.links.all(l, !has(l.to) || self.regions.exists(r, r.name == l.to))
                      message: spec.network.regions lacks the region that `to` names
                      fieldPath: .links
                    - rule: self.topology.shape != 'discovered' || self.?discovery.?bootstrap.orValue(true)
                      message: "nodes cannot find each other: write true, or a static topology"
                      fieldPath: .discovery
                    - rule: (has(self.stack)) == (has(oldSelf.stack)) && (!(has(self.stack)) || !(has(oldSelf.stack)) || self.stack == oldSelf.stack)
                      message: "is the protocol that all nodes share and cannot change: create a new testnet"
                      fieldPath: .stack
                defaults:
                  description: Settings of all nodes. A group overrides them field by field, and its `overrides` do so for single nodes.
                  default: {}
                  type: object
                  properties:
                    region:
                      description: "Region of the node, one of `spec.network.regions`. Default: the nodes of a group are spread evenly over all regions. At most 63 characters."
                      type: string
                      minLength: 1
                      maxLength: 63
                    weight:
                      description: "A validator's share in block production and votes, relative to the other validators. An attacker has a weight only if its group sets one, and other roles have none. Default: `100`. From 1 to 1000000."
                      type: integer
                      minimum: 1
                      maximum: 1000000
                    logLevel:
                      description: "Least severe level that the node, or the sidecar of a client, logs. Default: `info`."
                      type: string
                      enum:
                        - error
                        - warn
                        - info
                        - debug
                    websocket:
                      description: "The node also accepts libp2p connections over WebSocket. For the stack gossipsub only. Default: `false`."
                      type: boolean
                    resources:
                      type: object
                      properties:
                        requests:
                          description: What Kubernetes reserves for each node. It must not exceed `limits`.
                          type: object
                          properties:
                            cpu:
                              description: CPU time in cores; `250m` is a quarter of a core. An amount of CPU, from `1m` to `1024`.
                              minimum: 0
                              maximum: 9007199254740991
                              maxLength: 32
                              pattern: ^(\d+m|\d+(\.\d{1,3})?)$
                              x-kubernetes-int-or-string: true
                              x-kubernetes-validations:
                                - rule: quantity(string(self)).compareTo(quantity('1m')) >= 0
                                  message: must be at least 1m
                                - rule: quantity(string(self)).compareTo(quantity('1024')) <= 0
                                  message: must be at most 1024
                            memory:
                              description: Memory as a Kubernetes quantity; a plain number counts bytes. An amount of memory, from `1Mi` to `16Ti`.
                              minimum: 0
                              maximum: 9007199254740991
                              maxLength: 32
                              pattern: ^(\d+|\d+(\.\d{1,3})?(k|M|G|T|Ki|Mi|Gi|Ti))$
                              x-kubernetes-int-or-string: true
                              x-kubernetes-validations:
                                - rule: quantity(string(self)).compareTo(quantity('1Mi')) >= 0
                                  message: must be at least 1Mi
                                - rule: quantity(string(self)).compareTo(quantity('16Ti')) <= 0
                                  message: must be at most 16Ti
                        limits:
                          description: What each node may use at most, also on one machine. There a limit on CPU needs Linux.
                          type: object
                          properties:
                            cpu:
                              description: CPU time in cores; `250m` is a quarter of a core. An amount of CPU, from `1m` to `1024`.
                              minimum: 0
                              maximum: 9007199254740991
                              maxLength: 32
                              pattern: ^(\d+m|\d+(\.\d{1,3})?)$
                              x-kubernetes-int-or-string: true
                              x-kubernetes-validations:
                                - rule: quantity(string(self)).compareTo(quantity('1m')) >= 0
                                  message: must be at least 1m
                                - rule: quantity(string(self)).compareTo(quantity('1024')) <= 0
                                  message: must be at most 1024
                            memory:
                              description: Memory as a Kubernetes quantity; a plain number counts bytes. An amount of memory, from `1Mi` to `16Ti`.
                              minimum: 0
                              maximum: 9007199254740991
                              maxLength: 32
                              pattern: ^(\d+|\d+(\.\d{1,3})?(k|M|G|T|Ki|Mi|Gi|Ti))$
                              x-kubernetes-int-or-string: true
                              x-kubernetes-validations:
                                - rule: quantity(string(self)).compareTo(quantity('1Mi')) >= 0
                                  message: must be at least 1Mi
                                - rule: quantity(string(self)).compareTo(quantity('16Ti')) <= 0
                                  message: must be at most 16Ti
                      description: "CPU and memory of each node. Default: on Kubernetes the values of the operator's chart, and otherwise no limits."
                    storage:
                      type: object
                      properties:
                        size:
                          description: "Size of each volume. Default: `1Gi`. An amount of storage, from `16Mi` to `64Ti`."
                          minimum: 0
                          maximum: 9007199254740991
                          maxLength: 32
                          pattern: ^(\d+|\d+(\.\d{1,3})?(k|M|G|T|Ki|Mi|Gi|Ti))$
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                            - rule: quantity(string(self)).compareTo(quantity('16Mi')) >= 0
                              message: must be at least 16Mi
                            - rule: quantity(string(self)).compareTo(quantity('64Ti')) <= 0
                              message: must be at most 64Ti
                        className:
                          description: "Class of the volumes. It cannot change once a group has volumes. Default: the cluster's default class. The name of a StorageClass, such as `standard`. At most 253 characters."
                          type: string
                          minLength: 1
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        whenScaled:
                          description: "What happens to the volumes of the nodes that a lower `count` removes. Default: `Delete`."
                          type: string
                          enum:
                            - Retain
                            - Delete
                      description: "On Kubernetes: a persistent volume for each node. Default: none, so a node's data is deleted with its pod."
                    pod:
                      description: "On Kubernetes: the placement, labels and annotations of the pods (docs/guides/kubernetes/platform.md), and what their images need (docs/guides/kubernetes/own-image.md). Labels and annotations add to those of `spec.defaults` and the operator's chart; each other field replaces theirs."
                      type: object
                      properties:
                        labels:
                          description: Further labels. The operator's chart must allow their keys in `limits.podLabels`.
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 63
                        annotations:
                          description: Further annotations. The chart must allow their keys in `limits.podAnnotations`.
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 4096
                        nodeSelector:
                          description: Labels that the machine of a pod must have.
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 63
                        tolerations:
                          description: Taints of machines that the pods tolerate. The chart must allow their keys in `limits.tolerations`. At most 32 items.
                          maxItems: 32
                          type: array
                          items:
                            type: object
                            properties:
                              key:
                                description: "Key of the taint. Default: any key, with the operator `Exists`. At most 317 characters."
                                type: string
                                maxLength: 317
                              operator:
                                description: "`Exists` accepts any value. Default: `Equal`."
                                type: string
                                enum:
                                  - Equal
                                  - Exists
                              value:
                                description: Value of the taint. At most 63 characters.
                                type: string
                                maxLength: 63
                              effect:
                                description: "Effect of the taint. Default: any."
                                type: string
                                enum:
                                  - NoSchedule
                                  - PreferNoSchedule
                                  - NoExecute
                              tolerationSeconds:
                                description: "With `NoExecute`: how long the pod stays on a tainted machine. Default: for ever."
                                type: integer
                                minimum: -9007199254740991
                                maximum: 9007199254740991
                          x-kubernetes-list-type: atomic
                        affinity:
                          type: object
                          description: As `affinity` in the spec of a pod.
                          x-kubernetes-preserve-unknown-fields: true
                        topologySpreadConstraints:
                          description: "As in a pod. One without `labelSelector` counts the pods of the same group, or the testnet's runners. Default: nodes are spread over machines where that is possible. At most 8 items."
                          maxItems: 8
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          x-kubernetes-list-type: atomic
                        priorityClassName:
                          description: The PriorityClass of the pods. The chart must allow it in `limits.priorityClasses`. A name, such as `testnets`. At most 253 characters.
                          type: string
                          minLength: 1
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        serviceAccountName:
                          description: "The ServiceAccount of the pods, whose token is not mounted. The operator's chart must allow it in `limits.serviceAccounts`. Default: `default`. A name, such as `testnet-nodes`. At most 253 characters."
                          type: string
                          minLength: 1
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        securityContext:
                          description: The user of the pods. It replaces the default, in which `runAsUser`, `runAsGroup` and `fsGroup` are 65532; `{}` leaves them to the platform or the image. On one machine the default is the image's user, and processes have yours.
                          type: object
                          properties:
                            runAsUser:
                              description: "The user's number. Default: the one that the platform assigns, or else the image's. From 0 to 2147483647."
                              type: integer
                              minimum: 0
                              maximum: 2147483647
                            runAsGroup:
                              description: "The group's number. Default: the image's. From 0 to 2147483647."
                              type: integer
                              minimum: 0
                              maximum: 2147483647
                            fsGroup:
                              description: The group that owns the volumes. A user other than root usually needs one for `storage`. From 0 to 2147483647.
                              type: integer
                              minimum: 0
                              maximum: 2147483647
                            runAsNonRoot:
                              description: "`false` allows root, and an image that names its user instead of giving a number. A `restricted` namespace refuses that. Default: `true`."
                              type: boolean
                            readOnlyRootFilesystem:
                              description: "With `false` a client may write wherever its user may. Default: `true`."
                              type: boolean
                        imagePullSecrets:
                          description: The credentials of registries, besides those of the operator's chart. Ignored outside a cluster. At most 16 items.
                          maxItems: 16
                          type: array
                          items:
                            type: object
                            properties:
                              name:
                                type: string
                                minLength: 1
                                maxLength: 253
                                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                description: A Secret in the namespace of the testnet. A name, such as `registry`. At most 253 characters.
                            required:
                              - name
                          x-kubernetes-list-type: atomic
                        imagePullPolicy:
                          description: "When machines pull the images of a node and its processes. Default: `Always` for a name with a slash and no digest, if Trellis' own images come from a registry; otherwise the policy of the operator's chart. On one machine the default is `IfNotPresent`."
                          type: string
                          enum:
                            - Always
                            - IfNotPresent
                            - Never
                        env:
                          description: Variables from Secrets and ConfigMaps, for all commands of a node. On one machine, containers get those with a `value`, and processes have the variables of `trellis up` instead. At most 64 items.
                          maxItems: 64
                          type: array
                          items:
                            type: object
                            properties:
                              name:
                                type: string
                                minLength: 1
                                maxLength: 256
                                description: Name of the variable. At most 256 characters.
                              value:
                                description: Its value. Not with `valueFrom`. At most 4096 characters.
                                type: string
                                maxLength: 4096
                              valueFrom:
                                description: Where the kubelet reads the value.
                                type: object
                                properties:
                                  secretKeyRef:
                                    description: A key of a Secret.
                                    type: object
                                    properties:
                                      name:
                                        type: string
                                        minLength: 1
                                        maxLength: 253
                                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                        description: A Secret in the namespace of the testnet. A name, such as `signer`. At most 253 characters.
                                      optional:
                                        description: With `true` the pod also starts without it.
                                        type: boolean
                                      key:
                                        type: string
                                        minLength: 1
                                        maxLength: 253
                                        description: The key whose value the variable gets. At most 253 characters.
                                    required:
                                      - name
                                      - key
                                  configMapKeyRef:
                                    description: A key of a ConfigMap.
                                    type: object
                                    properties:
                                      name:
                                        type: string
                                        minLength: 1
                                        maxLength: 253
                                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                        description: A ConfigMap in the namespace of the testnet. A name, such as `signer`. At most 253 characters.
                                      optional:
                                        description: With `true` the pod also starts without it.
                                        type: boolean
                                      key:
                                        type: string
                                        minLength: 1
                                        maxLength: 253
                                        description: The key whose value the variable gets. At most 253 characters.
                                    required:
                                      - name
                                      - key
                            required:
                              - name
                          x-kubernetes-list-type: atomic
                        envFrom:
                          description: Whole Secrets and ConfigMaps as variables. Ignored outside a cluster. At most 16 items.
                          maxItems: 16
                          type: array
                          items:
                            type: object
                            properties:
                              prefix:
                                description: A prefix for the name of each variable. At most 64 characters.
                                type: string
                                minLength: 1
                                maxLength: 64
                              secretRef:
                                description: A Secret whose keys become variables.
                                type: object
                                properties:
                                  name:
                                    type: string
                                    minLength: 1
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                    description: A Secret in the namespace of the testnet. A name, such as `signer`. At most 253 characters.
                                  optional:
                                    description: With `true` the pod also starts without it.
                                    type: boolean
                                required:
                                  - name
                              configMapRef:
                                description: A ConfigMap whose keys become variables.
                                type: object
                                properties:
                                  name:
                                    type: string
                                    minLength: 1
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                    description: A ConfigMap in the namespace of the testnet. A name, such as `signer`. At most 253 characters.
                                  optional:
                                    description: With `true` the pod also starts without it.
                                    type: boolean
                                required:
                                  - name
                          x-kubernetes-list-type: atomic
                        volumes:
                          description: Further volumes, each with one of configMap, secret, emptyDir, persistentVolumeClaim, ephemeral. Ignored outside a cluster. At most 16 items.
                          maxItems: 16
                          type: array
                          items:
                            type: object
                            properties:
                              name:
                                type: string
                                minLength: 1
                                maxLength: 50
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                description: The name by which `volumeMounts` refers to it. A name, such as `certificates`. At most 50 characters.
                              configMap:
                                type: object
                                description: As in a volume of a pod.
                                x-kubernetes-preserve-unknown-fields: true
                              secret:
                                type: object
                                description: As in a volume of a pod.
                                x-kubernetes-preserve-unknown-fields: true
                              emptyDir:
                                type: object
                                description: As in a volume of a pod.
                                x-kubernetes-preserve-unknown-fields: true
                              persistentVolumeClaim:
                                type: object
                                description: As in a volume of a pod.
                                x-kubernetes-preserve-unknown-fields: true
                              ephemeral:
                                type: object
                                description: As in a volume of a pod.
                                x-kubernetes-preserve-unknown-fields: true
                            required:
                              - name
                          x-kubernetes-list-type: atomic
                        volumeMounts:
                          description: Where the entries of `volumes` are mounted in the containers of a node. Ignored outside a cluster. At most 16 items.
                          maxItems: 16
                          type: array
                          items:
                            type: object
                            properties:
                              name:
                                type: string
                                minLength: 1
                                maxLength: 50
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                description: One of `volumes`. A name, such as `certificates`. At most 50 characters.
                              mountPath:
                                type: string
                                maxLength: 512
                                pattern: ^\/.
                                description: Where it appears. It must lie outside of the node's folder. At most 512 characters.
                              subPath:
                                description: "The file or folder of the volume. Default: all of it. At most 512 characters."
                                type: string
                                minLength: 1
                                maxLength: 512
                              readOnly:
                                description: "Default: `false`."
                                type: boolean
                            required:
                              - name
                              - mountPath
                          x-kubernetes-list-type: atomic
                        egress:
                          description: What the pods may connect to besides their peers and DNS, such as another chain or a signer. Ignored outside a cluster. At most 16 items.
                          maxItems: 16
                          type: array
                          items:
                            type: object
                            properties:
                              to:
                                minItems: 1
                                maxItems: 16
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                description: "The destinations: `podSelector`, `namespaceSelector` or `ipBlock`, as in a NetworkPolicy. From 1 to 16 items."
                                x-kubernetes-list-type: atomic
                              ports:
                                description: "As in a NetworkPolicy. Default: all. From 1 to 16 items."
                                minItems: 1
                                maxItems: 16
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                x-kubernetes-list-type: atomic
                            required:
                              - to
                          x-kubernetes-list-type: atomic
                  x-kubernetes-validations:
                    - rule: "(has(self.resources) && has(self.resources.requests) && has(self.resources.requests.cpu) ? quantity(string(self.resources.requests.cpu)) : quantity('0')).compareTo((has(self.resources) && has(self.resources.limits) && has(self.resources.limits.cpu) ? quantity(string(self.resources.limits.cpu)) : quantity('1E'))) <= 0"
                      message: "requests more cpu than its limit: lower requests.cpu, or raise limits.cpu"
                      fieldPath: .resources
                    - rule: "(has(self.resources) && has(self.resources.requests) && has(self.resources.requests.memory) ? quantity(string(self.resources.requests.memory)) : quantity('0')).compareTo((has(self.resources) && has(self.resources.limits) && has(self.resources.limits.memory) ? quantity(string(self.resources.limits.memory)) : quantity('1E'))) <= 0"
                      message: "requests more memory than its limit: lower requests.memory, or raise limits.memory"
                      fieldPath: .resources
                    - rule: (has(self.weight)) == (has(oldSelf.weight)) && (!(has(self.weight)) || !(has(oldSelf.weight)) || self.weight == oldSelf.weight)
                      message: "is part of the genesis and cannot change: create a new testnet"
                      fieldPath: .weight
                    - rule: (has(self.storage)) == (has(oldSelf.storage))
                      message: "cannot be added or removed, because the volumes of a group cannot change: create a new testnet, or replace a group without validators with a group of another name"
                      fieldPath: .storage
                    - rule: (has(self.storage) && has(self.storage.size)) == (has(oldSelf.storage) && has(oldSelf.storage.size)) && (!(has(self.storage) && has(self.storage.size)) || !(has(oldSelf.storage) && has(oldSelf.storage.size)) || self.storage.size == oldSelf.storage.size)
                      message: "cannot change, because the volumes of a group cannot change: create a new testnet, or replace a group without validators with a group of another name"
                      fieldPath: .storage.size
                groups:
                  minItems: 1
                  maxItems: 64
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        minLength: 1
                        maxLength: 20
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        description: Name of the group. Its nodes are called NAME-0, NAME-1 and so on. A name, such as `miners`. At most 20 characters.
                      role:
                        type: string
                        enum:
                          - bootstrap
                          - validator
                          - miner
                          - full
                          - light
                          - load
                          - attacker
                          - twin
                        description: "What the nodes do. `validator` or `miner`: produce blocks and vote; both words mean the same role. `full`: verify and relay blocks. `bootstrap`: a full node through which the others find peers. `light`: keep headers only (docs/how-it-works/built-in-node.md). `load`: a full node that sends the transactions of `spec.load`. `attacker`: a full node until an `attack` fault begins (docs/guides/byzantine.md). `twin`: a second copy of a validator, which runs only during a `twins` fault (docs/guides/byzantine.md)."
                      count:
                        default: 1
                        description: "Number of nodes. All groups together may have 5000. With `pods`: the least number of pods. Default: `1`. From 1 to 5000."
                        type: integer
                        minimum: 1
                        maximum: 5000
                      nodes:
                        minItems: 1
                        maxItems: 256
                        type: array
                        items:
                          type: object
                          properties:
                            name:
                              type: string
                              minLength: 1
                              maxLength: 63
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                              description: Name of the node in faults and verdicts. A name, such as `node0`. At most 63 characters.
                            url:
                              type: string
                              minLength: 1
                              maxLength: 4096
                              description: "Where the node serves its API: an http or https URL, with a path, a user and a password if it needs them. At most 4096 characters."
                            validator:
                              description: "The address or key by which blocks name this node's validator. Default: what its API says, or else its name. At most 128 characters."
                              type: string
                              minLength: 1
                              maxLength: 128
                            weight:
                              description: "The weight of its validator, where the API reports none. Default: the group's. At least 1."
                              type: integer
                              minimum: 1
                              maximum: 9007199254740991
                            peerId:
                              description: "The id by which its peers list it. Default: what its API says, or else its name. At most 128 characters."
                              type: string
                              minLength: 1
                              maxLength: 128
                            source:
                              description: "Set by Trellis: the selected container, service or pod. At most 253 characters."
                              type: string
                              minLength: 1
                              maxLength: 253
                          required:
                            - name
                            - url
                        description: Nodes that already run. Trellis starts nothing, and reads them as `client.exec.api` says (docs/guides/attach.md). Not on Kubernetes. From 1 to 256 items.
                        x-kubernetes-list-type: atomic
                      containers:
                        type: object
                        properties:
                          names:
                            description: The names of containers that already run. From 1 to 256 items.
                            minItems: 1
                            maxItems: 256
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 253
                            x-kubernetes-list-type: atomic
                          labels:
                            description: Selects the containers that have all of these labels. Each of them must run.
                            type: object
                            additionalProperties:
                              type: string
                              maxLength: 253
                          services:
                            description: The names of services in `spec.compose`. From 1 to 256 items.
                            minItems: 1
                            maxItems: 256
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 253
                            x-kubernetes-list-type: atomic
                          port:
                            type: integer
                            minimum: 1
                            maximum: 65535
                            description: The port at which each node serves its API inside its container. It need not be published. From 1 to 65535.
                          validators:
                            description: By the name of each node, the address or key by which blocks name its validator, if its API does not say.
                            type: object
                            additionalProperties:
                              type: string
                              minLength: 1
                              maxLength: 128
                        required:
                          - port
                        description: The nodes are containers of Docker or Podman. Needs one of `names`, `labels` and `services`.
                      pods:
                        type: object
                        properties:
                          labels:
                            type: object
                            additionalProperties:
                              type: string
                              maxLength: 253
                            description: Selects the pods of the Testnet's namespace that have all of these labels.
                          container:
                            description: The container of the node, if the pods have several. At most 63 characters.
                            type: string
                            minLength: 1
                            maxLength: 63
                          port:
                            type: integer
                            minimum: 1
                            maximum: 65535
                            description: The port at which each node serves its API inside its container. It need not be published. From 1 to 65535.
                          validators:
                            description: By the name of each node, the address or key by which blocks name its validator, if its API does not say.
                            type: object
                            additionalProperties:
                              type: string
                              minLength: 1
                              maxLength: 128
                        required:
                          - labels
                          - port
                        description: The nodes are pods that already run. Their namespace must have opted in.
                        x-kubernetes-validations:
                          - rule: size(self.labels) > 0
                            message: "would select every pod: name at least one label"
                            fieldPath: .labels
                      commands:
                        type: object
                        properties:
                          kill:
                            description: Ends the node without warning, for the fault `kill`. Needs `start`. From 1 to 64 items.
                            minItems: 1
                            maxItems: 64
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 4096
                            x-kubernetes-list-type: atomic
                          stop:
                            description: Shuts the node down and waits until it has ended, for the fault `restart`. Needs `start`. From 1 to 64 items.
                            minItems: 1
                            maxItems: 64
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 4096
                            x-kubernetes-list-type: atomic
                          start:
                            description: Starts the node in the background, with its data. It must do nothing to a node that runs. From 1 to 64 items.
                            minItems: 1
                            maxItems: 64
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 4096
                            x-kubernetes-list-type: atomic
                          pause:
                            description: Freezes the node, for the fault `pause`. Needs `resume`. From 1 to 64 items.
                            minItems: 1
                            maxItems: 64
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 4096
                            x-kubernetes-list-type: atomic
                          resume:
                            description: Lets a frozen node continue. From 1 to 64 items.
                            minItems: 1
                            maxItems: 64
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 4096
                            x-kubernetes-list-type: atomic
                          cut:
                            description: Cuts the node from the node `{other.name}`, for the fault `partition`; it runs for both ends of each link. Without a placeholder `{other.*}`, it cuts the node from all others. Needs `heal`. From 1 to 64 items.
                            minItems: 1
                            maxItems: 64
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 4096
                            x-kubernetes-list-type: atomic
                          heal:
                            description: Undoes `cut`, with the same placeholders. From 1 to 64 items.
                            minItems: 1
                            maxItems: 64
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 4096
                            x-kubernetes-list-type: atomic
                        description: "With `nodes`: your commands, through which faults act on one node. They run in the folder of this file, and may contain the node's `{name}`, `{index}`, `{url}`, `{host}` and `{port}`."
                      identities:
                        description: "For attackers: the number of peers that each node appears as (docs/guides/byzantine.md). Default: `1`. From 1 to 32."
                        type: integer
                        minimum: 1
                        maximum: 32
                      twinOf:
                        description: "Required for twins: the group of validators whose keys they have. The first twin copies the first validator, and so on. A name, such as `miners`. At most 20 characters."
                        type: string
                        minLength: 1
                        maxLength: 20
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      joins:
                        description: "Starts the nodes later, without a chain, so that they must sync. Needs either `height` or `after`. Once the group has started, it keeps running. Default: they start with the testnet."
                        type: object
                        properties:
                          height:
                            description: The group starts when any node has reached this block height. From 1 to 1000000000.
                            type: integer
                            minimum: 1
                            maximum: 1000000000
                          after:
                            description: The group starts this long after the Testnet was created, or after `trellis up` on one machine. A duration, at most `24h`.
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) <= duration('24h')
                                message: must be at most 24h
                        x-kubernetes-validations:
                          - rule: has(self.height) != has(self.after)
                            message: "needs either height or after, for example height: 100"
                      sync:
                        description: "How a node of Trellis, geth, CometBFT or Cosmos catches up when it has no chain. `full`: it executes every block. `snapshot`: it downloads the state at a final block and executes the blocks above it (docs/how-it-works/built-in-node.md). Default: `full`."
                        type: string
                        enum:
                          - full
                          - snapshot
                      reachable:
                        description: "With `false` the nodes are behind NAT: they can dial, and others connect to them only by hole punching (docs/how-it-works/built-in-node.md). Default: `true`."
                        type: boolean
                      peers:
                        description: "The groups whose nodes these nodes dial, such as the sentries of validators. Their only other peers are the nodes of groups that list this group. Needs a `network.topology.shape` other than `discovered`, which connects the groups without this field. Default: the peers of the topology. From 1 to 64 items."
                        minItems: 1
                        maxItems: 64
                        type: array
                        items:
                          type: string
                          minLength: 1
                          maxLength: 20
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        x-kubernetes-list-type: atomic
                      image:
                        description: "The container image of this group. Default: `spec.image`. The name of an image, such as `registry.example.com/trellis-node:0.1.0`. At most 512 characters."
                        type: string
                        minLength: 1
                        maxLength: 512
                        pattern: ^([a-zA-Z0-9][-a-zA-Z0-9.]*(:\d+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[A-Za-z0-9_][-A-Za-z0-9_.]{0,127})?(@sha256:[0-9a-f]{64})?$
                      client:
                        description: "The program that the nodes run, with a `chain.protocol` other than `trellis`, or their execution client (docs/guides/presets/README.md). A name is short for `{ preset: NAME }`. Default: the protocol's usual client."
                        x-kubernetes-preserve-unknown-fields: true
                      region:
                        description: "Region of the node, one of `spec.network.regions`. Default: the nodes of a group are spread evenly over all regions. At most 63 characters."
                        type: string
                        minLength: 1
                        maxLength: 63
                      weight:
                        description: "A validator's share in block production and votes, relative to the other validators. An attacker has a weight only if its group sets one, and other roles have none. Default: `100`. From 1 to 1000000."
                        type: integer
                        minimum: 1
                        maximum: 1000000
                      logLevel:
                        description: "Least severe level that the node, or the sidecar of a client, logs. Default: `info`."
                        type: string
                        enum:
                          - error
                          - warn
                          - info
                          - debug
                      websocket:
                        description: "The node also accepts libp2p connections over WebSocket. For the stack gossipsub only. Default: `false`."
                        type: boolean
                      resources:
                        type: object
                        properties:
                          requests:
                            description: What Kubernetes reserves for each node. It must not exceed `limits`.
                            type: object
                            properties:
                              cpu:
                                description: CPU time in cores; `250m` is a quarter of a core. An amount of CPU, from `1m` to `1024`.
                                minimum: 0
                                maximum: 9007199254740991
                                maxLength: 32
                                pattern: ^(\d+m|\d+(\.\d{1,3})?)$
                                x-kubernetes-int-or-string: true
                                x-kubernetes-validations:
                                  - rule: quantity(string(self)).compareTo(quantity('1m')) >= 0
                                    message: must be at least 1m
                                  - rule: quantity(string(self)).compareTo(quantity('1024')) <= 0
                                    message: must be at most 1024
                              memory:
                                description: Memory as a Kubernetes quantity; a plain number counts bytes. An amount of memory, from `1Mi` to `16Ti`.
                                minimum: 0
                                maximum: 9007199254740991
                                maxLength: 32
                                pattern: ^(\d+|\d+(\.\d{1,3})?(k|M|G|T|Ki|Mi|Gi|Ti))$
                                x-kubernetes-int-or-string: true
                                x-kubernetes-validations:
                                  - rule: quantity(string(self)).compareTo(quantity('1Mi')) >= 0
                                    message: must be at least 1Mi
                                  - rule: quantity(string(self)).compareTo(quantity('16Ti')) <= 0
                                    message: must be at most 16Ti
                          limits:
                            description: What each node may use at most, also on one machine. There a limit on CPU needs Linux.
                            type: object
                            properties:
                              cpu:
                                description: CPU time in cores; `250m` is a quarter of a core. An amount of CPU, from `1m` to `1024`.
                                minimum: 0
                                maximum: 9007199254740991
                                maxLength: 32
                                pattern: ^(\d+m|\d+(\.\d{1,3})?)$
                                x-kubernetes-int-or-string: true
                                x-kubernetes-validations:
                                  - rule: quantity(string(self)).compareTo(quantity('1m')) >= 0
                                    message: must be at least 1m
                                  - rule: quantity(string(self)).compareTo(quantity('1024')) <= 0
                                    message: must be at most 1024
                              memory:
                                description: Memory as a Kubernetes quantity; a plain number counts bytes. An amount of memory, from `1Mi` to `16Ti`.
                                minimum: 0
                                maximum: 9007199254740991
                                maxLength: 32
                                pattern: ^(\d+|\d+(\.\d{1,3})?(k|M|G|T|Ki|Mi|Gi|Ti))$
                                x-kubernetes-int-or-string: true
                                x-kubernetes-validations:
                                  - rule: quantity(string(self)).compareTo(quantity('1Mi')) >= 0
                                    message: must be at least 1Mi
                                  - rule: quantity(string(self)).compareTo(quantity('16Ti')) <= 0
                                    message: must be at most 16Ti
                        description: "CPU and memory of each node. Default: on Kubernetes the values of the operator's chart, and otherwise no limits."
                      storage:
                        type: object
                        properties:
                          size:
                            description: "Size of each volume. Default: `1Gi`. An amount of storage, from `16Mi` to `64Ti`."
                            minimum: 0
                            maximum: 9007199254740991
                            maxLength: 32
                            pattern: ^(\d+|\d+(\.\d{1,3})?(k|M|G|T|Ki|Mi|Gi|Ti))$
                            x-kubernetes-int-or-string: true
                            x-kubernetes-validations:
                              - rule: quantity(string(self)).compareTo(quantity('16Mi')) >= 0
                                message: must be at least 16Mi
                              - rule: quantity(string(self)).compareTo(quantity('64Ti')) <= 0
                                message: must be at most 64Ti
                          className:
                            description: "Class of the volumes. It cannot change once a group has volumes. Default: the cluster's default class. The name of a StorageClass, such as `standard`. At most 253 characters."
                            type: string
                            minLength: 1
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          whenScaled:
                            description: "What happens to the volumes of the nodes that a lower `count` removes. Default: `Delete`."
                            type: string
                            enum:
                              - Retain
                              - Delete
                        description: "On Kubernetes: a persistent volume for each node. Default: none, so a node's data is deleted with its pod."
                      pod:
                        description: "On Kubernetes: the placement, labels and annotations of the pods (docs/guides/kubernetes/platform.md), and what their images need (docs/guides/kubernetes/own-image.md). Labels and annotations add to those of `spec.defaults` and the operator's chart; each other field replaces theirs."
                        type: object
                        properties:
                          labels:
                            description: Further labels. The operator's chart must allow their keys in `limits.podLabels`.
                            type: object
                            additionalProperties:
                              type: string
                              maxLength: 63
                          annotations:
                            description: Further annotations. The chart must allow their keys in `limits.podAnnotations`.
                            type: object
                            additionalProperties:
                              type: string
                              maxLength: 4096
                          nodeSelector:
                            description: Labels that the machine of a pod must have.
                            type: object
                            additionalProperties:
                              type: string
                              maxLength: 63
                          tolerations:
                            description: Taints of machines that the pods tolerate. The chart must allow their keys in `limits.tolerations`. At most 32 items.
                            maxItems: 32
                            type: array
                            items:
                              type: object
                              properties:
                                key:
                                  description: "Key of the taint. Default: any key, with the operator `Exists`. At most 317 characters."
                                  type: string
                                  maxLength: 317
                                operator:
                                  description: "`Exists` accepts any value. Default: `Equal`."
                                  type: string
                                  enum:
                                    - Equal
                                    - Exists
                                value:
                                  description: Value of the taint. At most 63 characters.
                                  type: string
                                  maxLength: 63
                                effect:
                                  description: "Effect of the taint. Default: any."
                                  type: string
                                  enum:
                                    - NoSchedule
                                    - PreferNoSchedule
                                    - NoExecute
                                tolerationSeconds:
                                  description: "With `NoExecute`: how long the pod stays on a tainted machine. Default: for ever."
                                  type: integer
                                  minimum: -9007199254740991
                                  maximum: 9007199254740991
                            x-kubernetes-list-type: atomic
                          affinity:
                            type: object
                            description: As `affinity` in the spec of a pod.
                            x-kubernetes-preserve-unknown-fields: true
                          topologySpreadConstraints:
                            description: "As in a pod. One without `labelSelector` counts the pods of the same group, or the testnet's runners. Default: nodes are spread over machines where that is possible. At most 8 items."
                            maxItems: 8
                            type: array
                            items:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            x-kubernetes-list-type: atomic
                          priorityClassName:
                            description: The PriorityClass of the pods. The chart must allow it in `limits.priorityClasses`. A name, such as `testnets`. At most 253 characters.
                            type: string
                            minLength: 1
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          serviceAccountName:
                            description: "The ServiceAccount of the pods, whose token is not mounted. The operator's chart must allow it in `limits.serviceAccounts`. Default: `default`. A name, such as `testnet-nodes`. At most 253 characters."
                            type: string
                            minLength: 1
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          securityContext:
                            description: The user of the pods. It replaces the default, in which `runAsUser`, `runAsGroup` and `fsGroup` are 65532; `{}` leaves them to the platform or the image. On one machine the default is the image's user, and processes have yours.
                            type: object
                            properties:
                              runAsUser:
                                description: "The user's number. Default: the one that the platform assigns, or else the image's. From 0 to 2147483647."
                                type: integer
                                minimum: 0
                                maximum: 2147483647
                              runAsGroup:
                                description: "The group's number. Default: the image's. From 0 to 2147483647."
                                type: integer
                                minimum: 0
                                maximum: 2147483647
                              fsGroup:
                                description: The group that owns the volumes. A user other than root usually needs one for `storage`. From 0 to 2147483647.
                                type: integer
                                minimum: 0
                                maximum: 2147483647
                              runAsNonRoot:
                                description: "`false` allows root, and an image that names its user instead of giving a number. A `restricted` namespace refuses that. Default: `true`."
                                type: boolean
                              readOnlyRootFilesystem:
                                description: "With `false` a client may write wherever its user may. Default: `true`."
                                type: boolean
                          imagePullSecrets:
                            description: The credentials of registries, besides those of the operator's chart. Ignored outside a cluster. At most 16 items.
                            maxItems: 16
                            type: array
                            items:
                              type: object
                              properties:
                                name:
                                  type: string
                                  minLength: 1
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                  description: A Secret in the namespace of the testnet. A name, such as `registry`. At most 253 characters.
                              required:
                                - name
                            x-kubernetes-list-type: atomic
                          imagePullPolicy:
                            description: "When machines pull the images of a node and its processes. Default: `Always` for a name with a slash and no digest, if Trellis' own images come from a registry; otherwise the policy of the operator's chart. On one machine the default is `IfNotPresent`."
                            type: string
                            enum:
                              - Always
                              - IfNotPresent
                              - Never
                          env:
                            description: Variables from Secrets and ConfigMaps, for all commands of a node. On one machine, containers get those with a `value`, and processes have the variables of `trellis up` instead. At most 64 items.
                            maxItems: 64
                            type: array
                            items:
                              type: object
                              properties:
                                name:
                                  type: string
                                  minLength: 1
                                  maxLength: 256
                                  description: Name of the variable. At most 256 characters.
                                value:
                                  description: Its value. Not with `valueFrom`. At most 4096 characters.
                                  type: string
                                  maxLength: 4096
                                valueFrom:
                                  description: Where the kubelet reads the value.
                                  type: object
                                  properties:
                                    secretKeyRef:
                                      description: A key of a Secret.
                                      type: object
                                      properties:
                                        name:
                                          type: string
                                          minLength: 1
                                          maxLength: 253
                                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                          description: A Secret in the namespace of the testnet. A name, such as `signer`. At most 253 characters.
                                        optional:
                                          description: With `true` the pod also starts without it.
                                          type: boolean
                                        key:
                                          type: string
                                          minLength: 1
                                          maxLength: 253
                                          description: The key whose value the variable gets. At most 253 characters.
                                      required:
                                        - name
                                        - key
                                    configMapKeyRef:
                                      description: A key of a ConfigMap.
                                      type: object
                                      properties:
                                        name:
                                          type: string
                                          minLength: 1
                                          maxLength: 253
                                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                          description: A ConfigMap in the namespace of the testnet. A name, such as `signer`. At most 253 characters.
                                        optional:
                                          description: With `true` the pod also starts without it.
                                          type: boolean
                                        key:
                                          type: string
                                          minLength: 1
                                          maxLength: 253
                                          description: The key whose value the variable gets. At most 253 characters.
                                      required:
                                        - name
                                        - key
                              required:
                                - name
                            x-kubernetes-list-type: atomic
                          envFrom:
                            description: Whole Secrets and ConfigMaps as variables. Ignored outside a cluster. At most 16 items.
                            maxItems: 16
                            type: array
                            items:
                              type: object
                              properties:
                                prefix:
                                  description: A prefix for the name of each variable. At most 64 characters.
                                  type: string
                                  minLength: 1
                                  maxLength: 64
                                secretRef:
                                  description: A Secret whose keys become variables.
                                  type: object
                                  properties:
                                    name:
                                      type: string
                                      minLength: 1
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                      description: A Secret in the namespace of the testnet. A name, such as `signer`. At most 253 characters.
                                    optional:
                                      description: With `true` the pod also starts without it.
                                      type: boolean
                                  required:
                                    - name
                                configMapRef:
                                  description: A ConfigMap whose keys become variables.
                                  type: object
                                  properties:
                                    name:
                                      type: string
                                      minLength: 1
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                      description: A ConfigMap in the namespace of the testnet. A name, such as `signer`. At most 253 characters.
                                    optional:
                                      description: With `true` the pod also starts without it.
                                      type: boolean
                                  required:
                                    - name
                            x-kubernetes-list-type: atomic
                          volumes:
                            description: Further volumes, each with one of configMap, secret, emptyDir, persistentVolumeClaim, ephemeral. Ignored outside a cluster. At most 16 items.
                            maxItems: 16
                            type: array
                            items:
                              type: object
                              properties:
                                name:
                                  type: string
                                  minLength: 1
                                  maxLength: 50
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                  description: The name by which `volumeMounts` refers to it. A name, such as `certificates`. At most 50 characters.
                                configMap:
                                  type: object
                                  description: As in a volume of a pod.
                                  x-kubernetes-preserve-unknown-fields: true
                                secret:
                                  type: object
                                  description: As in a volume of a pod.
                                  x-kubernetes-preserve-unknown-fields: true
                                emptyDir:
                                  type: object
                                  description: As in a volume of a pod.
                                  x-kubernetes-preserve-unknown-fields: true
                                persistentVolumeClaim:
                                  type: object
                                  description: As in a volume of a pod.
                                  x-kubernetes-preserve-unknown-fields: true
                                ephemeral:
                                  type: object
                                  description: As in a volume of a pod.
                                  x-kubernetes-preserve-unknown-fields: true
                              required:
                                - name
                            x-kubernetes-list-type: atomic
                          volumeMounts:
                            description: Where the entries of `volumes` are mounted in the containers of a node. Ignored outside a cluster. At most 16 items.
                            maxItems: 16
                            type: array
                            items:
                              type: object
                              properties:
                                name:
                                  type: string
                                  minLength: 1
                                  maxLength: 50
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                  description: One of `volumes`. A name, such as `certificates`. At most 50 characters.
                                mountPath:
                                  type: string
                                  maxLength: 512
                                  pattern: ^\/.
                                  description: Where it appears. It must lie outside of the node's folder. At most 512 characters.
                                subPath:
                                  description: "The file or folder of the volume. Default: all of it. At most 512 characters."
                                  type: string
                                  minLength: 1
                                  maxLength: 512
                                readOnly:
                                  description: "Default: `false`."
                                  type: boolean
                              required:
                                - name
                                - mountPath
                            x-kubernetes-list-type: atomic
                          egress:
                            description: What the pods may connect to besides their peers and DNS, such as another chain or a signer. Ignored outside a cluster. At most 16 items.
                            maxItems: 16
                            type: array
                            items:
                              type: object
                              properties:
                                to:
                                  minItems: 1
                                  maxItems: 16
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  description: "The destinations: `podSelector`, `namespaceSelector` or `ipBlock`, as in a NetworkPolicy. From 1 to 16 items."
                                  x-kubernetes-list-type: atomic
                                ports:
                                  description: "As in a NetworkPolicy. Default: all. From 1 to 16 items."
                                  minItems: 1
                                  maxItems: 16
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  x-kubernetes-list-type: atomic
                              required:
                                - to
                            x-kubernetes-list-type: atomic
                      expose:
                        type: object
                        properties:
                          type:
                            description: "Type of the Service. The latter two need an `ipBlock` in `from`, and the operator's chart must allow them in `limits.serviceTypes`. Default: `ClusterIP`."
                            type: string
                            enum:
                              - ClusterIP
                              - NodePort
                              - LoadBalancer
                          annotations:
                            description: Annotations of the Service.
                            type: object
                            additionalProperties:
                              type: string
                              maxLength: 4096
                          from:
                            description: "Who may connect, as in the rule of a NetworkPolicy. The `ipBlock`s are also the source ranges of a load balancer. Default: all pods of the namespace. From 1 to 32 items."
                            minItems: 1
                            maxItems: 32
                            type: array
                            items:
                              type: object
                              properties:
                                podSelector:
                                  type: object
                                  description: A label selector of pods, in the namespace of the testnet or in those of `namespaceSelector`.
                                  x-kubernetes-preserve-unknown-fields: true
                                namespaceSelector:
                                  type: object
                                  description: A label selector of namespaces; `{}` selects all.
                                  x-kubernetes-preserve-unknown-fields: true
                                ipBlock:
                                  description: Callers outside the cluster. Not with the selectors.
                                  type: object
                                  properties:
                                    cidr:
                                      type: string
                                      maxLength: 43
                                      pattern: ^[0-9a-fA-F.:]+\/\d{1,3}$
                                      description: The addresses that may connect. A range of addresses, such as `10.0.0.0/8`. At most 43 characters.
                                    except:
                                      description: Those among them that may not. At most 16 items.
                                      maxItems: 16
                                      type: array
                                      items:
                                        type: string
                                        maxLength: 43
                                        pattern: ^[0-9a-fA-F.:]+\/\d{1,3}$
                                      x-kubernetes-list-type: atomic
                                  required:
                                    - cidr
                            x-kubernetes-list-type: atomic
                          ingress:
                            description: An Ingress to the Service. `from` must admit the pods of its controller.
                            type: object
                            properties:
                              hosts:
                                type: object
                                additionalProperties:
                                  type: string
                                  minLength: 1
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                description: "The host name for each endpoint that is routed, such as `{ rpc: rpc.example.com }`. The chart must allow it in `limits.hosts`."
                              className:
                                description: "The IngressClass. Default: the cluster's default class. A name, such as `nginx`. At most 253 characters."
                                type: string
                                minLength: 1
                                maxLength: 253
                                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                              tlsSecretName:
                                description: "The Secret with a certificate for the hosts. Default: no TLS. A name, such as `rpc-tls`. At most 253 characters."
                                type: string
                                minLength: 1
                                maxLength: 253
                                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                              annotations:
                                description: Annotations of the Ingress.
                                type: object
                                additionalProperties:
                                  type: string
                                  maxLength: 4096
                            required:
                              - hosts
                          httpRoute:
                            description: An HTTPRoute of the Gateway API for each host. `from` must admit the Gateway's pods.
                            type: object
                            properties:
                              hosts:
                                type: object
                                additionalProperties:
                                  type: string
                                  minLength: 1
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                description: "The host name for each endpoint that is routed, such as `{ rpc: rpc.example.com }`. The chart must allow it in `limits.hosts`."
                              parentRefs:
                                minItems: 1
                                maxItems: 8
                                type: array
                                items:
                                  type: object
                                  properties:
                                    name:
                                      type: string
                                      minLength: 1
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                      description: Name of the Gateway. A name, such as `public`. At most 253 characters.
                                    namespace:
                                      description: "Its namespace. Default: that of the testnet. A name, such as `gateways`. At most 63 characters."
                                      type: string
                                      minLength: 1
                                      maxLength: 63
                                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                    sectionName:
                                      description: "One of its listeners. Default: all. A name, such as `https`. At most 253 characters."
                                      type: string
                                      minLength: 1
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                  required:
                                    - name
                                description: The Gateways that serve the routes. From 1 to 8 items.
                                x-kubernetes-list-type: atomic
                              annotations:
                                description: Annotations of the HTTPRoutes.
                                type: object
                                additionalProperties:
                                  type: string
                                  maxLength: 4096
                            required:
                              - hosts
                              - parentRefs
                        description: "On Kubernetes: opens the endpoints of the nodes to applications. The group gets a Service `TESTNET-GROUP`, and a Secret `TESTNET-GROUP.env` with its URLs, the chain id and funded keys. `{}` is enough for the testnet's namespace (docs/guides/kubernetes/platform.md). Default: closed."
                      network:
                        description: Network settings of this group. They override `spec.network`, field by field.
                        type: object
                        properties:
                          discovery:
                            type: object
                            properties:
                              bootstrap:
                                description: "The node dials the nodes of role `bootstrap`. Default: `true`, or `false` with fixed peers (`topology.shape`)."
                                type: boolean
                              dht:
                                description: "The node looks for peers in the distributed hash table. For the stack gossipsub only. Default: `true`, or `false` with fixed peers (`topology.shape`)."
                                type: boolean
                              exchange:
                                description: "The node requests addresses from its peers. Default: `true`, or `false` with fixed peers (`topology.shape`)."
                                type: boolean
                            description: How Trellis' own nodes find peers.
                          limits:
                            type: object
                            properties:
                              outbound:
                                description: "Number of connections that the node opens and keeps, besides those to fixed peers. Default: `8`; `125` with the stack casper; `0` with fixed peers (`topology.shape`). From 0 to 125."
                                type: integer
                                minimum: 0
                                maximum: 125
                              inbound:
                                description: "Maximum number of connections that the node accepts. Default: `125`. From 0 to 1000."
                                type: integer
                                minimum: 0
                                maximum: 1000
                              perHost:
                                description: "Maximum number of connections with one IP address. Default: `8`. From 1 to 1000."
                                type: integer
                                minimum: 1
                                maximum: 1000
                            description: Connection limits of Trellis' own nodes.
                          gossipsub:
                            type: object
                            properties:
                              d:
                                description: "Target number of peers in the mesh of a topic. It must be between `dLow` and `dHigh`. Default: `6`. From 0 to 64."
                                type: integer
                                minimum: 0
                                maximum: 64
                              dLow:
                                description: "With fewer mesh peers than this, the node grafts more. Default: `5`. From 0 to 64."
                                type: integer
                                minimum: 0
                                maximum: 64
                              dHigh:
                                description: "With more mesh peers than this, the node prunes some. Default: `12`. From 0 to 64."
                                type: integer
                                minimum: 0
                                maximum: 64
                              dLazy:
                                description: "Minimum number of peers outside the mesh that learn of new messages at each heartbeat. Default: `6`. From 0 to 64."
                                type: integer
                                minimum: 0
                                maximum: 64
                              dOut:
                                description: "Minimum number of outbound connections in the mesh. It must be 0, or below `dLow` and at most half of `d`. Default: `2`. From 0 to 64."
                                type: integer
                                minimum: 0
                                maximum: 64
                              dScore:
                                description: "Number of mesh peers that are kept for their score when the mesh is pruned. It must not exceed `d`. Default: `4`. From 0 to 64."
                                type: integer
                                minimum: 0
                                maximum: 64
                              heartbeat:
                                description: "Interval at which the node maintains its mesh and announces recent messages. Default: `700ms`. A duration, from `50ms` to `60s`."
                                type: string
                                maxLength: 32
                                pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                                x-kubernetes-validations:
                                  - rule: duration(self) >= duration('50ms')
                                    message: must be at least 50ms
                                  - rule: duration(self) <= duration('60s')
                                    message: must be at most 60s
                              fanoutTtl:
                                description: "How long the node keeps the peers of a topic that it publishes to without subscribing. Default: `60s`. A duration, from `1s` to `1h`."
                                type: string
                                maxLength: 32
                                pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                                x-kubernetes-validations:
                                  - rule: duration(self) >= duration('1s')
                                    message: must be at least 1s
                                  - rule: duration(self) <= duration('1h')
                                    message: must be at most 1h
                            description: Parameters of the stack gossipsub, named as in its specification. Other stacks refuse them.
                      overrides:
                        default: []
                        description: Settings of single nodes. They override the group's. At most 1024 items.
                        maxItems: 1024
                        type: array
                        items:
                          type: object
                          properties:
                            index:
                              type: integer
                              minimum: 0
                              maximum: 4999
                              description: Number of the node in its group. It must be below the group's `count`. From 0 to 4999.
                            region:
                              description: "Region of the node, one of `spec.network.regions`. Default: the nodes of a group are spread evenly over all regions. At most 63 characters."
                              type: string
                              minLength: 1
                              maxLength: 63
                            weight:
                              description: "A validator's share in block production and votes, relative to the other validators. An attacker has a weight only if its group sets one, and other roles have none. Default: `100`. From 1 to 1000000."
                              type: integer
                              minimum: 1
                              maximum: 1000000
                            logLevel:
                              description: "Least severe level that the node, or the sidecar of a client, logs. Default: `info`."
                              type: string
                              enum:
                                - error
                                - warn
                                - info
                                - debug
                            websocket:
                              description: "The node also accepts libp2p connections over WebSocket. For the stack gossipsub only. Default: `false`."
                              type: boolean
                            network:
                              description: Network settings of this node. They override the group's, field by field.
                              type: object
                              properties:
                                discovery:
                                  type: object
                                  properties:
                                    bootstrap:
                                      description: "The node dials the nodes of role `bootstrap`. Default: `true`, or `false` with fixed peers (`topology.shape`)."
                                      type: boolean
                                    dht:
                                      description: "The node looks for peers in the distributed hash table. For the stack gossipsub only. Default: `true`, or `false` with fixed peers (`topology.shape`)."
                                      type: boolean
                                    exchange:
                                      description: "The node requests addresses from its peers. Default: `true`, or `false` with fixed peers (`topology.shape`)."
                                      type: boolean
                                  description: How Trellis' own nodes find peers.
                                limits:
                                  type: object
                                  properties:
                                    outbound:
                                      description: "Number of connections that the node opens and keeps, besides those to fixed peers. Default: `8`; `125` with the stack casper; `0` with fixed peers (`topology.shape`). From 0 to 125."
                                      type: integer
                                      minimum: 0
                                      maximum: 125
                                    inbound:
                                      description: "Maximum number of connections that the node accepts. Default: `125`. From 0 to 1000."
                                      type: integer
                                      minimum: 0
                                      maximum: 1000
                                    perHost:
                                      description: "Maximum number of connections with one IP address. Default: `8`. From 1 to 1000."
                                      type: integer
                                      minimum: 1
                                      maximum: 1000
                                  description: Connection limits of Trellis' own nodes.
                                gossipsub:
                                  type: object
                                  properties:
                                    d:
                                      description: "Target number of peers in the mesh of a topic. It must be between `dLow` and `dHigh`. Default: `6`. From 0 to 64."
                                      type: integer
                                      minimum: 0
                                      maximum: 64
                                    dLow:
                                      description: "With fewer mesh peers than this, the node grafts more. Default: `5`. From 0 to 64."
                                      type: integer
                                      minimum: 0
                                      maximum: 64
                                    dHigh:
                                      description: "With more mesh peers than this, the node prunes some. Default: `12`. From 0 to 64."
                                      type: integer
                                      minimum: 0
                                      maximum: 64
                                    dLazy:
                                      description: "Minimum number of peers outside the mesh that learn of new messages at each heartbeat. Default: `6`. From 0 to 64."
                                      type: integer
                                      minimum: 0
                                      maximum: 64
                                    dOut:
                                      description: "Minimum number of outbound connections in the mesh. It must be 0, or below `dLow` and at most half of `d`. Default: `2`. From 0 to 64."
                                      type: integer
                                      minimum: 0
                                      maximum: 64
                                    dScore:
                                      description: "Number of mesh peers that are kept for their score when the mesh is pruned. It must not exceed `d`. Default: `4`. From 0 to 64."
                                      type: integer
                                      minimum: 0
                                      maximum: 64
                                    heartbeat:
                                      description: "Interval at which the node maintains its mesh and announces recent messages. Default: `700ms`. A duration, from `50ms` to `60s`."
                                      type: string
                                      maxLength: 32
                                      pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                                      x-kubernetes-validations:
                                        - rule: duration(self) >= duration('50ms')
                                          message: must be at least 50ms
                                        - rule: duration(self) <= duration('60s')
                                          message: must be at most 60s
                                    fanoutTtl:
                                      description: "How long the node keeps the peers of a topic that it publishes to without subscribing. Default: `60s`. A duration, from `1s` to `1h`."
                                      type: string
                                      maxLength: 32
                                      pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                                      x-kubernetes-validations:
                                        - rule: duration(self) >= duration('1s')
                                          message: must be at least 1s
                                        - rule: duration(self) <= duration('1h')
                                          message: must be at most 1h
                                  description: Parameters of the stack gossipsub, named as in its specification. Other stacks refuse them.
                          required:
                            - index
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                          - index
                    required:
                      - name
                      - role
                    x-kubernetes-validations:
                      - rule: "!has(self.nodes)"
                        message: "`nodes`, `commands`, `containers` and `compose` do not work in a cluster: select pods with `pods`, or run `trellis up` without a cluster"
                        fieldPath: .nodes
                      - rule: "!has(self.commands)"
                        message: "`nodes`, `commands`, `containers` and `compose` do not work in a cluster: select pods with `pods`, or run `trellis up` without a cluster"
                        fieldPath: .commands
                      - rule: "!has(self.containers)"
                        message: "`nodes`, `commands`, `containers` and `compose` do not work in a cluster: select pods with `pods`, or run `trellis up` without a cluster"
                        fieldPath: .containers
                      - rule: (self.role == 'miner' || self.role == 'validator') || self.role == 'attacker' || !has(self.weight)
                        message: applies to role miner or validator only, or to attackers
                        fieldPath: .weight
                      - rule: (self.role == 'miner' || self.role == 'validator') || self.overrides.all(o, !has(o.weight))
                        message: weight applies to role miner or validator only
                        fieldPath: .overrides
                      - rule: self.overrides.all(o, o.index < self.count)
                        message: "an index is out of range: write 0 to count - 1, or raise the count"
                        fieldPath: .overrides
                      - rule: self.role != 'bootstrap' || !has(self.joins)
                        message: "bootstrap nodes cannot join later: the others find each other through them"
                        fieldPath: .joins
                      - rule: self.role == 'attacker' || !has(self.identities)
                        message: applies to attackers only
                        fieldPath: .identities
                      - rule: self.role != 'attacker' || !has(self.joins)
                        message: "does not apply to attackers: delay the attack with at"
                        fieldPath: .joins
                      - rule: (self.role == 'twin') == has(self.twinOf)
                        message: a group of role twin names its validators here, and no other group does
                        fieldPath: .twinOf
                      - rule: self.role != 'twin' || !(has(self.joins) || has(self.peers) || has(self.reachable) || has(self.expose))
                        message: "twins have none of joins, peers, reachable, expose: remove it"
                      - rule: self.role != 'bootstrap' || self.?reachable.orValue(true)
                        message: "bootstrap nodes must be reachable, because the others dial them first: remove reachable, or write another role"
                        fieldPath: .reachable
                      - rule: self.role != 'light' || self.?reachable.orValue(true)
                        message: "light nodes do not listen, so a NAT changes nothing for them: remove reachable"
                        fieldPath: .reachable
                      - rule: ((self.role == 'miner' || self.role == 'validator') && (oldSelf.role == 'miner' || oldSelf.role == 'validator')) || ((has(self.role)) == (has(oldSelf.role)) && (!(has(self.role)) || !(has(oldSelf.role)) || self.role == oldSelf.role))
                        message: "cannot change: add a group of the other role"
                        fieldPath: .role
                      - rule: (has(self.weight)) == (has(oldSelf.weight)) && (!(has(self.weight)) || !(has(oldSelf.weight)) || self.weight == oldSelf.weight)
                        message: "is part of the genesis and cannot change: create a new testnet"
                        fieldPath: .weight
                      - rule: (has(self.storage)) == (has(oldSelf.storage))
                        message: "cannot be added or removed, because the volumes of a group cannot change: create a new testnet, or replace a group without validators with a group of another name"
                        fieldPath: .storage
                      - rule: (has(self.storage) && has(self.storage.size)) == (has(oldSelf.storage) && has(oldSelf.storage.size)) && (!(has(self.storage) && has(self.storage.size)) || !(has(oldSelf.storage) && has(oldSelf.storage.size)) || self.storage.size == oldSelf.storage.size)
                        message: "cannot change, because the volumes of a group cannot change: create a new testnet, or replace a group without validators with a group of another name"
                        fieldPath: .storage.size
                      - rule: self.overrides.filter(o, o.index < self.count && o.index < oldSelf.count && has(o.weight)).map(o, [o.index, o.weight]) == oldSelf.overrides.filter(o, o.index < self.count && o.index < oldSelf.count && has(o.weight)).map(o, [o.index, o.weight])
                        message: "the weight of a node is part of the genesis and cannot change: create a new testnet"
                        fieldPath: .overrides
                  description: The nodes, in groups that share a role and settings. At least one group must produce blocks. From 1 to 64 items.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                services:
                  description: Programs that run beside the chain and use its nodes, such as indexers. Faults can hit them, and the verdict has a finding for each (docs/guides/services.md). At most 16 items.
                  maxItems: 16
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        minLength: 1
                        maxLength: 20
                        pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                        description: Name of the service, by which faults and `trellis logs` refer to it. It must not end with a dash and a number. A name, such as `indexer`. At most 20 characters.
                      from:
                        description: "A file of `kind: Preset` whose `service` gives the other fields, named as in `client.from`. At most 4096 characters."
                        type: string
                        minLength: 1
                        maxLength: 4096
                      command:
                        description: The program and its arguments. It runs in the service's folder, with the variables of `trellis env`, and must stay in the foreground. A word that begins with `./` or `../` is a path relative to this file. All texts of a service may contain `{name}`, `{home}`, `{host}`, `{port.NAME}`, and those variables, as in `{TRELLIS_RPC_URL}`. A service without a command only runs `prepare`. From 1 to 64 items.
                        minItems: 1
                        maxItems: 64
                        type: array
                        items:
                          type: string
                          minLength: 1
                          maxLength: 4096
                        x-kubernetes-list-type: atomic
                      uses:
                        description: The node that it uses, such as `rpc-0`, or a list. TRELLIS_RPC_URL leads to the first node. The list may also name other services, and nodes or services of other Testnets in the file, such as `hub/validator-0` (docs/guides/several-chains.md). The service starts when they are ready. At most 127 characters.
                        x-kubernetes-preserve-unknown-fields: true
                      image:
                        description: The container image in which it runs. It is required if the nodes are containers or pods. The name of an image, such as `registry.example.com/trellis-node:0.1.0`. At most 512 characters.
                        type: string
                        minLength: 1
                        maxLength: 512
                        pattern: ^([a-zA-Z0-9][-a-zA-Z0-9.]*(:\d+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[A-Za-z0-9_][-A-Za-z0-9_.]{0,127})?(@sha256:[0-9a-f]{64})?$
                      env:
                        description: Further environment variables.
                        type: object
                        additionalProperties:
                          type: string
                          maxLength: 4096
                      files:
                        description: Texts of files by their path in the service's folder. They are written at every start.
                        type: object
                        additionalProperties:
                          type: string
                          maxLength: 262144
                      ports:
                        description: Its TCP ports by name, outside of 17400 to 17999. It must listen at `{host}` and `{port.NAME}`, because Trellis may move them. Requests go to the port `api`, or to the only one.
                        type: object
                        additionalProperties:
                          type: integer
                          minimum: -9007199254740991
                          maximum: 9007199254740991
                      prepare:
                        description: "Commands that run in order before its first start, and again after a wipe. The fields of an `outputs.json` that they write become variables for others: `address` of the service `deploy` is TRELLIS_DEPLOY_ADDRESS. At most 16 items."
                        maxItems: 16
                        type: array
                        items:
                          minItems: 1
                          maxItems: 64
                          type: array
                          items:
                            type: string
                            minLength: 1
                            maxLength: 4096
                          x-kubernetes-list-type: atomic
                        x-kubernetes-list-type: atomic
                      progress:
                        description: How Trellis reads how far the service has got, because it must catch up after the faults. Write a request or a command, and JSONata expressions that take `height`, `hash` or `pending` from the answer. Without any expression, the answer itself must have such fields.
                        type: object
                        properties:
                          rpc:
                            description: The JSON-RPC method to call. The answer is its `result`. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          params:
                            description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                            x-kubernetes-preserve-unknown-fields: true
                          get:
                            description: The path of a GET request. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          post:
                            description: The path of a POST request. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          body:
                            description: The body of `post`, which is sent as JSON. A text is sent as it is.
                            x-kubernetes-preserve-unknown-fields: true
                          headers:
                            description: HTTP headers of the request.
                            type: object
                            additionalProperties:
                              type: string
                              minLength: 1
                              maxLength: 4096
                          value:
                            description: "A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer. At most 4096 characters."
                            type: string
                            minLength: 1
                            maxLength: 4096
                          command:
                            description: A command that prints the answer, instead of a request. It must end within 3s. From 1 to 64 items.
                            minItems: 1
                            maxItems: 64
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 4096
                            x-kubernetes-list-type: atomic
                          height:
                            description: The height of the newest block that the service has processed. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          hash:
                            description: The hash of that block. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          pending:
                            description: The number of jobs that it has not finished. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                      compare:
                        description: "Checks the data of the service with one request to it and one to its node, whose answers must be equal after the recovery. Both can use the height from `progress` as `$height`. Default: the data of the service is not checked."
                        type: object
                        properties:
                          service:
                            type: object
                            properties:
                              rpc:
                                description: The JSON-RPC method to call. The answer is its `result`. At most 4096 characters.
                                type: string
                                minLength: 1
                                maxLength: 4096
                              params:
                                description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                                x-kubernetes-preserve-unknown-fields: true
                              get:
                                description: The path of a GET request. At most 4096 characters.
                                type: string
                                minLength: 1
                                maxLength: 4096
                              post:
                                description: The path of a POST request. At most 4096 characters.
                                type: string
                                minLength: 1
                                maxLength: 4096
                              body:
                                description: The body of `post`, which is sent as JSON. A text is sent as it is.
                                x-kubernetes-preserve-unknown-fields: true
                              headers:
                                description: HTTP headers of the request.
                                type: object
                                additionalProperties:
                                  type: string
                                  minLength: 1
                                  maxLength: 4096
                              value:
                                description: "A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer. At most 4096 characters."
                                type: string
                                minLength: 1
                                maxLength: 4096
                            description: The request to the service.
                          node:
                            type: object
                            properties:
                              rpc:
                                description: The JSON-RPC method to call. The answer is its `result`. At most 4096 characters.
                                type: string
                                minLength: 1
                                maxLength: 4096
                              params:
                                description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                                x-kubernetes-preserve-unknown-fields: true
                              get:
                                description: The path of a GET request. At most 4096 characters.
                                type: string
                                minLength: 1
                                maxLength: 4096
                              post:
                                description: The path of a POST request. At most 4096 characters.
                                type: string
                                minLength: 1
                                maxLength: 4096
                              body:
                                description: The body of `post`, which is sent as JSON. A text is sent as it is.
                                x-kubernetes-preserve-unknown-fields: true
                              headers:
                                description: HTTP headers of the request.
                                type: object
                                additionalProperties:
                                  type: string
                                  minLength: 1
                                  maxLength: 4096
                              value:
                                description: "A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer. At most 4096 characters."
                                type: string
                                minLength: 1
                                maxLength: 4096
                            description: The request to the endpoint `rpc` of its node.
                        required:
                          - service
                          - node
                      startTimeout:
                        description: "Time limit for the first answer to `progress` after a start, and for each command of `prepare`. Default: `25s` for the answer, `5m` for a command. A duration, from `1s` to `1h`."
                        type: string
                        maxLength: 32
                        pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                        x-kubernetes-validations:
                          - rule: duration(self) >= duration('1s')
                            message: must be at least 1s
                          - rule: duration(self) <= duration('1h')
                            message: must be at most 1h
                      stopTimeout:
                        description: "How long it may take to end after its `stopSignal`. Default: `30s`. A duration, from `1s` to `4m`."
                        type: string
                        maxLength: 32
                        pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                        x-kubernetes-validations:
                          - rule: duration(self) >= duration('1s')
                            message: must be at least 1s
                          - rule: duration(self) <= duration('4m')
                            message: must be at most 4m
                      stopSignal:
                        description: "The signal that asks it to shut down. Default: `SIGTERM`."
                        type: string
                        enum:
                          - SIGTERM
                          - SIGINT
                          - SIGQUIT
                          - SIGHUP
                          - SIGUSR1
                          - SIGUSR2
                      cleanExitCodes:
                        description: The exit codes with which a process may end after its `stopSignal`, besides 0, 130 and 143. Any other fails a run, and so does every end that nobody asked for. A client that has not answered yet may also exit with 1, unless it is a service or geth. At most 16 items.
                        maxItems: 16
                        type: array
                        items:
                          type: integer
                          minimum: 1
                          maximum: 255
                        x-kubernetes-list-type: atomic
                      alarms:
                        type: object
                        description: The lines of its output that fail a run, as in `client.exec.alarms` (docs/guides/assertions.md).
                        x-kubernetes-preserve-unknown-fields: true
                      resources:
                        type: object
                        properties:
                          requests:
                            description: What Kubernetes reserves for each node. It must not exceed `limits`.
                            type: object
                            properties:
                              cpu:
                                description: CPU time in cores; `250m` is a quarter of a core. An amount of CPU, from `1m` to `1024`.
                                minimum: 0
                                maximum: 9007199254740991
                                maxLength: 32
                                pattern: ^(\d+m|\d+(\.\d{1,3})?)$
                                x-kubernetes-int-or-string: true
                                x-kubernetes-validations:
                                  - rule: quantity(string(self)).compareTo(quantity('1m')) >= 0
                                    message: must be at least 1m
                                  - rule: quantity(string(self)).compareTo(quantity('1024')) <= 0
                                    message: must be at most 1024
                              memory:
                                description: Memory as a Kubernetes quantity; a plain number counts bytes. An amount of memory, from `1Mi` to `16Ti`.
                                minimum: 0
                                maximum: 9007199254740991
                                maxLength: 32
                                pattern: ^(\d+|\d+(\.\d{1,3})?(k|M|G|T|Ki|Mi|Gi|Ti))$
                                x-kubernetes-int-or-string: true
                                x-kubernetes-validations:
                                  - rule: quantity(string(self)).compareTo(quantity('1Mi')) >= 0
                                    message: must be at least 1Mi
                                  - rule: quantity(string(self)).compareTo(quantity('16Ti')) <= 0
                                    message: must be at most 16Ti
                          limits:
                            description: What each node may use at most, also on one machine. There a limit on CPU needs Linux.
                            type: object
                            properties:
                              cpu:
                                description: CPU time in cores; `250m` is a quarter of a core. An amount of CPU, from `1m` to `1024`.
                                minimum: 0
                                maximum: 9007199254740991
                                maxLength: 32
                                pattern: ^(\d+m|\d+(\.\d{1,3})?)$
                                x-kubernetes-int-or-string: true
                                x-kubernetes-validations:
                                  - rule: quantity(string(self)).compareTo(quantity('1m')) >= 0
                                    message: must be at least 1m
                                  - rule: quantity(string(self)).compareTo(quantity('1024')) <= 0
                                    message: must be at most 1024
                              memory:
                                description: Memory as a Kubernetes quantity; a plain number counts bytes. An amount of memory, from `1Mi` to `16Ti`.
                                minimum: 0
                                maximum: 9007199254740991
                                maxLength: 32
                                pattern: ^(\d+|\d+(\.\d{1,3})?(k|M|G|T|Ki|Mi|Gi|Ti))$
                                x-kubernetes-int-or-string: true
                                x-kubernetes-validations:
                                  - rule: quantity(string(self)).compareTo(quantity('1Mi')) >= 0
                                    message: must be at least 1Mi
                                  - rule: quantity(string(self)).compareTo(quantity('16Ti')) <= 0
                                    message: must be at most 16Ti
                        description: "CPU and memory of each node. Default: on Kubernetes the values of the operator's chart, and otherwise no limits."
                      storage:
                        type: object
                        properties:
                          size:
                            description: "Size of each volume. Default: `1Gi`. An amount of storage, from `16Mi` to `64Ti`."
                            minimum: 0
                            maximum: 9007199254740991
                            maxLength: 32
                            pattern: ^(\d+|\d+(\.\d{1,3})?(k|M|G|T|Ki|Mi|Gi|Ti))$
                            x-kubernetes-int-or-string: true
                            x-kubernetes-validations:
                              - rule: quantity(string(self)).compareTo(quantity('16Mi')) >= 0
                                message: must be at least 16Mi
                              - rule: quantity(string(self)).compareTo(quantity('64Ti')) <= 0
                                message: must be at most 64Ti
                          className:
                            description: "Class of the volumes. It cannot change once a group has volumes. Default: the cluster's default class. The name of a StorageClass, such as `standard`. At most 253 characters."
                            type: string
                            minLength: 1
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          whenScaled:
                            description: "What happens to the volumes of the nodes that a lower `count` removes. Default: `Delete`."
                            type: string
                            enum:
                              - Retain
                              - Delete
                        description: "On Kubernetes: a persistent volume for each node. Default: none, so a node's data is deleted with its pod."
                    required:
                      - name
                      - uses
                    x-kubernetes-validations:
                      - rule: has(self.image)
                        message: "is missing: in a cluster, name the image in which the service runs"
                        fieldPath: .image
                      - rule: (has(self.storage)) == (has(oldSelf.storage))
                        message: "cannot be added or removed, because the volumes of a group cannot change: give the service another name"
                        fieldPath: .storage
                      - rule: (has(self.storage) && has(self.storage.size)) == (has(oldSelf.storage) && has(oldSelf.storage.size)) && (!(has(self.storage) && has(self.storage.size)) || !(has(oldSelf.storage) && has(oldSelf.storage.size)) || self.storage.size == oldSelf.storage.size)
                        message: "cannot change, because the volumes of a group cannot change: give the service another name"
                        fieldPath: .storage.size
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                dependsOn:
                  description: The nodes or services of other Testnets in this file that the clients use, such as `ethereum/validator-0`. The clients and their setup get variables such as TRELLIS_ETHEREUM_RPC_URL. This chain may wait or reorganise when that one does, and must recover after it (docs/guides/several-chains.md). From 1 to 16 items.
                  minItems: 1
                  maxItems: 16
                  type: array
                  items:
                    type: string
                    maxLength: 127
                    pattern: ^[^/]+\/[^/]+$
                  x-kubernetes-list-type: atomic
                bridges:
                  description: The ways on which money moves between the Testnets of this file. Each run sends transfers over them, and checks that every one arrived once or was refunded (docs/guides/several-chains.md). At most 8 items.
                  maxItems: 8
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        minLength: 1
                        maxLength: 20
                        pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                        description: Name of the bridge, unique in the file. A name, such as `deposits`. At most 20 characters.
                      from:
                        description: "The testnet on which transfers are sent. Default: this one. At most 63 characters."
                        type: string
                        minLength: 1
                        maxLength: 63
                      to:
                        description: "The testnet on which they arrive. Default: this one. At most 63 characters."
                        type: string
                        minLength: 1
                        maxLength: 63
                      within:
                        description: "Time limit for a transfer while both chains are healthy. Default: 60 block intervals or `60s`, whichever is longer, plus the longest `duration` of a fault. A duration, from `1s` to `2h`."
                        type: string
                        maxLength: 32
                        pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                        x-kubernetes-validations:
                          - rule: duration(self) >= duration('1s')
                            message: must be at least 1s
                          - rule: duration(self) <= duration('2h')
                            message: must be at most 2h
                      ibc:
                        description: Sends ICS-20 transfers in both directions between two Cosmos SDK chains, some with short timeouts. With Compose, the last of `client.exec.accounts` sends them, which the relayer must not use. Not with `send` and the fields below.
                        type: object
                        properties:
                          channel:
                            description: "The channel on the chain `from`. Default: its first open one to the other chain. At most 64 characters."
                            type: string
                            maxLength: 64
                            pattern: ^channel-\d+$
                      send:
                        description: Sends one transfer of TRELLIS_AMOUNT on the chain `from`. It runs about once a second, and may fail during faults.
                        type: object
                        properties:
                          command:
                            minItems: 1
                            maxItems: 64
                            type: array
                            items:
                              type: string
                              maxLength: 16384
                            description: The program and its arguments, without a shell. It gets the variables of `trellis env`. On one machine, words that begin with `./` or `../` are relative to this file. For example `["./deploy.sh"]`. From 1 to 64 items.
                            x-kubernetes-list-type: atomic
                        required:
                          - command
                      image:
                        description: "In a cluster, the image of the pod in which its commands run. Default: `spec.image`, or one that has only `{node}`. The name of an image, such as `registry.example.com/trellis-node:0.1.0`. At most 512 characters."
                        type: string
                        minLength: 1
                        maxLength: 512
                        pattern: ^([a-zA-Z0-9][-a-zA-Z0-9.]*(:\d+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[A-Za-z0-9_][-A-Za-z0-9_.]{0,127})?(@sha256:[0-9a-f]{64})?$
                      sent:
                        description: Lists all transfers that the chain `from` has now, as objects with an `id` and optionally an `amount`. Requests go to the endpoint `rpc` of a running node, and may contain variables such as `{TRELLIS_DEPLOY_ADDRESS}`.
                        type: object
                        properties:
                          rpc:
                            description: The JSON-RPC method to call. The answer is its `result`. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          params:
                            description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                            x-kubernetes-preserve-unknown-fields: true
                          get:
                            description: The path of a GET request. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          post:
                            description: The path of a POST request. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          body:
                            description: The body of `post`, which is sent as JSON. A text is sent as it is.
                            x-kubernetes-preserve-unknown-fields: true
                          headers:
                            description: HTTP headers of the request.
                            type: object
                            additionalProperties:
                              type: string
                              minLength: 1
                              maxLength: 4096
                          value:
                            description: "A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer. At most 4096 characters."
                            type: string
                            minLength: 1
                            maxLength: 4096
                          command:
                            description: A command that prints the answer as JSON, instead of a request. For example `["./deploy.sh"]`. From 1 to 64 items.
                            minItems: 1
                            maxItems: 64
                            type: array
                            items:
                              type: string
                              maxLength: 16384
                            x-kubernetes-list-type: atomic
                      arrived:
                        description: Lists each credit on the chain `to` in the same form, with the `id` of its transfer.
                        type: object
                        properties:
                          rpc:
                            description: The JSON-RPC method to call. The answer is its `result`. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          params:
                            description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                            x-kubernetes-preserve-unknown-fields: true
                          get:
                            description: The path of a GET request. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          post:
                            description: The path of a POST request. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          body:
                            description: The body of `post`, which is sent as JSON. A text is sent as it is.
                            x-kubernetes-preserve-unknown-fields: true
                          headers:
                            description: HTTP headers of the request.
                            type: object
                            additionalProperties:
                              type: string
                              minLength: 1
                              maxLength: 4096
                          value:
                            description: "A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer. At most 4096 characters."
                            type: string
                            minLength: 1
                            maxLength: 4096
                          command:
                            description: A command that prints the answer as JSON, instead of a request. For example `["./deploy.sh"]`. From 1 to 64 items.
                            minItems: 1
                            maxItems: 64
                            type: array
                            items:
                              type: string
                              maxLength: 16384
                            x-kubernetes-list-type: atomic
                      refunded:
                        description: "Lists each refund on the chain `from` in the same form. Default: there are none."
                        type: object
                        properties:
                          rpc:
                            description: The JSON-RPC method to call. The answer is its `result`. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          params:
                            description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                            x-kubernetes-preserve-unknown-fields: true
                          get:
                            description: The path of a GET request. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          post:
                            description: The path of a POST request. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          body:
                            description: The body of `post`, which is sent as JSON. A text is sent as it is.
                            x-kubernetes-preserve-unknown-fields: true
                          headers:
                            description: HTTP headers of the request.
                            type: object
                            additionalProperties:
                              type: string
                              minLength: 1
                              maxLength: 4096
                          value:
                            description: "A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer. At most 4096 characters."
                            type: string
                            minLength: 1
                            maxLength: 4096
                          command:
                            description: A command that prints the answer as JSON, instead of a request. For example `["./deploy.sh"]`. From 1 to 64 items.
                            minItems: 1
                            maxItems: 64
                            type: array
                            items:
                              type: string
                              maxLength: 16384
                            x-kubernetes-list-type: atomic
                      locked:
                        description: Gives the amount that the bridge holds for transfers on the chain `from`, without any funds of its own. Only with `issued`.
                        type: object
                        properties:
                          rpc:
                            description: The JSON-RPC method to call. The answer is its `result`. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          params:
                            description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                            x-kubernetes-preserve-unknown-fields: true
                          get:
                            description: The path of a GET request. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          post:
                            description: The path of a POST request. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          body:
                            description: The body of `post`, which is sent as JSON. A text is sent as it is.
                            x-kubernetes-preserve-unknown-fields: true
                          headers:
                            description: HTTP headers of the request.
                            type: object
                            additionalProperties:
                              type: string
                              minLength: 1
                              maxLength: 4096
                          value:
                            description: "A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer. At most 4096 characters."
                            type: string
                            minLength: 1
                            maxLength: 4096
                          command:
                            description: A command that prints the answer as JSON, instead of a request. For example `["./deploy.sh"]`. From 1 to 64 items.
                            minItems: 1
                            maxItems: 64
                            type: array
                            items:
                              type: string
                              maxLength: 16384
                            x-kubernetes-list-type: atomic
                      issued:
                        description: Gives the amount that the bridge has issued for it on the chain `to`.
                        type: object
                        properties:
                          rpc:
                            description: The JSON-RPC method to call. The answer is its `result`. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          params:
                            description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                            x-kubernetes-preserve-unknown-fields: true
                          get:
                            description: The path of a GET request. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          post:
                            description: The path of a POST request. At most 4096 characters.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          body:
                            description: The body of `post`, which is sent as JSON. A text is sent as it is.
                            x-kubernetes-preserve-unknown-fields: true
                          headers:
                            description: HTTP headers of the request.
                            type: object
                            additionalProperties:
                              type: string
                              minLength: 1
                              maxLength: 4096
                          value:
                            description: "A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer. At most 4096 characters."
                            type: string
                            minLength: 1
                            maxLength: 4096
                          command:
                            description: A command that prints the answer as JSON, instead of a request. For example `["./deploy.sh"]`. From 1 to 64 items.
                            minItems: 1
                            maxItems: 64
                            type: array
                            items:
                              type: string
                              maxLength: 16384
                            x-kubernetes-list-type: atomic
                    required:
                      - name
                  x-kubernetes-list-type: atomic
                scripts:
                  description: Files from your machine that are copied into the containers or pods, such as the scripts of a client. `trellis up` and `trellis plan --resolved` add the files that a command names or that such a JavaScript file imports, so list only others (docs/guides/kubernetes/own-image.md). At most 128 items.
                  maxItems: 128
                  type: array
                  items:
                    type: object
                    properties:
                      path:
                        type: string
                        maxLength: 512
                        pattern: ^\.\.?\/.
                        description: The path relative to this file, as commands write it. Without `text` it may be that of a folder. At most 512 characters.
                      text:
                        description: "The content. Default: `trellis up` and `trellis plan --resolved` read it from the file. At most 200000 characters."
                        type: string
                        maxLength: 200000
                      executable:
                        description: "Whether it can be run as a program. Default: `false`."
                        type: boolean
                    required:
                      - path
                  x-kubernetes-list-type: atomic
                load:
                  description: The workload of each run, whose operations are all checked. Without this field, a run sends up to 5 transactions per second, and none to nodes that already run. Between runs, the nodes of role `load` send this load unchecked. In a testnet of other clients that Trellis starts and that has no such group, the first 16 nodes do (docs/guides/applications.md).
                  type: object
                  properties:
                    rate:
                      default: 10
                      description: "Transactions per second in the whole testnet; `0` turns the workload off. With a group of role `load`, its nodes get this rate, and in a run the others get the default workload. Default: `10`. From 0 to 100000."
                      type: number
                      minimum: 0
                      maximum: 100000
                    payload:
                      default: 128B
                      description: "Size of the data that each transaction carries. A transaction must fit into a block. Default: `128B`. A size, at most `64KiB`."
                      minimum: 0
                      maximum: 9007199254740991
                      maxLength: 32
                      pattern: ^\d+(\.\d+)?(B|kB|KB|MB|GB|KiB|MiB|GiB|k|M|G|Ki|Mi|Gi)?$
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                        - rule: "(type(self) == int ? quantity(string(self)) : quantity(string(self).replace('KB', 'kB').replace('B', ''))).compareTo(quantity('64Ki')) <= 0"
                          message: must be at most 64KiB
                    accounts:
                      default: 32
                      description: "Number of accounts from which each load node sends between runs. Default: `32`. From 1 to 4096."
                      type: integer
                      minimum: 1
                      maximum: 4096
                    limit:
                      description: "What one run may spend. Sending stops at either limit. Default: none on nodes that Trellis starts, and the default of `transactions` on nodes that already run."
                      type: object
                      properties:
                        transactions:
                          default: 10000
                          description: "Maximum number of transactions. Default: `10000`. From 1 to 1000000000."
                          type: integer
                          minimum: 1
                          maximum: 1000000000
                        fees:
                          description: Maximum that the transactions and the funding of their accounts may cost together, as a whole number of the chain's smallest unit, in quotes. Each counts with the most that it can cost. On an EVM, up to half of it moves to accounts derived from the first key, and stays there for later runs. Required where nodes that already run have `exec.accounts`. Trellis cannot know the cost of an `exec.submit`. At most 40 characters.
                          type: string
                          maxLength: 40
                          pattern: ^[0-9]+$
                chaos:
                  description: How experiments may inject faults into this testnet.
                  type: object
                  properties:
                    kernel:
                      description: "With `true` network faults act on real packets in the kernel, and clients of other projects connect to each other directly, also over UDP. With `false` they connect through TCP relays, and on one machine they can also reach the internet. Default: the kernel is used on Linux with user namespaces, and in a cluster with net agents (docs/guides/kubernetes/real-packets.md). A cluster without agents refuses `true`."
                      type: boolean
                    watchWrites:
                      description: "With `true` Trellis traces the writes and syncs of each node from its first start, which costs some CPU time. Without it, a `powerLoss` takes only what was written during its experiment, and so cannot pass. Default: true when `chaos run --on FILE` or a search starts the testnet for a power loss (docs/how-it-works/power-loss.md)."
                      type: boolean
                    runnerPod:
                      description: "On Kubernetes: the placement, labels and annotations of the pods that run experiments on this testnet. Default: `runner.pod` of the operator's chart, and then `spec.defaults.pod` (docs/guides/kubernetes/platform.md)."
                      type: object
                      properties:
                        labels:
                          description: Further labels. The operator's chart must allow their keys in `limits.podLabels`.
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 63
                        annotations:
                          description: Further annotations. The chart must allow their keys in `limits.podAnnotations`.
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 4096
                        nodeSelector:
                          description: Labels that the machine of a pod must have.
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 63
                        tolerations:
                          description: Taints of machines that the pods tolerate. The chart must allow their keys in `limits.tolerations`. At most 32 items.
                          maxItems: 32
                          type: array
                          items:
                            type: object
                            properties:
                              key:
                                description: "Key of the taint. Default: any key, with the operator `Exists`. At most 317 characters."
                                type: string
                                maxLength: 317
                              operator:
                                description: "`Exists` accepts any value. Default: `Equal`."
                                type: string
                                enum:
                                  - Equal
                                  - Exists
                              value:
                                description: Value of the taint. At most 63 characters.
                                type: string
                                maxLength: 63
                              effect:
                                description: "Effect of the taint. Default: any."
                                type: string
                                enum:
                                  - NoSchedule
                                  - PreferNoSchedule
                                  - NoExecute
                              tolerationSeconds:
                                description: "With `NoExecute`: how long the pod stays on a tainted machine. Default: for ever."
                                type: integer
                                minimum: -9007199254740991
                                maximum: 9007199254740991
                          x-kubernetes-list-type: atomic
                        affinity:
                          type: object
                          description: As `affinity` in the spec of a pod.
                          x-kubernetes-preserve-unknown-fields: true
                        topologySpreadConstraints:
                          description: "As in a pod. One without `labelSelector` counts the pods of the same group, or the testnet's runners. Default: nodes are spread over machines where that is possible. At most 8 items."
                          maxItems: 8
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          x-kubernetes-list-type: atomic
                        priorityClassName:
                          description: The PriorityClass of the pods. The chart must allow it in `limits.priorityClasses`. A name, such as `testnets`. At most 253 characters.
                          type: string
                          minLength: 1
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                variations:
                  type: object
                  description: "Changes to this testnet that `trellis explore` tries at random; other commands ignore them (docs/guides/search.md). A list under the path of a field gives its values, such as `chain.blockInterval: [500ms, 2s]`. `size`, `weights`, `load` and `lateNode` are built in, and `true` turns them on. An entry with another name lists its alternatives in `oneOf`. An entry replaces the variation of the same name in the preset, and `false` turns that off. Default: those of the preset."
                  x-kubernetes-preserve-unknown-fields: true
                suspend:
                  default: false
                  description: "On Kubernetes: `true` stops all nodes and keeps their volumes, and `false` continues the same chain. `trellis up` on one machine refuses `true`; use `trellis down --keep-data` there. Default: `false`."
                  type: boolean
                ttl:
                  description: "The testnet and its data are deleted this long after the Testnet was created, or after `trellis up` on one machine. Default: never. A duration, from `1s` to `8760h`."
                  type: string
                  maxLength: 32
                  pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                  x-kubernetes-validations:
                    - rule: duration(self) >= duration('1s')
                      message: must be at least 1s
                    - rule: duration(self) <= duration('8760h')
                      message: must be at most 8760h
              required:
                - groups
              description: The chain, the network and the nodes to run.
              x-kubernetes-validations:
                - rule: "!has(self.compose)"
                  message: "`nodes`, `commands`, `containers` and `compose` do not work in a cluster: select pods with `pods`, or run `trellis up` without a cluster"
                  fieldPath: .compose
                - rule: self.groups.all(g, has(g.pods) == has(self.groups[0].pods))
                  message: either all groups have `pods`, or none
                  fieldPath: .groups
                - rule: has(self.groups[0].pods) == has(oldSelf.groups[0].pods)
                  message: "`pods` cannot be added or removed: create a new testnet"
                  fieldPath: .groups
                - rule: "!has(self.groups[0].pods) || self.chain.?protocol.orValue('') == 'exec'"
                  message: "must be exec with `pods`: write that, or apply what `trellis plan FILE --resolved` prints"
                  fieldPath: .chain.protocol
                - rule: self.groups.all(g, !has(g.region) || self.network.regions.exists(r, r.name == g.region))
                  message: spec.network.regions lacks the region of a group
                  fieldPath: .groups
                - rule: "!has(self.defaults.region) || self.network.regions.exists(r, r.name == self.defaults.region)"
                  message: spec.network.regions has no such region
                  fieldPath: .defaults.region
                - rule: self.groups.map(g, g.count).sum() <= 5000
                  message: more than 5000 nodes
                  fieldPath: .groups
                - rule: has(self.groups[0].pods) || self.groups.exists(g, (g.role == 'miner' || g.role == 'validator'))
                  message: "no group produces blocks: add a group of role miner or validator"
                  fieldPath: .groups
                - rule: self.groups.filter(g, (g.role == 'miner' || g.role == 'validator')).map(g, g.count).sum() <= 4096
                  message: more than 4096 validators
                  fieldPath: .groups
                - rule: "!self.groups.exists(g, (g.role == 'miner' || g.role == 'validator')) || self.groups.exists(g, (g.role == 'miner' || g.role == 'validator') && !has(g.joins))"
                  message: "all validators join later, so no node would produce the first block: add a group of validators without joins"
                  fieldPath: .groups
                - rule: "self.groups.all(g, (has(g.resources) && has(g.resources.requests) && has(g.resources.requests.cpu) ? quantity(string(g.resources.requests.cpu)) : (has(self.defaults.resources) && has(self.defaults.resources.requests) && has(self.defaults.resources.requests.cpu) ? quantity(string(self.defaults.resources.requests.cpu)) : quantity('0'))).compareTo((has(g.resources) && has(g.resources.limits) && has(g.resources.limits.cpu) ? quantity(string(g.resources.limits.cpu)) : (has(self.defaults.resources) && has(self.defaults.resources.limits) && has(self.defaults.resources.limits.cpu) ? quantity(string(self.defaults.resources.limits.cpu)) : quantity('1E')))) <= 0)"
                  message: "a group requests more cpu than its limit: lower requests.cpu, or raise limits.cpu"
                  fieldPath: .groups
                - rule: "self.groups.all(g, (has(g.resources) && has(g.resources.requests) && has(g.resources.requests.memory) ? quantity(string(g.resources.requests.memory)) : (has(self.defaults.resources) && has(self.defaults.resources.requests) && has(self.defaults.resources.requests.memory) ? quantity(string(self.defaults.resources.requests.memory)) : quantity('0'))).compareTo((has(g.resources) && has(g.resources.limits) && has(g.resources.limits.memory) ? quantity(string(g.resources.limits.memory)) : (has(self.defaults.resources) && has(self.defaults.resources.limits) && has(self.defaults.resources.limits.memory) ? quantity(string(self.defaults.resources.limits.memory)) : quantity('1E')))) <= 0)"
                  message: "a group requests more memory than its limit: lower requests.memory, or raise limits.memory"
                  fieldPath: .groups
                - rule: self.network.?gossipsub.?dLow.orValue(5) <= self.network.?gossipsub.?d.orValue(6) && self.network.?gossipsub.?d.orValue(6) <= self.network.?gossipsub.?dHigh.orValue(12) && (self.network.?gossipsub.?dOut.orValue(2) == 0 || (self.network.?gossipsub.?dOut.orValue(2) < self.network.?gossipsub.?dLow.orValue(5) && self.network.?gossipsub.?dOut.orValue(2) * 2 <= self.network.?gossipsub.?d.orValue(6))) && self.network.?gossipsub.?dScore.orValue(4) <= self.network.?gossipsub.?d.orValue(6)
                  message: keep dLow <= d <= dHigh, dOut < dLow, dOut <= d/2, dScore <= d
                  fieldPath: .network.gossipsub
                - rule: self.groups.all(g, !has(g.network) || !has(g.network.gossipsub) || (g.network.?gossipsub.?dLow.orValue(self.network.?gossipsub.?dLow.orValue(5)) <= g.network.?gossipsub.?d.orValue(self.network.?gossipsub.?d.orValue(6)) && g.network.?gossipsub.?d.orValue(self.network.?gossipsub.?d.orValue(6)) <= g.network.?gossipsub.?dHigh.orValue(self.network.?gossipsub.?dHigh.orValue(12)) && (g.network.?gossipsub.?dOut.orValue(self.network.?gossipsub.?dOut.orValue(2)) == 0 || (g.network.?gossipsub.?dOut.orValue(self.network.?gossipsub.?dOut.orValue(2)) < g.network.?gossipsub.?dLow.orValue(self.network.?gossipsub.?dLow.orValue(5)) && g.network.?gossipsub.?dOut.orValue(self.network.?gossipsub.?dOut.orValue(2)) * 2 <= g.network.?gossipsub.?d.orValue(self.network.?gossipsub.?d.orValue(6)))) && g.network.?gossipsub.?dScore.orValue(self.network.?gossipsub.?dScore.orValue(4)) <= g.network.?gossipsub.?d.orValue(self.network.?gossipsub.?d.orValue(6))))
                  message: "mesh degrees of a group are out of order: keep dLow <= d <= dHigh, dOut < dLow, dOut <= d/2, dScore <= d"
                  fieldPath: .groups
                - rule: self.network.topology.shape != 'random' || self.network.topology.?degree.orValue(0) < self.groups.filter(g, g.role != 'light').map(g, g.count).sum()
                  message: must be below the number of nodes
                  fieldPath: .network.topology.degree
                - rule: self.network.topology.shape != 'ring' || has(self.groups[0].pods) || self.groups.filter(g, g.role != 'light').map(g, g.count).sum() >= 3
                  message: "a ring needs 3 nodes: add nodes or write full"
                  fieldPath: .network.topology.shape
                - rule: "!(self.network.topology.shape in ['full', 'star']) || self.groups.filter(g, g.role != 'light').map(g, g.count).sum() <= 65"
                  message: "gives a node more than 64 static peers: write random with a degree, or lower the counts"
                  fieldPath: .network.topology.shape
                - rule: self.groups.filter(g, g.role == 'bootstrap').map(g, g.count).sum() <= 64
                  message: more than 64 bootstrap nodes
                  fieldPath: .groups
                - rule: self.network.topology.shape != 'discovered' || self.chain.?protocol.orValue('trellis') != 'trellis' || has(self.chain.execution) || self.groups.map(g, g.count).sum() == 1 || self.groups.exists(g, g.role == 'bootstrap')
                  message: "nodes cannot find each other: add a group of role bootstrap, or a static topology; if a group names a preset file, apply what `trellis plan FILE --resolved` prints"
                  fieldPath: .groups
                - rule: self.network.stack == 'gossipsub' || !(has(self.network) && has(self.network.gossipsub))
                  message: applies to the stack gossipsub only
                  fieldPath: .network.gossipsub
                - rule: self.network.stack == 'gossipsub' || self.groups.all(g, !(has(g.network) && has(g.network.gossipsub)) && g.overrides.all(o, !(has(o.network) && has(o.network.gossipsub))))
                  message: network.gossipsub applies to the stack gossipsub only
                  fieldPath: .groups
                - rule: self.network.stack == 'gossipsub' || !(has(self.network) && has(self.network.discovery) && has(self.network.discovery.dht))
                  message: applies to the stack gossipsub only
                  fieldPath: .network.discovery.dht
                - rule: self.network.stack == 'gossipsub' || self.groups.all(g, !(has(g.network) && has(g.network.discovery) && has(g.network.discovery.dht)) && g.overrides.all(o, !(has(o.network) && has(o.network.discovery) && has(o.network.discovery.dht))))
                  message: network.discovery.dht applies to the stack gossipsub only
                  fieldPath: .groups
                - rule: self.network.stack == 'gossipsub' || !(has(self.defaults.websocket))
                  message: applies to the stack gossipsub only
                  fieldPath: .defaults.websocket
                - rule: self.network.stack == 'gossipsub' || self.groups.all(g, !(has(g.websocket)) && g.overrides.all(o, !(has(o.websocket))))
                  message: websocket applies to the stack gossipsub only
                  fieldPath: .groups
                - rule: self.network.stack == 'casper' || !(has(self.network) && has(self.network.casper))
                  message: applies to the stack casper only
                  fieldPath: .network.casper
                - rule: self.network.stack == 'kademlia' || !(has(self.network) && has(self.network.kademlia))
                  message: applies to the stack kademlia only
                  fieldPath: .network.kademlia
                - rule: "!(self.network.stack in ['casper','kademlia']) || !self.groups.exists(g, g.role == 'light')"
                  message: "light nodes need the stack gossipsub or websocket: write role full, or another stack"
                  fieldPath: .groups
                - rule: self.chain.?protocol.orValue('trellis') in ['trellis', 'cometbft', 'cosmos'] || !self.groups.exists(g, has(g.sync) && g.sync == 'snapshot')
                  message: "of the clients of other projects, only geth, CometBFT and Cosmos nodes can start from a snapshot: remove sync"
                  fieldPath: .groups
                - rule: "!self.groups.exists(g, g.role == 'light' && has(g.sync) && g.sync == 'snapshot')"
                  message: "a light node keeps no state, so it cannot start from a snapshot: remove sync"
                  fieldPath: .groups
                - rule: "!(self.chain.?protocol.orValue('trellis') != 'trellis') || !has(self.network.defences)"
                  message: "applies to Trellis' own nodes only: remove it"
                  fieldPath: .network.defences
                - rule: "!(self.chain.?protocol.orValue('trellis') != 'trellis' || has(self.chain.execution)) || self.groups.all(g, g.role != 'attacker')"
                  message: "attackers test Trellis' own nodes only: remove them"
                  fieldPath: .groups
                - rule: self.groups.all(g, g.role != 'attacker') || self.groups.all(g, !has(g.reachable) || g.reachable)
                  message: "attackers do not punch holes: remove reachable, or the attackers"
                  fieldPath: .groups
                - rule: "!self.groups.exists(g, g.role == 'attacker' && has(g.weight)) || !self.groups.exists(g, (g.role == 'miner' || g.role == 'validator') && has(g.joins))"
                  message: "no validator can join later while attackers vote: remove joins, or the weight of the attackers"
                  fieldPath: .groups
                - rule: self.groups.all(g, g.role != 'attacker') || self.network.topology.shape == 'discovered'
                  message: "attackers do not follow a static topology: write discovered"
                  fieldPath: .network.topology.shape
                - rule: self.groups.all(g, g.role != 'attacker') || self.groups.map(g, g.count).sum() <= 1000
                  message: a testnet with attackers has at most 1000 nodes
                  fieldPath: .groups
                - rule: self.groups.all(t, !has(t.twinOf) || self.groups.exists(g, g.name == t.twinOf && (g.role == 'miner' || g.role == 'validator') && t.count <= g.count))
                  message: twinOf must name a group of validators with at least as many nodes
                  fieldPath: .groups
                - rule: self.chain.?protocol.orValue('') != 'bitcoin' || self.groups.all(g, g.role != 'twin')
                  message: "Bitcoin miners sign nothing, so they have no twins: remove them"
                  fieldPath: .groups
                - rule: self.groups.all(g, g.?reachable.orValue(true)) || (self.chain.?protocol.orValue('trellis') == 'trellis' && !has(self.chain.execution))
                  message: "clients of other projects cannot be put behind NAT: remove reachable, or protocol and execution in spec.chain"
                  fieldPath: .groups
                - rule: self.groups.all(g, g.?reachable.orValue(true)) || self.groups.exists(g, g.?reachable.orValue(true) && g.role != 'light' && !has(g.joins))
                  message: "no node can be dialled when the testnet starts: add a group without reachable: false and joins, for example of role bootstrap"
                  fieldPath: .groups
                - rule: self.chain.?consensus.orValue('chain') != 'dag' || self.network.stack == 'kademlia'
                  message: "the stack synchronises chains only: write chain, or set network.stack to kademlia"
                  fieldPath: .chain.consensus
                - rule: "!has(self.load) || (self.groups.filter(g, g.role == 'load').map(g, g.count).sum() * self.?load.?accounts.orValue(32) + 64) + size(self.chain.genesis.accounts) <= 65536"
                  message: "more than 65536 accounts in genesis: lower load.accounts or the count of load nodes"
                  fieldPath: .load
                - rule: has(self.load) || (self.groups.filter(g, g.role == 'load').map(g, g.count).sum() * self.?load.?accounts.orValue(32) + 64) + size(self.chain.genesis.accounts) <= 65536
                  message: "more than 65536 accounts in genesis: lower load.accounts or the count of load nodes"
                  fieldPath: .groups
                - rule: (self.groups.filter(g, g.role == 'load').map(g, g.count).sum() * self.?load.?accounts.orValue(32) + 64) * self.chain.genesis.balance + self.chain.genesis.accounts.map(a, a.balance).sum() <= 9007199254740991
                  message: "the balances of all accounts add up to more than 9007199254740991: lower the balances"
                  fieldPath: .chain.genesis
                - rule: "!(self.chain.?protocol.orValue('trellis') != 'trellis') || self.chain.protocol in ['cometbft'] || has(self.image) || self.groups.all(group, has(group.image) || has(group.pods))"
                  message: "is missing: in a cluster, this protocol needs an image with the client"
                  fieldPath: .image
                - rule: (has(self.seed)) == (has(oldSelf.seed)) && (!(has(self.seed)) || !(has(oldSelf.seed)) || self.seed == oldSelf.seed)
                  message: "determines all identities and cannot change: create a new testnet"
                  fieldPath: .seed
                - rule: (has(self.chain)) == (has(oldSelf.chain)) && (!(has(self.chain)) || !(has(oldSelf.chain)) || self.chain == oldSelf.chain)
                  message: "is part of the genesis and cannot change: create a new testnet"
                  fieldPath: .chain
                - rule: "(has(self.load) && has(self.load.accounts) ? self.load.accounts : 32) == (has(oldSelf.load) && has(oldSelf.load.accounts) ? oldSelf.load.accounts : 32)"
                  message: "is part of the genesis and cannot change: create a new testnet"
                  fieldPath: .load.accounts
            status:
              type: object
              properties:
                observedGeneration:
                  description: The `metadata.generation` that this status describes. At least 0.
                  type: integer
                  minimum: 0
                  maximum: 9007199254740991
                conditions:
                  description: "`Provisioned`: every node is ready and up to date. `Connected`: they have peers. `Converged`: they follow one chain. `Finalizing`: blocks become final. `Ready` sums these up, and is absent once the testnet is suspended. While it is false, either `Reconciling` or `Stalled` is true (docs/guides/kubernetes/gitops.md). At most 16 items."
                  maxItems: 16
                  type: array
                  items:
                    type: object
                    properties:
                      type:
                        type: string
                        minLength: 1
                        maxLength: 316
                        description: What the condition is about. At most 316 characters.
                      status:
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                        description: Whether the condition holds.
                      observedGeneration:
                        description: The `metadata.generation` that the condition describes. At least 0.
                        type: integer
                        minimum: 0
                        maximum: 9007199254740991
                      lastTransitionTime:
                        type: string
                        maxLength: 64
                        format: date-time
                        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
                        description: When `status` last changed. At most 64 characters.
                      reason:
                        type: string
                        minLength: 1
                        maxLength: 1024
                        pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                        description: The cause of the status as one word in camel case, for programs. At most 1024 characters.
                      message:
                        type: string
                        maxLength: 2048
                        description: The cause of the status, for people. At most 2048 characters.
                    required:
                      - type
                      - status
                      - lastTransitionTime
                      - reason
                      - message
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                specDigest:
                  description: Digest of the spec from which the nodes are made. During an experiment that may be an earlier one. At most 64 characters.
                  type: string
                  maxLength: 64
                nodes:
                  description: Node counts of the whole testnet.
                  type: object
                  properties:
                    desired:
                      type: integer
                      minimum: 0
                      maximum: 5000
                      description: Number of nodes that should run. From 0 to 5000.
                    ready:
                      type: integer
                      minimum: 0
                      maximum: 5000
                      description: Number of nodes that are ready. From 0 to 5000.
                    summary:
                      type: string
                      maxLength: 16
                      description: Both numbers as `ready/desired`. At most 16 characters.
                  required:
                    - desired
                    - ready
                    - summary
                groups:
                  description: Node counts and addresses of each group. At most 88 items.
                  maxItems: 88
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        maxLength: 63
                        description: Name of the group. At most 63 characters.
                      desired:
                        type: integer
                        minimum: 0
                        maximum: 5000
                        description: Number of nodes that should run. From 0 to 5000.
                      ready:
                        type: integer
                        minimum: 0
                        maximum: 5000
                        description: Number of nodes that are ready. From 0 to 5000.
                      endpoints:
                        description: "With `expose`: the URLs of the group's Service by name, without passwords."
                        type: object
                        additionalProperties:
                          type: string
                          maxLength: 1024
                      externalAddresses:
                        description: The addresses of its load balancer, and the hosts of its Ingress and HTTPRoutes. At most 24 items.
                        maxItems: 24
                        type: array
                        items:
                          type: string
                          maxLength: 253
                        x-kubernetes-list-type: atomic
                      secret:
                        description: The Secret with its URLs, the chain id and funded keys. It is created when the first node answers. At most 253 characters.
                        type: string
                        maxLength: 253
                    required:
                      - name
                      - desired
                      - ready
                  x-kubernetes-list-type: atomic
                members:
                  description: The pods that `groups[].pods` selects. No node joins or leaves this list during an experiment. At most 256 items.
                  maxItems: 256
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        maxLength: 63
                        description: Name of the node in faults and verdicts, which is that of its first pod. At most 63 characters.
                      group:
                        type: string
                        maxLength: 63
                        description: The group that selects it. At most 63 characters.
                      pod:
                        type: string
                        maxLength: 253
                        description: Name of its latest pod. At most 253 characters.
                      uid:
                        type: string
                        maxLength: 64
                        description: The uid of that pod. At most 64 characters.
                      owner:
                        description: The controller that would replace the pod under another name. At most 320 characters.
                        type: string
                        maxLength: 320
                      goneSince:
                        description: Since when it has had no pod. At most 64 characters.
                        type: string
                        maxLength: 64
                        format: date-time
                        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
                      identity:
                        description: What the node has said of itself. Absent until it has answered.
                        type: object
                        properties:
                          peerId:
                            description: The id by which its peers list it, if its API says. At most 128 characters.
                            type: string
                            minLength: 1
                            maxLength: 128
                          validator:
                            description: The address or key of its validator, if its API says. At most 128 characters.
                            type: string
                            minLength: 1
                            maxLength: 128
                          weight:
                            description: The weight of that validator. At least 1.
                            type: integer
                            minimum: 1
                            maximum: 9007199254740991
                    required:
                      - name
                      - group
                      - pod
                      - uid
                  x-kubernetes-list-type: atomic
                height:
                  description: Block heights of the nodes that answer. While nothing else changes, they are updated every 5s, and up to every 30s if the operator serves more than ten testnets.
                  type: object
                  properties:
                    min:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      description: Height of the lowest head. At least 0.
                    max:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      description: Height of the highest head. At least 0.
                  required:
                    - min
                    - max
                finalizedHeight:
                  description: Highest block that any node has finalized. At least 0.
                  type: integer
                  minimum: 0
                  maximum: 9007199254740991
                heads:
                  description: The chains that nodes follow, the one with the most nodes first. More than one means a partition or a fork. At most 16 items.
                  maxItems: 16
                  type: array
                  items:
                    type: object
                    properties:
                      hash:
                        type: string
                        maxLength: 128
                        description: Hash of the head of this chain. At most 128 characters.
                      height:
                        type: integer
                        minimum: 0
                        maximum: 9007199254740991
                        description: Height of that head. At least 0.
                      members:
                        type: integer
                        minimum: 0
                        maximum: 5000
                        description: Number of nodes that follow this chain. From 0 to 5000.
                    required:
                      - hash
                      - height
                      - members
                  x-kubernetes-list-type: atomic
                headCount:
                  description: Number of different chains, including those that `heads` has no room for. From 0 to 5000.
                  type: integer
                  minimum: 0
                  maximum: 5000
              description: What the operator last observed.
              default:
                observedGeneration: 0
{{- end }}
