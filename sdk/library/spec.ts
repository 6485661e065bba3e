// Generated from the schemas in api/ and chaos/ by `npm run generate`.

/**
 * A blockchain test network, which runs on one machine or on Kubernetes.
 */
export interface TestnetDocument {
  /**
   * Version of the format of this document.
   */
  apiVersion: 'trellis.dev/v1alpha1'
  /**
   * What this document describes.
   */
  kind: 'Testnet'
  /**
   * Name, namespace, labels and annotations, as in any Kubernetes object.
   */
  metadata: {
    /**
     * Name of the testnet: lowercase letters, digits and dashes, beginning with a letter. A name, such as `quickstart`. At most 30 characters.
     */
    name: string
    /**
     * Kubernetes namespace. A testnet on one machine refuses any but `default`. Default: the namespace of the command or its context. A name, such as `default`. At most 63 characters.
     */
    namespace?: string
    /**
     * Kubernetes labels, for your own use.
     */
    labels?: {
      [k: string]: string
    }
    /**
     * Kubernetes annotations, for your own use.
     */
    annotations?: {
      [k: string]: string
    }
  }
  /**
   * The chain, the network and the nodes to run.
   */
  spec: {
    /**
     * The random seed. The same seed gives the same keys, genesis and topology. Default: the testnet's name. A seed, such as `spring` or `42`. At most 128 characters.
     */
    seed?: number | string | ReferenceFromEnv | ReferenceFromFile
    /**
     * The container image of all nodes. On one machine, a Testnet that names an image runs in Docker or Podman (docs/guides/containers.md). Default on Kubernetes: the operator's node image, or the image that the makers of a client publish. The protocols `bitcoin` and `exec` have no default. The name of an image, such as `registry.example.com/trellis-node:0.1.0`. At most 512 characters.
     */
    image?: string
    /**
     * The Compose project that starts the nodes. Trellis changes none of its files and volumes.
     */
    compose?: {
      /**
       * The Compose files, relative to this file. Later ones override earlier ones. From 1 to 16 items.
       *
       * @minItems 1
       * @maxItems 16
       */
      files: string[]
      /**
       * The profiles to enable. From 1 to 256 items.
       *
       * @minItems 1
       * @maxItems 256
       */
      profiles?: string[]
      /**
       * Files with the variables that the Compose files use. Default: `.env`. From 1 to 16 items.
       *
       * @minItems 1
       * @maxItems 16
       */
      envFiles?: string[]
      /**
       * If several Testnets have the same `files`: the services that belong to this Testnet besides its nodes. By default, a service belongs to the last Testnet that it needs, by `depends_on` or an address, or else to the first that needs it. Testnets are ordered by `dependsOn`, and then by name. From 1 to 256 items.
       *
       * @minItems 1
       * @maxItems 256
       */
      services?: string[]
      /**
       * The services that carry transfers to other Testnets of the project, each with the services that it uses on both chains, such as `{ hermes: [hub1, zone1] }`. They belong to this Testnet.
       */
      relayers?: {
        /**
         * @minItems 1
         * @maxItems 256
         */
        [k: string]: string[]
      }
      /**
       * The services that may end or crash after the first fault, such as a load tool or a periodic job. From 1 to 256 items.
       *
       * @minItems 1
       * @maxItems 256
       */
      allowExits?: string[]
      /**
       * Lets all services reach your network and the internet.
       */
      connectOutside?: boolean
      /**
       * Trellis fills this in: the services that are no nodes. At most 64 items.
       *
       * @maxItems 64
       */
      others?: {
        /**
         * The name of the service in faults and verdicts. At most 63 characters.
         */
        name: string
        /**
         * The nodes that depend on the service or name its address. At most 256 items.
         *
         * @maxItems 256
         */
        neededBy: string[]
        /**
         * For one of `relayers`: what the service uses. At most 1024 items.
         *
         * @maxItems 1024
         */
        uses?: string[]
        /**
         * Whether its restart policy lets it end with exit code 0.
         */
        mayFinish: boolean
        /**
         * Whether `allowExits` names the service.
         */
        allowsExits: boolean
        /**
         * Whether another container has the same network namespace.
         */
        sharesNetwork: boolean
      }[]
      /**
       * Trellis fills this in: the Testnet that starts a shared project. At most 63 characters.
       */
      startedBy?: string
      /**
       * Trellis fills this in: the fixed subnets, which allow one run at a time. From 1 to 256 items.
       *
       * @minItems 1
       * @maxItems 256
       */
      subnets?: string[]
    }
    /**
     * The blockchain: its protocol, block interval, finality and genesis. It cannot change in a live testnet.
     *
     * @default {}
     */
    chain?: {
      /**
       * The chain that the nodes run. `trellis`: Trellis' own. `cometbft`, `bitcoin`: a client of that protocol. `cosmos`: an application of the Cosmos SDK (docs/guides/presets/cosmos.md). `exec`: any program that `client.exec` of the groups describes (docs/guides/own-client.md). Default: that of a preset in a file, or `trellis`.
       */
      protocol?: 'trellis' | 'cometbft' | 'cosmos' | 'bitcoin' | 'exec'
      /**
       * Every node runs this Ethereum execution client, with Trellis' own chain as its consensus layer (docs/guides/presets/geth.md). Default: none.
       */
      execution?: 'geth'
      /**
       * Structure of Trellis' own chain. `chain`: one block of each height counts. `dag`: a block also merges blocks that were produced in parallel. It needs the stack kademlia. Default: `dag` with that stack, otherwise `chain`.
       */
      consensus?: 'chain' | 'dag'
      /**
       * Mean time between blocks. CometBFT and Cosmos chains need at least 300ms, Bitcoin 200ms and geth 1s. Default: 1s. If clients of `protocol: exec` make their own blocks, there is no default: each run measures the interval. If you set it and the measurement disagrees, the run stops before its first fault. A duration, from `50ms` to `1h`.
       */
      blockInterval?: string
      /**
       * How many blocks and votes finality needs.
       *
       * @default {}
       */
      finality?: {
        /**
         * Number of blocks from one checkpoint to the next. With `api: beacon`, the slots of an epoch. Default: `8`. From 1 to 1024.
         *
         * @default 8
         */
        checkpointInterval?: number
        /**
         * Share of the validators' weight whose votes justify a checkpoint. `2/3` is safe while less than a third of the weight is faulty. With `1/2` or less, the sides of a partition can finalize conflicting blocks. Use that for experiments with `expect: apart`. With `protocol: exec` the field changes nothing in your chain, and tells the verdict which quorum it has. There `1/2` means more than half, as in Raft. Default: `2/3`. A fraction, at most `1/1`.
         *
         * @default "2/3"
         */
        quorum?: string
      }
      /**
       * The first block, and the accounts that it funds.
       *
       * @default {}
       */
      genesis?: {
        /**
         * Timestamp of the genesis block, in UTC. It is not the start of the testnet, so the same file always gives the same genesis. Default: `2026-01-01T00:00:00Z`. A time, such as `2026-01-01T00:00:00Z`. At most 32 characters.
         *
         * @default "2026-01-01T00:00:00Z"
         */
        time?: string
        /**
         * Initial balance of each account that Trellis funds on its own chain: for load, runs and applications. Default: `1000000000`. At least 0.
         *
         * @default 1000000000
         */
        balance?: number
        /**
         * Further funded accounts on Trellis' own chain, for your own transactions. At most 4096 items.
         *
         * @maxItems 4096
         * @default []
         */
        accounts?: {
          /**
           * The ed25519 public key of the account, as 64 lowercase hex digits. At most 64 characters.
           */
          address: string
          /**
           * Initial balance of the account. At least 0.
           */
          balance: number
        }[]
      }
      /**
       * Settings of `protocol: cosmos` (docs/guides/presets/cosmos.md).
       */
      cosmos?: {
        /**
         * Fields to change in the genesis.json that the program's `init` writes, such as `app_state.slashing.params`. Objects are merged, and lists are replaced. Default: none.
         */
        genesis?: {
          [k: string]: unknown
        }
        /**
         * The output of the program's `export`. The chain begins with that state at its height, and the validators of this testnet get all voting power. The path is relative to this file; in a cluster it is an absolute path in the image. Default: a new chain. A path, such as `./exported.json`. At most 1024 characters.
         */
        genesisFile?: string
        /**
         * The gas price that the nodes demand and Trellis' transfers pay. All accounts get funds in its denomination. Default: that of the genesis or of the program's app.toml, if there is one. A price, such as `0.025uatom`. At most 256 characters.
         */
        gasPrice?: string
        /**
         * The tokens that a validator bonds for each unit of its `weight`. Every funded account gets a billion times this amount. Default: 10^6, which is usually one unit of voting power, or 10^18 if the staking coin is also the coin of an EVM. An amount in quotes, such as `"1000000"`. At most 40 characters.
         */
        stake?: string
      }
      /**
       * What the chain guarantees, and therefore what a verdict demands of it (docs/how-it-works/verdicts.md). Trellis' own chain takes only `blockWithin`, `respondsWithin` and `acceptGaps`.
       */
      promises?: {
        /**
         * Who produces the next block. `lottery`: any validator, by chance and weight. `turns`: validators in a rotation by weight, and the next one steps in for a missing one. `slots`: like `turns`, but the slot of a missing one stays empty. `duties`: slots whose proposers are drawn by weight, in epochs of `finality.checkpointInterval` slots. `leader`: one validator produces all blocks until another one replaces it, as in Raft. `unknown`: nothing is promised. Default: `turns` for cometbft and cosmos, `lottery` for bitcoin and with `exec.produce`, `duties` with `api: beacon`, `unknown` for exec.
         */
        blocks?: 'lottery' | 'turns' | 'slots' | 'duties' | 'leader' | 'unknown'
        /**
         * With `false` the chain produces blocks only for transactions, so an experiment sends some during the whole run. Default: `true`.
         */
        emptyBlocks?: boolean
        /**
         * How blocks become final. `checkpoints`: later, with the votes of the quorum. `instant`: immediately, with the votes of more than the quorum. That is two thirds of the weight, unless `chain.finality.quorum` says otherwise. `reported`: by rules that only the clients know; a run cannot pass unless they name a final block. `none`: never. Default: `instant` for cometbft and cosmos, `none` for bitcoin, `checkpoints` with `api: beacon`, `reported` for exec.
         */
        finality?: 'checkpoints' | 'instant' | 'reported' | 'none'
        /**
         * Largest usual distance between the head and the newest final block, in blocks, or with `blocks: duties` in slots. It applies only to `finality: checkpoints` and `reported`. With `reported`, write it if the first final block takes more than half of `steadyState.within`. Default: three epochs with `blocks: duties`, otherwise measured before the faults. From 0 to 100000.
         */
        finalityDistance?: number
        /**
         * `fixed`: the validators and their weights are those of the groups. `changing`: they are read from the chain. With `api: ethereum`, `changing` also lets a fault use the votes of Clique and QBFT. Default: `changing` for cometbft and cosmos and with `exec.validators`, otherwise `fixed`.
         */
        validators?: 'fixed' | 'changing'
        /**
         * The share of the calendar's `signing-window` that a validator may miss without being jailed. If faults make it miss more, it may leave the set or lose weight. Default: `50%`, or for cosmos what the file's `min_signed_per_window` leaves. A percentage, at most `100%`.
         */
        toleratedDowntime?: string
        /**
         * Set `true` if the clients report all evidence of double signing. The verdict then takes the lack of a report to mean that nobody signed twice. Evidence against an honest validator fails a run with either value. Default: `true` for cometbft and cosmos, otherwise `false`.
         */
        reportsDoubleSigning?: boolean
        /**
         * Which blocks the chain must still have after nodes were killed and restarted. `blocks`: each node keeps its final blocks, and every other block that the nodes had agreed on remains on at least one node. A power loss may take those that are not final, or on a chain without finality the five newest. `finalized`: only the final blocks. `nothing`: a node may restart without any blocks, even after a clean shutdown. `unknown`: a run that stops a node cannot pass. Default: `unknown` with `api: ethereum`, `bitcoin` and `beacon`, otherwise `blocks`.
         */
        survivesCrash?: 'blocks' | 'finalized' | 'nothing' | 'unknown'
        /**
         * What the timestamp of a block means. `production`: the moment at which it was produced. `other`: anything else, such as the time of a template or of an earlier vote. Trellis then uses the time at which it first saw the block. Default: `other` with `api: ethereum`, and with `api: bitcoin` unless `produce` marks the blocks; otherwise `production`.
         */
        blockTimes?: 'production' | 'other'
        /**
         * With `true` a node may lack old blocks, because it deletes them or starts from a snapshot. With `false` a node that no longer serves them fails a run. Default: `true` for cosmos, with `api: beacon`, and where the settings of a client turn on state sync, `prune` or `min-retain-blocks`; otherwise `false`.
         */
        prunes?: boolean
        /**
         * Set `true` if the chain may include the same transaction in two blocks, and rejects the second copy only when it executes it. With `false` a second inclusion fails a run. Default: `true` for cometbft, otherwise `false`.
         */
        repeatsTransactions?: boolean
        /**
         * The events after which a transaction that a node has accepted may be lost. `restart`: a fault ended the process of that node. `full-mempool`: that node refused another one because its mempool was full. If that node is no validator, a refusal by any node counts. `reorg`: that node reverted blocks. `expiry`: transactions are valid only for a few blocks or seconds, and a fault on any node may have delayed this one. Trellis must have seen the event while the transaction waited, and before it was overdue. No event excuses the loss of a final transaction. Default: `[restart, full-mempool]` for trellis, cometbft and cosmos and with `api: ethereum`, also `reorg` with `api: bitcoin`, otherwise `[restart]`. At most 4 items.
         *
         * @maxItems 4
         */
        losesTransactionsOn?: ('restart' | 'full-mempool' | 'reorg' | 'expiry')[]
        /**
         * Set `true` if a node announces a transaction only once, and not to peers that connect later. A transaction that waited during a fault, or before the nodes had recovered, then need not be included. It must still be included if the node that accepted it is a validator and has kept running. Default: `true` for bitcoin, otherwise `false`.
         */
        offersTransactionsOnce?: boolean
        /**
         * Longest time that connected, healthy validators with the quorum may need for the next block, during faults and after them. With `blocks: turns`, or with instant finality and no leader, the limit is multiplied by the number of missing validators. If validators take turns and one is missing, all delays within one rotation count together. Unless `blocks` is `turns` or `leader`, the limit is at least 18 mean block intervals. Default: `15s`, or 10 block intervals if that is longer. A duration, from `100ms` to `168h`.
         */
        blockWithin?: string
        /**
         * Longest time for which a healthy node may not answer, or may lag behind its peers without importing a block. Shorter hangs are added up over a period of four times this limit. Default: `5s`; a node that lags gets 5 block intervals if that is longer. A duration, from `100ms` to `168h`.
         */
        respondsWithin?: string
        /**
         * Time that the clients need to reconnect and catch up after a fault. Set it if they wait long before they dial again. The default of `heal.within` is then at least this time, plus the time that TCP may wait before it retransmits. Default: an estimate from the length of the faults. A duration, from `1s` to `2h`.
         */
        healsWithin?: string
        /**
         * Number of blocks by which the state that a node serves may be behind its own head. A read of an older state fails a run. Default: `1`, because many clients store a block before they execute it. From 0 to 100000.
         */
        readLag?: number
        /**
         * Set `true` if a read at any node sees every write that was acknowledged as executed before the read began. Default: `false`.
         */
        freshReads?: boolean
        /**
         * Set `false` if a sender pays another fee than its receipt shows, or if the chain takes a tax. A transfer may then cost more than its signed limit, and deliver less than its amount. An account's balance after each of its payments is then learned from reads. These must still agree with each other and with what it receives. Default: `true`.
         */
        receiptsShowFees?: boolean
        /**
         * Longest time that a running node may need, once it has a block, until it finds the transactions of that block by their ids and serves their events. Default: `respondsWithin`. A duration, from `100ms` to `168h`.
         */
        indexWithin?: string
        /**
         * Number of newest blocks whose transactions a node finds by their ids. Set `0` for a client without an index. Default: all blocks that the node has. From 0 to 1000000000.
         */
        indexDepth?: number
        /**
         * A regular expression for the message with which a release halts at the height of an upgrade. Case is ignored, and the message must also name the height. Default: `\b(halt|upgrade)`. At most 200 characters.
         */
        haltMessage?: string
        /**
         * Public bugs of the client. A failure with a listed symptom, on a node that ran a listed release, is reported as known. Its check gets no tick, but the run can pass. Every other failure still counts. A list replaces that of the preset, so with `[]` these bugs fail a run. Default: for cometbft and cosmos, `index-lost-at-crash` and `index-lost-at-shutdown` of the releases that report 0.38 or 0.39; for btcd, `confirmed-in-mempool` of 0.26; otherwise none. At most 32 items.
         *
         * @maxItems 32
         */
        knownBugs?: {
          /**
           * The kind of failure. Another bug with the same symptom also counts as known. `lost-transaction`: an accepted transaction is in no block and no mempool. `stuck-transaction`: a transaction stays in a mempool. `executed-twice`: a transaction succeeds twice. `executed-after-refusal`: a transaction succeeds although it was refused. `double-spend`: two conflicting transactions succeed. `wrong-receipt`: a receipt contradicts its transaction. `wrong-commitment`: the content of a block does not fit a hash or a sum in its header. `changed-result`: two readings of a block have different results. `changed-answer`: two whole answers about a block differ. `index-lost-at-crash`: a node finds no transaction of a block that it got just before it crashed, was killed or lost power. `index-lost-at-shutdown`: the same for a block that it got during a clean shutdown, or just before it. `confirmed-in-mempool`: a node says that a transaction of its blocks is still in its mempool. `not-indexed`: a node does not find any other transaction of its blocks. `found-above-head-after-crash`: a node finds a transaction in a block that it lost in a crash, and that is still above its head. `wrong-lookup`: a node names any other wrong block or result for a transaction. `stale-read`: a read misses an acknowledged write despite `freshReads`, but equals a recent state of its node. `wrong-read`: a read equals no such state. `wrong-events`: the events of a range differ from those of its blocks. `lasting-error`: a healthy node keeps failing a request that it promises to serve.
           */
          symptom:
            | 'lost-transaction'
            | 'stuck-transaction'
            | 'executed-twice'
            | 'executed-after-refusal'
            | 'double-spend'
            | 'wrong-receipt'
            | 'wrong-commitment'
            | 'changed-result'
            | 'changed-answer'
            | 'index-lost-at-crash'
            | 'index-lost-at-shutdown'
            | 'confirmed-in-mempool'
            | 'not-indexed'
            | 'found-above-head-after-crash'
            | 'wrong-lookup'
            | 'stale-read'
            | 'wrong-read'
            | 'wrong-events'
            | 'lasting-error'
          /**
           * The releases that have the bug, as the nodes report them. `v0.38` stands for every `0.38.x`, and `"*"` for any release, also one that reports no version. From 1 to 32 items.
           *
           * @minItems 1
           * @maxItems 32
           */
          versions: string[]
          /**
           * For the finding `answers`: the requests that show the bug, as a failure names them, such as `eth_getLogs`. Default: all. From 1 to 32 items.
           *
           * @minItems 1
           * @maxItems 32
           */
          requests?: string[]
          /**
           * The public report of the bug. A URL, such as `https://example.org/issues/1`. At most 200 characters.
           */
          issue: string
        }[]
        /**
         * Promises that may stay untested, by the ids of their findings, such as `[durability]`. A run is inconclusive if one of its faults tests a promise and Trellis could not check it. With this field the run can pass, and its sentence names the gap. A violation that Trellis does see still fails the run. Default: none. At most 32 items.
         *
         * @maxItems 32
         */
        acceptGaps?: string[]
      }
      /**
       * The periods and forks of the chain, each under a name of your choice, such as `epoch: { every: 50 }`. A run goes on beyond their next boundaries, and faults can aim at them. A preset adds its own entries, and configures its client with those that you write under their names (docs/guides/calendar.md).
       */
      calendar?: {
        [k: string]: {
          /**
           * The length of a period, such as an epoch. An integer counts blocks, so `50` has its boundaries at the heights 50, 100 and so on. A duration counts from 1970, so `24h` turns at midnight in UTC. A number of blocks or a duration, such as `50` or `24h`. At most 32 characters.
           */
          every?: number | string
          /**
           * The height or the time of a fork, which comes only once. With `every`, it is the first boundary of the period. A height or a time, such as `120` or `2030-01-01T00:00:00Z`. At most 20 characters.
           */
          at?: number | string
          /**
           * The length of a wait or a sliding window, such as the unbonding time. It has no fixed boundary, because a transaction or a fault starts it. Not with `every` or `at`. A number of blocks or a duration, such as `50` or `24h`. At most 32 characters.
           */
          lasts?: number | string
          /**
           * With `false` a run does not wait for the next boundary after its last fault. Faults can still aim at that boundary, and the verdict names it. Default: `true`, except in the entries that a preset has by default.
           */
          wait?: boolean
        }
      }
      /**
       * With `short` the preset gives its client periods and forks that a run can reach, such as a signing window of 12 blocks (docs/guides/calendar.md). The entries of `calendar` override them. Default: `usual`.
       */
      periods?: 'usual' | 'short'
      /**
       * Maximum size of a block. geth needs at least 512KiB. Default: `1MiB`. A size, from `1KiB` to `4MiB`.
       *
       * @default "1MiB"
       */
      maxBlockBytes?: number | string
    }
    /**
     * How the nodes are connected, and what the links between them are like.
     *
     * @default {}
     */
    network?: {
      /**
       * The protocols by which Trellis' own nodes find each other and spread blocks, votes and transactions (docs/how-it-works/built-in-node.md). Default: `gossipsub`.
       *
       * @default "gossipsub"
       */
      stack?: 'gossipsub' | 'websocket' | 'casper' | 'kademlia'
      /**
       * Which nodes are connected to each other.
       *
       * @default {}
       */
      topology?: {
        /**
         * `discovered`: nodes find each other through a group of role `bootstrap`. Clients of other projects without such a group get `full`. The other shapes give each node fixed peers. `full`: all others. `ring`: its two neighbours. `star`: the first node. `random`: at least `degree` others. `full` and `star` allow 65 nodes. Default: `discovered`.
         *
         * @default "discovered"
         */
        shape?: 'discovered' | 'full' | 'ring' | 'star' | 'random'
        /**
         * Minimum number of peers of each node. The shape `random` needs it, and the others refuse it. It must be below the number of nodes. From 2 to 32.
         */
        degree?: number
      }
      /**
       * Where the nodes are. Two regions need coordinates, or a delay in `links`. Default: one region, named `default`. At most 64 items.
       *
       * @maxItems 64
       * @default []
       */
      regions?: {
        /**
         * Name of the region, by which groups, links and faults refer to it. A name, such as `frankfurt`. At most 63 characters.
         */
        name: string
        /**
         * A city or cloud region that gives the region its coordinates. Not with `latitude` and `longitude`. Default: the region's name, if that is one of the places.
         */
        place?:
          | 'af-south-1'
          | 'cape-town'
          | 'ap-east-1'
          | 'hong-kong'
          | 'ap-east-2'
          | 'taipei'
          | 'ap-northeast-1'
          | 'tokyo'
          | 'ap-northeast-2'
          | 'seoul'
          | 'ap-northeast-3'
          | 'osaka'
          | 'ap-south-1'
          | 'mumbai'
          | 'ap-south-2'
          | 'hyderabad'
          | 'ap-southeast-1'
          | 'singapore'
          | 'ap-southeast-2'
          | 'sydney'
          | 'ap-southeast-3'
          | 'jakarta'
          | 'ap-southeast-4'
          | 'melbourne'
          | 'ap-southeast-5'
          | 'kuala-lumpur'
          | 'ap-southeast-7'
          | 'bangkok'
          | 'ca-central-1'
          | 'montreal'
          | 'ca-west-1'
          | 'calgary'
          | 'eu-central-1'
          | 'frankfurt'
          | 'eu-central-2'
          | 'zurich'
          | 'eu-north-1'
          | 'stockholm'
          | 'eu-south-1'
          | 'milan'
          | 'eu-south-2'
          | 'zaragoza'
          | 'eu-west-1'
          | 'dublin'
          | 'eu-west-2'
          | 'london'
          | 'eu-west-3'
          | 'paris'
          | 'il-central-1'
          | 'tel-aviv'
          | 'me-central-1'
          | 'dubai'
          | 'me-south-1'
          | 'bahrain'
          | 'mx-central-1'
          | 'queretaro'
          | 'sa-east-1'
          | 'sao-paulo'
          | 'us-east-1'
          | 'ashburn'
          | 'us-east-2'
          | 'columbus'
          | 'us-west-1'
          | 'san-jose'
          | 'us-west-2'
          | 'boardman'
        /**
         * Degrees north. Needs `longitude`. From -90 to 90.
         */
        latitude?: number
        /**
         * Degrees east. Needs `latitude`. From -180 to 180.
         */
        longitude?: number
      }[]
      /**
       * Permanent delay, jitter, loss and bandwidth of the links between nodes. Faults add to them. At most 4096 items.
       *
       * @maxItems 4096
       * @default []
       */
      links?: {
        /**
         * Region of the sender. The entry also applies in the opposite direction, unless another entry sets the same property there. An entry without `from` and `to` sets the defaults of all links. At most 63 characters.
         */
        from?: string
        /**
         * Region of the receiver. It may equal `from`, for the links within a region. At most 63 characters.
         */
        to?: string
        /**
         * One-way delay. Default: computed from the distance between the regions, and none within a region. A duration, at most `10s`.
         */
        delay?: string
        /**
         * Standard deviation of the delay. Default: none. A duration, at most `10s`.
         */
        jitter?: string
        /**
         * How much a packet's jitter depends on that of the previous packet. Needs `jitter`. Default: `0%`. A percentage, at most `100%`.
         */
        correlation?: string
        /**
         * Share of the packets that are lost. TCP retransmits them, so data arrives late. Default: `0%`. A percentage, at most `99%`.
         */
        loss?: string
        /**
         * Bandwidth from one node to one other node, headers included and over all their connections. Each direction has its own limit. Default: unlimited. A rate, from `8bit/s` to `100Gbit/s`.
         */
        rate?: string
      }[]
      /**
       * How Trellis' own nodes find peers.
       */
      discovery?: SpecNetworkDiscovery
      /**
       * Connection limits of Trellis' own nodes.
       */
      limits?: SpecNetworkLimits
      /**
       * Switches for the defences of Trellis' own nodes, to measure what each one prevents (docs/guides/byzantine.md).
       */
      defences?: {
        /**
         * Peers that misbehave are disconnected and banned. Default: `true`.
         */
        scores?: boolean
        /**
         * Gossipsub prefers the peers that deliver messages first for its mesh. Default: `true`.
         */
        meshScores?: boolean
        /**
         * Gossipsub announces recent messages to peers outside its mesh. Default: `true`.
         */
        lazyGossip?: boolean
        /**
         * Shortly after a node has relayed a block, it announces the block to the peers to which it has not sent it. Default: `true`.
         */
        eagerGossip?: boolean
        /**
         * Gossipsub sends a node's own messages to all its peers. Default: it does so only for its own blocks below 14 KiB.
         */
        floodPublish?: boolean
        /**
         * A node limits the rate at which it relays transactions of accounts without funds, which cost their sender nothing. Default: `true`.
         */
        freeRelayLimit?: boolean
        /**
         * A node limits the unfinished handshakes of each host, so that a few hosts cannot block all new connections. Default: `true`.
         */
        handshakeShares?: boolean
        /**
         * A node limits the data that it serves to all peers with a bad reputation together. Default: `true`.
         */
        reputationBudget?: boolean
        /**
         * A node limits the rate of requests from each peer. A request for more items or bytes counts more. Default: `true`.
         */
        requestLimits?: boolean
        /**
         * One host gets at most `limits.perHost` connections. Default: `true`.
         */
        hostLimits?: boolean
        /**
         * A node limits the entries of its address book for each host, for each peer that reported them and for each range of IP addresses, so that an attacker cannot fill it. Default: `true`.
         */
        addressBuckets?: boolean
        /**
         * Before a node drops an address that once worked from its full address book, it dials the address, and keeps it if a peer answers. Default: `true`.
         */
        testBeforeEvict?: boolean
        /**
         * After a restart a node first dials the outbound peers that last delivered blocks. Default: `true`.
         */
        anchors?: boolean
        /**
         * A host that asks for addresses again gets the same ones, so that it cannot learn the whole address book. Default: `true`.
         */
        stableAnswers?: boolean
        /**
         * Outbound peers are chosen at random, and spread over ranges of IP addresses and over regions. Default: `true`.
         */
        outboundSpread?: boolean
        /**
         * A node at its limit of inbound connections makes room for a new peer by dropping one from the range of IP addresses that has the most. Default: `true`.
         */
        inboundEviction?: boolean
        /**
         * A node that suspects that it is cut off dials extra peers in other ranges of IP addresses. Default: `true`.
         */
        partitionSearch?: boolean
      }
      /**
       * Parameters of the stack gossipsub, named as in its specification. Other stacks refuse them.
       */
      gossipsub?: SpecNetworkGossipsub
      /**
       * Parameters of the stack casper, which spreads items by infection gossip. Other stacks refuse them.
       */
      casper?: {
        /**
         * A node stops offering an item when this many peers have taken it. The hub of a `star` offers it to all its peers. Default: `3`. From 1 to 32.
         *
         * @default 3
         */
        infectionTarget?: number
        /**
         * A node stops offering an item when this share of the peers that it contacted already had it. Default: `80%`. A percentage, at most `99%`.
         *
         * @default "80%"
         */
        saturation?: string
      }
      /**
       * Parameters of the stack kademlia, which relays items to peers at all distances of its routing table. Other stacks refuse them.
       */
      kademlia?: {
        /**
         * Number of peers in each bucket of the routing table: Kademlia's k. Default: `20`. From 1 to 64.
         *
         * @default 20
         */
        bucketSize?: number
        /**
         * Number of peers without an item to which a node tries to relay it. The hub of a `star` relays it to all its peers. Default: `5`. From 1 to 32.
         *
         * @default 5
         */
        relayFactor?: number
        /**
         * A node stops offering an item when this share of the peers that it contacted already had it. Default: `80%`. A percentage, at most `99%`.
         *
         * @default "80%"
         */
        relaySaturation?: string
      }
    }
    /**
     * Settings of all nodes. A group overrides them field by field, and its `overrides` do so for single nodes.
     *
     * @default {}
     */
    defaults?: {
      /**
       * Region of the node, one of `spec.network.regions`. Default: the nodes of a group are spread evenly over all regions. At most 63 characters.
       */
      region?: string
      /**
       * A validator's share in block production and votes, relative to the other validators. An attacker has a weight only if its group sets one, and other roles have none. Default: `100`. From 1 to 1000000.
       */
      weight?: number
      /**
       * Least severe level that the node, or the sidecar of a client, logs. Default: `info`.
       */
      logLevel?: 'error' | 'warn' | 'info' | 'debug'
      /**
       * The node also accepts libp2p connections over WebSocket. For the stack gossipsub only. Default: `false`.
       */
      websocket?: boolean
      /**
       * CPU and memory of each node. Default: on Kubernetes the values of the operator's chart, and otherwise no limits.
       */
      resources?: SpecDefaultsResources
      /**
       * On Kubernetes: a persistent volume for each node. Default: none, so a node's data is deleted with its pod.
       */
      storage?: SpecDefaultsStorage
      /**
       * On Kubernetes: the placement, labels and annotations of the pods (docs/guides/kubernetes/platform.md), and what their images need (docs/guides/kubernetes/own-image.md). Labels and annotations add to those of `spec.defaults` and the operator's chart. Every other field replaces theirs.
       */
      pod?: SpecDefaultsPod
    }
    /**
     * The nodes, in groups that share a role and settings. At least one group must produce blocks. From 1 to 64 items.
     *
     * @minItems 1
     * @maxItems 64
     */
    groups: {
      /**
       * Name of the group. Its nodes are called NAME-0, NAME-1 and so on. A name, such as `miners`. At most 20 characters.
       */
      name: string
      /**
       * What the nodes do. `validator` or `miner`: produce blocks and vote; both words mean the same role. `full`: verify and relay blocks. `bootstrap`: a full node through which the others find peers. `light`: keep headers only (docs/how-it-works/built-in-node.md). `load`: a full node that sends the transactions of `spec.load`. `attacker`: a full node until an `attack` fault begins (docs/guides/byzantine.md). `twin`: a second copy of a validator, which runs only during a `twins` fault (docs/guides/byzantine.md).
       */
      role: 'bootstrap' | 'validator' | 'miner' | 'full' | 'light' | 'load' | 'attacker' | 'twin'
      /**
       * Number of nodes. All groups together may have 5000. With `pods`: the least number of pods. Default: `1`. From 1 to 5000.
       *
       * @default 1
       */
      count?: number
      /**
       * Nodes that already run. Trellis starts nothing, and reads them as `client.exec.api` says (docs/guides/attach.md). Not on Kubernetes. From 1 to 256 items.
       *
       * @minItems 1
       * @maxItems 256
       */
      nodes?: {
        /**
         * Name of the node in faults and verdicts. A name, such as `node0`. At most 63 characters.
         */
        name: string
        /**
         * Where the node serves its API: an http or https URL, with a path, a user and a password if it needs them. At most 4096 characters.
         */
        url: string | ReferenceFromEnv | ReferenceFromFile
        /**
         * The address or key by which blocks name this node's validator. Default: what its API says, or else its name. At most 128 characters.
         */
        validator?: string
        /**
         * The weight of its validator, where the API reports none. Default: the group's. At least 1.
         */
        weight?: number
        /**
         * The id by which its peers list it. Default: what its API says, or else its name. At most 128 characters.
         */
        peerId?: string
        /**
         * Set by Trellis: the selected container, service or pod. At most 253 characters.
         */
        source?: string
        /**
         * Set by Trellis: a shared mount of a node that has none to itself. At most 512 characters.
         */
        sharedPath?: string
        /**
         * Set by Trellis: the variables of its Compose service that `spec.chaos.differences` must not replace. At most 8 items.
         *
         * @maxItems 8
         */
        variables?: string[]
        /**
         * Set by Trellis: the freezes that a pod's liveness probe allows.
         */
        freezeLimit?: {
          /**
           * The length of the longest freeze. At least 0.
           */
          maxSeconds: number
          /**
           * Freezes that are less than this apart count as one. At least 0.
           */
          gapSeconds: number
        }
      }[]
      /**
       * The nodes are containers of Docker or Podman. Needs one of `names`, `labels` and `services`.
       */
      containers?: {
        /**
         * The names of containers that already run. From 1 to 256 items.
         *
         * @minItems 1
         * @maxItems 256
         */
        names?: string[]
        /**
         * Selects the containers that have all of these labels. Each of them must run.
         */
        labels?: {
          [k: string]: string
        }
        /**
         * The names of services in `spec.compose`. From 1 to 256 items.
         *
         * @minItems 1
         * @maxItems 256
         */
        services?: string[]
        /**
         * The port at which each node serves its API inside its container. It need not be published. From 1 to 65535.
         */
        port: number
        /**
         * By the name of each node, the address or key by which blocks name its validator, if its API does not say.
         */
        validators?: {
          [k: string]: string
        }
        /**
         * With `api: ethereum`, for a client whose API does not say which validator it is. For each node by name, this is a file in its container with only its validator's private key or address, in hex. Trellis reads the file when the testnet starts and keeps only the address, so the keys may be new in every run.
         */
        keyFiles?: {
          [k: string]: string
        }
        /**
         * With `services`: by the name of each node, the folders of a shared volume that only this node writes, as in `{ node-1: [/data/a] }`. They add to `client.dataPaths`.
         */
        dataPaths?: {
          /**
           * @maxItems 8
           */
          [k: string]: string[]
        }
      }
      /**
       * The nodes are pods that already run. Their namespace must have opted in.
       */
      pods?: {
        /**
         * Selects the pods of the Testnet's namespace that have all of these labels.
         */
        labels: {
          [k: string]: string
        }
        /**
         * The container of the node, if the pods have several. At most 63 characters.
         */
        container?: string
        /**
         * The port at which each node serves its API inside its container. It need not be published. From 1 to 65535.
         */
        port: number
        /**
         * By the name of each node, the address or key by which blocks name its validator, if its API does not say.
         */
        validators?: {
          [k: string]: string
        }
      }
      /**
       * With `nodes`: your commands, through which faults act on one node. They run in the folder of this file, and may contain the node's `{name}`, `{index}`, `{url}`, `{host}` and `{port}`.
       */
      commands?: {
        /**
         * Ends the node without warning, for the fault `kill`. Needs `start`. From 1 to 64 items.
         *
         * @minItems 1
         * @maxItems 64
         */
        kill?: string[]
        /**
         * Shuts the node down and waits until it has ended, for the fault `restart`. Needs `start`. From 1 to 64 items.
         *
         * @minItems 1
         * @maxItems 64
         */
        stop?: string[]
        /**
         * Starts the node in the background, with its data. It must do nothing to a node that runs. From 1 to 64 items.
         *
         * @minItems 1
         * @maxItems 64
         */
        start?: string[]
        /**
         * Freezes the node, for the fault `pause`. Needs `resume`. From 1 to 64 items.
         *
         * @minItems 1
         * @maxItems 64
         */
        pause?: string[]
        /**
         * Lets a frozen node continue. From 1 to 64 items.
         *
         * @minItems 1
         * @maxItems 64
         */
        resume?: string[]
        /**
         * Cuts the node from the node `{other.name}`, for the fault `partition`. It runs for both ends of each link. Without a placeholder `{other.*}`, it cuts the node from all others. Needs `heal`. From 1 to 64 items.
         *
         * @minItems 1
         * @maxItems 64
         */
        cut?: string[]
        /**
         * Undoes `cut`, with the same placeholders. From 1 to 64 items.
         *
         * @minItems 1
         * @maxItems 64
         */
        heal?: string[]
      }
      /**
       * For attackers: the number of peers that each node appears as (docs/guides/byzantine.md). Default: `1`. From 1 to 32.
       */
      identities?: number
      /**
       * Required for twins: the group of validators whose keys they have. The first twin copies the first validator, and so on. A name, such as `miners`. At most 20 characters.
       */
      twinOf?: string
      /**
       * Starts the nodes later, without a chain, so that they must sync. Needs either `height` or `after`. Once the group has started, it keeps running. Default: they start with the testnet.
       */
      joins?: {
        /**
         * The group starts when any node has reached this block height. From 1 to 1000000000.
         */
        height?: number
        /**
         * The group starts this long after the Testnet was created, or after `trellis up` on one machine. A duration, at most `24h`.
         */
        after?: string
      }
      /**
       * How a node of Trellis, geth, CometBFT or Cosmos catches up when it has no chain. `full`: it executes every block. `snapshot`: it downloads the state at a final block and executes the blocks above it (docs/how-it-works/built-in-node.md). Default: `full`.
       */
      sync?: 'full' | 'snapshot'
      /**
       * With `false` the nodes are behind NAT: they can dial, and others connect to them only by hole punching (docs/how-it-works/built-in-node.md). Default: `true`.
       */
      reachable?: boolean
      /**
       * The groups whose nodes these nodes dial, such as the sentries of validators. Their only other peers are the nodes of groups that list this group. Needs a `network.topology.shape` other than `discovered`. That topology connects the groups without this field. Default: the peers of the topology. From 1 to 64 items.
       *
       * @minItems 1
       * @maxItems 64
       */
      peers?: string[]
      /**
       * The container image of this group. Default: `spec.image`. The name of an image, such as `registry.example.com/trellis-node:0.1.0`. At most 512 characters.
       */
      image?: string
      /**
       * The program that the nodes run. With the protocol `trellis`, it is their execution client (docs/guides/presets/README.md). A name is short for `{ preset: NAME }`. Default: the protocol's usual client.
       */
      client?:
        | 'cometbft'
        | 'cosmos'
        | 'btcd'
        | 'geth'
        | 'bitcoind'
        | 'etcd'
        | 'monero'
        | {
            /**
             * A client that Trellis knows; the other fields adjust it. Default: `cometbft` and `cosmos` for those protocols, `btcd` for bitcoin, or the client in `chain.execution`.
             */
            preset?: 'cometbft' | 'cosmos' | 'btcd' | 'geth' | 'bitcoind' | 'etcd' | 'monero'
            /**
             * A file of `kind: Preset`: its path relative to this file, or the name of an npm package. The other fields and `spec.chain` override its fields. For a cluster, `trellis up` and `trellis plan --resolved` replace this field with the content of the preset (docs/guides/write-a-preset.md). At most 4096 characters.
             */
            from?: string
            /**
             * How to start and query the program. `protocol: exec` requires it. With a preset, each field replaces that part of the preset (docs/guides/own-client.md).
             */
            exec?: {
              /**
               * The program and its arguments. It is required without a preset. It runs in the node's folder and must stay in the foreground until it gets its `stopSignal`. A word that begins with `./` or `../` is a path relative to this file. The program `{node}` is the Node.js that runs Trellis. All commands may contain `{name}`, `{index}`, `{home}`, `{host}`, `{chain}`, `{genesis}`, `{password}`, `{key}`, `{key.secp256k1}`, `{validator.key}`, `{validator.key.secp256k1}`, `{validator.publicKey}`, `{validator.index}`, `{validator.name}`, `{id}`, `{id.libp2p}`, `{id.secp256k1}`, `{id.enode}`, `{id.libp2p.secp256k1}`, `{port.NAME}`, `{peers}`, `{members}`, `{peer}`, `{member}` (docs/guides/own-client.md). From 1 to 64 items.
               *
               * @minItems 1
               * @maxItems 64
               */
              command?: (string | ReferenceFromEnv | ReferenceFromFile)[]
              /**
               * Further processes of the node, such as an execution client or a signer. They start in order before `command`. When one of them crashes, the node ends. At most 8 items.
               *
               * @maxItems 8
               */
              processes?: {
                /**
                 * The name of the process in errors, in faults (`NODE/NAME`), and before its lines in the node's log. At most 15 characters.
                 */
                name: string
                /**
                 * The program and its arguments, as in `exec.command`. From 1 to 64 items.
                 *
                 * @minItems 1
                 * @maxItems 64
                 */
                command: (string | ReferenceFromEnv | ReferenceFromFile)[]
                /**
                 * The image of this process, which then has a container of its own. Other commands of the same program run there too (docs/guides/kubernetes/own-image.md). Default: the node's image. The name of an image, such as `registry.example.com/trellis-node:0.1.0`. At most 512 characters.
                 */
                image?: string
                /**
                 * Environment variables besides those of `client.env`.
                 */
                env?: {
                  [k: string]: string | ReferenceFromEnv | ReferenceFromFile
                }
                /**
                 * How each peer is written in `{peers}` of this process. Default: as in `exec.peer`. At most 4096 characters.
                 */
                peer?: string
                /**
                 * The name of a TCP port. The next process starts once this one accepts connections there. Default: the next one starts immediately. At most 15 characters.
                 */
                listens?: string
                /**
                 * The name of a TCP port of another process to which this one connects, as a remote signer does. A partition of this process cuts that port and the one of `listens`. At most 15 characters.
                 */
                connects?: string
              }[]
              /**
               * Ports by name, outside of 17400 to 17999: a number for TCP, or a text such as `9000/udp`. On one machine Trellis may move them, so commands get them as `{port.NAME}`. Default: those of the preset, or `p2p: 17450` and `api: 17451`.
               */
              ports?: {
                [k: string]: number | string
              }
              /**
               * The URLs that applications use, by name. They may contain `{host}` and `{port.NAME}`. An empty text removes an endpoint. Prometheus scrapes `metrics`. With `api: ethereum`, Trellis also looks there for a full mempool that the answers hide. Default: those of the preset, or `rpc` at the port `api`, and one for each further TCP port in `ports` that neither peers nor `listens` name (docs/guides/applications.md).
               */
              endpoints?: {
                [k: string]: string
              }
              /**
               * The JSON-RPC methods that applications may not call at the endpoints `rpc` and `websocket`, besides those that the preset closes (docs/guides/applications.md). A name that ends with `*` is a prefix. A URL that names such a method is refused too. The program must listen at `{host}` and `{port.NAME}`, and may use TLS only if the preset sets it up. At most 128 items.
               *
               * @maxItems 128
               */
              closedMethods?: string[]
              /**
               * On Kubernetes: further methods that other pods may not call. At most 128 items.
               *
               * @maxItems 128
               */
              closedInPods?: string[]
              /**
               * The methods that applications may call although the preset, or a prefix in this file, closes them. `['*']` opens all that the preset closes. At most 128 items.
               *
               * @maxItems 128
               */
              openMethods?: string[]
              /**
               * The accounts that your genesis funds, for `trellis env` and the library. Only the first group that lists any counts. Trellis spends from them only if the file has `spec.load`. With `api: ethereum`, the richest one then moves at most a quarter of its balance to the workload's own accounts. What is left stays there for later runs. The keys of those accounts are public, except with nodes that already run, where they derive from the first key of this list. With `api: cometbft` on a chain of the Cosmos SDK, the listed accounts send transfers to each other. Default: the preset's. At most 64 items.
               *
               * @maxItems 64
               */
              accounts?: {
                /**
                 * The address of the account. At most 4096 characters.
                 */
                address: string
                /**
                 * Its private key, as the chain's tools import it. At most 4096 characters.
                 */
                privateKey: string | ReferenceFromEnv | ReferenceFromFile
              }[]
              /**
               * Commands that run in order, once for the whole testnet, before any node starts and after the preset's own setup. Every node gets the files that they leave in their folder. They may contain `{home}`, `{chain}`, `{genesis}`, `{nodes}`. `{nodes}` is a JSON file with a list of all nodes. Each has `name`, `group`, `index`, `weight`, and a field for each placeholder of a key, an id or the validator (`key`, `id.enode`, `validator.index` and so on). A twin also has `twinOf`. With direct connections or in pods, a node also has `host`, `port` and `port.NAME`. All values but `weight` are texts. The commands can hand over ids and accounts in trellis-identities.json (docs/guides/own-client.md). At most 16 items.
               *
               * @maxItems 16
               */
              setup?: string[][]
              /**
               * Commands that run in order in each node before its first start, and again after a wipe. At most 16 items.
               *
               * @maxItems 16
               */
              prepare?: string[][]
              /**
               * How long the client may take from its start to its first answer. It also limits each command of `setup` and `prepare`. Default: `25s` for the answer, `5m` for a command. A duration, from `1s` to `1h`.
               */
              startTimeout?: string
              /**
               * How long the processes of a node may take together to end after their `stopSignal`. Those that still run then are killed, which fails a run. Default: `30s`. A duration, from `1s` to `4m`.
               */
              stopTimeout?: string
              /**
               * The signal that asks the processes of a node to shut down. Default: `SIGTERM`.
               */
              stopSignal?: 'SIGTERM' | 'SIGINT' | 'SIGQUIT' | 'SIGHUP' | 'SIGUSR1' | 'SIGUSR2'
              /**
               * The exit codes with which a process may end after its `stopSignal`, besides 0, 130 and 143. Any other code fails a run. So does every exit that was not requested. A client that has not answered yet may also exit with 1, unless it is a service or geth. At most 16 items.
               *
               * @maxItems 16
               */
              cleanExitCodes?: number[]
              /**
               * The lines of the client that fail a run, by name: a regular expression, `false`, or `match` and `except`. The names `race`, `sanitizer`, `panic` and `assertion` are built in. So is `transaction-panic`, which gives only a remark in a run that generates transactions (docs/guides/assertions.md).
               */
              alarms?: {
                [k: string]: string | false | SpecGroupsClientExecAlarms
              }
              /**
               * The command that prints the client's head as JSON, with its blocks from height `{from}` on (docs/guides/own-client.md). It runs about every second and must finish within 3s. Without a preset, one of `status`, `watch` and `api` is required. From 1 to 64 items.
               *
               * @minItems 1
               * @maxItems 64
               */
              status?: string[]
              /**
               * Like `status`, but the command keeps running. For each line with a height on its standard input, it prints the JSON as one line. From 1 to 64 items.
               *
               * @minItems 1
               * @maxItems 64
               */
              watch?: string[]
              /**
               * The command that reads the data of the stopped client, and prints the height of the newest block in it, or JSON with `height` and `hash`. It runs before each start on old data. It must end within `startTimeout`, and must not change the data. Blocks in a write-ahead log count. With this command, Trellis measures the durability of a client that does not answer without its peers. From 1 to 64 items.
               *
               * @minItems 1
               * @maxItems 64
               */
              stored?: string[]
              /**
               * How Trellis reads the client over HTTP, instead of `status` or `watch`: the name of a standard API, or a mapping of requests and fields (docs/guides/json-apis.md). A name is short for `{ standard: NAME }`.
               */
              api?:
                | 'ethereum'
                | 'bitcoin'
                | 'cometbft'
                | 'beacon'
                | {
                    /**
                     * The standard API that the client serves. Without it, `head` and one of `block` and `blocks` map its API. With it, they only replace single fields, but never `height`, `hash` or `parent`. Their expressions then read the block at `$height` and `$hash` (from `eth_getBlockByHash`, `getblock`, `block` or `/eth/v2/beacon/blocks`), unless they have a request of their own.
                     */
                    standard?: 'ethereum' | 'bitcoin' | 'cometbft' | 'beacon'
                    /**
                     * Where the client serves its API: an http or https URL, with a user and a password if it needs them. All requests keep the query of this URL. Default: `http://{host}:{port.api}`. At most 4096 characters.
                     */
                    url?: string | ReferenceFromEnv | ReferenceFromFile
                    /**
                     * HTTP headers of every request.
                     */
                    headers?: {
                      [k: string]: string | ReferenceFromEnv | ReferenceFromFile
                    }
                    /**
                     * The certificates for an https URL.
                     */
                    tls?: {
                      /**
                       * The PEM file with the issuer of the server's certificate, or with that certificate if it is self-signed. The path is relative to the node's folder. If it begins with `./`, or the node is attached, it is relative to this file. At most 4096 characters.
                       */
                      ca?: string
                      /**
                       * The PEM file with the client certificate that Trellis presents. The path is relative to the node's folder. If it begins with `./`, or the node is attached, it is relative to this file. At most 4096 characters.
                       */
                      cert?: string
                      /**
                       * The PEM file with the key of `cert`, unless that file contains it. The path is relative to the node's folder. If it begins with `./`, or the node is attached, it is relative to this file. At most 4096 characters.
                       */
                      key?: string
                      /**
                       * The name in the server's certificate. Default: the host of an attached node, and otherwise any name. At most 4096 characters.
                       */
                      serverName?: string
                      /**
                       * Whether Trellis verifies the server's certificate. Default: only with `ca`, and for attached nodes.
                       */
                      verify?: boolean
                    }
                    /**
                     * The file in which the client writes `user:password`. Trellis reads it for each request. The path is relative to the node's folder. If it begins with `./`, or the node is attached, it is relative to this file. At most 4096 characters.
                     */
                    cookieFile?: string
                    /**
                     * With `standard: bitcoin` on regtest: Trellis gives every node the same 101 first blocks, and its transactions spend their coins. Default: the node's wallet pays.
                     */
                    startingBlocks?: boolean
                    /**
                     * A JSONata expression that is true for an answer which means that the client is not ready yet. It applies to every request. With `standard`, it tests only the answer to `eth_syncing`, `getblockchaininfo`, `status` or `/eth/v1/node/syncing`. At most 4096 characters.
                     */
                    notReady?: string
                    /**
                     * The request for the head, and JSONata expressions that take its fields from the answer.
                     */
                    head?: {
                      /**
                       * The JSON-RPC method to call at `api.url`. The answer is its `result`. At most 4096 characters.
                       */
                      rpc?: string
                      /**
                       * The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                       */
                      params?: unknown
                      /**
                       * The path of a GET request. At most 4096 characters.
                       */
                      get?: string
                      /**
                       * The path of a POST request. At most 4096 characters.
                       */
                      post?: string
                      /**
                       * The body of `post`, which is sent as JSON. A text is sent as it is.
                       */
                      body?: unknown
                      /**
                       * The height of the head. Default: `height`. At most 4096 characters.
                       */
                      height?: string
                      /**
                       * The hash of the head. Default: that of the block at this height. At most 4096 characters.
                       */
                      hash?: string
                      /**
                       * The height of the newest final block, or an object with its `height` and `hash`. At most 4096 characters.
                       */
                      finalized?: string
                      /**
                       * The names, ids or addresses of the peers. Default: the open TCP connections. At most 4096 characters.
                       */
                      peers?: string
                      /**
                       * The version of the client. At most 4096 characters.
                       */
                      version?: string
                      /**
                       * The id of the chain, for applications. At most 4096 characters.
                       */
                      chainId?: string
                      /**
                       * A text that identifies the state after the head. At most 4096 characters.
                       */
                      stateRoot?: string
                      /**
                       * An object with the weight of each validator. At most 4096 characters.
                       */
                      validators?: string
                      /**
                       * An object with the `round` of the next block, and optionally its `height`, the `step`, and the validators whose votes are `missing`. At most 4096 characters.
                       */
                      consensus?: string
                      /**
                       * The time by the client's clock. Default: the `Date` header of the answer. At most 4096 characters.
                       */
                      now?: string
                      /**
                       * Why the client does not work although it answers, or `null`. At most 4096 characters.
                       */
                      problem?: string
                    }
                    /**
                     * The request for the block of the main chain at `$height`, and expressions for its fields.
                     */
                    block?: {
                      /**
                       * The JSON-RPC method to call at `api.url`. The answer is its `result`. At most 4096 characters.
                       */
                      rpc?: string
                      /**
                       * The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                       */
                      params?: unknown
                      /**
                       * The path of a GET request. At most 4096 characters.
                       */
                      get?: string
                      /**
                       * The path of a POST request. At most 4096 characters.
                       */
                      post?: string
                      /**
                       * The body of `post`, which is sent as JSON. A text is sent as it is.
                       */
                      body?: unknown
                      /**
                       * A JSONata expression that is true for an answer which says that there is no such block, because its height was skipped or pruned. Default: HTTP 404, or `null`. At most 4096 characters.
                       */
                      absent?: string
                      /**
                       * The height of the block. Default: `$height` in `block`, and `height` in `blocks`. At most 4096 characters.
                       */
                      height?: string
                      /**
                       * The hash of the block. Default: `hash`. At most 4096 characters.
                       */
                      hash?: string
                      /**
                       * The hash of the parent block. Default: `parent`. At most 4096 characters.
                       */
                      parent?: string
                      /**
                       * The time of the block, in seconds, milliseconds or nanoseconds since the epoch, or as text. Default: `time`. At most 4096 characters.
                       */
                      time?: string
                      /**
                       * The name or public key of the validator that produced the block. At most 4096 characters.
                       */
                      producer?: string
                      /**
                       * The ids of the transactions in the block, which `exec.submit` needs. An item may also be an object with `id`. It then has `failure` if it failed, or the `key` and `value` that it wrote. At most 4096 characters.
                       */
                      transactions?: string
                      /**
                       * The validators that signed the block. At most 4096 characters.
                       */
                      signers?: string
                      /**
                       * The validators against which the block contains a proof of double signing. At most 4096 characters.
                       */
                      doubleSigners?: string
                      /**
                       * The validator whose turn is next. At most 4096 characters.
                       */
                      nextProposer?: string
                    }
                    /**
                     * The request for the blocks from `$from` to `$to`, at most `$limit`, and expressions for their fields.
                     */
                    blocks?: {
                      /**
                       * The JSON-RPC method to call at `api.url`. The answer is its `result`. At most 4096 characters.
                       */
                      rpc?: string
                      /**
                       * The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                       */
                      params?: unknown
                      /**
                       * The path of a GET request. At most 4096 characters.
                       */
                      get?: string
                      /**
                       * The path of a POST request. At most 4096 characters.
                       */
                      post?: string
                      /**
                       * The body of `post`, which is sent as JSON. A text is sent as it is.
                       */
                      body?: unknown
                      /**
                       * A JSONata expression that is true for an answer which says that there is no such block, because its height was skipped or pruned. Default: HTTP 404, or `null`. At most 4096 characters.
                       */
                      absent?: string
                      /**
                       * The list of blocks in the answer. The other expressions get one block. Default: the answer. At most 4096 characters.
                       */
                      each?: string
                      /**
                       * The height of the block. Default: `$height` in `block`, and `height` in `blocks`. At most 4096 characters.
                       */
                      height?: string
                      /**
                       * The hash of the block. Default: `hash`. At most 4096 characters.
                       */
                      hash?: string
                      /**
                       * The hash of the parent block. Default: `parent`. At most 4096 characters.
                       */
                      parent?: string
                      /**
                       * The time of the block, in seconds, milliseconds or nanoseconds since the epoch, or as text. Default: `time`. At most 4096 characters.
                       */
                      time?: string
                      /**
                       * The name or public key of the validator that produced the block. At most 4096 characters.
                       */
                      producer?: string
                      /**
                       * The ids of the transactions in the block, which `exec.submit` needs. An item may also be an object with `id`. It then has `failure` if it failed, or the `key` and `value` that it wrote. At most 4096 characters.
                       */
                      transactions?: string
                      /**
                       * The validators that signed the block. At most 4096 characters.
                       */
                      signers?: string
                      /**
                       * The validators against which the block contains a proof of double signing. At most 4096 characters.
                       */
                      doubleSigners?: string
                      /**
                       * The validator whose turn is next. At most 4096 characters.
                       */
                      nextProposer?: string
                    }
                    /**
                     * Requests about the block at `$height` with `$hash`, by names of your choice. Their whole answers must be the same on every node and at every time. With `standard`, they are sent besides the usual ones.
                     */
                    compare?: {
                      [k: string]: {
                        /**
                         * The JSON-RPC method to call at `api.url`. The answer is its `result`. At most 4096 characters.
                         */
                        rpc?: string
                        /**
                         * The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                         */
                        params?: unknown
                        /**
                         * The path of a GET request. At most 4096 characters.
                         */
                        get?: string
                        /**
                         * The path of a POST request. At most 4096 characters.
                         */
                        post?: string
                        /**
                         * The body of `post`, which is sent as JSON. A text is sent as it is.
                         */
                        body?: unknown
                        /**
                         * What is compared, if the answer has fields that may differ. Default: the whole answer. At most 4096 characters.
                         */
                        value?: string
                        /**
                         * Set `false` if a node drops this answer earlier than the block, as with a past state. Its errors then do not fail a run. Default: `true`.
                         */
                        kept?: boolean
                      }
                    }
                  }
              /**
               * The command that sends the text `{transaction}` as a transaction and prints its id within 10 s. It may also be a request. With `read`, the transaction must set `{key}` to `{value}`. Default: the transactions of the preset or of the standard API. Without any, verdicts do not measure transactions.
               */
              submit?:
                | string[]
                | {
                    /**
                     * The JSON-RPC method to call at `api.url`. The answer is its `result`. At most 4096 characters.
                     */
                    rpc?: string
                    /**
                     * The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                     */
                    params?: unknown
                    /**
                     * The path of a GET request. At most 4096 characters.
                     */
                    get?: string
                    /**
                     * The path of a POST request. At most 4096 characters.
                     */
                    post?: string
                    /**
                     * The body of `post`, which is sent as JSON. A text is sent as it is.
                     */
                    body?: unknown
                    /**
                     * The id of the transaction, as blocks list it. If it is computed from `$transaction` alone, it is also known after a timeout. Default: the answer. At most 4096 characters.
                     */
                    id?: string
                    /**
                     * True for an answer which says that the transaction will never be executed. It also gets `$status` and the `$error` of JSON-RPC. Default: HTTP 400, 413, 422 or 429. After any other error the outcome is unknown. At most 4096 characters.
                     */
                    refused?: string
                    /**
                     * True for an answer which says that the mempool is full. Default: an error with the words `pool is full`. At most 4096 characters.
                     */
                    full?: string
                    /**
                     * The height at which the transaction was executed, for a node that answers only then. `promises.freshReads` needs it. At most 4096 characters.
                     */
                    height?: string
                  }
              /**
               * The request that finds the transaction `$id`, and expressions for its answer (docs/guides/workload.md). Default: that of the standard API.
               */
              lookup?: {
                /**
                 * The JSON-RPC method to call at `api.url`. The answer is its `result`. At most 4096 characters.
                 */
                rpc?: string
                /**
                 * The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                 */
                params?: unknown
                /**
                 * The path of a GET request. At most 4096 characters.
                 */
                get?: string
                /**
                 * The path of a POST request. At most 4096 characters.
                 */
                post?: string
                /**
                 * The body of `post`, which is sent as JSON. A text is sent as it is.
                 */
                body?: unknown
                /**
                 * True for an answer which says that the node does not know the transaction. Default: HTTP 404, or `null`. At most 4096 characters.
                 */
                absent?: string
                /**
                 * The height of its block, or `null` while it is pending. Default: `height`. At most 4096 characters.
                 */
                height?: string
                /**
                 * The hash of its block. At most 4096 characters.
                 */
                hash?: string
                /**
                 * True if its execution failed, and false if it succeeded. At most 4096 characters.
                 */
                failed?: string
              }
              /**
               * The request that reads the newest value of `$key`, which `submit` writes (docs/guides/workload.md).
               */
              read?: {
                /**
                 * The JSON-RPC method to call at `api.url`. The answer is its `result`. At most 4096 characters.
                 */
                rpc?: string
                /**
                 * The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                 */
                params?: unknown
                /**
                 * The path of a GET request. At most 4096 characters.
                 */
                get?: string
                /**
                 * The path of a POST request. At most 4096 characters.
                 */
                post?: string
                /**
                 * The body of `post`, which is sent as JSON. A text is sent as it is.
                 */
                body?: unknown
                /**
                 * True for an answer which says that the key does not exist. Default: HTTP 404, or `null`. At most 4096 characters.
                 */
                absent?: string
                /**
                 * The value as `exec.submit` got it in `$value`, or `null`. Default: the answer. At most 4096 characters.
                 */
                value?: string
              }
              /**
               * The command or request that makes one block. Trellis calls it on the producers by their weight, and can then force a `reorg` (docs/guides/json-apis.md). Default: the client makes blocks by itself.
               */
              produce?:
                | string[]
                | {
                    /**
                     * The JSON-RPC method to call at `api.url`. The answer is its `result`. At most 4096 characters.
                     */
                    rpc?: string
                    /**
                     * The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
                     */
                    params?: unknown
                    /**
                     * The path of a GET request. At most 4096 characters.
                     */
                    get?: string
                    /**
                     * The path of a POST request. At most 4096 characters.
                     */
                    post?: string
                    /**
                     * The body of `post`, which is sent as JSON. A text is sent as it is.
                     */
                    body?: unknown
                    /**
                     * The request is sent only while this is true, for example while the node is the leader. At most 4096 characters.
                     */
                    when?: string
                    /**
                     * The hash of the new block. Default: the answer, if that is a hash or a list with one. At most 4096 characters.
                     */
                    hash?: string
                  }
              /**
               * How the fault `validator` changes the set: a command or a request for each change. It runs in the node whose place changes, and must end within 30 s. `{weight}` is in the units of the Testnet's `weight`. With `join`, full nodes get a validator key too (docs/guides/validators.md). Default: what the preset or the standard API can do.
               */
              validators?: {
                /**
                 * The command or request that makes this node a validator with `{weight}`.
                 */
                join?: string[] | SpecGroupsClientExecValidatorsJoin
                /**
                 * The command or request that takes this node out of the set. Without `rejoinArgs`, the node must keep running.
                 */
                leave?: string[] | SpecGroupsClientExecValidatorsJoin
                /**
                 * The command or request that gives this validator the new total `{weight}`.
                 */
                weight?: string[] | SpecGroupsClientExecValidatorsJoin
                /**
                 * The command or request that returns this validator from jail.
                 */
                unjail?: string[] | SpecGroupsClientExecValidatorsJoin
                /**
                 * For a cluster like etcd, whose removed members cannot keep running: the further arguments with which a node rejoins. The commands then run in another validator, which gets the name of the node as `{target}` and repeats them until they succeed. Trellis kills the node before `leave`, which must add it again without a vote. The node then starts without any data, and keeps these arguments. At most 64 items.
                 *
                 * @maxItems 64
                 */
                rejoinArgs?: string[]
              }
              /**
               * How each peer is written in `{peers}` and `{peer}`. It may contain `{name}`, `{id}`, `{id.libp2p}`, `{id.secp256k1}`, `{id.enode}`, `{id.libp2p.secp256k1}`, `{host}`, `{port}`, `{index}`, `{validator.index}`, `{port.NAME}`. Default: `{host}:{port}`, with CometBFT `{id}@{host}:{port}`. At most 4096 characters.
               */
              peer?: string
              /**
               * Which peers a node dials, and gets in `{peers}`. With `all`, both nodes of a pair list each other. With `once` only one does, for a client that cannot handle two connections to a peer. Pods with direct connections ignore `once`. Default: `once` with the presets cometbft, cosmos, btcd and geth, otherwise `all`.
               */
              dials?: 'all' | 'once'
              /**
               * How each node is written in `{members}` and `{member}`, with the same placeholders. Default: as in `peer`. At most 4096 characters.
               */
              member?: string
              /**
               * The files and folders in the node's folder that a wipe keeps, besides those of the preset. Name what keeps a validator from signing twice. A wipe deletes everything else. At most 64 items.
               *
               * @maxItems 64
               */
              keep?: string[]
            }
            /**
             * Another build of the program of the preset or of `exec.command`: a name in PATH, or a path relative to this file. Default: that program. At most 4096 characters.
             */
            command?: string
            /**
             * Another release of the presets `cometbft`, `btcd`, `geth` and `etcd`, such as `v0.37.18`. For processes Trellis builds it once, with Go. For containers and pods it replaces the tag of the image. Not with `command`. At most 64 characters.
             */
            version?: string
            /**
             * The container image with the client. Default: the group's `image`. The name of an image, such as `registry.example.com/trellis-node:0.1.0`. At most 512 characters.
             */
            image?: string
            /**
             * In a container or a pod: the folders besides `{home}` in which the client keeps data, so that faults of the disk and wipes reach them. On one machine the volumes of the image or of the Compose service count anyway. For a Compose service the paths may contain `{name}` and `{index}`, and `containers.dataPaths` names them for single nodes. At most 8 items.
             *
             * @maxItems 8
             */
            dataPaths?: string[]
            /**
             * Further arguments, after those of the preset or of `exec.command`. The arguments, `env` and `files` may contain the placeholders of `exec.command`. At most 64 items.
             *
             * @maxItems 64
             * @default []
             */
            args?: (string | ReferenceFromEnv | ReferenceFromFile)[]
            /**
             * Environment variables of the client.
             *
             * @default {}
             */
            env?: {
              [k: string]: string | ReferenceFromEnv | ReferenceFromFile
            }
            /**
             * Files by their path in the node's folder: the whole text, or the fields to change in a TOML, JSON, YAML or .conf file of the preset or of the setup.
             *
             * @default {}
             */
            files?: {
              [k: string]:
                | string
                | ReferenceFromEnv
                | ReferenceFromFile
                | {
                    [k: string]: unknown
                  }
            }
            /**
             * The files that hold the chain's settings and no secret, such as `genesis.json`, besides those that the preset names. Each is the end of a path: in `files`, in a command, of the setup or of a mount. They stay in the logs and the testnet.yaml of a run, from which the values of all other files are left out. At most 64 items.
             *
             * @maxItems 64
             */
            settingsFiles?: string[]
          }
      /**
       * Which of `spec.releases` the nodes start with. With `joins`, `next` makes a new node sync the old history with the new release. Default: `previous`.
       */
      release?: 'previous' | 'next'
      /**
       * Region of the node, one of `spec.network.regions`. Default: the nodes of a group are spread evenly over all regions. At most 63 characters.
       */
      region?: string
      /**
       * A validator's share in block production and votes, relative to the other validators. An attacker has a weight only if its group sets one, and other roles have none. Default: `100`. From 1 to 1000000.
       */
      weight?: number
      /**
       * Least severe level that the node, or the sidecar of a client, logs. Default: `info`.
       */
      logLevel?: 'error' | 'warn' | 'info' | 'debug'
      /**
       * The node also accepts libp2p connections over WebSocket. For the stack gossipsub only. Default: `false`.
       */
      websocket?: boolean
      /**
       * CPU and memory of each node. Default: on Kubernetes the values of the operator's chart, and otherwise no limits.
       */
      resources?: SpecDefaultsResources
      /**
       * On Kubernetes: a persistent volume for each node. Default: none, so a node's data is deleted with its pod.
       */
      storage?: SpecDefaultsStorage
      /**
       * On Kubernetes: the placement, labels and annotations of the pods (docs/guides/kubernetes/platform.md), and what their images need (docs/guides/kubernetes/own-image.md). Labels and annotations add to those of `spec.defaults` and the operator's chart. Every other field replaces theirs.
       */
      pod?: SpecDefaultsPod
      /**
       * On Kubernetes: opens the endpoints of the nodes to applications. The group gets a Service `TESTNET-GROUP`, and a Secret `TESTNET-GROUP.env` with its URLs, the chain id and funded keys. `{}` is enough for the testnet's namespace (docs/guides/kubernetes/platform.md). Default: closed.
       */
      expose?: {
        /**
         * Type of the Service. `NodePort` and `LoadBalancer` need an `ipBlock` in `from`. The operator's chart must also allow them in `limits.serviceTypes`. Default: `ClusterIP`.
         */
        type?: 'ClusterIP' | 'NodePort' | 'LoadBalancer'
        /**
         * Annotations of the Service.
         */
        annotations?: {
          [k: string]: string
        }
        /**
         * Who may connect, as in the rule of a NetworkPolicy. The `ipBlock`s are also the source ranges of a load balancer. Default: all pods of the namespace. From 1 to 32 items.
         *
         * @minItems 1
         * @maxItems 32
         */
        from?: {
          /**
           * A label selector of pods, in the namespace of the testnet or in those of `namespaceSelector`.
           */
          podSelector?: {
            [k: string]: unknown
          }
          /**
           * A label selector of namespaces; `{}` selects all.
           */
          namespaceSelector?: {
            [k: string]: unknown
          }
          /**
           * Callers outside the cluster. Not with the selectors.
           */
          ipBlock?: {
            /**
             * The addresses that may connect. A range of addresses, such as `10.0.0.0/8`. At most 43 characters.
             */
            cidr: string
            /**
             * The addresses in `cidr` that may not connect. At most 16 items.
             *
             * @maxItems 16
             */
            except?: string[]
          }
        }[]
        /**
         * An Ingress to the Service. `from` must admit the pods of its controller.
         */
        ingress?: {
          /**
           * The host name for each endpoint that is routed, such as `{ rpc: rpc.example.com }`. The chart must allow it in `limits.hosts`.
           */
          hosts: {
            [k: string]: string
          }
          /**
           * The IngressClass. Default: the cluster's default class. A name, such as `nginx`. At most 253 characters.
           */
          className?: string
          /**
           * The Secret with a certificate for the hosts. Default: no TLS. A name, such as `rpc-tls`. At most 253 characters.
           */
          tlsSecretName?: string
          /**
           * Annotations of the Ingress.
           */
          annotations?: {
            [k: string]: string
          }
        }
        /**
         * An HTTPRoute of the Gateway API for each host. `from` must admit the Gateway's pods.
         */
        httpRoute?: {
          /**
           * The host name for each endpoint that is routed, such as `{ rpc: rpc.example.com }`. The chart must allow it in `limits.hosts`.
           */
          hosts: {
            [k: string]: string
          }
          /**
           * The Gateways that serve the routes. From 1 to 8 items.
           *
           * @minItems 1
           * @maxItems 8
           */
          parentRefs: {
            /**
             * Name of the Gateway. A name, such as `public`. At most 253 characters.
             */
            name: string
            /**
             * Its namespace. Default: that of the testnet. A name, such as `gateways`. At most 63 characters.
             */
            namespace?: string
            /**
             * One of its listeners. Default: all. A name, such as `https`. At most 253 characters.
             */
            sectionName?: string
          }[]
          /**
           * Annotations of the HTTPRoutes.
           */
          annotations?: {
            [k: string]: string
          }
        }
      }
      /**
       * Network settings of this group. They override `spec.network`, field by field.
       */
      network?: SpecGroupsNetwork
      /**
       * Settings of single nodes. They override the group's. At most 1024 items.
       *
       * @maxItems 1024
       * @default []
       */
      overrides?: {
        /**
         * Number of the node in its group. It must be below the group's `count`. From 0 to 4999.
         */
        index: number
        /**
         * Region of the node, one of `spec.network.regions`. Default: the nodes of a group are spread evenly over all regions. At most 63 characters.
         */
        region?: string
        /**
         * A validator's share in block production and votes, relative to the other validators. An attacker has a weight only if its group sets one, and other roles have none. Default: `100`. From 1 to 1000000.
         */
        weight?: number
        /**
         * Least severe level that the node, or the sidecar of a client, logs. Default: `info`.
         */
        logLevel?: 'error' | 'warn' | 'info' | 'debug'
        /**
         * The node also accepts libp2p connections over WebSocket. For the stack gossipsub only. Default: `false`.
         */
        websocket?: boolean
        /**
         * Network settings of this node. They override the group's, field by field.
         */
        network?: SpecGroupsNetwork
      }[]
    }[]
    /**
     * The previous and the next release of the client, and how a network may change from one to the other. The faults `replace` and `upgrade` then need no paths (docs/guides/upgrades.md).
     */
    releases?: {
      /**
       * The release with which the nodes start. Default: the groups' `client`.
       */
      previous?: SpecReleasesPrevious
      /**
       * The release that faults upgrade the nodes to. Default: the groups' `client`.
       */
      next?: SpecReleasesPrevious
      /**
       * Whether nodes of both releases can run in one network, and the next one can sync all blocks of the previous one. With `false`, all nodes change at one height, which `halt` names.
       */
      sideBySide: boolean
      /**
       * Whether the previous release can start again on the data of the next one. Needs `sideBySide: true`. Default: `false`.
       */
      downgrade?: boolean
      /**
       * Whether the next release can sync the chain from its genesis, although the previous one halts. A node that is wiped after the upgrade then keeps the next release. Only with `sideBySide: false`. Default: `false`.
       */
      syncsOldBlocks?: boolean
      /**
       * Where the previous release halts, as exactly one of these fields. Required with `sideBySide: false`.
       */
      halt?: {
        /**
         * The previous release always halts at this height. An experiment without an `upgrade` therefore gets one as its first stage. From 1 to 1000000000.
         */
        height?: number
        /**
         * On a Cosmos SDK chain: the name of the software upgrade that an `upgrade` proposes and votes for. For example `v2`. At most 63 characters.
         */
        plan?: string
        /**
         * A command that makes the chain halt at `{height}`. An `upgrade` runs it once, in the validator with the highest head. It may contain the placeholders of `restart.run`. The halt must become part of the chain, so that a node which syncs later halts there too. From 1 to 64 items.
         *
         * @minItems 1
         * @maxItems 64
         */
        command?: string[]
      }
    }
    /**
     * Programs that run beside the chain and use its nodes, such as indexers. Faults can hit them, and the verdict has a finding for each (docs/guides/services.md). At most 16 items.
     *
     * @maxItems 16
     */
    services?: {
      /**
       * Name of the service, by which faults and `trellis logs` refer to it. It must not end with a dash and a number. A name, such as `indexer`. At most 20 characters.
       */
      name: string
      /**
       * A file of `kind: Preset` whose `service` gives the other fields, named as in `client.from`. At most 4096 characters.
       */
      from?: string
      /**
       * The program and its arguments. It runs in the service's folder, with the variables of `trellis env`, and must stay in the foreground. A word that begins with `./` or `../` is a path relative to this file. All texts of a service may contain `{name}`, `{home}`, `{host}`, `{port.NAME}`, and those variables, as in `{TRELLIS_RPC_URL}`. A service without a command only runs `prepare`. From 1 to 64 items.
       *
       * @minItems 1
       * @maxItems 64
       */
      command?: (string | ReferenceFromEnv | ReferenceFromFile)[]
      /**
       * The node that the service uses, such as `rpc-0`, or a list. TRELLIS_RPC_URL leads to the first node. The list may also name other services, and nodes or services of other Testnets in the file, such as `hub/validator-0` (docs/guides/several-chains.md). The service starts when they are ready. At most 127 characters.
       */
      uses: string | string[]
      /**
       * The container image in which the service runs. It is required if the nodes are containers or pods. The name of an image, such as `registry.example.com/trellis-node:0.1.0`. At most 512 characters.
       */
      image?: string
      /**
       * Further environment variables.
       */
      env?: {
        [k: string]: string | ReferenceFromEnv | ReferenceFromFile
      }
      /**
       * Texts of files by their path in the service's folder. They are written at every start.
       */
      files?: {
        [k: string]: string | ReferenceFromEnv | ReferenceFromFile
      }
      /**
       * The files that hold the chain's settings and no secret, such as `genesis.json`, besides those that the preset names. Each is the end of a path: in `files`, in a command, of the setup or of a mount. They stay in the logs and the testnet.yaml of a run, from which the values of all other files are left out. At most 64 items.
       *
       * @maxItems 64
       */
      settingsFiles?: string[]
      /**
       * The TCP ports of the service by name, outside of 17400 to 17999. The service must listen at `{host}` and `{port.NAME}`, because Trellis may move them. Requests go to the port `api`, or to the only one.
       */
      ports?: {
        [k: string]: number
      }
      /**
       * Commands that run in order before the first start of the service, and again after a wipe. The fields of an `outputs.json` that they write become variables for others: `address` of the service `deploy` is TRELLIS_DEPLOY_ADDRESS. At most 16 items.
       *
       * @maxItems 16
       */
      prepare?: string[][]
      /**
       * How Trellis reads how far the service has got, because it must catch up after the faults. Write a request or a command, and JSONata expressions that take `height`, `hash` or `pending` from the answer. Without any expression, the answer itself must have such fields.
       */
      progress?: {
        /**
         * The JSON-RPC method to call. The answer is its `result`. At most 4096 characters.
         */
        rpc?: string
        /**
         * The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
         */
        params?: unknown
        /**
         * The path of a GET request. At most 4096 characters.
         */
        get?: string
        /**
         * The path of a POST request. At most 4096 characters.
         */
        post?: string
        /**
         * The body of `post`, which is sent as JSON. A text is sent as it is.
         */
        body?: unknown
        /**
         * HTTP headers of the request.
         */
        headers?: {
          [k: string]: string | ReferenceFromEnv | ReferenceFromFile
        }
        /**
         * A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer. At most 4096 characters.
         */
        value?: string
        /**
         * A command that prints the answer, instead of a request. It must end within 3s. From 1 to 64 items.
         *
         * @minItems 1
         * @maxItems 64
         */
        command?: string[]
        /**
         * The height of the newest block that the service has processed. At most 4096 characters.
         */
        height?: string
        /**
         * The hash of the newest block that the service has processed. At most 4096 characters.
         */
        hash?: string
        /**
         * The number of jobs that the service has not finished. At most 4096 characters.
         */
        pending?: string
      }
      /**
       * Checks the data of the service with one request to it and one to its node, whose answers must be equal after the recovery. Both can use the height from `progress` as `$height`. Default: the data of the service is not checked.
       */
      compare?: {
        /**
         * The request to the service.
         */
        service: SpecServicesCompareService
        /**
         * The request to the endpoint `rpc` of its node.
         */
        node: SpecServicesCompareService
      }
      /**
       * Time limit for the first answer to `progress` after a start, and for each command of `prepare`. Default: `25s` for the answer, `5m` for a command. A duration, from `1s` to `1h`.
       */
      startTimeout?: string
      /**
       * How long the service may take to end after its `stopSignal`. Default: `30s`. A duration, from `1s` to `4m`.
       */
      stopTimeout?: string
      /**
       * The signal that asks the service to shut down. Default: `SIGTERM`.
       */
      stopSignal?: 'SIGTERM' | 'SIGINT' | 'SIGQUIT' | 'SIGHUP' | 'SIGUSR1' | 'SIGUSR2'
      /**
       * The exit codes with which a process may end after its `stopSignal`, besides 0, 130 and 143. Any other code fails a run. So does every exit that was not requested. A client that has not answered yet may also exit with 1, unless it is a service or geth. At most 16 items.
       *
       * @maxItems 16
       */
      cleanExitCodes?: number[]
      /**
       * The lines of the output that fail a run, as in `client.exec.alarms` (docs/guides/assertions.md).
       */
      alarms?: {
        [k: string]: string | false | SpecGroupsClientExecAlarms
      }
      /**
       * CPU and memory of each node. Default: on Kubernetes the values of the operator's chart, and otherwise no limits.
       */
      resources?: SpecDefaultsResources
      /**
       * On Kubernetes: a persistent volume for each node. Default: none, so a node's data is deleted with its pod.
       */
      storage?: SpecDefaultsStorage
    }[]
    /**
     * The nodes or services of other Testnets in this file that the clients use, such as `ethereum/validator-0`. The clients and their setup get variables such as TRELLIS_ETHEREUM_RPC_URL. This chain may wait or reorganise when that one does, and must recover after it (docs/guides/several-chains.md). From 1 to 16 items.
     *
     * @minItems 1
     * @maxItems 16
     */
    dependsOn?: string[]
    /**
     * The routes over which funds move between the Testnets of this file. Each run sends transfers over them, and checks that every one arrived once or was refunded (docs/guides/several-chains.md). At most 8 items.
     *
     * @maxItems 8
     */
    bridges?: {
      /**
       * Name of the bridge, unique in the file. A name, such as `deposits`. At most 20 characters.
       */
      name: string
      /**
       * The testnet on which transfers are sent. Default: this one. At most 63 characters.
       */
      from?: string
      /**
       * The testnet on which transfers arrive. Default: this one. At most 63 characters.
       */
      to?: string
      /**
       * Time limit for a transfer while both chains are healthy. Default: 60 block intervals or `60s`, whichever is longer. Trellis adds to this default the longest `duration` of a fault, or the time that the cut of a `reorg` has lasted. A duration, from `1s` to `2h`.
       */
      within?: string
      /**
       * Sends ICS-20 transfers in both directions between two Cosmos SDK chains, some with short timeouts. With Compose, the last of `client.exec.accounts` sends them, so the relayer must not use that account. Not with `send` and the fields below.
       */
      ibc?: {
        /**
         * The channel on the chain `from`. Default: its first open one to the other chain. At most 64 characters.
         */
        channel?: string
      }
      /**
       * Sends one transfer of TRELLIS_AMOUNT on the chain `from`. It runs about once a second, and may fail during faults.
       */
      send?: {
        /**
         * The program and its arguments, without a shell. The program gets the variables of `trellis env`. On one machine, words that begin with `./` or `../` are relative to this file. For example `["./deploy.sh"]`. From 1 to 64 items.
         *
         * @minItems 1
         * @maxItems 64
         */
        command: string[]
      }
      /**
       * In a cluster, the image of the pod in which the commands of the bridge run. Default: `spec.image`, or one that has only `{node}`. The name of an image, such as `registry.example.com/trellis-node:0.1.0`. At most 512 characters.
       */
      image?: string
      /**
       * Lists all transfers that the chain `from` has now, as objects with an `id` and optionally an `amount`. Requests go to the endpoint `rpc` of a running node, and may contain variables such as `{TRELLIS_DEPLOY_ADDRESS}`.
       */
      sent?: SpecBridgesSent
      /**
       * Lists each credit on the chain `to` in the same form, with the `id` of its transfer.
       */
      arrived?: SpecBridgesSent
      /**
       * Lists each refund on the chain `from` in the same form. Default: there are none.
       */
      refunded?: SpecBridgesSent
      /**
       * Gives the amount that the bridge holds for transfers on the chain `from`, without any funds of its own. Only with `issued`.
       */
      locked?: SpecBridgesSent
      /**
       * Gives the amount that the bridge has issued for the locked funds on the chain `to`.
       */
      issued?: SpecBridgesSent
    }[]
    /**
     * Files from your machine that are copied into the containers or pods, such as the scripts of a client. `trellis up` and `trellis plan --resolved` add the files that a command names or that such a JavaScript file imports. List only other files (docs/guides/kubernetes/own-image.md). At most 128 items.
     *
     * @maxItems 128
     */
    scripts?: {
      /**
       * The path relative to this file, as commands write it. Without `text` it may be that of a folder. At most 512 characters.
       */
      path: string
      /**
       * The content. Default: `trellis up` and `trellis plan --resolved` read it from the file. At most 200000 characters.
       */
      text?: string
      /**
       * Whether the file can be run as a program. Default: `false`.
       */
      executable?: boolean
    }[]
    /**
     * The workload of each run, whose operations are all checked. Without this field, a run sends up to 5 transactions per second, and none to nodes that already run. Between runs, the nodes of role `load` send this load unchecked. In a testnet of other clients that Trellis starts and that has no such group, the first 16 nodes do (docs/guides/applications.md).
     */
    load?: {
      /**
       * Transactions per second in the whole testnet; `0` turns the workload off. With a group of role `load`, its nodes get this rate, and in a run the others get the default workload. Default: `10`. From 0 to 100000.
       *
       * @default 10
       */
      rate?: number
      /**
       * Size of the data that each transaction carries. A transaction must fit into a block. Default: `128B`. A size, at most `64KiB`.
       *
       * @default "128B"
       */
      payload?: number | string
      /**
       * Number of accounts from which each load node sends between runs. Default: `32`. From 1 to 4096.
       *
       * @default 32
       */
      accounts?: number
      /**
       * What one run may spend. Sending stops at either limit. Default: none on nodes that Trellis starts, and the default of `transactions` on nodes that already run.
       */
      limit?: {
        /**
         * Maximum number of transactions. Default: `10000`. From 1 to 1000000000.
         *
         * @default 10000
         */
        transactions?: number
        /**
         * The most that the transactions and the funding of their accounts may cost together. Write a whole number of the chain's smallest unit, in quotes. Each transaction counts with the most that it can cost. On an EVM, up to half of the limit moves to accounts derived from the first key, and stays there for later runs. Required where nodes that already run have `exec.accounts`. Trellis cannot know the cost of an `exec.submit`. At most 40 characters.
         */
        fees?: string
      }
      /**
       * What the fault `transactions` generates (docs/guides/transactions.md). Nodes that already run get such transactions only if this field is written. `{}` is enough.
       */
      generator?: {
        /**
         * Types of transactions that are generated although they are left out by default. A name may contain `*`, and may leave out what comes before a dot. At most 256 items.
         *
         * @maxItems 256
         */
        include?: string[]
        /**
         * Types that are never generated, written in the same way. At most 256 items.
         *
         * @maxItems 256
         */
        exclude?: string[]
        /**
         * The values to choose from, by `TYPE.field` or `field`.
         */
        values?: {
          /**
           * @minItems 1
           * @maxItems 256
           *
           * Items: A value.
           */
          [k: string]: unknown[]
        }
        /**
         * Whether messages that only governance may send go through proposals. A sound chain may halt on absurd parameters. Default: `false`.
         */
        governance?: boolean
        /**
         * Your own contracts on an EVM chain. At most 16 items.
         *
         * @maxItems 16
         */
        contracts?: {
          /**
           * The name of the contract. The types of its functions begin with it. For example `Vault`. At most 63 characters.
           */
          name: string
          /**
           * A JSON file with the `abi` and `bytecode`, as Foundry and Hardhat write it, or with only an ABI. The path is relative to this file. Trellis puts the content in the place of this field when it reads the Testnet. For example `./out/Vault.sol/Vault.json`. At most 512 characters.
           */
          file?: string
          /**
           * The ABI of the contract. Default: that in `file`. At most 1024 items.
           *
           * @maxItems 1024
           */
          abi?: {
            [k: string]: unknown
          }[]
          /**
           * The creation code. Trellis deploys it unless the contract has an `address`. Default: that in `file`. At most 393216 characters.
           */
          bytecode?: string
          /**
           * The address of a contract that is already deployed. At most 42 characters.
           */
          address?: string
        }[]
      }
    }
    /**
     * How experiments may inject faults into this testnet.
     */
    chaos?: {
      /**
       * With `true` network faults act on real packets in the kernel, and clients of other projects connect to each other directly, also over UDP. With `false` they connect through TCP relays, and on one machine they can also reach the internet. Default: the kernel is used on Linux with user namespaces, and in a cluster with net agents (docs/guides/kubernetes/real-packets.md). A cluster without net agents refuses `true`.
       */
      kernel?: boolean
      /**
       * With `true` Trellis traces the writes and syncs of each node from its first start, which costs some CPU time. Without it, a `powerLoss` is refused, unless the Testnet accepts the gap `durability` or promises nothing after a crash. Default: true when `chaos run --on FILE` or a search starts the testnet for a power loss (docs/how-it-works/power-loss.md).
       */
      watchWrites?: boolean
      /**
       * With `true` Trellis notes which parts of each client's own code run, from its first start on. The verdict of each run reports them. It needs no other build of the client. Default: true when `chaos run --coverage` or a search starts the testnet (docs/guides/coverage.md).
       */
      coverage?: boolean
      /**
       * The packages that `coverage` counts besides the client's own, each with those below it: import paths of Go such as `github.com/cosmos/cosmos-sdk`, crates of Rust, or namespaces of C++. At most 64 items.
       *
       * @maxItems 64
       */
      coveredPackages?: string[]
      /**
       * What differs between the nodes although it must not matter to the chain. `timeZone`: two nodes get other time zones. `cores`: one node gets a single core. `cache`: some nodes get the other caches of their preset. It applies only to clients that Trellis starts. Default: all three when `chaos run --on FILE` or a search starts the testnet for the fault `transactions`, and otherwise none (docs/guides/transactions.md). At most 3 items.
       *
       * @maxItems 3
       */
      differences?: ('timeZone' | 'cores' | 'cache')[]
      /**
       * On Kubernetes: the placement, labels and annotations of the pods that run experiments on this testnet. Default: `runner.pod` of the operator's chart, and then `spec.defaults.pod` (docs/guides/kubernetes/platform.md).
       */
      runnerPod?: {
        /**
         * Further labels. The operator's chart must allow their keys in `limits.podLabels`.
         */
        labels?: {
          [k: string]: string
        }
        /**
         * Further annotations. The chart must allow their keys in `limits.podAnnotations`.
         */
        annotations?: {
          [k: string]: string
        }
        /**
         * Labels that the machine of a pod must have.
         */
        nodeSelector?: {
          [k: string]: string
        }
        /**
         * Taints of machines that the pods tolerate. The chart must allow their keys in `limits.tolerations`. At most 32 items.
         *
         * @maxItems 32
         */
        tolerations?: SpecDefaultsPodTolerations[]
        /**
         * As `affinity` in the spec of a pod.
         */
        affinity?: {
          [k: string]: unknown
        }
        /**
         * As in a pod. A constraint without `labelSelector` counts the pods of the same group, or the testnet's runners. Default: nodes are spread over machines where that is possible. At most 8 items.
         *
         * @maxItems 8
         */
        topologySpreadConstraints?: {
          [k: string]: unknown
        }[]
        /**
         * The PriorityClass of the pods. The chart must allow it in `limits.priorityClasses`. A name, such as `testnets`. At most 253 characters.
         */
        priorityClassName?: string
      }
    }
    /**
     * Changes to this testnet that `trellis explore` tries at random. Other commands ignore them (docs/guides/search.md). A list under the path of a field gives its values, such as `chain.blockInterval: [500ms, 2s]`. `size`, `weights`, `load` and `lateNode` are built in, and `true` turns them on. An entry with another name lists its alternatives in `oneOf`. An entry replaces the variation of the same name in the preset, and `false` turns that off. Default: those of the preset.
     */
    variations?: {
      [k: string]:
        | (number | string)[]
        | boolean
        | {
            /**
             * The alternatives, each under a name that reports show. An alternative sets fields of a group, such as `client`, and overrides them in the groups of the testnet. Within `client`, objects are merged and `args` are added. Its field `chain` sets fields of `spec.chain`, such as `calendar`.
             */
            oneOf: {
              [k: string]: {
                [k: string]: unknown
              }
            }
            /**
             * Share of the runs that get one of the alternatives. Default: `50%`. A percentage, at most `100%`.
             *
             * @default "50%"
             */
            share?: string
            /**
             * Which nodes get the chosen alternative. With `some` only a random part does, for example to mix two versions. Trellis may split a group for that. With `late` only the groups that have `joins` do. Default: `all`.
             *
             * @default "all"
             */
            nodes?: 'all' | 'some' | 'late'
            /**
             * The first release of the client that supports these settings. A search skips the variation if a `client.version` is older. A release, such as `v0.38.0`. At most 32 characters.
             */
            since?: string
          }
    }
    /**
     * On Kubernetes: `true` stops all nodes and keeps their volumes, and `false` continues the same chain. `trellis up` on one machine refuses `true`; use `trellis down --keep-data` there. Default: `false`.
     *
     * @default false
     */
    suspend?: boolean
    /**
     * The testnet and its data are deleted this long after the Testnet was created, or after `trellis up` on one machine. Default: never. A duration, from `1s` to `8760h`.
     */
    ttl?: string
  }
}

interface ReferenceFromEnv {
  /**
   * The variable that has the value: in the environment, or else in a `.env` file. At most 256 characters.
   */
  fromEnv: string
  /**
   * A further file of variables, relative to this file. It precedes `.env`. At most 1024 characters.
   */
  envFile?: string
  /**
   * The value is a mnemonic, and its key at this path is meant, such as `m/44'/60'/0'/0/0`. At most 128 characters.
   */
  hdPath?: string
}

interface ReferenceFromFile {
  /**
   * The file that has the value, relative to this file. At most 1024 characters.
   */
  fromFile: string
  /**
   * The value is a mnemonic, and its key at this path is meant, such as `m/44'/60'/0'/0/0`. At most 128 characters.
   */
  hdPath?: string
}

interface SpecNetworkDiscovery {
  /**
   * The node dials the nodes of role `bootstrap`. Default: `true`, or `false` with fixed peers (`topology.shape`).
   */
  bootstrap?: boolean
  /**
   * The node looks for peers in the distributed hash table. For the stack gossipsub only. Default: `true`, or `false` with fixed peers (`topology.shape`).
   */
  dht?: boolean
  /**
   * The node requests addresses from its peers. Default: `true`, or `false` with fixed peers (`topology.shape`).
   */
  exchange?: boolean
}

interface SpecNetworkLimits {
  /**
   * Number of connections that the node opens and keeps, besides those to fixed peers. Default: `8`; `125` with the stack casper; `0` with fixed peers (`topology.shape`). From 0 to 125.
   */
  outbound?: number
  /**
   * Maximum number of connections that the node accepts. Default: `125`. From 0 to 1000.
   */
  inbound?: number
  /**
   * Maximum number of connections with one IP address. Default: `8`. From 1 to 1000.
   */
  perHost?: number
}

interface SpecNetworkGossipsub {
  /**
   * Target number of peers in the mesh of a topic. It must be between `dLow` and `dHigh`. Default: `6`. From 0 to 64.
   */
  d?: number
  /**
   * With fewer mesh peers than this, the node grafts more. Default: `5`. From 0 to 64.
   */
  dLow?: number
  /**
   * With more mesh peers than this, the node prunes some. Default: `12`. From 0 to 64.
   */
  dHigh?: number
  /**
   * Minimum number of peers outside the mesh that learn of new messages at each heartbeat. Default: `6`. From 0 to 64.
   */
  dLazy?: number
  /**
   * Minimum number of outbound connections in the mesh. It must be 0, or below `dLow` and at most half of `d`. Default: `2`. From 0 to 64.
   */
  dOut?: number
  /**
   * Number of mesh peers that are kept for their score when the mesh is pruned. It must not exceed `d`. Default: `4`. From 0 to 64.
   */
  dScore?: number
  /**
   * Interval at which the node maintains its mesh and announces recent messages. Default: `700ms`. A duration, from `50ms` to `60s`.
   */
  heartbeat?: string
  /**
   * How long the node keeps the peers of a topic that it publishes to without subscribing. Default: `60s`. A duration, from `1s` to `1h`.
   */
  fanoutTtl?: string
}

interface SpecDefaultsResourcesRequests {
  /**
   * CPU time in cores; `250m` is a quarter of a core. An amount of CPU, from `1m` to `1024`.
   */
  cpu?: number | string
  /**
   * Memory as a Kubernetes quantity; a plain number counts bytes. An amount of memory, from `1Mi` to `16Ti`.
   */
  memory?: number | string
}

interface SpecDefaultsResources {
  /**
   * What Kubernetes reserves for each node. It must not exceed `limits`.
   */
  requests?: SpecDefaultsResourcesRequests
  /**
   * What each node may use at most, also on one machine. There a limit on CPU needs Linux.
   */
  limits?: SpecDefaultsResourcesRequests
}

interface SpecDefaultsStorage {
  /**
   * Size of each volume. Default: `1Gi`. An amount of storage, from `16Mi` to `64Ti`.
   */
  size?: number | string
  /**
   * Class of the volumes. It cannot change once a group has volumes. Default: the cluster's default class. The name of a StorageClass, such as `standard`. At most 253 characters.
   */
  className?: string
  /**
   * What happens to the volumes of the nodes that a lower `count` removes. Default: `Delete`.
   */
  whenScaled?: 'Retain' | 'Delete'
}

interface SpecDefaultsPodTolerations {
  /**
   * Key of the taint. Default: any key, with the operator `Exists`. At most 317 characters.
   */
  key?: string
  /**
   * `Exists` accepts any value. Default: `Equal`.
   */
  operator?: 'Equal' | 'Exists'
  /**
   * Value of the taint. At most 63 characters.
   */
  value?: string
  /**
   * Effect of the taint. Default: any.
   */
  effect?: 'NoSchedule' | 'PreferNoSchedule' | 'NoExecute'
  /**
   * With `NoExecute`: how long the pod stays on a tainted machine. Default: for ever.
   */
  tolerationSeconds?: number
}

interface SpecDefaultsPodSecurityContext {
  /**
   * The user's number. Default: the one that the platform assigns, or else the image's. From 0 to 2147483647.
   */
  runAsUser?: number
  /**
   * The group's number. Default: the image's. From 0 to 2147483647.
   */
  runAsGroup?: number
  /**
   * The group that owns the volumes. A user other than root usually needs one for `storage`. From 0 to 2147483647.
   */
  fsGroup?: number
  /**
   * `false` allows root, and an image that names its user instead of giving a number. A `restricted` namespace refuses that. Default: `true`.
   */
  runAsNonRoot?: boolean
  /**
   * With `false` a client may write wherever its user may. Default: `true`.
   */
  readOnlyRootFilesystem?: boolean
}

interface SpecDefaultsPodImagePullSecrets {
  /**
   * A Secret in the namespace of the testnet. A name, such as `registry`. At most 253 characters.
   */
  name: string
}

interface SpecDefaultsPodEnvValueFromSecretKeyRef {
  /**
   * A Secret in the namespace of the testnet. A name, such as `signer`. At most 253 characters.
   */
  name: string
  /**
   * With `true` the pod starts even if this is missing.
   */
  optional?: boolean
  /**
   * The key whose value the variable gets. At most 253 characters.
   */
  key: string
}

interface SpecDefaultsPodEnvValueFromConfigMapKeyRef {
  /**
   * A ConfigMap in the namespace of the testnet. A name, such as `signer`. At most 253 characters.
   */
  name: string
  /**
   * With `true` the pod starts even if this is missing.
   */
  optional?: boolean
  /**
   * The key whose value the variable gets. At most 253 characters.
   */
  key: string
}

interface SpecDefaultsPodEnvValueFrom {
  /**
   * A key of a Secret.
   */
  secretKeyRef?: SpecDefaultsPodEnvValueFromSecretKeyRef
  /**
   * A key of a ConfigMap.
   */
  configMapKeyRef?: SpecDefaultsPodEnvValueFromConfigMapKeyRef
}

interface SpecDefaultsPodEnv {
  /**
   * Name of the variable. At most 256 characters.
   */
  name: string
  /**
   * The value of the variable. Not with `valueFrom`. At most 4096 characters.
   */
  value?: string
  /**
   * Where the kubelet reads the value.
   */
  valueFrom?: SpecDefaultsPodEnvValueFrom
}

interface SpecDefaultsPodEnvFromSecretRef {
  /**
   * A Secret in the namespace of the testnet. A name, such as `signer`. At most 253 characters.
   */
  name: string
  /**
   * With `true` the pod starts even if this is missing.
   */
  optional?: boolean
}

interface SpecDefaultsPodEnvFromConfigMapRef {
  /**
   * A ConfigMap in the namespace of the testnet. A name, such as `signer`. At most 253 characters.
   */
  name: string
  /**
   * With `true` the pod starts even if this is missing.
   */
  optional?: boolean
}

interface SpecDefaultsPodEnvFrom {
  /**
   * A prefix for the name of each variable. At most 64 characters.
   */
  prefix?: string
  /**
   * A Secret whose keys become variables.
   */
  secretRef?: SpecDefaultsPodEnvFromSecretRef
  /**
   * A ConfigMap whose keys become variables.
   */
  configMapRef?: SpecDefaultsPodEnvFromConfigMapRef
}

interface SpecDefaultsPodVolumes {
  /**
   * The name by which `volumeMounts` refers to the volume. A name, such as `certificates`. At most 50 characters.
   */
  name: string
  /**
   * As in a volume of a pod.
   */
  configMap?: {
    [k: string]: unknown
  }
  /**
   * As in a volume of a pod.
   */
  secret?: {
    [k: string]: unknown
  }
  /**
   * As in a volume of a pod.
   */
  emptyDir?: {
    [k: string]: unknown
  }
  /**
   * As in a volume of a pod.
   */
  persistentVolumeClaim?: {
    [k: string]: unknown
  }
  /**
   * As in a volume of a pod.
   */
  ephemeral?: {
    [k: string]: unknown
  }
}

interface SpecDefaultsPodVolumeMounts {
  /**
   * One of `volumes`. A name, such as `certificates`. At most 50 characters.
   */
  name: string
  /**
   * Where the volume is mounted. It must lie outside of the node's folder. At most 512 characters.
   */
  mountPath: string
  /**
   * The file or folder of the volume. Default: all of it. At most 512 characters.
   */
  subPath?: string
  /**
   * Whether the mount is read-only. Default: `false`.
   */
  readOnly?: boolean
}

interface SpecDefaultsPodEgress {
  /**
   * The destinations: `podSelector`, `namespaceSelector` or `ipBlock`, as in a NetworkPolicy. From 1 to 16 items.
   *
   * @minItems 1
   * @maxItems 16
   */
  to: {
    [k: string]: unknown
  }[]
  /**
   * The allowed ports, as in a NetworkPolicy. Default: all. From 1 to 16 items.
   *
   * @minItems 1
   * @maxItems 16
   */
  ports?: {
    [k: string]: unknown
  }[]
}

interface SpecDefaultsPod {
  /**
   * Further labels. The operator's chart must allow their keys in `limits.podLabels`.
   */
  labels?: {
    [k: string]: string
  }
  /**
   * Further annotations. The chart must allow their keys in `limits.podAnnotations`.
   */
  annotations?: {
    [k: string]: string
  }
  /**
   * Labels that the machine of a pod must have.
   */
  nodeSelector?: {
    [k: string]: string
  }
  /**
   * Taints of machines that the pods tolerate. The chart must allow their keys in `limits.tolerations`. At most 32 items.
   *
   * @maxItems 32
   */
  tolerations?: SpecDefaultsPodTolerations[]
  /**
   * As `affinity` in the spec of a pod.
   */
  affinity?: {
    [k: string]: unknown
  }
  /**
   * As in a pod. A constraint without `labelSelector` counts the pods of the same group, or the testnet's runners. Default: nodes are spread over machines where that is possible. At most 8 items.
   *
   * @maxItems 8
   */
  topologySpreadConstraints?: {
    [k: string]: unknown
  }[]
  /**
   * The PriorityClass of the pods. The chart must allow it in `limits.priorityClasses`. A name, such as `testnets`. At most 253 characters.
   */
  priorityClassName?: string
  /**
   * The ServiceAccount of the pods, whose token is not mounted. The operator's chart must allow it in `limits.serviceAccounts`. Default: `default`. A name, such as `testnet-nodes`. At most 253 characters.
   */
  serviceAccountName?: string
  /**
   * The user of the pods. It replaces the default, in which `runAsUser`, `runAsGroup` and `fsGroup` are 65532. `{}` leaves them to the platform or the image. On one machine, containers default to the image's user, and processes run as you.
   */
  securityContext?: SpecDefaultsPodSecurityContext
  /**
   * The credentials of registries, besides those of the operator's chart. Ignored outside a cluster. At most 16 items.
   *
   * @maxItems 16
   */
  imagePullSecrets?: SpecDefaultsPodImagePullSecrets[]
  /**
   * When machines pull the images of a node and its processes. Default: `Always` for a name with a slash and no digest, if Trellis' own images come from a registry; otherwise the policy of the operator's chart. On one machine the default is `IfNotPresent`.
   */
  imagePullPolicy?: 'Always' | 'IfNotPresent' | 'Never'
  /**
   * Variables from Secrets and ConfigMaps, for all commands of a node. On one machine, containers get those with a `value`, and processes get none. Use `client.env` for them. At most 64 items.
   *
   * @maxItems 64
   */
  env?: SpecDefaultsPodEnv[]
  /**
   * Whole Secrets and ConfigMaps as variables. Ignored outside a cluster. At most 16 items.
   *
   * @maxItems 16
   */
  envFrom?: SpecDefaultsPodEnvFrom[]
  /**
   * Further volumes, each with one of configMap, secret, emptyDir, persistentVolumeClaim, ephemeral. Ignored outside a cluster. At most 16 items.
   *
   * @maxItems 16
   */
  volumes?: SpecDefaultsPodVolumes[]
  /**
   * Where the entries of `volumes` are mounted in the containers of a node. Ignored outside a cluster. At most 16 items.
   *
   * @maxItems 16
   */
  volumeMounts?: SpecDefaultsPodVolumeMounts[]
  /**
   * What the pods may connect to besides their peers and DNS, such as another chain or a signer. Ignored outside a cluster. At most 16 items.
   *
   * @maxItems 16
   */
  egress?: SpecDefaultsPodEgress[]
}

interface SpecGroupsClientExecAlarms {
  /**
   * A regular expression for the first line of a report. At most 512 characters.
   */
  match?: string
  /**
   * A regular expression. A report is ignored if one of its lines matches. At most 512 characters.
   */
  except?: string
}

interface SpecGroupsClientExecValidatorsJoin {
  /**
   * The JSON-RPC method to call at `api.url`. The answer is its `result`. At most 4096 characters.
   */
  rpc?: string
  /**
   * The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
   */
  params?: unknown
  /**
   * The path of a GET request. At most 4096 characters.
   */
  get?: string
  /**
   * The path of a POST request. At most 4096 characters.
   */
  post?: string
  /**
   * The body of `post`, which is sent as JSON. A text is sent as it is.
   */
  body?: unknown
}

interface SpecGroupsNetwork {
  /**
   * How Trellis' own nodes find peers.
   */
  discovery?: SpecNetworkDiscovery
  /**
   * Connection limits of Trellis' own nodes.
   */
  limits?: SpecNetworkLimits
  /**
   * Parameters of the stack gossipsub, named as in its specification. Other stacks refuse them.
   */
  gossipsub?: SpecNetworkGossipsub
}

interface SpecReleasesPrevious {
  /**
   * The program of the release, in place of `client.command`: a name in PATH, or a path relative to this file. At most 4096 characters.
   */
  command?: string
  /**
   * The version of the release, in place of `client.version`, for the presets that have one. Not with `command`. At most 64 characters.
   */
  version?: string
  /**
   * The container image of the release, in place of `client.image`. The name of an image, such as `registry.example.com/trellis-node:0.1.0`. At most 512 characters.
   */
  image?: string
  /**
   * Further arguments of the release, which follow `client.args`. At most 32 items.
   *
   * @maxItems 32
   */
  args?: (string | ReferenceFromEnv | ReferenceFromFile)[]
}

interface SpecServicesCompareService {
  /**
   * The JSON-RPC method to call. The answer is its `result`. At most 4096 characters.
   */
  rpc?: string
  /**
   * The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
   */
  params?: unknown
  /**
   * The path of a GET request. At most 4096 characters.
   */
  get?: string
  /**
   * The path of a POST request. At most 4096 characters.
   */
  post?: string
  /**
   * The body of `post`, which is sent as JSON. A text is sent as it is.
   */
  body?: unknown
  /**
   * HTTP headers of the request.
   */
  headers?: {
    [k: string]: string | ReferenceFromEnv | ReferenceFromFile
  }
  /**
   * A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer. At most 4096 characters.
   */
  value?: string
}

interface SpecBridgesSent {
  /**
   * The JSON-RPC method to call. The answer is its `result`. At most 4096 characters.
   */
  rpc?: string
  /**
   * The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
   */
  params?: unknown
  /**
   * The path of a GET request. At most 4096 characters.
   */
  get?: string
  /**
   * The path of a POST request. At most 4096 characters.
   */
  post?: string
  /**
   * The body of `post`, which is sent as JSON. A text is sent as it is.
   */
  body?: unknown
  /**
   * HTTP headers of the request.
   */
  headers?: {
    [k: string]: string
  }
  /**
   * A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer. At most 4096 characters.
   */
  value?: string
  /**
   * A command that prints the answer as JSON, instead of a request. For example `["./deploy.sh"]`. From 1 to 64 items.
   *
   * @minItems 1
   * @maxItems 64
   */
  command?: string[]
}

/**
 * Injects faults into a testnet and judges whether it heals.
 */
export interface ExperimentDocument {
  /**
   * Version of the format of this document.
   */
  apiVersion: 'trellis.dev/v1alpha1'
  /**
   * What this document describes.
   */
  kind: 'ChaosExperiment'
  /**
   * Name, namespace, labels and annotations, as in any Kubernetes object.
   */
  metadata: {
    /**
     * Name of the experiment: lowercase letters, digits and dashes. With `schedule`, `repeat` or `variations` it may have only 44 characters. For example `halves`. At most 50 characters.
     */
    name: string
    /**
     * Kubernetes namespace. A testnet on one machine refuses any but `default`. Default: the namespace of the command or its context. A name, such as `default`. At most 63 characters.
     */
    namespace?: string
    /**
     * Kubernetes labels, for your own use.
     */
    labels?: {
      [k: string]: string
    }
    /**
     * Kubernetes annotations, for your own use.
     */
    annotations?: {
      [k: string]: string
    }
  }
  /**
   * The faults, and the conditions for passing.
   */
  spec: {
    /**
     * Name of the testnet on which the experiment runs. On Kubernetes it must be in the same namespace. For example `quickstart`. At most 63 characters.
     */
    testnet: string
    /**
     * With `true` the experiment is written for any testnet (examples/chaos/README.md). The times of its faults and `heal.within` grow with a block interval above 1s, and clients get at least the time that they need to reconnect. A limit that the chain does not promise under these faults is left out, with a warning. A chain that need not survive the faults refuses the experiment. Default: `false`.
     */
    portable?: boolean
    /**
     * On Kubernetes: waits until the Testnet has this value in its annotation `trellis.dev/version`. An experiment that is applied together with a change of its Testnet needs it, or it may run before the change (docs/guides/kubernetes/gitops.md). At most 128 characters.
     */
    testnetVersion?: string
    /**
     * Every random choice derives from it, such as the targets of a fault. Default: the experiment's name. At most 128 characters.
     */
    seed?: string
    /**
     * An experiment whose faults would end later than this is refused. Default: `24h`. A duration, from `100ms` to `24h`.
     */
    duration?: string
    /**
     * What must hold before the first fault: all nodes follow one growing chain.
     *
     * @default {}
     */
    steadyState?: {
      /**
       * How long to wait for the steady state. If it is not reached, no fault is injected and the run is inconclusive. On Kubernetes the time in which the nodes start does not count. Default: `60s`. A duration, from `1s` to `1h`.
       *
       * @default "60s"
       */
      within?: string
      /**
       * Number of consecutive samples in which all nodes must agree while the chain grows. Nodes are usually sampled twice a second. Default: `6`. From 2 to 100.
       *
       * @default 6
       */
      samples?: number
      /**
       * Also waits for a final block, and demands new ones after the heal. Clients that report final blocks must keep finalizing in any case. Default: `true` for chains that finalize by votes, otherwise `false`.
       */
      finalizing?: boolean
    }
    /**
     * What to break, and when. Faults may overlap. Each has exactly one of `partition`, `kill`, `restart`, `pause`, `powerLoss`, `disk`, `clock`, `cpu`, `latency`, `loss`, `bandwidth`, `corruption`, `reorg`, `twins`, `attack`, `replace`, `upgrade`, `link`, `run`, `timeJump`, `validator`, `transactions`, `hold`. With an empty list the run only observes the testnet, and judges it as after a heal. At most 64 items.
     *
     * @maxItems 64
     */
    faults: {
      /**
       * Name of the fault, unique in the experiment. The fault's random choices derive from it and the seed. For example `halves`. At most 63 characters.
       */
      name: string
      /**
       * A stage begins when the faults of the one before are over and the network has healed. After a failure no further stage begins (docs/guides/timing.md). Default: `1`. From 1 to 64.
       */
      stage?: number
      /**
       * When the fault begins, counted from the start of its stage. The first stage starts when the steady state is reached. Not with `when`. Default: `0s`. A duration, at most `24h`.
       */
      at?: string
      /**
       * Begins the fault at a height, at a boundary, at an event or after another fault (docs/guides/timing.md). Not with `at`.
       */
      when?: {
        /**
         * The name of another fault. This one waits until that has ended, with all its repetitions, and only then for a `height`, a `boundary` or an `event`. An `upgrade` ends when all its targets are upgraded. For example `halves`. At most 63 characters.
         */
        after?: string
        /**
         * Waits until any node has reached this block height. Not with `boundary` or `event`. From 1 to 1000000000.
         */
        height?: number
        /**
         * Waits for the next boundary of this period or fork in `chain.calendar` of the Testnet (docs/guides/calendar.md). Not with `height` or `event`. For example `epoch`. At most 40 characters.
         */
        boundary?: string
        /**
         * Begins the fault so many blocks after the `boundary`, or with a negative number before it. With `-1` it begins while the block at the boundary is being made. For a boundary in time, it counts block intervals. Default: `0`, which is when the first node has that block. From -100000 to 100000.
         */
        blocks?: number
        /**
         * Waits for this event at a node. `syncing`: it begins to catch up. `restarted`: a new process of it answers. `signed`: it has produced a block or voted. `reorged`: it has reverted blocks. `finalized`: it has finalized a new block. `stalled`: it has had no new block for two block intervals of the wait. `later-round`: it reports a consensus round above 0. `validators-changed`: it has the first block that shows a change of the validator set. `disk`: its client makes a `call`, and is held there. `log`: its client prints a `line`, and is held. `function`: a thread of its client begins the function with this `name`, and only that thread is held.
         */
        event?:
          | 'syncing'
          | 'restarted'
          | 'signed'
          | 'reorged'
          | 'finalized'
          | 'stalled'
          | 'later-round'
          | 'validators-changed'
          | 'disk'
          | 'log'
          | 'function'
        /**
         * For the event `disk`: the call. A `rename` matches by its new name.
         */
        call?: 'write' | 'sync' | 'rename'
        /**
         * For the event `disk`: a path below the node's data folder or a volume. `*` matches any text, also with slashes. Default: `*`. For example `*.wal`. At most 255 characters.
         */
        file?: string
        /**
         * For the event `disk`: the side of the call at which the node is held. Default: `before`.
         */
        hold?: 'before' | 'after'
        /**
         * For the events `disk` and `log`: the number of the matching call or line at which the node is held. They are counted from the time at which the fault begins to wait. Default: `1`. From 1 to 1000000.
         */
        occurrence?: number
        /**
         * For the events `disk` and `function`: the phase in which the node is held. `start`: after a restart, until the node gets its peers back. `catch-up`: from then until a new block. `run`: afterwards. `stop`: in a shutdown, which Trellis begins for this. Default: at any time.
         */
        during?: 'start' | 'catch-up' | 'run' | 'stop'
        /**
         * For the event `log`: a text in a line of the client's output. At most 256 characters.
         */
        line?: string
        /**
         * For the event `function`: a function of the client. The end of its name is enough if no other function ends like that, as in `BlockStore.SaveBlock` or `store::commit`. For example `BlockStore.SaveBlock`. At most 1024 characters.
         */
        name?: string
        /**
         * The nodes at which the `event` counts. Default: all nodes.
         */
        nodes?: SpecFaultsWhenNodes
        /**
         * How long after the height, the boundary, the event or the other fault this fault begins. A thread at a `function` stays held meanwhile. Default: `0s`. A duration, at most `1h`.
         */
        delay?: string
        /**
         * Time limit for the wait for the `height`, the `boundary` or the `event`, after which the run is inconclusive. Default: twice the usual time to that height; for a boundary that of an event, plus twice its period in blocks or up to `1h` of its period in time; for an event 64 block intervals, 8 checkpoints or `1m`, whichever is longest, and without `after` also the time of the faults that have no `when`. A duration, from `1s` to `24h`.
         */
        within?: string
      }
      /**
       * Injects the fault several times, as `NAME-1`, `NAME-2` and so on. A run can have at most 256 faults, repetitions included.
       */
      repeat?: {
        /**
         * How often the fault is injected in all. From 1 to 256.
         */
        times: number
        /**
         * Time from one start to the next; longer than `duration`. With `when.event` or `when.boundary` each repetition waits for a new one, so this is only a minimum, and you may omit it. A duration, from `200ms` to `24h`.
         */
        every?: string
        /**
         * `new`: the seed chooses the nodes and sides again for each repetition. `same`: it chooses once. Default: `new`.
         *
         * @default "new"
         */
        targets?: 'new' | 'same'
      }
      /**
       * How long the fault lasts. Only `kill`, `pause`, `replace`, `upgrade` may omit it, and then last until the end of the run. A `run` has a `timeout` instead, and a `reorg` has a default. A duration, from `100ms` to `24h`.
       */
      duration?: string
      /**
       * The nodes that the fault targets: those that match all criteria. Attackers are never selected. Default: all nodes.
       */
      select?: {
        /**
         * The testnet that the fault hits, if its file has several. `when` refers to that one too. Default: `spec.testnet`. For example `hub`. At most 63 characters.
         */
        testnet?: string
        /**
         * Only nodes of these groups. From 1 to 1024 items.
         *
         * @minItems 1
         * @maxItems 1024
         */
        groups?: string[]
        /**
         * Only nodes with these roles. `validator` and `miner` select the same nodes. From 1 to 1024 items.
         *
         * @minItems 1
         * @maxItems 1024
         */
        roles?: string[]
        /**
         * Only nodes in these regions. From 1 to 1024 items.
         *
         * @minItems 1
         * @maxItems 1024
         */
        regions?: string[]
        /**
         * Only the nodes with these names, such as `miner-0`, or these services. From 1 to 1024 items.
         *
         * @minItems 1
         * @maxItems 1024
         */
        names?: string[]
        /**
         * Hits only this process of each node: one of `client.exec.processes`, `main`, or `geth`. In `names` and in the `groups` of a partition, `NODE/PROCESS` says the same. For `kill`, `pause`, `restart` and `partition` (docs/guides/experiments.md). For example `app`. At most 63 characters.
         */
        process?: string
        /**
         * Picks among the matching nodes when the fault begins. `event-node`: the node at which `when.event` happened. `next-proposer`: the validator that proposes the next block. The fault waits until that is a matching node that is running. `most-weight`: the running validator with the most weight in the live set, or `count` of them.
         */
        pick?: 'event-node' | 'next-proposer' | 'most-weight'
        /**
         * Only this share of the matching nodes, rounded up and chosen by the seed. Not with `count`. A percentage, from `0.1%` to `100%`.
         */
        percent?: string
        /**
         * Only this many of the matching nodes, chosen by the seed. Not with `percent`. From 1 to 10000.
         */
        count?: number
        /**
         * Faults with the same `select` and the same value here choose the same nodes. Default: the fault's name. For example `halves`. At most 63 characters.
         */
        seed?: string
      }
      /**
       * Cuts the links between sets of nodes.
       */
      partition?: {
        /**
         * Which links are cut. `halves`: the selected nodes form two sides, with each group divided evenly. `random-halves`: two sides chosen by the seed. `isolate`: the selected nodes are cut from all others; if all are selected, the seed picks one. `minority-third`: fewer than a third of the nodes are cut from all others. `bridge`: two halves, and one node that reaches both. `majorities-ring`: every node reaches a different majority. `groups`: the sides listed in `groups`.
         */
        shape: 'halves' | 'random-halves' | 'isolate' | 'minority-third' | 'bridge' | 'majorities-ring' | 'groups'
        /**
         * Which traffic of the first side is dropped: what it would receive (`in`), what it sends (`out`), or `both`. One direction needs exactly two sides. Default: `both`.
         *
         * @default "both"
         */
        direction?: 'both' | 'in' | 'out'
        /**
         * For the shape `groups`: the sides, each a list of groups or nodes by name. `[[NODE-A], [NODE-B]]` cuts only the link between these two nodes, and `[[NODE], [NODE/PROCESS]]` cuts a node from one of its processes. Not with `select`. From 2 to 16 items.
         *
         * @minItems 2
         * @maxItems 16
         */
        groups?: string[][]
        /**
         * For the shape `isolate`: the selected nodes still reach each other (`together`), or each is `alone`. Default: `together`.
         */
        each?: 'together' | 'alone'
      }
      /**
       * Kills the processes of the selected nodes, and starts them again when the fault ends.
       */
      kill?: {
        /**
         * Time from one target to the next, for a rolling fault. Each target has the fault for the whole `duration`. Default: `0s`. A duration, at most `1h`.
         *
         * @default "0s"
         */
        stagger?: string
        /**
         * `process`: kills the process and keeps its pod. `pod`, on Kubernetes only: deletes the pod, which Kubernetes replaces immediately. Default: `process`.
         *
         * @default "process"
         */
        how?: 'process' | 'pod'
        /**
         * The node comes back without its chain and has to sync again. Needs a `duration`. Default: `false`.
         *
         * @default false
         */
        wipe?: boolean
      }
      /**
       * Shuts the selected nodes down gracefully and starts them again immediately, or after the commands of `run`.
       */
      restart?: {
        /**
         * Time from one target to the next, for a rolling fault. Each target has the fault for the whole `duration`. Default: `0s`. A duration, at most `1h`.
         *
         * @default "0s"
         */
        stagger?: string
        /**
         * Commands that run in order in the folder of each stopped node, as those of `exec.prepare` do. They find the client's program by its name, and may contain `{home}`, `{host}`, `{name}`, `{chain}` and `{port.NAME}`. If one fails, the run is inconclusive. From 1 to 16 items.
         *
         * @minItems 1
         * @maxItems 16
         */
        run?: string[][]
        /**
         * Files to change before the commands run, as in `client.files`: the whole text, or fields of a TOML, JSON, YAML or .conf file. They stay changed at later starts.
         */
        files?: {
          [k: string]:
            | string
            | {
                [k: string]: unknown
              }
        }
        /**
         * The time limit for all commands of `run` in one node. Default: `60s`. A duration, from `100ms` to `1h`.
         */
        timeout?: string
        /**
         * What each selected node may lose in this restart, although it was final. Needs `run` or `files`.
         */
        loses?: {
          /**
           * The number of its newest blocks, as in a rollback, or `all`, as in a restore. At most 3 characters.
           */
          blocks: number | string
        }
      }
      /**
       * Freezes the processes of the selected nodes until the fault ends. Their connections stay open.
       */
      pause?: {
        /**
         * Time from one target to the next, for a rolling fault. Each target has the fault for the whole `duration`. Default: `0s`. A duration, at most `1h`.
         *
         * @default "0s"
         */
        stagger?: string
      }
      /**
       * Kills the processes of the selected nodes, and drops what they wrote to their files and did not sync. They start again when the fault ends.
       */
      powerLoss?: {
        /**
         * Time from one target to the next, for a rolling fault. Each target has the fault for the whole `duration`. Default: `0s`. A duration, at most `1h`.
         *
         * @default "0s"
         */
        stagger?: string
        /**
         * A random part of what was not synced reaches the disk: some sectors of 512 bytes of what was overwritten, what was appended up to some sector, and some changes of folders. The simulator tears appended bytes even without this field.
         */
        torn?: boolean
        /**
         * When a creation, a rename or a deletion is safe. With `ordered`, the default, they reach the disk in order, and with any later sync that commits the journal, as on ext4. With `strict` each needs a sync of its folder, which is all that POSIX promises. The simulator never undoes them (docs/how-it-works/power-loss.md).
         */
        folders?: 'ordered' | 'strict'
      }
      /**
       * Makes the disks of the selected nodes full, slow or failing, or damages their files. Needs `damage`, or any of `full`, `delay` and `errors`.
       */
      disk?: {
        /**
         * Writes fail with "no space left on device". Default: `false`.
         */
        full?: boolean
        /**
         * Time that is added to each write and sync. A duration, from `1ms` to `60s`.
         */
        delay?: string
        /**
         * Share of the writes and syncs that fail with an I/O error. A percentage, from `0.01%` to `100%`.
         */
        errors?: string
        /**
         * Kills the nodes, damages files while they are down, and starts them again when the fault ends.
         */
        damage?: {
          /**
           * A path below the node's data folder (in a container, also below a volume or one of `client.dataPaths`), with `*`, `**` and `?` as wildcards. Every file that matches and is not empty is damaged. For example `*.log` or `data/** /*.ldb`. At most 253 characters.
           */
          file: string
          /**
           * `flip` inverts the bits of one byte. `truncate` removes that byte and all after it.
           */
          how: 'flip' | 'truncate'
          /**
           * Where in the file that byte is: `0%` is the first, and `100%` the last. Default: `50%`. A percentage, at most `100%`.
           *
           * @default "50%"
           */
          at?: string
        }
      }
      /**
       * Skews the wall clocks of the selected nodes. Needs either `ahead` or `behind`, and for clients of other projects Linux.
       */
      clock?: {
        /**
         * How far the clock is ahead. A duration, from `100ms` to `24h`.
         */
        ahead?: string
        /**
         * How far the clock is behind. A duration, from `100ms` to `24h`.
         */
        behind?: string
      }
      /**
       * Gives each of the selected nodes only a share of a core.
       */
      cpu?: {
        /**
         * The most CPU time that a node gets: `50m` is a twentieth of a core. An amount of CPU, from `10m` to `8`.
         */
        limit: number | string
      }
      /**
       * Delays the traffic to and from the selected nodes.
       */
      latency?: {
        /**
         * Delay that is added in each direction, so a round trip grows by twice as much. A duration, from `1ms` to `60s`.
         */
        delay: string
        /**
         * Standard deviation of the delay. Default: `0ms`. A duration, from `0ms` to `60s`.
         *
         * @default "0ms"
         */
        jitter?: string
        /**
         * How much a packet's jitter depends on that of the previous packet. Default: `0%`. A percentage, at most `100%`.
         *
         * @default "0%"
         */
        correlation?: string
        /**
         * Share of the packets that skip the delay and overtake others. TCP still delivers the bytes in order. Default: `0%`. A percentage, at most `50%`.
         *
         * @default "0%"
         */
        reordering?: string
      }
      /**
       * Drops packets to and from the selected nodes. TCP retransmits them, so data arrives late.
       */
      loss?: {
        /**
         * Share of the packets that are lost, in each direction. A percentage, from `0.01%` to `100%`.
         */
        percent: string
      }
      /**
       * Limits the bandwidth of every link to and from the selected nodes.
       */
      bandwidth?: {
        /**
         * Bandwidth from one node to one other node, headers included and over all their connections. Each direction has its own limit. A rate, from `8bit/s` to `100Gbit/s`.
         */
        rate: string
      }
      /**
       * Damages packets to and from the selected nodes. Only the kernel can inject it, so it needs network namespaces on one machine, and net agents in a cluster.
       */
      corruption?: {
        /**
         * Share of the packets that are damaged, in each direction. A percentage, from `0.01%` to `100%`.
         */
        percent: string
      }
      /**
       * Makes the selected nodes give up exactly `depth` blocks. Only on chains whose blocks Trellis triggers. It ends as soon as both branches are built, and `duration` is the limit for that: 5m by default.
       */
      reorg?: {
        /**
         * Blocks that the selected nodes give up. From 1 to 100.
         */
        depth: number
        /**
         * Blocks of the branch that replaces them; more than `depth`. Default: one more. From 2 to 200.
         */
        newBlocks?: number
      }
      /**
       * Starts the twins of the selected validators, which sign with the same keys, and puts the two copies of each on different sides of a partition for the `duration`. The testnet needs a group of role `twin` (docs/guides/byzantine.md).
       */
      twins?: {
        /**
         * The groups or nodes on the side of the twins. Default: half of the other nodes, and enough validators to give this side more than two thirds of them. From 1 to 1024 items.
         *
         * @minItems 1
         * @maxItems 1024
         */
        with?: string[]
        /**
         * How long the twins still run after the partition, so that nodes hear both copies. Default: `5s`. A duration, at most `1h`.
         *
         * @default "5s"
         */
        together?: string
        /**
         * Time limit for the twins to start and follow the chain. The partition begins when they do. Default: `2m`. A duration, from `1s` to `1h`.
         *
         * @default "2m"
         */
        catchUpWithin?: string
      }
      /**
       * All nodes of role `attacker` attack the selected nodes (docs/guides/byzantine.md). An experiment may have one attack.
       */
      attack?: {
        /**
         * What the attackers do. `eclipse`: take the victims' connection slots and show them an old chain. `sybil`: stay connected and relay nothing. `flood`: send many requests. `censor`: do not relay the victims' blocks. `withhold`: build a private branch and publish it at the end, which needs a `weight`. `lie`: claim a better chain and serve corrupt data.
         */
        strategy: 'eclipse' | 'sybil' | 'flood' | 'censor' | 'withhold' | 'lie'
        /**
         * A variant that replaces what the strategy does: `free-transactions` for `flood`, `half-open` for `flood`, `slow-reads` for `flood`, `degrade` for `sybil`, `double-sign` for `withhold`, `always-new` for `lie`.
         */
        tactic?: 'free-transactions' | 'half-open' | 'slow-reads' | 'degrade' | 'double-sign' | 'always-new'
        /**
         * For a `flood`: requests, transactions or connections per second from each identity to each victim. Default: `100`. From 1 to 1000.
         *
         * @default 100
         */
        requestsPerSecond?: number
        /**
         * Longest time for which a victim may be off the honest chain. Default: `20s`. A duration, from `1s` to `1h`.
         *
         * @default "20s"
         */
        recoverWithin?: string
        /**
         * Time limit for each victim to drop an identity that attacks it. Default: no limit. A duration, from `1s` to `1h`.
         */
        dropWithin?: string
        /**
         * Share of the deliveries of blocks between honest nodes that must stay timely. Default: `99%`. A percentage, at most `100%`.
         */
        timelyBlocks?: string
      }
      /**
       * Restarts the selected nodes with another build and the same keys and data, as in a rolling upgrade. They return to their own build when the fault ends. Needs `release`, `command`, `image` or `args`.
       */
      replace?: {
        /**
         * Time from one target to the next, for a rolling fault. Each target has the fault for the whole `duration`. Default: `0s`. A duration, at most `1h`.
         *
         * @default "0s"
         */
        stagger?: string
        /**
         * One of the Testnet's `releases`, in place of `command`, `image` and `args`. Without a `duration` the nodes keep it, also in later stages.
         */
        release?: 'previous' | 'next'
        /**
         * For nodes that are processes: the other binary, a name in PATH or a path relative to this file. At most 4096 characters.
         */
        command?: string
        /**
         * For nodes in containers or pods: the other image. The name of an image, such as `registry.example.com/trellis-node:0.1.0`. At most 512 characters.
         */
        image?: string
        /**
         * Arguments that replace `client.args`. They follow those of the preset or of `exec.command`. At most 63 items.
         *
         * @maxItems 63
         */
        args?: string[]
        /**
         * On one machine only: the nodes keep the other build after the run. Not with a `duration`. Default: `false`.
         */
        keep?: boolean
      }
      /**
       * Waits until each selected node has halted at the height of an upgrade, and restarts it with its next release (docs/guides/upgrades.md). `upgrade: {}` takes the release and the halt from `spec.releases` of the Testnet. With a `height` or a `plan` but no `command`, `image` or `args`, the nodes restart by themselves. If one does not halt, the run is inconclusive. Not with `duration`.
       */
      upgrade?: {
        /**
         * The height at which the old release halts. Default: with `plan`, a few blocks after the voting period; otherwise that of the upgrade in `when.after`. From 1 to 1000000000.
         */
        height?: number
        /**
         * On a Cosmos SDK chain: proposes a software upgrade of this name, votes with all validators, and checks at the end that the plan was applied. For example `v2`. At most 63 characters.
         */
        plan?: string
        /**
         * How all validators vote on the `plan`. Default: `approve`.
         */
        vote?: 'approve' | 'reject'
        /**
         * For nodes that are processes: the other binary, a name in PATH or a path relative to this file. At most 4096 characters.
         */
        command?: string
        /**
         * For nodes in containers or pods: the other image. The name of an image, such as `registry.example.com/trellis-node:0.1.0`. At most 512 characters.
         */
        image?: string
        /**
         * Arguments that replace `client.args`. They follow those of the preset or of `exec.command`. At most 63 items.
         *
         * @maxItems 63
         */
        args?: string[]
        /**
         * Time limit for the vote and for the halt of all targets, after which the run is inconclusive. Default: twice the usual time to `height`, plus the time of the other faults, plus 128 block intervals or `2m`, whichever is longer. A duration, from `1s` to `12h`.
         */
        within?: string
        /**
         * For nodes that restart by themselves: the time from its halt within which each must answer again, with the block at `height`. Not with `command`, `image` or `args`. Default: `1m`. A duration, from `1s` to `12h`.
         */
        backWithin?: string
      }
      /**
       * Cuts or delays all connections between the selected testnet and another one of its file.
       */
      link?: {
        /**
         * The testnet at the other end. For example `hub`. At most 63 characters.
         */
        to: string
        /**
         * Delay that is added in each direction. Default: nothing passes until the fault ends. A duration, from `1ms` to `60s`.
         */
        delay?: string
      }
      /**
       * Runs your own command as a step (docs/guides/own-checks.md). The URLs in its environment lead to the first selected node that is running. If the command fails, the run is inconclusive. Not with `duration`.
       */
      run?: {
        /**
         * The program and its arguments, without a shell. The program gets the variables of `trellis env`. On one machine, words that begin with `./` or `../` are relative to this file. For example `["./deploy.sh"]`. From 1 to 64 items.
         *
         * @minItems 1
         * @maxItems 64
         */
        command: string[]
        /**
         * The container image in which the command runs. It is required on Kubernetes. The name of an image, such as `registry.example.com/trellis-node:0.1.0`. At most 512 characters.
         */
        image?: string
        /**
         * After this time the command and all its processes are killed, and the run is inconclusive. Default: `60s`. A duration, from `100ms` to `1h`.
         *
         * @default "60s"
         */
        timeout?: string
      }
      /**
       * Moves the wall clocks of all nodes ahead at the same moment, for good. Needs either `by` or `to`. It takes no `duration`, and selects no nodes.
       */
      timeJump?: {
        /**
         * How far the clocks jump. Not with `to`. A duration, such as `90s` or `24h`. At most 32 characters.
         */
        by?: string
        /**
         * An entry of `chain.calendar` that counts time. The clocks jump to a few block intervals before its next boundary, or just past the time that it `lasts`. Not with `by`. For example `unbonding`. At most 40 characters.
         */
        to?: string
      }
      /**
       * Makes the selected nodes join the validator set, leave it, change their weight, or return from jail (docs/guides/validators.md). It is over when the chain's own set shows the change, and it is not undone. Not with `duration`.
       */
      validator?: {
        /**
         * What the selected nodes do. `join`: they become validators. `leave`: they leave the set. `weight`: they get another weight. `unjail`: they return from jail, as soon as the chain has jailed them and allows it.
         */
        change: 'join' | 'leave' | 'weight' | 'unjail'
        /**
         * With `join` and `weight`: the new weight, in the units of the Testnet's `weight`. Default: the node's weight in the Testnet, or for a full node the median of the validators. From 1 to 1000000.
         */
        weight?: number
        /**
         * Time limit until the chain's set shows the change, after which the run is inconclusive. Default: 64 block intervals or `1m`, whichever is longer, plus the time of the other faults, plus twice the longest period of the calendar that takes at most 30 minutes. For `unjail` its waits count as periods. A duration, from `1s` to `12h`.
         */
        within?: string
      }
      /**
       * Sends generated transactions of all types that the chain has to the selected nodes, beside the transfers of the workload, or sends a written list of them again (docs/guides/transactions.md). Its `shape` makes bursts, full blocks, a full mempool or silence. It disturbs no node, and may overlap with any other fault.
       */
      transactions?: {
        /**
         * Generated transactions per second, besides queries and simulations. With 0, only the `shape` is left. Not with `drafts`. Default: `10`. From 0 to 200.
         */
        rate?: number
        /**
         * `bursts` sends everything at five times its rate, for a fifth of the time. `full-blocks` and `full-mempool` add filler. `silence` sends nothing, and also stops the transfers of the workload. Default: `steady`.
         */
        shape?: 'steady' | 'bursts' | 'full-blocks' | 'full-mempool' | 'silence'
        /**
         * Sends these instead of generating any. `trellis shrink` writes such a list. From 1 to 2000 items.
         *
         * @minItems 1
         * @maxItems 2000
         */
        drafts?: {
          /**
           * A number that no other draft of the experiment has. From 0 to 999999999.
           */
          label: number
          /**
           * When it is due, counted from the start of the fault. Default: `0s`. A duration, such as `2.5s`. At most 32 characters.
           */
          at?: string
          /**
           * `simulate` and `query` go to the node with the generator, and are never in a block. Default: `send`.
           */
          action?: 'send' | 'simulate' | 'query'
          /**
           * The type of the transaction, or the name of the query. At most 256 characters.
           */
          type: string
          /**
           * The index of the generator's account that signs it. From 0 to 1000.
           */
          from?: number
          /**
           * The rest, in the notation of the chain's family. Its texts may contain placeholders, such as `{account.2}`.
           */
          content: {
            [k: string]: unknown
          }
        }[]
      }
      /**
       * Holds the thread that reaches the function in `when`, while the other threads of the client go on.
       */
      hold?: SpecFaultsHold
    }[]
    /**
     * Makes this a soak test: rounds of a few minutes on one chain under load, each with a mild fault that Trellis chooses (docs/guides/soak.md). `faults` must be empty. Limits, checks and the workload apply to each round.
     */
    soak?: {
      /**
       * How long the chain is kept under load, such as `8h`. A duration, from `10s` to `168h`.
       */
      for: string
    }
    /**
     * Limits on figures of the chain or of its nodes, during or after the faults (docs/guides/experiments.md). At most 128 items.
     *
     * @maxItems 128
     */
    limits?: {
      /**
       * What is measured (docs/reference/figures.md).
       */
      figure:
        | 'finality'
        | 'lag'
        | 'finalityLag'
        | 'reorgDepth'
        | 'blockRate'
        | 'longestPause'
        | 'missedSlots'
        | 'producers'
        | 'blockShare'
        | 'transactionRate'
        | 'transactionsPerBlock'
        | 'errorRate'
        | 'medianInclusion'
        | 'p99Inclusion'
        | 'medianFinality'
        | 'p99Finality'
        | 'memory'
        | 'cpu'
        | 'disk'
        | 'openFiles'
        | 'sockets'
        | 'threads'
        | 'metric'
      /**
       * With `figure: metric`: its name, and optionally labels. All series that match are added up. For example `go_goroutines` or `queue_length{kind="votes"}`. At most 200 characters.
       */
      metric?: string
      /**
       * With `metric`. `end`: only its last sample in the phase counts. `rate`: its increase per second in the phase, for a counter. Default: every sample counts.
       */
      measure?: 'end' | 'rate'
      /**
       * With `metric`: another metric of the same node, by which it is divided. With `measure: rate`, their increases are divided. For example `go_goroutines` or `queue_length{kind="votes"}`. At most 200 characters.
       */
      dividedBy?: string
      /**
       * When it is measured. `faults`: while any fault is in force. `recovery`: from the end of the last fault to the end of the run; steady `transactions` or bursts that outlast the other faults delay it only for a multiple. The name of a fault: while that fault is in force, over all its repetitions. A name, such as `faults`. At most 63 characters.
       */
      during: string
      /**
       * Each node that matches all criteria must keep the limit by itself. Default: all nodes, or for the `lag` during one fault its targets.
       */
      select?: SpecFaultsWhenNodes
      /**
       * Lowest value that passes, in the unit of the figure, or as a multiple of its value before the faults, such as `0.8x`. For example `3` or `10s`. At most 32 characters.
       */
      atLeast?: number | string
      /**
       * Highest value that passes, in the unit of the figure, or as a multiple of its value before the faults, such as `1.5x`. For example `3` or `10s`. At most 32 characters.
       */
      atMost?: number | string
      /**
       * What `finality` must do.
       */
      is?: 'advances' | 'stalls'
      /**
       * The name by which `variations` address this limit. Default: its figure. A name, such as `rpc-lag`. At most 63 characters.
       */
      name?: string
    }[]
    /**
     * Your own commands or requests (docs/guides/own-checks.md). Each runs once at the end, or with `every` throughout the run. An exit code from 1 to 124, or a wrong answer, fails the run. At most 24 items.
     *
     * @maxItems 24
     */
    checks?: {
      /**
       * Name of the check, unique among the checks. For example `halves`. At most 63 characters.
       */
      name: string
      /**
       * The program and its arguments, without a shell. The program gets the variables of `trellis env`. On one machine, words that begin with `./` or `../` are relative to this file. For example `["./deploy.sh"]`. From 1 to 64 items.
       *
       * @minItems 1
       * @maxItems 64
       */
      command?: string[]
      /**
       * The container image in which the `command` runs. On Kubernetes, a `command` requires it. The name of an image, such as `registry.example.com/trellis-node:0.1.0`. At most 512 characters.
       */
      image?: string
      /**
       * An HTTP request, in the place of a `command`.
       */
      request?: {
        /**
         * The JSON-RPC method to call. The answer is its `result`. At most 4096 characters.
         */
        rpc?: string
        /**
         * The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.
         */
        params?: unknown
        /**
         * The path of a GET request. At most 4096 characters.
         */
        get?: string
        /**
         * The path of a POST request. At most 4096 characters.
         */
        post?: string
        /**
         * The body of `post`, which is sent as JSON. A text is sent as it is.
         */
        body?: unknown
        /**
         * HTTP headers of the request.
         */
        headers?: {
          [k: string]: string
        }
        /**
         * A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer. At most 4096 characters.
         */
        value?: string
        /**
         * The http or https URL of another server. Not with `node`. At most 4096 characters.
         */
        url?: string
        /**
         * The endpoint of `node` that gets the request, such as `rest`. Default: `rpc`. At most 15 characters.
         */
        endpoint?: string
        /**
         * A JSONata expression that must be true for the answer. `$previous` is the answer before it, and in the first try the same one. Default: any answer that is no error. At most 4096 characters.
         */
        expect?: string
      }
      /**
       * The node that gets the `request`, or to which `TRELLIS_RPC_URL` leads. On one machine it may be a service. While a fault keeps the node down, and until the node is back, a try may get no answer, time out or exit with 125. Default for a `command`: the first node. At most 253 characters.
       */
      node?: string
      /**
       * The time between two tries. The check then repeats from the steady state on, also during the faults. Default: it runs once, at the end. A duration, from `100ms` to `1h`.
       */
      every?: string
      /**
       * The time limit of a try. With `every`, a try that takes longer fails the run, unless the machine was overloaded. Without `every`, such a try makes the run inconclusive. Default: `10s` with `every`, otherwise `60s`. A duration, from `100ms` to `1h`.
       */
      timeout?: string
    }[]
    /**
     * Your own program that sends transactions from before the faults until after the heal, and prints one JSON line for each operation. They get the same checks as those of Trellis (docs/guides/workload.md).
     */
    workload?: {
      /**
       * The program and its arguments, without a shell. The program gets the variables of `trellis env`. On one machine, words that begin with `./` or `../` are relative to this file. For example `["./deploy.sh"]`. From 1 to 64 items.
       *
       * @minItems 1
       * @maxItems 64
       */
      command: string[]
      /**
       * The container image in which the command runs. It is required on Kubernetes. The name of an image, such as `registry.example.com/trellis-node:0.1.0`. At most 512 characters.
       */
      image?: string
      /**
       * How long the run waits for the first operation of the program, and for its first one after the faults. Default: `60s`. A duration, from `100ms` to `1h`.
       *
       * @default "60s"
       */
      timeout?: string
    }
    /**
     * The outcome that passes. `healed`: all nodes follow one chain again. `apart`: the sides of a partition finalize different blocks, and each keeps its own chain. Default: `healed`.
     *
     * @default "healed"
     */
    expect?: 'healed' | 'apart'
    /**
     * What must hold after the faults (docs/how-it-works/verdicts.md).
     *
     * @default {}
     */
    heal?: {
      /**
       * Time limit from the end of the last fault, and of each stage, until all nodes have the same head. Default: `30s`, or longer if clients of other projects need more time to reconnect after these faults. A duration, from `1s` to `2h`.
       */
      within?: string
      /**
       * With `true`, Trellis raises a written `within` as it raises the default. A search writes this for a `reorg`, whose length only the run shows. Default: `false`.
       */
      mayGrow?: boolean
      /**
       * Number of consecutive samples in which all nodes must agree before the network counts as healed. Default: `4`. From 2 to 100.
       *
       * @default 4
       */
      samples?: number
      /**
       * Maximum number of transactions that a node may accept and the chain never include, whatever the cause. The loser of a conflict does not count, nor does one behind a transaction that was not executed. If it is set and Trellis cannot send transactions, the run is inconclusive. Not with `expect: apart`. Default: none may be lost, except as `chain.promises.losesTransactionsOn` and `offersTransactionsOnce` allow. From 0 to 1000000.
       */
      lostTransactions?: number
      /**
       * Maximum number of blocks that all nodes may lose in a crash or a deep reorg. Default: `0`. From 0 to 1000000.
       *
       * @default 0
       */
      lostBlocks?: number
      /**
       * Time limit from the end of the last fault until every accepted transaction is in a block. For a later transaction it counts from its acceptance. Default: until the longest observation of the healed network ends (docs/how-it-works/verdicts.md). A duration, from `1s` to `2h`.
       */
      includedWithin?: string
      /**
       * What may happen to the validator set from the first fault on.
       */
      validators?: {
        /**
         * A validator leaves the set, other than by a jailing that a fault and the calendar's `signing-window` explain. With `forbidden` the run fails if that happens, with `expected` if it does not. Default: `forbidden`.
         *
         * @default "forbidden"
         */
        leave?: 'forbidden' | 'allowed' | 'expected'
        /**
         * A validator joins the set. With `forbidden` the run fails if that happens, with `expected` if it does not. Default: `allowed`.
         *
         * @default "allowed"
         */
        join?: 'forbidden' | 'allowed' | 'expected'
        /**
         * A validator stays in the set with less weight, for example after slashing. With `forbidden` the run fails if that happens, with `expected` if it does not. Default: `allowed`.
         *
         * @default "allowed"
         */
        loseWeight?: 'forbidden' | 'allowed' | 'expected'
      }
      /**
       * Minimum time for which the healed network is observed. The run goes on while a finding is still open. Default: four block intervals where blocks come regularly and eight where they come by chance, or the time to finalize a block if that is longer, and at least 5s. A duration, from `1s` to `1h`.
       */
      observe?: string
    }
    /**
     * What injects link faults. `kernel`: packet rules, which in a cluster need net agents (docs/guides/kubernetes/real-packets.md). `userspace`: the nodes or their sidecars, which hold back and delay bytes; not between clients that connect directly. `auto`: the kernel if it can inject all faults of the run, otherwise userspace. Default: `auto`.
     *
     * @default "auto"
     */
    injector?: 'auto' | 'kernel' | 'userspace'
    /**
     * What happens if another experiment is running on the testnet. `refuse`: this one does not run. `queue`: it waits for its turn. Default: `refuse`.
     *
     * @default "refuse"
     */
    whenBusy?: 'refuse' | 'queue'
    /**
     * On Kubernetes only: runs the experiment at these times, each time as a separate experiment with its own seed. With a schedule, every field but `testnet` can be changed for the runs to come.
     */
    schedule?: {
      /**
       * When runs start: minute, hour, day of month, month and day of week. A cron expression, such as `30 3 * * *`. At most 128 characters.
       */
      cron: string
      /**
       * The IANA time zone in which `cron` is read. Default: `UTC`. For example `Europe/Berlin`. At most 64 characters.
       *
       * @default "UTC"
       */
      timeZone?: string
    }
    /**
     * With a `schedule`: `true` starts no more runs until it is `false` again. A run that has begun goes on, and the times that pass meanwhile are not made up for. Default: `false`.
     */
    suspend?: boolean
    /**
     * On Kubernetes only: the number of runs, one after the other. A `schedule` ends after this many, and each combination of `variations` runs this often. Default: one run, or no end with a `schedule`. From 1 to 1000.
     */
    repeat?: number
    /**
     * Lists of values by the path of their field, such as `faults.far.duration: [10s, 60s]`. The experiment runs once for each combination, up to 64 in all (docs/guides/matrix.md). A path begins below `spec`, and addresses the items of lists by their names. Write booleans and decimals in quotes. The prefix `testnet.` addresses the Testnet: each run then gets its own, which needs `trellis chaos run --on FILE`.
     */
    variations?: {
      /**
       * @minItems 1
       * @maxItems 64
       */
      [k: string]: (number | string)[]
    }
    /**
     * On Kubernetes: the number of finished runs of a `schedule`, `repeat` or `variations` to keep. At least one run of each combination is kept. Default: `10`. From 1 to 100.
     *
     * @default 10
     */
    keep?: number
    /**
     * On Kubernetes: set it to `true` to lift all faults immediately and end the run. This cannot be undone. Without a `schedule` no other field can change. On one machine use `trellis chaos abort`. Default: `false`.
     *
     * @default false
     */
    abort?: boolean
  }
}

interface SpecFaultsWhenNodes {
  /**
   * Only nodes of these groups. From 1 to 1024 items.
   *
   * @minItems 1
   * @maxItems 1024
   */
  groups?: string[]
  /**
   * Only nodes with these roles. `validator` and `miner` select the same nodes. From 1 to 1024 items.
   *
   * @minItems 1
   * @maxItems 1024
   */
  roles?: string[]
  /**
   * Only nodes in these regions. From 1 to 1024 items.
   *
   * @minItems 1
   * @maxItems 1024
   */
  regions?: string[]
  /**
   * Only the nodes with these names, such as `miner-0`. From 1 to 1024 items.
   *
   * @minItems 1
   * @maxItems 1024
   */
  names?: string[]
}

interface SpecFaultsHold {
  [k: string]: never
}
