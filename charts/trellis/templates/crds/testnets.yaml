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
          jsonPath: .status.stack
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
                  description: "Name of the testnet: lowercase letters, digits and dashes, beginning with a letter. A name, such as `quickstart`."
            spec:
              type: object
              properties:
                seed:
                  description: "The random seed. The same seed gives the same keys, genesis and topology. Default: the testnet's name. A seed, such as `spring` or `42`."
                  minimum: -9007199254740991
                  maximum: 9007199254740991
                  minLength: 1
                  maxLength: 128
                  x-kubernetes-int-or-string: true
                image:
                  description: "The container image of all nodes. On one machine, a Testnet that names an image runs in Docker or Podman (docs/guides/containers.md). Default on Kubernetes: the operator's node image, or the image that the makers of a client publish. The protocols `bitcoin` and `exec` have no default. The name of an image, such as `registry.example.com/trellis-node:0.1.0`."
                  type: string
                  minLength: 1
                  maxLength: 512
                  pattern: ^([a-zA-Z0-9][-a-zA-Z0-9.]*(:\d+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[A-Za-z0-9_][-A-Za-z0-9_.]{0,127})?(@sha256:[0-9a-f]{64})?$
                compose:
                  type: object
                  description: Not in a cluster. The Compose project that starts the nodes. Trellis changes none of its files and volumes.
                  x-kubernetes-preserve-unknown-fields: true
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
                      description: "Structure of Trellis' own chain. `chain`: one block of each height counts. `dag`: a block also merges blocks that were produced in parallel. It needs the stack kademlia. Default: `dag` with that stack, otherwise `chain`."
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
                          description: "Share of the validators' weight whose votes justify a checkpoint. `2/3` is safe while less than a third of the weight is faulty. With `1/2` or less, the sides of a partition can finalize conflicting blocks. Use that for experiments with `expect: apart`. With `protocol: exec` the field changes nothing in your chain, and tells the verdict which quorum it has. There `1/2` means more than half, as in Raft. Default: `2/3`. A fraction, at most `1/1`."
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
                          description: "Timestamp of the genesis block, in UTC. It is not the start of the testnet, so the same file always gives the same genesis. Default: `2026-01-01T00:00:00Z`. A time, such as `2026-01-01T00:00:00Z`."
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
                                description: The ed25519 public key of the account, as 64 lowercase hex digits.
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
                          description: "The output of the program's `export`. The chain begins with that state at its height, and the validators of this testnet get all voting power. The path is relative to this file; in a cluster it is an absolute path in the image. Default: a new chain. A path, such as `./exported.json`."
                          type: string
                          maxLength: 1024
                          pattern: ^\.{0,2}\/.
                        gasPrice:
                          description: "The gas price that the nodes demand and Trellis' transfers pay. All accounts get funds in its denomination. Default: that of the genesis or of the program's app.toml, if there is one. A price, such as `0.025uatom`."
                          type: string
                          maxLength: 256
                          pattern: ^([0-9]+(?:\.[0-9]+)?)([a-zA-Z][a-zA-Z0-9/:._-]{2,127})$
                        stake:
                          description: 'The tokens that a validator bonds for each unit of its `weight`. Every funded account gets a billion times this amount. Default: 10^6, which is usually one unit of voting power, or 10^18 if the staking coin is also the coin of an EVM. An amount in quotes, such as `"1000000"`.'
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
                          description: "Who produces the next block. `lottery`: any validator, by chance and weight. `turns`: validators in a rotation by weight, and the next one steps in for a missing one. `slots`: like `turns`, but the slot of a missing one stays empty. `duties`: slots whose proposers are drawn by weight, in epochs of `finality.checkpointInterval` slots. `leader`: one validator produces all blocks until another one replaces it, as in Raft. `unknown`: nothing is promised. Default: `turns` for cometbft and cosmos, `lottery` for bitcoin and with `exec.produce`, `duties` with `api: beacon`, `unknown` for exec."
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
                          description: "How blocks become final. `checkpoints`: later, with the votes of the quorum. `instant`: immediately, with the votes of more than the quorum. That is two thirds of the weight, unless `chain.finality.quorum` says otherwise. `reported`: by rules that only the clients know; a run cannot pass unless they name a final block. `none`: never. Default: `instant` for cometbft and cosmos, `none` for bitcoin, `checkpoints` with `api: beacon`, `reported` for exec."
                        finalityDistance:
                          description: "Largest usual distance between the head and the newest final block, in blocks, or with `blocks: duties` in slots. It applies only to `finality: checkpoints` and `reported`. With `reported`, write it if the first final block takes more than half of `steadyState.within`. Default: three epochs with `blocks: duties`, otherwise measured before the faults. From 0 to 100000."
                          type: integer
                          minimum: 0
                          maximum: 100000
                        validators:
                          type: string
                          enum:
                            - fixed
                            - changing
                          description: "`fixed`: the validators and their weights are those of the groups. `changing`: they are read from the chain. With `api: ethereum`, `changing` also lets a fault use the votes of Clique and QBFT. Default: `changing` for cometbft and cosmos and with `exec.validators`, otherwise `fixed`."
                        toleratedDowntime:
                          description: "The share of the calendar's `signing-window` that a validator may miss without being jailed. If faults make it miss more, it may leave the set or lose weight. Default: `50%`, or for cosmos what the file's `min_signed_per_window` leaves. A percentage, at most `100%`."
                          type: string
                          maxLength: 32
                          pattern: ^\d{1,3}(\.\d+)?%$
                          x-kubernetes-validations:
                            - rule: double(self.replace('%', '')) <= double('100')
                              message: must be at most 100%
                        reportsDoubleSigning:
                          description: "Set `true` if the clients report all evidence of double signing. The verdict then takes the lack of a report to mean that nobody signed twice. Evidence against an honest validator fails a run with either value. Default: `true` for cometbft and cosmos, otherwise `false`."
                          type: boolean
                        survivesCrash:
                          type: string
                          enum:
                            - blocks
                            - finalized
                            - nothing
                            - unknown
                          description: "Which blocks the chain must still have after nodes were killed and restarted. `blocks`: each node keeps its final blocks, and every other block that the nodes had agreed on remains on at least one node. A power loss may take those that are not final, or on a chain without finality the five newest. `finalized`: only the final blocks. `nothing`: a node may restart without any blocks, even after a clean shutdown. `unknown`: a run that stops a node cannot pass. Default: `unknown` with `api: ethereum`, `bitcoin` and `beacon`, otherwise `blocks`."
                        blockTimes:
                          description: "What the timestamp of a block means. `production`: the moment at which it was produced. `other`: anything else, such as the time of a template or of an earlier vote. Trellis then uses the time at which it first saw the block. Default: `other` with `api: ethereum`, and with `api: bitcoin` unless `produce` marks the blocks; otherwise `production`."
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
                          description: "The events after which a transaction that a node has accepted may be lost. `restart`: a fault ended the process of that node. `full-mempool`: that node refused another one because its mempool was full. If that node is no validator, a refusal by any node counts. `reorg`: that node reverted blocks. `expiry`: transactions are valid only for a few blocks or seconds, and a fault on any node may have delayed this one. Trellis must have seen the event while the transaction waited, and before it was overdue. No event excuses the loss of a final transaction. Default: `[restart, full-mempool]` for trellis, cometbft and cosmos and with `api: ethereum`, also `reorg` with `api: bitcoin`, otherwise `[restart]`. At most 4 items."
                          maxItems: 4
                          type: array
                          items:
                            type: string
                            enum:
                              - restart
                              - full-mempool
                              - reorg
                              - expiry
                        offersTransactionsOnce:
                          description: "Set `true` if a node announces a transaction only once, and not to peers that connect later. A transaction that waited during a fault, or before the nodes had recovered, then need not be included. It must still be included if the node that accepted it is a validator and has kept running. Default: `true` for bitcoin, otherwise `false`."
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
                          description: "Set `false` if a sender pays another fee than its receipt shows, or if the chain takes a tax. A transfer may then cost more than its signed limit, and deliver less than its amount. An account's balance after each of its payments is then learned from reads. These must still agree with each other and with what it receives. Default: `true`."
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
                          description: "A regular expression for the message with which a release halts at the height of an upgrade. Case is ignored, and the message must also name the height. Default: `\\b(halt|upgrade)`."
                          type: string
                          minLength: 1
                          maxLength: 200
                        knownBugs:
                          description: "Public bugs of the client. A failure with a listed symptom, on a node that ran a listed release, is reported as known. Its check gets no tick, but the run can pass. Every other failure still counts. A list replaces that of the preset, so with `[]` these bugs fail a run. Default: for cometbft and cosmos, `index-lost-at-crash` and `index-lost-at-shutdown` of the releases that report 0.38 or 0.39; for btcd, `confirmed-in-mempool` of 0.26; otherwise none. At most 32 items."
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
                                  - wrong-commitment
                                  - changed-result
                                  - changed-answer
                                  - index-lost-at-crash
                                  - index-lost-at-shutdown
                                  - confirmed-in-mempool
                                  - not-indexed
                                  - found-above-head-after-crash
                                  - wrong-lookup
                                  - stale-read
                                  - wrong-read
                                  - wrong-events
                                  - lasting-error
                                description: "The kind of failure. Another bug with the same symptom also counts as known. `lost-transaction`: an accepted transaction is in no block and no mempool. `stuck-transaction`: a transaction stays in a mempool. `executed-twice`: a transaction succeeds twice. `executed-after-refusal`: a transaction succeeds although it was refused. `double-spend`: two conflicting transactions succeed. `wrong-receipt`: a receipt contradicts its transaction. `wrong-commitment`: the content of a block does not fit a hash or a sum in its header. `changed-result`: two readings of a block have different results. `changed-answer`: two whole answers about a block differ. `index-lost-at-crash`: a node finds no transaction of a block that it got just before it crashed, was killed or lost power. `index-lost-at-shutdown`: the same for a block that it got during a clean shutdown, or just before it. `confirmed-in-mempool`: a node says that a transaction of its blocks is still in its mempool. `not-indexed`: a node does not find any other transaction of its blocks. `found-above-head-after-crash`: a node finds a transaction in a block that it lost in a crash, and that is still above its head. `wrong-lookup`: a node names any other wrong block or result for a transaction. `stale-read`: a read misses an acknowledged write despite `freshReads`, but equals a recent state of its node. `wrong-read`: a read equals no such state. `wrong-events`: the events of a range differ from those of its blocks. `lasting-error`: a healthy node keeps failing a request that it promises to serve."
                              versions:
                                minItems: 1
                                maxItems: 32
                                type: array
                                items:
                                  type: string
                                  minLength: 1
                                  maxLength: 64
                                description: The releases that have the bug, as the nodes report them. `v0.38` stands for every `0.38.x`, and `"*"` for any release, also one that reports no version. From 1 to 32 items.
                              requests:
                                description: "For the finding `answers`: the requests that show the bug, as a failure names them, such as `eth_getLogs`. Default: all. From 1 to 32 items."
                                minItems: 1
                                maxItems: 32
                                type: array
                                items:
                                  type: string
                                  minLength: 1
                                  maxLength: 128
                              issue:
                                type: string
                                maxLength: 200
                                pattern: ^https?:\/\/\S+$
                                description: The public report of the bug. A URL, such as `https://example.org/issues/1`.
                            required:
                              - symptom
                              - versions
                              - issue
                        acceptGaps:
                          description: "Promises that may stay untested, by the ids of their findings, such as `[durability]`. A run is inconclusive if one of its faults tests a promise and Trellis could not check it. With this field the run can pass, and its sentence names the gap. A violation that Trellis does see still fails the run. Default: none. At most 32 items."
                          maxItems: 32
                          type: array
                          items:
                            type: string
                            maxLength: 80
                            pattern: ^(fork|state|signing|results|answers|reads|durability|history|transactions|lookups|crash|alarms|halt|responsive|healed|finalizing|validators|pace|attack|limits|conditions|effect|(service|check|bridge)-.+)$
                      description: What the chain guarantees, and therefore what a verdict demands of it (docs/how-it-works/verdicts.md). Trellis' own chain takes only `blockWithin`, `respondsWithin` and `acceptGaps`.
                    calendar:
                      type: object
                      additionalProperties:
                        type: object
                        properties:
                          every:
                            description: The length of a period, such as an epoch. An integer counts blocks, so `50` has its boundaries at the heights 50, 100 and so on. A duration counts from 1970, so `24h` turns at midnight in UTC. A number of blocks or a duration, such as `50` or `24h`.
                            minimum: 1
                            maximum: 1000000000
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h|d))+$
                            x-kubernetes-int-or-string: true
                          at:
                            description: The height or the time of a fork, which comes only once. With `every`, it is the first boundary of the period. A height or a time, such as `120` or `2030-01-01T00:00:00Z`.
                            minimum: 1
                            maximum: 1000000000
                            maxLength: 20
                            pattern: ^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$
                            x-kubernetes-int-or-string: true
                          lasts:
                            description: The length of a wait or a sliding window, such as the unbonding time. It has no fixed boundary, because a transaction or a fault starts it. Not with `every` or `at`. A number of blocks or a duration, such as `50` or `24h`.
                            minimum: 1
                            maximum: 1000000000
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h|d))+$
                            x-kubernetes-int-or-string: true
                          wait:
                            description: "With `false` a run does not wait for the next boundary after its last fault. Faults can still aim at that boundary, and the verdict names it. Default: `true`, except in the entries that a preset has by default."
                            type: boolean
                      description: "The periods and forks of the chain, each under a name of your choice, such as `epoch: { every: 50 }`. A run goes on beyond their next boundaries, and faults can aim at them. A preset adds its own entries, and configures its client with those that you write under their names (docs/guides/calendar.md)."
                      maxProperties: 32
                    periods:
                      description: "With `short` the preset gives its client periods and forks that a run can reach, such as a signing window of 12 blocks (docs/guides/calendar.md). The entries of `calendar` override them. Default: `usual`."
                      type: string
                      enum:
                        - usual
                        - short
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
                          description: "`discovered`: nodes find each other through a group of role `bootstrap`. Clients of other projects without such a group get `full`. The other shapes give each node fixed peers. `full`: all others. `ring`: its two neighbours. `star`: the first node. `random`: at least `degree` others. `full` and `star` allow 65 nodes. Default: `discovered`."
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
                            description: Name of the region, by which groups, links and faults refer to it. A name, such as `frankfurt`.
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
                            description: Region of the sender. The entry also applies in the opposite direction, unless another entry sets the same property there. An entry without `from` and `to` sets the defaults of all links.
                            type: string
                            minLength: 1
                            maxLength: 63
                          to:
                            description: Region of the receiver. It may equal `from`, for the links within a region.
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
                          description: "Before a node drops an address that once worked from its full address book, it dials the address, and keeps it if a peer answers. Default: `true`."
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
                    - rule: (has(self.stack)) == (has(oldSelf.stack)) && (!(has(self.stack)) || !(has(oldSelf.stack)) || self.stack == oldSelf.stack)
                      message: "is the protocol that all nodes share and cannot change: create a new testnet"
                      fieldPath: .stack
                defaults:
                  description: Settings of all nodes. A group overrides them field by field, and its `overrides` do so for single nodes.
                  default: {}
                  type: object
                  properties:
                    region:
                      description: "Region of the node, one of `spec.network.regions`. Default: the nodes of a group are spread evenly over all regions."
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
                          description: "Class of the volumes. It cannot change once a group has volumes. Default: the cluster's default class. The name of a StorageClass, such as `standard`."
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
                      description: "On Kubernetes: the placement, labels and annotations of the pods (docs/guides/kubernetes/platform.md), and what their images need (docs/guides/kubernetes/own-image.md). Labels and annotations add to those of `spec.defaults` and the operator's chart. Every other field replaces theirs."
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
                                description: "Key of the taint. Default: any key, with the operator `Exists`."
                                type: string
                                maxLength: 317
                              operator:
                                description: "`Exists` accepts any value. Default: `Equal`."
                                type: string
                                enum:
                                  - Equal
                                  - Exists
                              value:
                                description: Value of the taint.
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
                        affinity:
                          type: object
                          description: As `affinity` in the spec of a pod.
                          x-kubernetes-preserve-unknown-fields: true
                        topologySpreadConstraints:
                          description: "As in a pod. A constraint without `labelSelector` counts the pods of the same group, or the testnet's runners. Default: nodes are spread over machines where that is possible. At most 8 items."
                          maxItems: 8
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                        priorityClassName:
                          description: The PriorityClass of the pods. The chart must allow it in `limits.priorityClasses`. A name, such as `testnets`.
                          type: string
                          minLength: 1
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        serviceAccountName:
                          description: "The ServiceAccount of the pods, whose token is not mounted. The operator's chart must allow it in `limits.serviceAccounts`. Default: `default`. A name, such as `testnet-nodes`."
                          type: string
                          minLength: 1
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        securityContext:
                          description: The user of the pods. It replaces the default, in which `runAsUser`, `runAsGroup` and `fsGroup` are 65532. `{}` leaves them to the platform or the image. On one machine, containers default to the image's user, and processes run as you.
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
                                description: A Secret in the namespace of the testnet. A name, such as `registry`.
                            required:
                              - name
                        imagePullPolicy:
                          description: "When machines pull the images of a node and its processes. Default: `Always` for a name with a slash and no digest, if Trellis' own images come from a registry; otherwise the policy of the operator's chart. On one machine the default is `IfNotPresent`."
                          type: string
                          enum:
                            - Always
                            - IfNotPresent
                            - Never
                        env:
                          description: Variables from Secrets and ConfigMaps, for all commands of a node. On one machine, containers get those with a `value`, and processes get none. Use `client.env` for them. At most 64 items.
                          maxItems: 64
                          type: array
                          items:
                            type: object
                            properties:
                              name:
                                type: string
                                minLength: 1
                                maxLength: 256
                                description: Name of the variable.
                              value:
                                description: The value of the variable. Not with `valueFrom`.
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
                                        description: A Secret in the namespace of the testnet. A name, such as `signer`.
                                      optional:
                                        description: With `true` the pod starts even if this is missing.
                                        type: boolean
                                      key:
                                        type: string
                                        minLength: 1
                                        maxLength: 253
                                        description: The key whose value the variable gets.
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
                                        description: A ConfigMap in the namespace of the testnet. A name, such as `signer`.
                                      optional:
                                        description: With `true` the pod starts even if this is missing.
                                        type: boolean
                                      key:
                                        type: string
                                        minLength: 1
                                        maxLength: 253
                                        description: The key whose value the variable gets.
                                    required:
                                      - name
                                      - key
                            required:
                              - name
                        envFrom:
                          description: Whole Secrets and ConfigMaps as variables. Ignored outside a cluster. At most 16 items.
                          maxItems: 16
                          type: array
                          items:
                            type: object
                            properties:
                              prefix:
                                description: A prefix for the name of each variable.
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
                                    description: A Secret in the namespace of the testnet. A name, such as `signer`.
                                  optional:
                                    description: With `true` the pod starts even if this is missing.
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
                                    description: A ConfigMap in the namespace of the testnet. A name, such as `signer`.
                                  optional:
                                    description: With `true` the pod starts even if this is missing.
                                    type: boolean
                                required:
                                  - name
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
                                description: The name by which `volumeMounts` refers to the volume. A name, such as `certificates`.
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
                                description: One of `volumes`. A name, such as `certificates`.
                              mountPath:
                                type: string
                                maxLength: 512
                                pattern: ^\/.
                                description: Where the volume is mounted. It must lie outside of the node's folder.
                              subPath:
                                description: "The file or folder of the volume. Default: all of it."
                                type: string
                                minLength: 1
                                maxLength: 512
                              readOnly:
                                description: "Whether the mount is read-only. Default: `false`."
                                type: boolean
                            required:
                              - name
                              - mountPath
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
                              ports:
                                description: "The allowed ports, as in a NetworkPolicy. Default: all. From 1 to 16 items."
                                minItems: 1
                                maxItems: 16
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                            required:
                              - to
                  x-kubernetes-validations:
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
                        description: Name of the group. Its nodes are called NAME-0, NAME-1 and so on. A name, such as `miners`.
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
                        type: array
                        description: Not in a cluster. Nodes that already run. Trellis starts nothing, and reads them as `client.exec.api` says (docs/guides/attach.md). Not on Kubernetes. From 1 to 256 items.
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      containers:
                        type: object
                        description: Not in a cluster. The nodes are containers of Docker or Podman. Needs one of `names`, `labels` and `services`.
                        x-kubernetes-preserve-unknown-fields: true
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
                            description: The container of the node, if the pods have several.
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
                        description: "Not in a cluster. With `nodes`: your commands, through which faults act on one node. They run in the folder of this file, and may contain the node's `{name}`, `{index}`, `{url}`, `{host}` and `{port}`."
                        x-kubernetes-preserve-unknown-fields: true
                      identities:
                        description: "For attackers: the number of peers that each node appears as (docs/guides/byzantine.md). Default: `1`. From 1 to 32."
                        type: integer
                        minimum: 1
                        maximum: 32
                      twinOf:
                        description: "Required for twins: the group of validators whose keys they have. The first twin copies the first validator, and so on. A name, such as `miners`."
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
                        description: "The groups whose nodes these nodes dial, such as the sentries of validators. Their only other peers are the nodes of groups that list this group. Needs a `network.topology.shape` other than `discovered`. That topology connects the groups without this field. Default: the peers of the topology. From 1 to 64 items."
                        minItems: 1
                        maxItems: 64
                        type: array
                        items:
                          type: string
                          minLength: 1
                          maxLength: 20
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      image:
                        description: "The container image of this group. Default: `spec.image`. The name of an image, such as `registry.example.com/trellis-node:0.1.0`."
                        type: string
                        minLength: 1
                        maxLength: 512
                        pattern: ^([a-zA-Z0-9][-a-zA-Z0-9.]*(:\d+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[A-Za-z0-9_][-A-Za-z0-9_.]{0,127})?(@sha256:[0-9a-f]{64})?$
                      client:
                        x-kubernetes-preserve-unknown-fields: true
                        pattern: ^(cometbft|cosmos|btcd|geth|bitcoind|etcd|monero)$
                        description: "The program that the nodes run. With the protocol `trellis`, it is their execution client (docs/guides/presets/README.md). A name is short for `{ preset: NAME }`. Default: the protocol's usual client."
                        properties:
                          preset:
                            description: "A client that Trellis knows; the other fields adjust it. Default: `cometbft` and `cosmos` for those protocols, `btcd` for bitcoin, or the client in `chain.execution`."
                            type: string
                            enum:
                              - cometbft
                              - cosmos
                              - btcd
                              - geth
                              - bitcoind
                              - etcd
                              - monero
                          from:
                            description: "A file of `kind: Preset`: its path relative to this file, or the name of an npm package. The other fields and `spec.chain` override its fields. For a cluster, `trellis up` and `trellis plan --resolved` replace this field with the content of the preset (docs/guides/write-a-preset.md)."
                            type: string
                            minLength: 1
                            maxLength: 4096
                          exec:
                            description: "How to start and query the program. `protocol: exec` requires it. With a preset, each field replaces that part of the preset (docs/guides/own-client.md)."
                            type: object
                            properties:
                              command:
                                description: The program and its arguments. It is required without a preset. It runs in the node's folder and must stay in the foreground until it gets its `stopSignal`. A word that begins with `./` or `../` is a path relative to this file. The program `{node}` is the Node.js that runs Trellis. All commands may contain `{name}`, `{index}`, `{home}`, `{host}`, `{chain}`, `{genesis}`, `{password}`, `{key}`, `{key.secp256k1}`, `{validator.key}`, `{validator.key.secp256k1}`, `{validator.publicKey}`, `{validator.index}`, `{validator.name}`, `{id}`, `{id.libp2p}`, `{id.secp256k1}`, `{id.enode}`, `{id.libp2p.secp256k1}`, `{port.NAME}`, `{peers}`, `{members}`, `{peer}`, `{member}` (docs/guides/own-client.md). From 1 to 64 items.
                                minItems: 1
                                maxItems: 64
                                type: array
                                items:
                                  type: string
                                  minLength: 1
                                  maxLength: 4096
                              processes:
                                description: Further processes of the node, such as an execution client or a signer. They start in order before `command`. When one of them crashes, the node ends. At most 8 items.
                                maxItems: 8
                                type: array
                                items:
                                  type: object
                                  properties:
                                    name:
                                      type: string
                                      maxLength: 15
                                      pattern: ^[a-z][a-z0-9]*(-[a-z0-9]+)*$
                                      description: The name of the process in errors, in faults (`NODE/NAME`), and before its lines in the node's log.
                                    command:
                                      minItems: 1
                                      maxItems: 64
                                      type: array
                                      items:
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      description: The program and its arguments, as in `exec.command`. From 1 to 64 items.
                                    image:
                                      description: "The image of this process, which then has a container of its own. Other commands of the same program run there too (docs/guides/kubernetes/own-image.md). Default: the node's image. The name of an image, such as `registry.example.com/trellis-node:0.1.0`."
                                      type: string
                                      minLength: 1
                                      maxLength: 512
                                      pattern: ^([a-zA-Z0-9][-a-zA-Z0-9.]*(:\d+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[A-Za-z0-9_][-A-Za-z0-9_.]{0,127})?(@sha256:[0-9a-f]{64})?$
                                    env:
                                      description: Environment variables besides those of `client.env`.
                                      type: object
                                      additionalProperties:
                                        type: string
                                        maxLength: 4096
                                    peer:
                                      description: "How each peer is written in `{peers}` of this process. Default: as in `exec.peer`."
                                      type: string
                                      minLength: 1
                                      maxLength: 4096
                                    listens:
                                      description: "The name of a TCP port. The next process starts once this one accepts connections there. Default: the next one starts immediately."
                                      type: string
                                      maxLength: 15
                                      pattern: ^[a-z][a-z0-9]*(-[a-z0-9]+)*$
                                    connects:
                                      description: The name of a TCP port of another process to which this one connects, as a remote signer does. A partition of this process cuts that port and the one of `listens`.
                                      type: string
                                      maxLength: 15
                                      pattern: ^[a-z][a-z0-9]*(-[a-z0-9]+)*$
                                  required:
                                    - name
                                    - command
                                  x-kubernetes-preserve-unknown-fields: true
                              ports:
                                description: "Ports by name, outside of 17400 to 17999: a number for TCP, or a text such as `9000/udp`. On one machine Trellis may move them, so commands get them as `{port.NAME}`. Default: those of the preset, or `p2p: 17450` and `api: 17451`."
                                type: object
                                additionalProperties:
                                  minimum: -9007199254740991
                                  maximum: 9007199254740991
                                  maxLength: 9
                                  pattern: ^\d{1,5}\/(tcp|udp)$
                                  x-kubernetes-int-or-string: true
                              endpoints:
                                description: "The URLs that applications use, by name. They may contain `{host}` and `{port.NAME}`. An empty text removes an endpoint. Prometheus scrapes `metrics`. With `api: ethereum`, Trellis also looks there for a full mempool that the answers hide. Default: those of the preset, or `rpc` at the port `api`, and one for each further TCP port in `ports` that neither peers nor `listens` name (docs/guides/applications.md)."
                                type: object
                                additionalProperties:
                                  type: string
                                  maxLength: 512
                              closedMethods:
                                description: The JSON-RPC methods that applications may not call at the endpoints `rpc` and `websocket`, besides those that the preset closes (docs/guides/applications.md). A name that ends with `*` is a prefix. A URL that names such a method is refused too. The program must listen at `{host}` and `{port.NAME}`, and may use TLS only if the preset sets it up. At most 128 items.
                                maxItems: 128
                                type: array
                                items:
                                  type: string
                                  minLength: 1
                                  maxLength: 128
                              closedInPods:
                                description: "On Kubernetes: further methods that other pods may not call. At most 128 items."
                                maxItems: 128
                                type: array
                                items:
                                  type: string
                                  minLength: 1
                                  maxLength: 128
                              openMethods:
                                description: The methods that applications may call although the preset, or a prefix in this file, closes them. `['*']` opens all that the preset closes. At most 128 items.
                                maxItems: 128
                                type: array
                                items:
                                  type: string
                                  minLength: 1
                                  maxLength: 128
                              accounts:
                                description: "The accounts that your genesis funds, for `trellis env` and the library. Only the first group that lists any counts. Trellis spends from them only if the file has `spec.load`. With `api: ethereum`, the richest one then moves at most a quarter of its balance to the workload's own accounts. What is left stays there for later runs. The keys of those accounts are public, except with nodes that already run, where they derive from the first key of this list. With `api: cometbft` on a chain of the Cosmos SDK, the listed accounts send transfers to each other. Default: the preset's. At most 64 items."
                                maxItems: 64
                                type: array
                                items:
                                  type: object
                                  properties:
                                    address:
                                      type: string
                                      minLength: 1
                                      maxLength: 4096
                                      description: The address of the account.
                                    privateKey:
                                      type: string
                                      minLength: 1
                                      maxLength: 4096
                                      description: Its private key, as the chain's tools import it.
                                  required:
                                    - address
                                    - privateKey
                                  x-kubernetes-preserve-unknown-fields: true
                              setup:
                                description: Commands that run in order, once for the whole testnet, before any node starts and after the preset's own setup. Every node gets the files that they leave in their folder. They may contain `{home}`, `{chain}`, `{genesis}`, `{nodes}`. `{nodes}` is a JSON file with a list of all nodes. Each has `name`, `group`, `index`, `weight`, and a field for each placeholder of a key, an id or the validator (`key`, `id.enode`, `validator.index` and so on). A twin also has `twinOf`. With direct connections or in pods, a node also has `host`, `port` and `port.NAME`. All values but `weight` are texts. The commands can hand over ids and accounts in trellis-identities.json (docs/guides/own-client.md). At most 16 items.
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
                              prepare:
                                description: Commands that run in order in each node before its first start, and again after a wipe. At most 16 items.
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
                              startTimeout:
                                description: "How long the client may take from its start to its first answer. It also limits each command of `setup` and `prepare`. Default: `25s` for the answer, `5m` for a command. A duration, from `1s` to `1h`."
                                type: string
                                maxLength: 32
                                pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                              stopTimeout:
                                description: "How long the processes of a node may take together to end after their `stopSignal`. Those that still run then are killed, which fails a run. Default: `30s`. A duration, from `1s` to `4m`."
                                type: string
                                maxLength: 32
                                pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                              stopSignal:
                                description: "The signal that asks the processes of a node to shut down. Default: `SIGTERM`."
                                type: string
                                enum:
                                  - SIGTERM
                                  - SIGINT
                                  - SIGQUIT
                                  - SIGHUP
                                  - SIGUSR1
                                  - SIGUSR2
                              cleanExitCodes:
                                description: The exit codes with which a process may end after its `stopSignal`, besides 0, 130 and 143. Any other code fails a run. So does every exit that was not requested. A client that has not answered yet may also exit with 1, unless it is a service or geth. At most 16 items.
                                maxItems: 16
                                type: array
                                items:
                                  type: integer
                                  minimum: 1
                                  maximum: 255
                              alarms:
                                description: "The lines of the client that fail a run, by name: a regular expression, `false`, or `match` and `except`. The names `race`, `sanitizer`, `panic` and `assertion` are built in. So is `transaction-panic`, which gives only a remark in a run that generates transactions (docs/guides/assertions.md)."
                                type: object
                                additionalProperties:
                                  x-kubernetes-preserve-unknown-fields: true
                                  minLength: 1
                                  maxLength: 512
                                  properties:
                                    match:
                                      description: A regular expression for the first line of a report.
                                      type: string
                                      minLength: 1
                                      maxLength: 512
                                    except:
                                      description: A regular expression. A report is ignored if one of its lines matches.
                                      type: string
                                      minLength: 1
                                      maxLength: 512
                              status:
                                description: The command that prints the client's head as JSON, with its blocks from height `{from}` on (docs/guides/own-client.md). It runs about every second and must finish within 3s. Without a preset, one of `status`, `watch` and `api` is required. From 1 to 64 items.
                                minItems: 1
                                maxItems: 64
                                type: array
                                items:
                                  type: string
                                  minLength: 1
                                  maxLength: 4096
                              watch:
                                description: Like `status`, but the command keeps running. For each line with a height on its standard input, it prints the JSON as one line. From 1 to 64 items.
                                minItems: 1
                                maxItems: 64
                                type: array
                                items:
                                  type: string
                                  minLength: 1
                                  maxLength: 4096
                              stored:
                                description: The command that reads the data of the stopped client, and prints the height of the newest block in it, or JSON with `height` and `hash`. It runs before each start on old data. It must end within `startTimeout`, and must not change the data. Blocks in a write-ahead log count. With this command, Trellis measures the durability of a client that does not answer without its peers. From 1 to 64 items.
                                minItems: 1
                                maxItems: 64
                                type: array
                                items:
                                  type: string
                                  minLength: 1
                                  maxLength: 4096
                              api:
                                x-kubernetes-preserve-unknown-fields: true
                                pattern: ^(ethereum|bitcoin|cometbft|beacon)$
                                properties:
                                  standard:
                                    description: The standard API that the client serves. Without it, `head` and one of `block` and `blocks` map its API. With it, they only replace single fields, but never `height`, `hash` or `parent`. Their expressions then read the block at `$height` and `$hash` (from `eth_getBlockByHash`, `getblock`, `block` or `/eth/v2/beacon/blocks`), unless they have a request of their own.
                                    type: string
                                    enum:
                                      - ethereum
                                      - bitcoin
                                      - cometbft
                                      - beacon
                                  url:
                                    description: "Where the client serves its API: an http or https URL, with a user and a password if it needs them. All requests keep the query of this URL. Default: `http://{host}:{port.api}`."
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  headers:
                                    description: HTTP headers of every request.
                                    type: object
                                    additionalProperties:
                                      type: string
                                      minLength: 1
                                      maxLength: 4096
                                  tls:
                                    description: The certificates for an https URL.
                                    type: object
                                    properties:
                                      ca:
                                        description: The PEM file with the issuer of the server's certificate, or with that certificate if it is self-signed. The path is relative to the node's folder. If it begins with `./`, or the node is attached, it is relative to this file.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                        pattern: ^[^-][^\n]*$
                                      cert:
                                        description: The PEM file with the client certificate that Trellis presents. The path is relative to the node's folder. If it begins with `./`, or the node is attached, it is relative to this file.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                        pattern: ^[^-][^\n]*$
                                      key:
                                        description: The PEM file with the key of `cert`, unless that file contains it. The path is relative to the node's folder. If it begins with `./`, or the node is attached, it is relative to this file.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                        pattern: ^[^-][^\n]*$
                                      serverName:
                                        description: "The name in the server's certificate. Default: the host of an attached node, and otherwise any name."
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      verify:
                                        description: "Whether Trellis verifies the server's certificate. Default: only with `ca`, and for attached nodes."
                                        type: boolean
                                    x-kubernetes-preserve-unknown-fields: true
                                  cookieFile:
                                    description: The file in which the client writes `user:password`. Trellis reads it for each request. The path is relative to the node's folder. If it begins with `./`, or the node is attached, it is relative to this file.
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                    pattern: ^[^-][^\n]*$
                                  startingBlocks:
                                    description: "With `standard: bitcoin` on regtest: Trellis gives every node the same 101 first blocks, and its transactions spend their coins. Default: the node's wallet pays."
                                    type: boolean
                                  notReady:
                                    description: A JSONata expression that is true for an answer which means that the client is not ready yet. It applies to every request. With `standard`, it tests only the answer to `eth_syncing`, `getblockchaininfo`, `status` or `/eth/v1/node/syncing`.
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  head:
                                    description: The request for the head, and JSONata expressions that take its fields from the answer.
                                    type: object
                                    properties:
                                      rpc:
                                        description: The JSON-RPC method to call at `api.url`. The answer is its `result`.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      params:
                                        description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                                        x-kubernetes-preserve-unknown-fields: true
                                      get:
                                        description: The path of a GET request.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      post:
                                        description: The path of a POST request.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      body:
                                        description: The body of `post`, which is sent as JSON. A text is sent as it is.
                                        x-kubernetes-preserve-unknown-fields: true
                                      height:
                                        description: "The height of the head. Default: `height`."
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      hash:
                                        description: "The hash of the head. Default: that of the block at this height."
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      finalized:
                                        description: The height of the newest final block, or an object with its `height` and `hash`.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      peers:
                                        description: "The names, ids or addresses of the peers. Default: the open TCP connections."
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      version:
                                        description: The version of the client.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      chainId:
                                        description: The id of the chain, for applications.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      stateRoot:
                                        description: A text that identifies the state after the head.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      validators:
                                        description: An object with the weight of each validator.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      consensus:
                                        description: An object with the `round` of the next block, and optionally its `height`, the `step`, and the validators whose votes are `missing`.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      now:
                                        description: "The time by the client's clock. Default: the `Date` header of the answer."
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      problem:
                                        description: Why the client does not work although it answers, or `null`.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                    x-kubernetes-preserve-unknown-fields: true
                                  block:
                                    description: The request for the block of the main chain at `$height`, and expressions for its fields.
                                    type: object
                                    properties:
                                      rpc:
                                        description: The JSON-RPC method to call at `api.url`. The answer is its `result`.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      params:
                                        description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                                        x-kubernetes-preserve-unknown-fields: true
                                      get:
                                        description: The path of a GET request.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      post:
                                        description: The path of a POST request.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      body:
                                        description: The body of `post`, which is sent as JSON. A text is sent as it is.
                                        x-kubernetes-preserve-unknown-fields: true
                                      absent:
                                        description: "A JSONata expression that is true for an answer which says that there is no such block, because its height was skipped or pruned. Default: HTTP 404, or `null`."
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      height:
                                        description: "The height of the block. Default: `$height` in `block`, and `height` in `blocks`."
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      hash:
                                        description: "The hash of the block. Default: `hash`."
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      parent:
                                        description: "The hash of the parent block. Default: `parent`."
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      time:
                                        description: "The time of the block, in seconds, milliseconds or nanoseconds since the epoch, or as text. Default: `time`."
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      producer:
                                        description: The name or public key of the validator that produced the block.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      transactions:
                                        description: The ids of the transactions in the block, which `exec.submit` needs. An item may also be an object with `id`. It then has `failure` if it failed, or the `key` and `value` that it wrote.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      signers:
                                        description: The validators that signed the block.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      doubleSigners:
                                        description: The validators against which the block contains a proof of double signing.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      nextProposer:
                                        description: The validator whose turn is next.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                    x-kubernetes-preserve-unknown-fields: true
                                  blocks:
                                    description: The request for the blocks from `$from` to `$to`, at most `$limit`, and expressions for their fields.
                                    type: object
                                    properties:
                                      rpc:
                                        description: The JSON-RPC method to call at `api.url`. The answer is its `result`.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      params:
                                        description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                                        x-kubernetes-preserve-unknown-fields: true
                                      get:
                                        description: The path of a GET request.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      post:
                                        description: The path of a POST request.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      body:
                                        description: The body of `post`, which is sent as JSON. A text is sent as it is.
                                        x-kubernetes-preserve-unknown-fields: true
                                      absent:
                                        description: "A JSONata expression that is true for an answer which says that there is no such block, because its height was skipped or pruned. Default: HTTP 404, or `null`."
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      each:
                                        description: "The list of blocks in the answer. The other expressions get one block. Default: the answer."
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      height:
                                        description: "The height of the block. Default: `$height` in `block`, and `height` in `blocks`."
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      hash:
                                        description: "The hash of the block. Default: `hash`."
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      parent:
                                        description: "The hash of the parent block. Default: `parent`."
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      time:
                                        description: "The time of the block, in seconds, milliseconds or nanoseconds since the epoch, or as text. Default: `time`."
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      producer:
                                        description: The name or public key of the validator that produced the block.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      transactions:
                                        description: The ids of the transactions in the block, which `exec.submit` needs. An item may also be an object with `id`. It then has `failure` if it failed, or the `key` and `value` that it wrote.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      signers:
                                        description: The validators that signed the block.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      doubleSigners:
                                        description: The validators against which the block contains a proof of double signing.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      nextProposer:
                                        description: The validator whose turn is next.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                    x-kubernetes-preserve-unknown-fields: true
                                  compare:
                                    description: Requests about the block at `$height` with `$hash`, by names of your choice. Their whole answers must be the same on every node and at every time. With `standard`, they are sent besides the usual ones.
                                    type: object
                                    additionalProperties:
                                      type: object
                                      properties:
                                        rpc:
                                          description: The JSON-RPC method to call at `api.url`. The answer is its `result`.
                                          type: string
                                          minLength: 1
                                          maxLength: 4096
                                        params:
                                          description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                                          x-kubernetes-preserve-unknown-fields: true
                                        get:
                                          description: The path of a GET request.
                                          type: string
                                          minLength: 1
                                          maxLength: 4096
                                        post:
                                          description: The path of a POST request.
                                          type: string
                                          minLength: 1
                                          maxLength: 4096
                                        body:
                                          description: The body of `post`, which is sent as JSON. A text is sent as it is.
                                          x-kubernetes-preserve-unknown-fields: true
                                        value:
                                          description: "What is compared, if the answer has fields that may differ. Default: the whole answer."
                                          type: string
                                          minLength: 1
                                          maxLength: 4096
                                        kept:
                                          description: "Set `false` if a node drops this answer earlier than the block, as with a past state. Its errors then do not fail a run. Default: `true`."
                                          type: boolean
                                      x-kubernetes-preserve-unknown-fields: true
                                description: "How Trellis reads the client over HTTP, instead of `status` or `watch`: the name of a standard API, or a mapping of requests and fields (docs/guides/json-apis.md). A name is short for `{ standard: NAME }`."
                              submit:
                                x-kubernetes-preserve-unknown-fields: true
                                minItems: 1
                                maxItems: 64
                                items:
                                  type: string
                                  minLength: 1
                                  maxLength: 4096
                                properties:
                                  rpc:
                                    description: The JSON-RPC method to call at `api.url`. The answer is its `result`.
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  params:
                                    description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                                    x-kubernetes-preserve-unknown-fields: true
                                  get:
                                    description: The path of a GET request.
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  post:
                                    description: The path of a POST request.
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  body:
                                    description: The body of `post`, which is sent as JSON. A text is sent as it is.
                                    x-kubernetes-preserve-unknown-fields: true
                                  id:
                                    description: "The id of the transaction, as blocks list it. If it is computed from `$transaction` alone, it is also known after a timeout. Default: the answer."
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  refused:
                                    description: "True for an answer which says that the transaction will never be executed. It also gets `$status` and the `$error` of JSON-RPC. Default: HTTP 400, 413, 422 or 429. After any other error the outcome is unknown."
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  full:
                                    description: "True for an answer which says that the mempool is full. Default: an error with the words `pool is full`."
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  height:
                                    description: The height at which the transaction was executed, for a node that answers only then. `promises.freshReads` needs it.
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                description: "The command that sends the text `{transaction}` as a transaction and prints its id within 10 s. It may also be a request. With `read`, the transaction must set `{key}` to `{value}`. Default: the transactions of the preset or of the standard API. Without any, verdicts do not measure transactions."
                              lookup:
                                description: "The request that finds the transaction `$id`, and expressions for its answer (docs/guides/workload.md). Default: that of the standard API."
                                type: object
                                properties:
                                  rpc:
                                    description: The JSON-RPC method to call at `api.url`. The answer is its `result`.
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  params:
                                    description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                                    x-kubernetes-preserve-unknown-fields: true
                                  get:
                                    description: The path of a GET request.
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  post:
                                    description: The path of a POST request.
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  body:
                                    description: The body of `post`, which is sent as JSON. A text is sent as it is.
                                    x-kubernetes-preserve-unknown-fields: true
                                  absent:
                                    description: "True for an answer which says that the node does not know the transaction. Default: HTTP 404, or `null`."
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  height:
                                    description: "The height of its block, or `null` while it is pending. Default: `height`."
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  hash:
                                    description: The hash of its block.
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  failed:
                                    description: True if its execution failed, and false if it succeeded.
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                x-kubernetes-preserve-unknown-fields: true
                              read:
                                description: The request that reads the newest value of `$key`, which `submit` writes (docs/guides/workload.md).
                                type: object
                                properties:
                                  rpc:
                                    description: The JSON-RPC method to call at `api.url`. The answer is its `result`.
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  params:
                                    description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                                    x-kubernetes-preserve-unknown-fields: true
                                  get:
                                    description: The path of a GET request.
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  post:
                                    description: The path of a POST request.
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  body:
                                    description: The body of `post`, which is sent as JSON. A text is sent as it is.
                                    x-kubernetes-preserve-unknown-fields: true
                                  absent:
                                    description: "True for an answer which says that the key does not exist. Default: HTTP 404, or `null`."
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  value:
                                    description: "The value as `exec.submit` got it in `$value`, or `null`. Default: the answer."
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                x-kubernetes-preserve-unknown-fields: true
                              produce:
                                x-kubernetes-preserve-unknown-fields: true
                                minItems: 1
                                maxItems: 64
                                items:
                                  type: string
                                  minLength: 1
                                  maxLength: 4096
                                properties:
                                  rpc:
                                    description: The JSON-RPC method to call at `api.url`. The answer is its `result`.
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  params:
                                    description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                                    x-kubernetes-preserve-unknown-fields: true
                                  get:
                                    description: The path of a GET request.
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  post:
                                    description: The path of a POST request.
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  body:
                                    description: The body of `post`, which is sent as JSON. A text is sent as it is.
                                    x-kubernetes-preserve-unknown-fields: true
                                  when:
                                    description: The request is sent only while this is true, for example while the node is the leader.
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                  hash:
                                    description: "The hash of the new block. Default: the answer, if that is a hash or a list with one."
                                    type: string
                                    minLength: 1
                                    maxLength: 4096
                                description: "The command or request that makes one block. Trellis calls it on the producers by their weight, and can then force a `reorg` (docs/guides/json-apis.md). Default: the client makes blocks by itself."
                              validators:
                                description: "How the fault `validator` changes the set: a command or a request for each change. It runs in the node whose place changes, and must end within 30 s. `{weight}` is in the units of the Testnet's `weight`. With `join`, full nodes get a validator key too (docs/guides/validators.md). Default: what the preset or the standard API can do."
                                type: object
                                properties:
                                  join:
                                    x-kubernetes-preserve-unknown-fields: true
                                    minItems: 1
                                    maxItems: 64
                                    items:
                                      type: string
                                      minLength: 1
                                      maxLength: 4096
                                    properties:
                                      rpc:
                                        description: The JSON-RPC method to call at `api.url`. The answer is its `result`.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      params:
                                        description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                                        x-kubernetes-preserve-unknown-fields: true
                                      get:
                                        description: The path of a GET request.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      post:
                                        description: The path of a POST request.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      body:
                                        description: The body of `post`, which is sent as JSON. A text is sent as it is.
                                        x-kubernetes-preserve-unknown-fields: true
                                    description: The command or request that makes this node a validator with `{weight}`.
                                  leave:
                                    x-kubernetes-preserve-unknown-fields: true
                                    minItems: 1
                                    maxItems: 64
                                    items:
                                      type: string
                                      minLength: 1
                                      maxLength: 4096
                                    properties:
                                      rpc:
                                        description: The JSON-RPC method to call at `api.url`. The answer is its `result`.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      params:
                                        description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                                        x-kubernetes-preserve-unknown-fields: true
                                      get:
                                        description: The path of a GET request.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      post:
                                        description: The path of a POST request.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      body:
                                        description: The body of `post`, which is sent as JSON. A text is sent as it is.
                                        x-kubernetes-preserve-unknown-fields: true
                                    description: The command or request that takes this node out of the set. Without `rejoinArgs`, the node must keep running.
                                  weight:
                                    x-kubernetes-preserve-unknown-fields: true
                                    minItems: 1
                                    maxItems: 64
                                    items:
                                      type: string
                                      minLength: 1
                                      maxLength: 4096
                                    properties:
                                      rpc:
                                        description: The JSON-RPC method to call at `api.url`. The answer is its `result`.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      params:
                                        description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                                        x-kubernetes-preserve-unknown-fields: true
                                      get:
                                        description: The path of a GET request.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      post:
                                        description: The path of a POST request.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      body:
                                        description: The body of `post`, which is sent as JSON. A text is sent as it is.
                                        x-kubernetes-preserve-unknown-fields: true
                                    description: The command or request that gives this validator the new total `{weight}`.
                                  unjail:
                                    x-kubernetes-preserve-unknown-fields: true
                                    minItems: 1
                                    maxItems: 64
                                    items:
                                      type: string
                                      minLength: 1
                                      maxLength: 4096
                                    properties:
                                      rpc:
                                        description: The JSON-RPC method to call at `api.url`. The answer is its `result`.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      params:
                                        description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                                        x-kubernetes-preserve-unknown-fields: true
                                      get:
                                        description: The path of a GET request.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      post:
                                        description: The path of a POST request.
                                        type: string
                                        minLength: 1
                                        maxLength: 4096
                                      body:
                                        description: The body of `post`, which is sent as JSON. A text is sent as it is.
                                        x-kubernetes-preserve-unknown-fields: true
                                    description: The command or request that returns this validator from jail.
                                  rejoinArgs:
                                    description: "For a cluster like etcd, whose removed members cannot keep running: the further arguments with which a node rejoins. The commands then run in another validator, which gets the name of the node as `{target}` and repeats them until they succeed. Trellis kills the node before `leave`, which must add it again without a vote. The node then starts without any data, and keeps these arguments. At most 64 items."
                                    maxItems: 64
                                    type: array
                                    items:
                                      type: string
                                      minLength: 1
                                      maxLength: 4096
                                x-kubernetes-preserve-unknown-fields: true
                              peer:
                                description: "How each peer is written in `{peers}` and `{peer}`. It may contain `{name}`, `{id}`, `{id.libp2p}`, `{id.secp256k1}`, `{id.enode}`, `{id.libp2p.secp256k1}`, `{host}`, `{port}`, `{index}`, `{validator.index}`, `{port.NAME}`. Default: `{host}:{port}`, with CometBFT `{id}@{host}:{port}`."
                                type: string
                                minLength: 1
                                maxLength: 4096
                              dials:
                                description: "Which peers a node dials, and gets in `{peers}`. With `all`, both nodes of a pair list each other. With `once` only one does, for a client that cannot handle two connections to a peer. Pods with direct connections ignore `once`. Default: `once` with the presets cometbft, cosmos, btcd and geth, otherwise `all`."
                                type: string
                                enum:
                                  - all
                                  - once
                              member:
                                description: "How each node is written in `{members}` and `{member}`, with the same placeholders. Default: as in `peer`."
                                type: string
                                minLength: 1
                                maxLength: 4096
                              keep:
                                description: The files and folders in the node's folder that a wipe keeps, besides those of the preset. Name what keeps a validator from signing twice. A wipe deletes everything else. At most 64 items.
                                maxItems: 64
                                type: array
                                items:
                                  type: string
                                  maxLength: 512
                                  pattern: ^\.?[A-Za-z0-9_-][A-Za-z0-9._-]*(\/\.?[A-Za-z0-9_-][A-Za-z0-9._-]*)*$
                            x-kubernetes-preserve-unknown-fields: true
                          command:
                            description: "Another build of the program of the preset or of `exec.command`: a name in PATH, or a path relative to this file. Default: that program."
                            type: string
                            minLength: 1
                            maxLength: 4096
                          version:
                            description: Another release of the presets `cometbft`, `btcd`, `geth` and `etcd`, such as `v0.37.18`. For processes Trellis builds it once, with Go. For containers and pods it replaces the tag of the image. Not with `command`.
                            type: string
                            maxLength: 64
                            pattern: ^v\d+\.\d+\.\d+(-[0-9A-Za-z.-]+)?$
                          image:
                            description: "The container image with the client. Default: the group's `image`. The name of an image, such as `registry.example.com/trellis-node:0.1.0`."
                            type: string
                            minLength: 1
                            maxLength: 512
                            pattern: ^([a-zA-Z0-9][-a-zA-Z0-9.]*(:\d+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[A-Za-z0-9_][-A-Za-z0-9_.]{0,127})?(@sha256:[0-9a-f]{64})?$
                          dataPaths:
                            description: "In a container or a pod: the folders besides `{home}` in which the client keeps data, so that faults of the disk and wipes reach them. On one machine the volumes of the image or of the Compose service count anyway. For a Compose service the paths may contain `{name}` and `{index}`, and `containers.dataPaths` names them for single nodes. At most 8 items."
                            maxItems: 8
                            type: array
                            items:
                              type: string
                              maxLength: 512
                              pattern: ^(\/\.?[A-Za-z0-9_{}@+-][A-Za-z0-9_{}@+.-]*)+$
                          args:
                            description: Further arguments, after those of the preset or of `exec.command`. The arguments, `env` and `files` may contain the placeholders of `exec.command`. At most 64 items.
                            maxItems: 64
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 4096
                          env:
                            description: Environment variables of the client.
                            type: object
                            additionalProperties:
                              type: string
                              maxLength: 4096
                          files:
                            type: object
                            description: "Files by their path in the node's folder: the whole text, or the fields to change in a TOML, JSON, YAML or .conf file of the preset or of the setup."
                            x-kubernetes-preserve-unknown-fields: true
                          settingsFiles:
                            description: "The files that hold the chain's settings and no secret, such as `genesis.json`, besides those that the preset names. Each is the end of a path: in `files`, in a command, of the setup or of a mount. They stay in the logs and the testnet.yaml of a run, from which the values of all other files are left out. At most 64 items."
                            maxItems: 64
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 512
                      release:
                        description: "Which of `spec.releases` the nodes start with. With `joins`, `next` makes a new node sync the old history with the new release. Default: `previous`."
                        type: string
                        enum:
                          - previous
                          - next
                      region:
                        description: "Region of the node, one of `spec.network.regions`. Default: the nodes of a group are spread evenly over all regions."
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
                            description: What Kubernetes reserves for each node.
                            type: object
                            properties:
                              cpu:
                                description: CPU time in cores; `250m` is a quarter of a core.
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
                                description: Memory as a Kubernetes quantity; a plain number counts bytes.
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
                            description: What each node may use at most, also on one machine.
                            type: object
                            properties:
                              cpu:
                                description: CPU time in cores; `250m` is a quarter of a core.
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
                                description: Memory as a Kubernetes quantity; a plain number counts bytes.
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
                        description: "CPU and memory of each node. Default: on Kubernetes the values of the operator's chart, and otherwise no limits. `spec.defaults.resources` describes these fields in full."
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
                            description: "Class of the volumes. It cannot change once a group has volumes. Default: the cluster's default class. The name of a StorageClass, such as `standard`."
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
                        description: "On Kubernetes: the placement, labels and annotations of the pods (docs/guides/kubernetes/platform.md), and what their images need (docs/guides/kubernetes/own-image.md). Labels and annotations add to those of `spec.defaults` and the operator's chart. Every other field replaces theirs. `spec.defaults.pod` describes these fields in full."
                        type: object
                        properties:
                          labels:
                            description: Further labels.
                            type: object
                            additionalProperties:
                              type: string
                              maxLength: 63
                          annotations:
                            description: Further annotations.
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
                            description: Taints of machines that the pods tolerate.
                            maxItems: 32
                            type: array
                            items:
                              type: object
                              properties:
                                key:
                                  description: Key of the taint.
                                  type: string
                                  maxLength: 317
                                operator:
                                  description: "`Exists` accepts any value."
                                  type: string
                                  enum:
                                    - Equal
                                    - Exists
                                value:
                                  description: Value of the taint.
                                  type: string
                                  maxLength: 63
                                effect:
                                  description: Effect of the taint.
                                  type: string
                                  enum:
                                    - NoSchedule
                                    - PreferNoSchedule
                                    - NoExecute
                                tolerationSeconds:
                                  description: "With `NoExecute`: how long the pod stays on a tainted machine."
                                  type: integer
                                  minimum: -9007199254740991
                                  maximum: 9007199254740991
                          affinity:
                            type: object
                            description: As `affinity` in the spec of a pod.
                            x-kubernetes-preserve-unknown-fields: true
                          topologySpreadConstraints:
                            description: As in a pod.
                            maxItems: 8
                            type: array
                            items:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          priorityClassName:
                            description: The PriorityClass of the pods.
                            type: string
                            minLength: 1
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          serviceAccountName:
                            description: The ServiceAccount of the pods, whose token is not mounted.
                            type: string
                            minLength: 1
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          securityContext:
                            description: The user of the pods.
                            type: object
                            properties:
                              runAsUser:
                                description: The user's number.
                                type: integer
                                minimum: 0
                                maximum: 2147483647
                              runAsGroup:
                                description: The group's number.
                                type: integer
                                minimum: 0
                                maximum: 2147483647
                              fsGroup:
                                description: The group that owns the volumes.
                                type: integer
                                minimum: 0
                                maximum: 2147483647
                              runAsNonRoot:
                                description: "`false` allows root, and an image that names its user instead of giving a number."
                                type: boolean
                              readOnlyRootFilesystem:
                                description: With `false` a client may write wherever its user may.
                                type: boolean
                          imagePullSecrets:
                            description: The credentials of registries, besides those of the operator's chart.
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
                                  description: A Secret in the namespace of the testnet.
                              required:
                                - name
                          imagePullPolicy:
                            description: When machines pull the images of a node and its processes.
                            type: string
                            enum:
                              - Always
                              - IfNotPresent
                              - Never
                          env:
                            description: Variables from Secrets and ConfigMaps, for all commands of a node.
                            maxItems: 64
                            type: array
                            items:
                              type: object
                              properties:
                                name:
                                  type: string
                                  minLength: 1
                                  maxLength: 256
                                  description: Name of the variable.
                                value:
                                  description: The value of the variable.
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
                                          description: A Secret in the namespace of the testnet.
                                        optional:
                                          description: With `true` the pod starts even if this is missing.
                                          type: boolean
                                        key:
                                          type: string
                                          minLength: 1
                                          maxLength: 253
                                          description: The key whose value the variable gets.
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
                                          description: A ConfigMap in the namespace of the testnet.
                                        optional:
                                          description: With `true` the pod starts even if this is missing.
                                          type: boolean
                                        key:
                                          type: string
                                          minLength: 1
                                          maxLength: 253
                                          description: The key whose value the variable gets.
                                      required:
                                        - name
                                        - key
                              required:
                                - name
                          envFrom:
                            description: Whole Secrets and ConfigMaps as variables.
                            maxItems: 16
                            type: array
                            items:
                              type: object
                              properties:
                                prefix:
                                  description: A prefix for the name of each variable.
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
                                      description: A Secret in the namespace of the testnet.
                                    optional:
                                      description: With `true` the pod starts even if this is missing.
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
                                      description: A ConfigMap in the namespace of the testnet.
                                    optional:
                                      description: With `true` the pod starts even if this is missing.
                                      type: boolean
                                  required:
                                    - name
                          volumes:
                            description: Further volumes, each with one of configMap, secret, emptyDir, persistentVolumeClaim, ephemeral.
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
                                  description: The name by which `volumeMounts` refers to the volume.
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
                          volumeMounts:
                            description: Where the entries of `volumes` are mounted in the containers of a node.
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
                                  description: One of `volumes`.
                                mountPath:
                                  type: string
                                  maxLength: 512
                                  pattern: ^\/.
                                  description: Where the volume is mounted.
                                subPath:
                                  description: The file or folder of the volume.
                                  type: string
                                  minLength: 1
                                  maxLength: 512
                                readOnly:
                                  description: Whether the mount is read-only.
                                  type: boolean
                              required:
                                - name
                                - mountPath
                          egress:
                            description: What the pods may connect to besides their peers and DNS, such as another chain or a signer.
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
                                  description: "The destinations: `podSelector`, `namespaceSelector` or `ipBlock`, as in a NetworkPolicy."
                                ports:
                                  description: The allowed ports, as in a NetworkPolicy.
                                  minItems: 1
                                  maxItems: 16
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                              required:
                                - to
                      expose:
                        type: object
                        properties:
                          type:
                            description: "Type of the Service. `NodePort` and `LoadBalancer` need an `ipBlock` in `from`. The operator's chart must also allow them in `limits.serviceTypes`. Default: `ClusterIP`."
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
                                      description: The addresses that may connect. A range of addresses, such as `10.0.0.0/8`.
                                    except:
                                      description: The addresses in `cidr` that may not connect. At most 16 items.
                                      maxItems: 16
                                      type: array
                                      items:
                                        type: string
                                        maxLength: 43
                                        pattern: ^[0-9a-fA-F.:]+\/\d{1,3}$
                                  required:
                                    - cidr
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
                                description: "The IngressClass. Default: the cluster's default class. A name, such as `nginx`."
                                type: string
                                minLength: 1
                                maxLength: 253
                                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                              tlsSecretName:
                                description: "The Secret with a certificate for the hosts. Default: no TLS. A name, such as `rpc-tls`."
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
                                      description: Name of the Gateway. A name, such as `public`.
                                    namespace:
                                      description: "Its namespace. Default: that of the testnet. A name, such as `gateways`."
                                      type: string
                                      minLength: 1
                                      maxLength: 63
                                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                    sectionName:
                                      description: "One of its listeners. Default: all. A name, such as `https`."
                                      type: string
                                      minLength: 1
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                  required:
                                    - name
                                description: The Gateways that serve the routes. From 1 to 8 items.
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
                                description: Target number of peers in the mesh of a topic.
                                type: integer
                                minimum: 0
                                maximum: 64
                              dLow:
                                description: With fewer mesh peers than this, the node grafts more.
                                type: integer
                                minimum: 0
                                maximum: 64
                              dHigh:
                                description: With more mesh peers than this, the node prunes some.
                                type: integer
                                minimum: 0
                                maximum: 64
                              dLazy:
                                description: Minimum number of peers outside the mesh that learn of new messages at each heartbeat.
                                type: integer
                                minimum: 0
                                maximum: 64
                              dOut:
                                description: Minimum number of outbound connections in the mesh.
                                type: integer
                                minimum: 0
                                maximum: 64
                              dScore:
                                description: Number of mesh peers that are kept for their score when the mesh is pruned.
                                type: integer
                                minimum: 0
                                maximum: 64
                              heartbeat:
                                description: Interval at which the node maintains its mesh and announces recent messages.
                                type: string
                                maxLength: 32
                                pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                                x-kubernetes-validations:
                                  - rule: duration(self) >= duration('50ms')
                                    message: must be at least 50ms
                                  - rule: duration(self) <= duration('60s')
                                    message: must be at most 60s
                              fanoutTtl:
                                description: How long the node keeps the peers of a topic that it publishes to without subscribing.
                                type: string
                                maxLength: 32
                                pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                                x-kubernetes-validations:
                                  - rule: duration(self) >= duration('1s')
                                    message: must be at least 1s
                                  - rule: duration(self) <= duration('1h')
                                    message: must be at most 1h
                            description: Parameters of the stack gossipsub, named as in its specification. Other stacks refuse them. `spec.network.gossipsub` describes these fields in full.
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
                              description: "Region of the node, one of `spec.network.regions`. Default: the nodes of a group are spread evenly over all regions."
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
                              description: Network settings of this node. They override the group's, field by field. `spec.groups.network` describes these fields in full.
                              type: object
                              properties:
                                discovery:
                                  type: object
                                  properties:
                                    bootstrap:
                                      description: The node dials the nodes of role `bootstrap`.
                                      type: boolean
                                    dht:
                                      description: The node looks for peers in the distributed hash table.
                                      type: boolean
                                    exchange:
                                      description: The node requests addresses from its peers.
                                      type: boolean
                                  description: How Trellis' own nodes find peers.
                                limits:
                                  type: object
                                  properties:
                                    outbound:
                                      description: Number of connections that the node opens and keeps, besides those to fixed peers.
                                      type: integer
                                      minimum: 0
                                      maximum: 125
                                    inbound:
                                      description: Maximum number of connections that the node accepts.
                                      type: integer
                                      minimum: 0
                                      maximum: 1000
                                    perHost:
                                      description: Maximum number of connections with one IP address.
                                      type: integer
                                      minimum: 1
                                      maximum: 1000
                                  description: Connection limits of Trellis' own nodes.
                                gossipsub:
                                  type: object
                                  properties:
                                    d:
                                      description: Target number of peers in the mesh of a topic.
                                      type: integer
                                      minimum: 0
                                      maximum: 64
                                    dLow:
                                      description: With fewer mesh peers than this, the node grafts more.
                                      type: integer
                                      minimum: 0
                                      maximum: 64
                                    dHigh:
                                      description: With more mesh peers than this, the node prunes some.
                                      type: integer
                                      minimum: 0
                                      maximum: 64
                                    dLazy:
                                      description: Minimum number of peers outside the mesh that learn of new messages at each heartbeat.
                                      type: integer
                                      minimum: 0
                                      maximum: 64
                                    dOut:
                                      description: Minimum number of outbound connections in the mesh.
                                      type: integer
                                      minimum: 0
                                      maximum: 64
                                    dScore:
                                      description: Number of mesh peers that are kept for their score when the mesh is pruned.
                                      type: integer
                                      minimum: 0
                                      maximum: 64
                                    heartbeat:
                                      description: Interval at which the node maintains its mesh and announces recent messages.
                                      type: string
                                      maxLength: 32
                                      pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                                      x-kubernetes-validations:
                                        - rule: duration(self) >= duration('50ms')
                                          message: must be at least 50ms
                                        - rule: duration(self) <= duration('60s')
                                          message: must be at most 60s
                                    fanoutTtl:
                                      description: How long the node keeps the peers of a topic that it publishes to without subscribing.
                                      type: string
                                      maxLength: 32
                                      pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                                      x-kubernetes-validations:
                                        - rule: duration(self) >= duration('1s')
                                          message: must be at least 1s
                                        - rule: duration(self) <= duration('1h')
                                          message: must be at most 1h
                                  description: Parameters of the stack gossipsub, named as in its specification.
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
                releases:
                  description: The previous and the next release of the client, and how a network may change from one to the other. The faults `replace` and `upgrade` then need no paths (docs/guides/upgrades.md).
                  type: object
                  properties:
                    previous:
                      description: "The release with which the nodes start. Default: the groups' `client`."
                      type: object
                      properties:
                        command:
                          description: "The program of the release, in place of `client.command`: a name in PATH, or a path relative to this file."
                          type: string
                          minLength: 1
                          maxLength: 4096
                        version:
                          description: The version of the release, in place of `client.version`, for the presets that have one. Not with `command`.
                          type: string
                          maxLength: 64
                          pattern: ^v\d+\.\d+\.\d+(-[0-9A-Za-z.-]+)?$
                        image:
                          description: The container image of the release, in place of `client.image`. The name of an image, such as `registry.example.com/trellis-node:0.1.0`.
                          type: string
                          minLength: 1
                          maxLength: 512
                          pattern: ^([a-zA-Z0-9][-a-zA-Z0-9.]*(:\d+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[A-Za-z0-9_][-A-Za-z0-9_.]{0,127})?(@sha256:[0-9a-f]{64})?$
                        args:
                          description: Further arguments of the release, which follow `client.args`. At most 32 items.
                          maxItems: 32
                          type: array
                          items:
                            type: string
                            minLength: 1
                            maxLength: 4096
                    next:
                      description: "The release that faults upgrade the nodes to. Default: the groups' `client`."
                      type: object
                      properties:
                        command:
                          description: "The program of the release, in place of `client.command`: a name in PATH, or a path relative to this file."
                          type: string
                          minLength: 1
                          maxLength: 4096
                        version:
                          description: The version of the release, in place of `client.version`, for the presets that have one. Not with `command`.
                          type: string
                          maxLength: 64
                          pattern: ^v\d+\.\d+\.\d+(-[0-9A-Za-z.-]+)?$
                        image:
                          description: The container image of the release, in place of `client.image`. The name of an image, such as `registry.example.com/trellis-node:0.1.0`.
                          type: string
                          minLength: 1
                          maxLength: 512
                          pattern: ^([a-zA-Z0-9][-a-zA-Z0-9.]*(:\d+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[A-Za-z0-9_][-A-Za-z0-9_.]{0,127})?(@sha256:[0-9a-f]{64})?$
                        args:
                          description: Further arguments of the release, which follow `client.args`. At most 32 items.
                          maxItems: 32
                          type: array
                          items:
                            type: string
                            minLength: 1
                            maxLength: 4096
                    sideBySide:
                      type: boolean
                      description: Whether nodes of both releases can run in one network, and the next one can sync all blocks of the previous one. With `false`, all nodes change at one height, which `halt` names.
                    downgrade:
                      description: "Whether the previous release can start again on the data of the next one. Needs `sideBySide: true`. Default: `false`."
                      type: boolean
                    syncsOldBlocks:
                      description: "Whether the next release can sync the chain from its genesis, although the previous one halts. A node that is wiped after the upgrade then keeps the next release. Only with `sideBySide: false`. Default: `false`."
                      type: boolean
                    halt:
                      description: "Where the previous release halts, as exactly one of these fields. Required with `sideBySide: false`."
                      type: object
                      properties:
                        height:
                          description: The previous release always halts at this height. An experiment without an `upgrade` therefore gets one as its first stage. From 1 to 1000000000.
                          type: integer
                          minimum: 1
                          maximum: 1000000000
                        plan:
                          description: "On a Cosmos SDK chain: the name of the software upgrade that an `upgrade` proposes and votes for. For example `v2`."
                          type: string
                          maxLength: 63
                          pattern: ^[A-Za-z0-9][-A-Za-z0-9_.+]*$
                        command:
                          description: A command that makes the chain halt at `{height}`. An `upgrade` runs it once, in the validator with the highest head. It may contain the placeholders of `restart.run`. The halt must become part of the chain, so that a node which syncs later halts there too. From 1 to 64 items.
                          minItems: 1
                          maxItems: 64
                          type: array
                          items:
                            type: string
                            minLength: 1
                            maxLength: 4096
                  required:
                    - sideBySide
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
                        description: Name of the service, by which faults and `trellis logs` refer to it. It must not end with a dash and a number. A name, such as `indexer`.
                      from:
                        description: "A file of `kind: Preset` whose `service` gives the other fields, named as in `client.from`."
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
                      uses:
                        x-kubernetes-preserve-unknown-fields: true
                        minLength: 1
                        maxLength: 127
                        minItems: 1
                        maxItems: 16
                        items:
                          type: string
                          minLength: 1
                          maxLength: 127
                        description: The node that the service uses, such as `rpc-0`, or a list. TRELLIS_RPC_URL leads to the first node. The list may also name other services, and nodes or services of other Testnets in the file, such as `hub/validator-0` (docs/guides/several-chains.md). The service starts when they are ready.
                      image:
                        description: The container image in which the service runs. It is required if the nodes are containers or pods. The name of an image, such as `registry.example.com/trellis-node:0.1.0`.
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
                      settingsFiles:
                        description: "The files that hold the chain's settings and no secret, such as `genesis.json`, besides those that the preset names. Each is the end of a path: in `files`, in a command, of the setup or of a mount. They stay in the logs and the testnet.yaml of a run, from which the values of all other files are left out. At most 64 items."
                        maxItems: 64
                        type: array
                        items:
                          type: string
                          minLength: 1
                          maxLength: 512
                      ports:
                        description: The TCP ports of the service by name, outside of 17400 to 17999. The service must listen at `{host}` and `{port.NAME}`, because Trellis may move them. Requests go to the port `api`, or to the only one.
                        type: object
                        additionalProperties:
                          type: integer
                          minimum: -9007199254740991
                          maximum: 9007199254740991
                      prepare:
                        description: "Commands that run in order before the first start of the service, and again after a wipe. The fields of an `outputs.json` that they write become variables for others: `address` of the service `deploy` is TRELLIS_DEPLOY_ADDRESS. At most 16 items."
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
                      progress:
                        description: How Trellis reads how far the service has got, because it must catch up after the faults. Write a request or a command, and JSONata expressions that take `height`, `hash` or `pending` from the answer. Without any expression, the answer itself must have such fields.
                        type: object
                        properties:
                          rpc:
                            description: The JSON-RPC method to call. The answer is its `result`.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          params:
                            description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                            x-kubernetes-preserve-unknown-fields: true
                          get:
                            description: The path of a GET request.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          post:
                            description: The path of a POST request.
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
                            description: "A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer."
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
                          height:
                            description: The height of the newest block that the service has processed.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          hash:
                            description: The hash of the newest block that the service has processed.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          pending:
                            description: The number of jobs that the service has not finished.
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
                                description: The JSON-RPC method to call. The answer is its `result`.
                                type: string
                                minLength: 1
                                maxLength: 4096
                              params:
                                description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                                x-kubernetes-preserve-unknown-fields: true
                              get:
                                description: The path of a GET request.
                                type: string
                                minLength: 1
                                maxLength: 4096
                              post:
                                description: The path of a POST request.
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
                                description: "A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer."
                                type: string
                                minLength: 1
                                maxLength: 4096
                            description: The request to the service.
                          node:
                            type: object
                            properties:
                              rpc:
                                description: The JSON-RPC method to call. The answer is its `result`.
                                type: string
                                minLength: 1
                                maxLength: 4096
                              params:
                                description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                                x-kubernetes-preserve-unknown-fields: true
                              get:
                                description: The path of a GET request.
                                type: string
                                minLength: 1
                                maxLength: 4096
                              post:
                                description: The path of a POST request.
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
                                description: "A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer."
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
                        description: "How long the service may take to end after its `stopSignal`. Default: `30s`. A duration, from `1s` to `4m`."
                        type: string
                        maxLength: 32
                        pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                        x-kubernetes-validations:
                          - rule: duration(self) >= duration('1s')
                            message: must be at least 1s
                          - rule: duration(self) <= duration('4m')
                            message: must be at most 4m
                      stopSignal:
                        description: "The signal that asks the service to shut down. Default: `SIGTERM`."
                        type: string
                        enum:
                          - SIGTERM
                          - SIGINT
                          - SIGQUIT
                          - SIGHUP
                          - SIGUSR1
                          - SIGUSR2
                      cleanExitCodes:
                        description: The exit codes with which a process may end after its `stopSignal`, besides 0, 130 and 143. Any other code fails a run. So does every exit that was not requested. A client that has not answered yet may also exit with 1, unless it is a service or geth. At most 16 items.
                        maxItems: 16
                        type: array
                        items:
                          type: integer
                          minimum: 1
                          maximum: 255
                      alarms:
                        description: The lines of the output that fail a run, as in `client.exec.alarms` (docs/guides/assertions.md).
                        type: object
                        additionalProperties:
                          x-kubernetes-preserve-unknown-fields: true
                          minLength: 1
                          maxLength: 512
                          properties:
                            match:
                              description: A regular expression for the first line of a report.
                              type: string
                              minLength: 1
                              maxLength: 512
                            except:
                              description: A regular expression. A report is ignored if one of its lines matches.
                              type: string
                              minLength: 1
                              maxLength: 512
                      resources:
                        type: object
                        properties:
                          requests:
                            description: What Kubernetes reserves for each node.
                            type: object
                            properties:
                              cpu:
                                description: CPU time in cores; `250m` is a quarter of a core.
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
                                description: Memory as a Kubernetes quantity; a plain number counts bytes.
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
                            description: What each node may use at most, also on one machine.
                            type: object
                            properties:
                              cpu:
                                description: CPU time in cores; `250m` is a quarter of a core.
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
                                description: Memory as a Kubernetes quantity; a plain number counts bytes.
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
                        description: "CPU and memory of each node. Default: on Kubernetes the values of the operator's chart, and otherwise no limits. `spec.defaults.resources` describes these fields in full."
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
                            description: "Class of the volumes. It cannot change once a group has volumes. Default: the cluster's default class. The name of a StorageClass, such as `standard`."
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
                bridges:
                  description: The routes over which funds move between the Testnets of this file. Each run sends transfers over them, and checks that every one arrived once or was refunded (docs/guides/several-chains.md). At most 8 items.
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
                        description: Name of the bridge, unique in the file. A name, such as `deposits`.
                      from:
                        description: "The testnet on which transfers are sent. Default: this one."
                        type: string
                        minLength: 1
                        maxLength: 63
                      to:
                        description: "The testnet on which transfers arrive. Default: this one."
                        type: string
                        minLength: 1
                        maxLength: 63
                      within:
                        description: "Time limit for a transfer while both chains are healthy. Default: 60 block intervals or `60s`, whichever is longer. Trellis adds to this default the longest `duration` of a fault, or the time that the cut of a `reorg` has lasted. A duration, from `1s` to `2h`."
                        type: string
                        maxLength: 32
                        pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                        x-kubernetes-validations:
                          - rule: duration(self) >= duration('1s')
                            message: must be at least 1s
                          - rule: duration(self) <= duration('2h')
                            message: must be at most 2h
                      ibc:
                        description: Sends ICS-20 transfers in both directions between two Cosmos SDK chains, some with short timeouts. With Compose, the last of `client.exec.accounts` sends them, so the relayer must not use that account. Not with `send` and the fields below.
                        type: object
                        properties:
                          channel:
                            description: "The channel on the chain `from`. Default: its first open one to the other chain."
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
                            description: The program and its arguments, without a shell. The program gets the variables of `trellis env`. On one machine, words that begin with `./` or `../` are relative to this file. For example `["./deploy.sh"]`. From 1 to 64 items.
                        required:
                          - command
                      image:
                        description: "In a cluster, the image of the pod in which the commands of the bridge run. Default: `spec.image`, or one that has only `{node}`. The name of an image, such as `registry.example.com/trellis-node:0.1.0`."
                        type: string
                        minLength: 1
                        maxLength: 512
                        pattern: ^([a-zA-Z0-9][-a-zA-Z0-9.]*(:\d+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[A-Za-z0-9_][-A-Za-z0-9_.]{0,127})?(@sha256:[0-9a-f]{64})?$
                      sent:
                        description: Lists all transfers that the chain `from` has now, as objects with an `id` and optionally an `amount`. Requests go to the endpoint `rpc` of a running node, and may contain variables such as `{TRELLIS_DEPLOY_ADDRESS}`.
                        type: object
                        properties:
                          rpc:
                            description: The JSON-RPC method to call. The answer is its `result`.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          params:
                            description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                            x-kubernetes-preserve-unknown-fields: true
                          get:
                            description: The path of a GET request.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          post:
                            description: The path of a POST request.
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
                            description: "A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer."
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
                      arrived:
                        description: Lists each credit on the chain `to` in the same form, with the `id` of its transfer.
                        type: object
                        properties:
                          rpc:
                            description: The JSON-RPC method to call. The answer is its `result`.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          params:
                            description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                            x-kubernetes-preserve-unknown-fields: true
                          get:
                            description: The path of a GET request.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          post:
                            description: The path of a POST request.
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
                            description: "A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer."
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
                      refunded:
                        description: "Lists each refund on the chain `from` in the same form. Default: there are none."
                        type: object
                        properties:
                          rpc:
                            description: The JSON-RPC method to call. The answer is its `result`.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          params:
                            description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                            x-kubernetes-preserve-unknown-fields: true
                          get:
                            description: The path of a GET request.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          post:
                            description: The path of a POST request.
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
                            description: "A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer."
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
                      locked:
                        description: Gives the amount that the bridge holds for transfers on the chain `from`, without any funds of its own. Only with `issued`.
                        type: object
                        properties:
                          rpc:
                            description: The JSON-RPC method to call. The answer is its `result`.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          params:
                            description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                            x-kubernetes-preserve-unknown-fields: true
                          get:
                            description: The path of a GET request.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          post:
                            description: The path of a POST request.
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
                            description: "A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer."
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
                      issued:
                        description: Gives the amount that the bridge has issued for the locked funds on the chain `to`.
                        type: object
                        properties:
                          rpc:
                            description: The JSON-RPC method to call. The answer is its `result`.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          params:
                            description: The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                            x-kubernetes-preserve-unknown-fields: true
                          get:
                            description: The path of a GET request.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          post:
                            description: The path of a POST request.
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
                            description: "A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer."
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
                    required:
                      - name
                scripts:
                  description: Files from your machine that are copied into the containers or pods, such as the scripts of a client. `trellis up` and `trellis plan --resolved` add the files that a command names or that such a JavaScript file imports. List only other files (docs/guides/kubernetes/own-image.md). At most 128 items.
                  maxItems: 128
                  type: array
                  items:
                    type: object
                    properties:
                      path:
                        type: string
                        maxLength: 512
                        pattern: ^\.\.?\/.
                        description: The path relative to this file, as commands write it. Without `text` it may be that of a folder.
                      text:
                        description: "The content. Default: `trellis up` and `trellis plan --resolved` read it from the file."
                        type: string
                        maxLength: 200000
                      executable:
                        description: "Whether the file can be run as a program. Default: `false`."
                        type: boolean
                    required:
                      - path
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
                          description: The most that the transactions and the funding of their accounts may cost together. Write a whole number of the chain's smallest unit, in quotes. Each transaction counts with the most that it can cost. On an EVM, up to half of the limit moves to accounts derived from the first key, and stays there for later runs. Required where nodes that already run have `exec.accounts`. Trellis cannot know the cost of an `exec.submit`.
                          type: string
                          maxLength: 40
                          pattern: ^[0-9]+$
                    generator:
                      description: What the fault `transactions` generates (docs/guides/transactions.md). Nodes that already run get such transactions only if this field is written. `{}` is enough.
                      type: object
                      properties:
                        include:
                          description: Types of transactions that are generated although they are left out by default. A name may contain `*`, and may leave out what comes before a dot. At most 256 items.
                          maxItems: 256
                          type: array
                          items:
                            type: string
                            minLength: 1
                            maxLength: 256
                        exclude:
                          description: Types that are never generated, written in the same way. At most 256 items.
                          maxItems: 256
                          type: array
                          items:
                            type: string
                            minLength: 1
                            maxLength: 256
                        values:
                          description: The values to choose from, by `TYPE.field` or `field`.
                          type: object
                          additionalProperties:
                            minItems: 1
                            maxItems: 256
                            type: array
                            items:
                              description: A value.
                              x-kubernetes-preserve-unknown-fields: true
                        governance:
                          description: "Whether messages that only governance may send go through proposals. A sound chain may halt on absurd parameters. Default: `false`."
                          type: boolean
                        contracts:
                          description: Your own contracts on an EVM chain. At most 16 items.
                          maxItems: 16
                          type: array
                          items:
                            type: object
                            properties:
                              name:
                                type: string
                                maxLength: 63
                                pattern: ^[A-Za-z]\w*$
                                description: The name of the contract. The types of its functions begin with it. For example `Vault`.
                              file:
                                description: A JSON file with the `abi` and `bytecode`, as Foundry and Hardhat write it, or with only an ABI. The path is relative to this file. Trellis puts the content in the place of this field when it reads the Testnet. For example `./out/Vault.sol/Vault.json`.
                                type: string
                                maxLength: 512
                              abi:
                                description: "The ABI of the contract. Default: that in `file`. At most 1024 items."
                                maxItems: 1024
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                              bytecode:
                                description: "The creation code. Trellis deploys it unless the contract has an `address`. Default: that in `file`."
                                type: string
                                maxLength: 393216
                                pattern: ^0x([0-9a-fA-F]{2})+$
                              address:
                                description: The address of a contract that is already deployed.
                                type: string
                                maxLength: 42
                                pattern: ^0x[0-9a-fA-F]{40}$
                            required:
                              - name
                chaos:
                  description: How experiments may inject faults into this testnet.
                  type: object
                  properties:
                    kernel:
                      description: "With `true` network faults act on real packets in the kernel, and clients of other projects connect to each other directly, also over UDP. With `false` they connect through TCP relays, and on one machine they can also reach the internet. Default: the kernel is used on Linux with user namespaces, and in a cluster with net agents (docs/guides/kubernetes/real-packets.md). A cluster without net agents refuses `true`."
                      type: boolean
                    watchWrites:
                      description: "With `true` Trellis traces the writes and syncs of each node from its first start, which costs some CPU time. Without it, a `powerLoss` is refused, unless the Testnet accepts the gap `durability` or promises nothing after a crash. Default: true when `chaos run --on FILE` or a search starts the testnet for a power loss (docs/how-it-works/power-loss.md)."
                      type: boolean
                    coverage:
                      description: "With `true` Trellis notes which parts of each client's own code run, from its first start on. The verdict of each run reports them. It needs no other build of the client. Default: true when `chaos run --coverage` or a search starts the testnet (docs/guides/coverage.md)."
                      type: boolean
                    coveredPackages:
                      description: "The packages that `coverage` counts besides the client's own, each with those below it: import paths of Go such as `github.com/cosmos/cosmos-sdk`, crates of Rust, or namespaces of C++. At most 64 items."
                      maxItems: 64
                      type: array
                      items:
                        type: string
                        minLength: 1
                        maxLength: 256
                    differences:
                      description: "What differs between the nodes although it must not matter to the chain. `timeZone`: two nodes get other time zones. `cores`: one node gets a single core. `cache`: some nodes get the other caches of their preset. It applies only to clients that Trellis starts. Default: all three when `chaos run --on FILE` or a search starts the testnet for the fault `transactions`, and otherwise none (docs/guides/transactions.md). At most 3 items."
                      maxItems: 3
                      type: array
                      items:
                        type: string
                        enum:
                          - timeZone
                          - cores
                          - cache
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
                                description: "Key of the taint. Default: any key, with the operator `Exists`."
                                type: string
                                maxLength: 317
                              operator:
                                description: "`Exists` accepts any value. Default: `Equal`."
                                type: string
                                enum:
                                  - Equal
                                  - Exists
                              value:
                                description: Value of the taint.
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
                        affinity:
                          type: object
                          description: As `affinity` in the spec of a pod.
                          x-kubernetes-preserve-unknown-fields: true
                        topologySpreadConstraints:
                          description: "As in a pod. A constraint without `labelSelector` counts the pods of the same group, or the testnet's runners. Default: nodes are spread over machines where that is possible. At most 8 items."
                          maxItems: 8
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                        priorityClassName:
                          description: The PriorityClass of the pods. The chart must allow it in `limits.priorityClasses`. A name, such as `testnets`.
                          type: string
                          minLength: 1
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                variations:
                  type: object
                  additionalProperties:
                    x-kubernetes-preserve-unknown-fields: true
                    minItems: 1
                    maxItems: 64
                    items:
                      minimum: -9007199254740991
                      maximum: 9007199254740991
                      minLength: 1
                      maxLength: 128
                      x-kubernetes-int-or-string: true
                    properties:
                      oneOf:
                        type: object
                        description: The alternatives, each under a name that reports show. An alternative sets fields of a group, such as `client`, and overrides them in the groups of the testnet. Within `client`, objects are merged and `args` are added. Its field `chain` sets fields of `spec.chain`, such as `calendar`.
                        x-kubernetes-preserve-unknown-fields: true
                      share:
                        description: "Share of the runs that get one of the alternatives. Default: `50%`. A percentage, at most `100%`."
                        type: string
                        maxLength: 32
                        pattern: ^\d{1,3}(\.\d+)?%$
                      nodes:
                        description: "Which nodes get the chosen alternative. With `some` only a random part does, for example to mix two versions. Trellis may split a group for that. With `late` only the groups that have `joins` do. Default: `all`."
                        type: string
                        enum:
                          - all
                          - some
                          - late
                      since:
                        description: The first release of the client that supports these settings. A search skips the variation if a `client.version` is older. A release, such as `v0.38.0`.
                        type: string
                        maxLength: 32
                        pattern: ^v?\d+(\.\d+){0,2}$
                    required:
                      - oneOf
                  description: "Changes to this testnet that `trellis explore` tries at random. Other commands ignore them (docs/guides/search.md). A list under the path of a field gives its values, such as `chain.blockInterval: [500ms, 2s]`. `size`, `weights`, `load` and `lateNode` are built in, and `true` turns them on. An entry with another name lists its alternatives in `oneOf`. An entry replaces the variation of the same name in the preset, and `false` turns that off. Default: those of the preset."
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
                - rule: "!(self.chain.?protocol.orValue('trellis') != 'trellis') || self.chain.protocol in ['cometbft'] || has(self.image) || self.groups.all(group, has(group.image) || has(group.pods) || (group.?release.orValue('previous') == 'next' ? self.?releases.?next.?image : self.?releases.?previous.?image).hasValue())"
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
                  description: "`Provisioned`: every node is ready and up to date. `Connected`: they have peers. `Converged`: they follow one chain. `Finalizing`: blocks become final. `Ready` sums these up, and is absent once the testnet is suspended. While it is false, either `Reconciling` or `Stalled` is true (docs/guides/kubernetes/gitops.md). `SameBuild` is false while nodes run another build of Trellis than the operator, and otherwise absent. At most 16 items."
                  maxItems: 16
                  type: array
                  items:
                    type: object
                    properties:
                      type:
                        type: string
                        minLength: 1
                        maxLength: 316
                        description: What the condition is about.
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
                        description: When `status` last changed.
                      reason:
                        type: string
                        minLength: 1
                        maxLength: 1024
                        pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                        description: The cause of the status as one word in camel case, for programs.
                      message:
                        type: string
                        maxLength: 2048
                        description: The cause of the status, for people.
                    required:
                      - type
                      - status
                      - lastTransitionTime
                      - reason
                      - message
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                stack:
                  description: The network stack of Trellis' own nodes. Absent with another protocol.
                  type: string
                  enum:
                    - gossipsub
                    - websocket
                    - casper
                    - kademlia
                specDigest:
                  description: Digest of the spec from which the nodes are made. During an experiment that may be an earlier one.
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
                      description: Both numbers as `ready/desired`.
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
                        description: Name of the group.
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
                      secret:
                        description: The Secret with its URLs, the chain id and funded keys. It is created when the first node answers.
                        type: string
                        maxLength: 253
                    required:
                      - name
                      - desired
                      - ready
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
                        description: Name of the node in faults and verdicts, which is the name of its first pod.
                      group:
                        type: string
                        maxLength: 63
                        description: The group that selects it.
                      pod:
                        type: string
                        maxLength: 253
                        description: Name of the latest pod of the node.
                      uid:
                        type: string
                        maxLength: 64
                        description: The uid of that pod.
                      owner:
                        description: The controller that would replace the pod under another name.
                        type: string
                        maxLength: 320
                      freezeLimit:
                        description: The pauses and kills that its liveness probe allows.
                        type: object
                        properties:
                          maxSeconds:
                            type: integer
                            minimum: 0
                            maximum: 9007199254740991
                            description: The length of the longest freeze. At least 0.
                          gapSeconds:
                            type: integer
                            minimum: 0
                            maximum: 9007199254740991
                            description: Freezes that are less than this apart count as one. At least 0.
                        required:
                          - maxSeconds
                          - gapSeconds
                      goneSince:
                        description: The time since which the node has had no pod.
                        type: string
                        maxLength: 64
                        format: date-time
                        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
                      identity:
                        description: The identity that the node has reported. Absent until it answers.
                        type: object
                        properties:
                          peerId:
                            description: The id by which its peers list it, if its API says.
                            type: string
                            minLength: 1
                            maxLength: 128
                          validator:
                            description: The address or key of its validator, if its API says.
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
                height:
                  description: Block heights of the nodes that answer. While nothing else changes, they are updated every 5s. If the operator serves more than ten testnets, the interval grows to at most 30s.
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
                        description: Hash of the head of this chain.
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
                headCount:
                  description: Number of different chains, including those that `heads` has no room for. From 0 to 5000.
                  type: integer
                  minimum: 0
                  maximum: 5000
              description: What the operator last observed.
              default:
                observedGeneration: 0
{{- end }}
