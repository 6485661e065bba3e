# Generated from the schemas in api/ by `npm run generate`.
{{- if .Values.crds.enabled }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: chaosexperiments.trellis.dev
  {{- if .Values.crds.keep }}
  annotations:
    # Uninstalling the chart leaves the definitions, and with them the testnets.
    helm.sh/resource-policy: keep
  {{- end }}
spec:
  group: trellis.dev
  scope: Namespaced
  names:
    kind: ChaosExperiment
    listKind: ChaosExperimentList
    plural: chaosexperiments
    singular: chaosexperiment
    shortNames:
      - chaos
    categories:
      - trellis
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Reason
          type: string
          jsonPath: .status.reason
        - name: Heal
          type: string
          jsonPath: .status.healTime
          description: To one head on all nodes
        - name: Reorg
          type: integer
          jsonPath: .status.deepestReorg
          description: Blocks undone at most
        - name: Testnet
          type: string
          jsonPath: .spec.testnet
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Fidelity
          type: string
          jsonPath: .status.fidelity
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.message
          priority: 1
        - name: Next
          type: string
          jsonPath: .status.runs.nextTime
          priority: 1
      schema:
        openAPIV3Schema:
          type: object
          description: Injects faults into a testnet and judges whether it heals.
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
                  maxLength: 50
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                  description: "Name of the experiment: lowercase letters, digits and dashes. With `schedule`, `repeat` or `variations` it may have only 44 characters. For example `halves`."
            spec:
              type: object
              properties:
                testnet:
                  type: string
                  maxLength: 63
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                  description: Name of the testnet on which the experiment runs. On Kubernetes it must be in the same namespace. For example `quickstart`.
                portable:
                  description: "With `true` the experiment is written for any testnet (examples/chaos/README.md). The times of its faults and `heal.within` grow with a block interval above 1s, and clients get at least the time that they need to reconnect. A limit that the chain does not promise under these faults is left out, with a warning. A chain that need not survive the faults refuses the experiment. Default: `false`."
                  type: boolean
                testnetVersion:
                  description: "On Kubernetes: waits until the Testnet has this value in its annotation `trellis.dev/version`. An experiment that is applied together with a change of its Testnet needs it, or it may run before the change (docs/guides/kubernetes/gitops.md)."
                  type: string
                  minLength: 1
                  maxLength: 128
                seed:
                  description: "Every random choice derives from it, such as the targets of a fault. Default: the experiment's name."
                  type: string
                  minLength: 1
                  maxLength: 128
                duration:
                  description: "An experiment whose faults would end later than this is refused. Default: `24h`. A duration, from `100ms` to `24h`."
                  type: string
                  maxLength: 32
                  pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                  x-kubernetes-validations:
                    - rule: duration(self) >= duration('100ms')
                      message: must be at least 100ms
                    - rule: duration(self) <= duration('24h')
                      message: must be at most 24h
                steadyState:
                  description: "What must hold before the first fault: all nodes follow one growing chain."
                  type: object
                  properties:
                    within:
                      description: "How long to wait for the steady state. If it is not reached, no fault is injected and the run is inconclusive. On Kubernetes the time in which the nodes start does not count. Default: `60s`. A duration, from `1s` to `1h`."
                      type: string
                      maxLength: 32
                      pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s')
                          message: must be at least 1s
                        - rule: duration(self) <= duration('1h')
                          message: must be at most 1h
                    samples:
                      description: "Number of consecutive samples in which all nodes must agree while the chain grows. Nodes are usually sampled twice a second. Default: `6`. From 2 to 100."
                      type: integer
                      minimum: 2
                      maximum: 100
                    finalizing:
                      description: "Also waits for a final block, and demands new ones after the heal. Clients that report final blocks must keep finalizing in any case. Default: `true` for chains that finalize by votes, otherwise `false`."
                      type: boolean
                faults:
                  maxItems: 64
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        maxLength: 63
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        description: Name of the fault, unique in the experiment. The fault's random choices derive from it and the seed. For example `halves`.
                      stage:
                        description: "A stage begins when the faults of the one before are over and the network has healed. After a failure no further stage begins (docs/guides/timing.md). Default: `1`. From 1 to 64."
                        type: integer
                        minimum: 1
                        maximum: 64
                      at:
                        description: "When the fault begins, counted from the start of its stage. The first stage starts when the steady state is reached. Not with `when`. Default: `0s`. A duration, at most `24h`."
                        type: string
                        maxLength: 32
                        pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                        x-kubernetes-validations:
                          - rule: duration(self) <= duration('24h')
                            message: must be at most 24h
                      when:
                        description: Begins the fault at a height, at a boundary, at an event or after another fault (docs/guides/timing.md). Not with `at`.
                        type: object
                        properties:
                          after:
                            description: The name of another fault. This one waits until that has ended, with all its repetitions, and only then for a `height`, a `boundary` or an `event`. An `upgrade` ends when all its targets are upgraded. For example `halves`.
                            type: string
                            maxLength: 63
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          height:
                            description: Waits until any node has reached this block height. Not with `boundary` or `event`. From 1 to 1000000000.
                            type: integer
                            minimum: 1
                            maximum: 1000000000
                          boundary:
                            description: Waits for the next boundary of this period or fork in `chain.calendar` of the Testnet (docs/guides/calendar.md). Not with `height` or `event`. For example `epoch`.
                            type: string
                            maxLength: 40
                            pattern: ^[a-z][-a-z0-9]*$
                          blocks:
                            description: "Begins the fault so many blocks after the `boundary`, or with a negative number before it. With `-1` it begins while the block at the boundary is being made. For a boundary in time, it counts block intervals. Default: `0`, which is when the first node has that block. From -100000 to 100000."
                            type: integer
                            minimum: -100000
                            maximum: 100000
                          event:
                            description: "Waits for this event at a node. `syncing`: it begins to catch up. `restarted`: a new process of it answers. `signed`: it has produced a block or voted. `reorged`: it has reverted blocks. `finalized`: it has finalized a new block. `stalled`: it has had no new block for two block intervals of the wait. `later-round`: it reports a consensus round above 0. `validators-changed`: it has the first block that shows a change of the validator set. `disk`: its client makes a `call`, and is held there. `log`: its client prints a `line`, and is held. `function`: a thread of its client begins the function with this `name`, and only that thread is held."
                            type: string
                            enum:
                              - syncing
                              - restarted
                              - signed
                              - reorged
                              - finalized
                              - stalled
                              - later-round
                              - validators-changed
                              - disk
                              - log
                              - function
                          call:
                            description: "For the event `disk`: the call. A `rename` matches by its new name."
                            type: string
                            enum:
                              - write
                              - sync
                              - rename
                          file:
                            description: "For the event `disk`: a path below the node's data folder or a volume. `*` matches any text, also with slashes. Default: `*`. For example `*.wal`."
                            type: string
                            maxLength: 255
                            pattern: ^[^/\n][^\n]*$
                          hold:
                            description: "For the event `disk`: the side of the call at which the node is held. Default: `before`."
                            type: string
                            enum:
                              - before
                              - after
                          occurrence:
                            description: "For the events `disk` and `log`: the number of the matching call or line at which the node is held. They are counted from the time at which the fault begins to wait. Default: `1`. From 1 to 1000000."
                            type: integer
                            minimum: 1
                            maximum: 1000000
                          during:
                            description: "For the events `disk` and `function`: the phase in which the node is held. `start`: after a restart, until the node gets its peers back. `catch-up`: from then until a new block. `run`: afterwards. `stop`: in a shutdown, which Trellis begins for this. Default: at any time."
                            type: string
                            enum:
                              - start
                              - catch-up
                              - run
                              - stop
                          line:
                            description: "For the event `log`: a text in a line of the client's output."
                            type: string
                            minLength: 1
                            maxLength: 256
                          name:
                            description: "For the event `function`: a function of the client. The end of its name is enough if no other function ends like that, as in `BlockStore.SaveBlock` or `store::commit`. For example `BlockStore.SaveBlock`."
                            type: string
                            minLength: 1
                            maxLength: 1024
                          nodes:
                            description: "The nodes at which the `event` counts. Default: all nodes."
                            type: object
                            properties:
                              groups:
                                description: Only nodes of these groups. From 1 to 1024 items.
                                minItems: 1
                                maxItems: 1024
                                type: array
                                items:
                                  type: string
                                  minLength: 1
                                  maxLength: 253
                              roles:
                                description: Only nodes with these roles. `validator` and `miner` select the same nodes. From 1 to 1024 items.
                                minItems: 1
                                maxItems: 1024
                                type: array
                                items:
                                  type: string
                                  minLength: 1
                                  maxLength: 253
                              regions:
                                description: Only nodes in these regions. From 1 to 1024 items.
                                minItems: 1
                                maxItems: 1024
                                type: array
                                items:
                                  type: string
                                  minLength: 1
                                  maxLength: 253
                              names:
                                description: Only the nodes with these names, such as `miner-0`. From 1 to 1024 items.
                                minItems: 1
                                maxItems: 1024
                                type: array
                                items:
                                  type: string
                                  minLength: 1
                                  maxLength: 253
                          delay:
                            description: "How long after the height, the boundary, the event or the other fault this fault begins. A thread at a `function` stays held meanwhile. Default: `0s`. A duration, at most `1h`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) <= duration('1h')
                                message: must be at most 1h
                          within:
                            description: "Time limit for the wait for the `height`, the `boundary` or the `event`, after which the run is inconclusive. Default: twice the usual time to that height; for a boundary that of an event, plus twice its period in blocks or up to `1h` of its period in time; for an event 64 block intervals, 8 checkpoints or `1m`, whichever is longest, and without `after` also the time of the faults that have no `when`. A duration, from `1s` to `24h`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) >= duration('1s')
                                message: must be at least 1s
                              - rule: duration(self) <= duration('24h')
                                message: must be at most 24h
                        x-kubernetes-validations:
                          - rule: "[has(self.height), has(self.boundary), has(self.event)].filter(given, given).size() in (has(self.after) ? [0, 1] : [1])"
                            message: a fault waits for a height, a boundary or an event, for the end of another fault (after), or for both in turn
                      repeat:
                        description: Injects the fault several times, as `NAME-1`, `NAME-2` and so on. A run can have at most 256 faults, repetitions included.
                        type: object
                        properties:
                          times:
                            type: integer
                            minimum: 1
                            maximum: 256
                            description: How often the fault is injected in all. From 1 to 256.
                          every:
                            description: Time from one start to the next; longer than `duration`. With `when.event` or `when.boundary` each repetition waits for a new one, so this is only a minimum, and you may omit it. A duration, from `200ms` to `24h`.
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) >= duration('200ms')
                                message: must be at least 200ms
                              - rule: duration(self) <= duration('24h')
                                message: must be at most 24h
                          targets:
                            description: "`new`: the seed chooses the nodes and sides again for each repetition. `same`: it chooses once. Default: `new`."
                            type: string
                            enum:
                              - new
                              - same
                        required:
                          - times
                      duration:
                        description: How long the fault lasts. Only `kill`, `pause`, `replace`, `upgrade` may omit it, and then last until the end of the run. A `run` has a `timeout` instead, and a `reorg` has a default. A duration, from `100ms` to `24h`.
                        type: string
                        maxLength: 32
                        pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                        x-kubernetes-validations:
                          - rule: duration(self) >= duration('100ms')
                            message: must be at least 100ms
                          - rule: duration(self) <= duration('24h')
                            message: must be at most 24h
                      select:
                        description: "The nodes that the fault targets: those that match all criteria. Attackers are never selected. Default: all nodes."
                        type: object
                        properties:
                          testnet:
                            description: "The testnet that the fault hits, if its file has several. `when` refers to that one too. Default: `spec.testnet`. For example `hub`."
                            type: string
                            maxLength: 63
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          groups:
                            description: Only nodes of these groups. From 1 to 1024 items.
                            minItems: 1
                            maxItems: 1024
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 253
                          roles:
                            description: Only nodes with these roles. `validator` and `miner` select the same nodes. From 1 to 1024 items.
                            minItems: 1
                            maxItems: 1024
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 253
                          regions:
                            description: Only nodes in these regions. From 1 to 1024 items.
                            minItems: 1
                            maxItems: 1024
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 253
                          names:
                            description: Only the nodes with these names, such as `miner-0`, or these services. From 1 to 1024 items.
                            minItems: 1
                            maxItems: 1024
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 253
                          process:
                            description: "Hits only this process of each node: one of `client.exec.processes`, `main`, or `geth`. In `names` and in the `groups` of a partition, `NODE/PROCESS` says the same. For `kill`, `pause`, `restart` and `partition` (docs/guides/experiments.md). For example `app`."
                            type: string
                            maxLength: 63
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          pick:
                            description: "Picks among the matching nodes when the fault begins. `event-node`: the node at which `when.event` happened. `next-proposer`: the validator that proposes the next block. The fault waits until that is a matching node that is running. `most-weight`: the running validator with the most weight in the live set, or `count` of them."
                            type: string
                            enum:
                              - event-node
                              - next-proposer
                              - most-weight
                          percent:
                            description: Only this share of the matching nodes, rounded up and chosen by the seed. Not with `count`. A percentage, from `0.1%` to `100%`.
                            type: string
                            maxLength: 32
                            pattern: ^\d{1,3}(\.\d+)?%$
                            x-kubernetes-validations:
                              - rule: double(self.replace('%', '')) >= double('0.1')
                                message: must be at least 0.1%
                              - rule: double(self.replace('%', '')) <= double('100')
                                message: must be at most 100%
                          count:
                            description: Only this many of the matching nodes, chosen by the seed. Not with `percent`. From 1 to 10000.
                            type: integer
                            minimum: 1
                            maximum: 10000
                          seed:
                            description: "Faults with the same `select` and the same value here choose the same nodes. Default: the fault's name. For example `halves`."
                            type: string
                            maxLength: 63
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        x-kubernetes-validations:
                          - rule: "!has(self.percent) || !has(self.count)"
                            message: "cannot be combined with count: keep one of the two"
                            fieldPath: .percent
                      partition:
                        description: Cuts the links between sets of nodes.
                        type: object
                        properties:
                          shape:
                            type: string
                            enum:
                              - halves
                              - random-halves
                              - isolate
                              - minority-third
                              - bridge
                              - majorities-ring
                              - groups
                            description: "Which links are cut. `halves`: the selected nodes form two sides, with each group divided evenly. `random-halves`: two sides chosen by the seed. `isolate`: the selected nodes are cut from all others; if all are selected, the seed picks one. `minority-third`: fewer than a third of the nodes are cut from all others. `bridge`: two halves, and one node that reaches both. `majorities-ring`: every node reaches a different majority. `groups`: the sides listed in `groups`."
                          direction:
                            default: both
                            description: "Which traffic of the first side is dropped: what it would receive (`in`), what it sends (`out`), or `both`. One direction needs exactly two sides. Default: `both`."
                            type: string
                            enum:
                              - both
                              - in
                              - out
                          groups:
                            description: "For the shape `groups`: the sides, each a list of groups or nodes by name. `[[NODE-A], [NODE-B]]` cuts only the link between these two nodes, and `[[NODE], [NODE/PROCESS]]` cuts a node from one of its processes. Not with `select`. From 2 to 16 items."
                            minItems: 2
                            maxItems: 16
                            type: array
                            items:
                              minItems: 1
                              maxItems: 1024
                              type: array
                              items:
                                type: string
                                minLength: 1
                                maxLength: 253
                              x-kubernetes-list-type: set
                          each:
                            description: "For the shape `isolate`: the selected nodes still reach each other (`together`), or each is `alone`. Default: `together`."
                            type: string
                            enum:
                              - together
                              - alone
                        required:
                          - shape
                        x-kubernetes-validations:
                          - rule: (self.shape == 'groups') == has(self.groups)
                            message: shape groups lists its sides under groups, and no other shape does
                            fieldPath: .groups
                          - rule: "!has(self.groups) || self.groups.all(side, [0, 1].all(i, i >= size(side) || self.groups.exists_one(other, [0, 1].exists(j, j < size(other) && other[j] == side[i]))))"
                            message: "a node can be on one side only: name each group once"
                            fieldPath: .groups
                          - rule: self.direction == 'both' || (!(self.shape in ['bridge', 'majorities-ring']) && (!has(self.groups) || size(self.groups) == 2))
                            message: "a direction needs exactly two sides: write both"
                            fieldPath: .direction
                      kill:
                        description: Kills the processes of the selected nodes, and starts them again when the fault ends.
                        type: object
                        properties:
                          stagger:
                            description: "Time from one target to the next, for a rolling fault. Each target has the fault for the whole `duration`. Default: `0s`. A duration, at most `1h`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) <= duration('1h')
                                message: must be at most 1h
                          how:
                            description: "`process`: kills the process and keeps its pod. `pod`, on Kubernetes only: deletes the pod, which Kubernetes replaces immediately. Default: `process`."
                            type: string
                            enum:
                              - process
                              - pod
                          wipe:
                            description: "The node comes back without its chain and has to sync again. Needs a `duration`. Default: `false`."
                            type: boolean
                      restart:
                        description: Shuts the selected nodes down gracefully and starts them again immediately, or after the commands of `run`.
                        type: object
                        properties:
                          stagger:
                            description: "Time from one target to the next, for a rolling fault. Each target has the fault for the whole `duration`. Default: `0s`. A duration, at most `1h`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) <= duration('1h')
                                message: must be at most 1h
                          run:
                            description: Commands that run in order in the folder of each stopped node, as those of `exec.prepare` do. They find the client's program by its name, and may contain `{home}`, `{host}`, `{name}`, `{chain}` and `{port.NAME}`. If one fails, the run is inconclusive. From 1 to 16 items.
                            minItems: 1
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
                          files:
                            type: object
                            description: "Files to change before the commands run, as in `client.files`: the whole text, or fields of a TOML, JSON, YAML or .conf file. They stay changed at later starts."
                            x-kubernetes-preserve-unknown-fields: true
                          timeout:
                            description: "The time limit for all commands of `run` in one node. Default: `60s`. A duration, from `100ms` to `1h`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) >= duration('100ms')
                                message: must be at least 100ms
                              - rule: duration(self) <= duration('1h')
                                message: must be at most 1h
                          loses:
                            description: What each selected node may lose in this restart, although it was final. Needs `run` or `files`.
                            type: object
                            properties:
                              blocks:
                                description: The number of its newest blocks, as in a rollback, or `all`, as in a restore.
                                minimum: 1
                                maximum: 1000000
                                maxLength: 3
                                pattern: ^all$
                                x-kubernetes-int-or-string: true
                            required:
                              - blocks
                      pause:
                        description: Freezes the processes of the selected nodes until the fault ends. Their connections stay open.
                        type: object
                        properties:
                          stagger:
                            description: "Time from one target to the next, for a rolling fault. Each target has the fault for the whole `duration`. Default: `0s`. A duration, at most `1h`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) <= duration('1h')
                                message: must be at most 1h
                      powerLoss:
                        description: Kills the processes of the selected nodes, and drops what they wrote to their files and did not sync. They start again when the fault ends.
                        type: object
                        properties:
                          stagger:
                            description: "Time from one target to the next, for a rolling fault. Each target has the fault for the whole `duration`. Default: `0s`. A duration, at most `1h`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) <= duration('1h')
                                message: must be at most 1h
                          torn:
                            description: "A random part of what was not synced reaches the disk: some sectors of 512 bytes of what was overwritten, what was appended up to some sector, and some changes of folders. The simulator tears appended bytes even without this field."
                            type: boolean
                          folders:
                            description: When a creation, a rename or a deletion is safe. With `ordered`, the default, they reach the disk in order, and with any later sync that commits the journal, as on ext4. With `strict` each needs a sync of its folder, which is all that POSIX promises. The simulator never undoes them (docs/how-it-works/power-loss.md).
                            type: string
                            enum:
                              - ordered
                              - strict
                      disk:
                        description: Makes the disks of the selected nodes full, slow or failing, or damages their files. Needs `damage`, or any of `full`, `delay` and `errors`.
                        type: object
                        properties:
                          full:
                            description: 'Writes fail with "no space left on device". Default: `false`.'
                            type: boolean
                          delay:
                            description: Time that is added to each write and sync. A duration, from `1ms` to `60s`.
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) >= duration('1ms')
                                message: must be at least 1ms
                              - rule: duration(self) <= duration('60s')
                                message: must be at most 60s
                          errors:
                            description: Share of the writes and syncs that fail with an I/O error. A percentage, from `0.01%` to `100%`.
                            type: string
                            maxLength: 32
                            pattern: ^\d{1,3}(\.\d+)?%$
                            x-kubernetes-validations:
                              - rule: double(self.replace('%', '')) >= double('0.01')
                                message: must be at least 0.01%
                              - rule: double(self.replace('%', '')) <= double('100')
                                message: must be at most 100%
                          damage:
                            description: Kills the nodes, damages files while they are down, and starts them again when the fault ends.
                            type: object
                            properties:
                              file:
                                type: string
                                maxLength: 253
                                pattern: ^\.?[\w*?-][\w*?.-]*(\/\.?[\w*?-][\w*?.-]*)*$
                                description: A path below the node's data folder (in a container, also below a volume or one of `client.dataPaths`), with `*`, `**` and `?` as wildcards. Every file that matches and is not empty is damaged. For example `*.log` or `data/**/*.ldb`.
                              how:
                                type: string
                                enum:
                                  - flip
                                  - truncate
                                description: "`flip` inverts the bits of one byte. `truncate` removes that byte and all after it."
                              at:
                                description: "Where in the file that byte is: `0%` is the first, and `100%` the last. Default: `50%`. A percentage, at most `100%`."
                                type: string
                                maxLength: 32
                                pattern: ^\d{1,3}(\.\d+)?%$
                                x-kubernetes-validations:
                                  - rule: double(self.replace('%', '')) <= double('100')
                                    message: must be at most 100%
                            required:
                              - file
                              - how
                        x-kubernetes-validations:
                          - rule: has(self.damage) != ((has(self.full) && self.full) || has(self.delay) || has(self.errors))
                            message: give either damage, or any of full, delay and errors
                      clock:
                        description: Skews the wall clocks of the selected nodes. Needs either `ahead` or `behind`, and for clients of other projects Linux.
                        type: object
                        properties:
                          ahead:
                            description: How far the clock is ahead. A duration, from `100ms` to `24h`.
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) >= duration('100ms')
                                message: must be at least 100ms
                              - rule: duration(self) <= duration('24h')
                                message: must be at most 24h
                          behind:
                            description: How far the clock is behind. A duration, from `100ms` to `24h`.
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) >= duration('100ms')
                                message: must be at least 100ms
                              - rule: duration(self) <= duration('24h')
                                message: must be at most 24h
                        x-kubernetes-validations:
                          - rule: has(self.ahead) != has(self.behind)
                            message: "a clock is either ahead or behind: give one of the two"
                      cpu:
                        description: Gives each of the selected nodes only a share of a core.
                        type: object
                        properties:
                          limit:
                            description: "The most CPU time that a node gets: `50m` is a twentieth of a core. An amount of CPU, from `10m` to `8`."
                            minimum: 0
                            maximum: 9007199254740991
                            maxLength: 32
                            pattern: ^(\d+m|\d+(\.\d{1,3})?)$
                            x-kubernetes-int-or-string: true
                            x-kubernetes-validations:
                              - rule: quantity(string(self)).compareTo(quantity('10m')) >= 0
                                message: must be at least 10m
                              - rule: quantity(string(self)).compareTo(quantity('8')) <= 0
                                message: must be at most 8
                        required:
                          - limit
                      latency:
                        description: Delays the traffic to and from the selected nodes.
                        type: object
                        properties:
                          delay:
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            description: Delay that is added in each direction, so a round trip grows by twice as much. A duration, from `1ms` to `60s`.
                            x-kubernetes-validations:
                              - rule: duration(self) >= duration('1ms')
                                message: must be at least 1ms
                              - rule: duration(self) <= duration('60s')
                                message: must be at most 60s
                          jitter:
                            description: "Standard deviation of the delay. Default: `0ms`. A duration, from `0ms` to `60s`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) >= duration('0ms')
                                message: must be at least 0ms
                              - rule: duration(self) <= duration('60s')
                                message: must be at most 60s
                          correlation:
                            description: "How much a packet's jitter depends on that of the previous packet. Default: `0%`. A percentage, at most `100%`."
                            type: string
                            maxLength: 32
                            pattern: ^\d{1,3}(\.\d+)?%$
                            x-kubernetes-validations:
                              - rule: double(self.replace('%', '')) <= double('100')
                                message: must be at most 100%
                          reordering:
                            description: "Share of the packets that skip the delay and overtake others. TCP still delivers the bytes in order. Default: `0%`. A percentage, at most `50%`."
                            type: string
                            maxLength: 32
                            pattern: ^\d{1,3}(\.\d+)?%$
                            x-kubernetes-validations:
                              - rule: double(self.replace('%', '')) <= double('50')
                                message: must be at most 50%
                        required:
                          - delay
                      loss:
                        description: Drops packets to and from the selected nodes. TCP retransmits them, so data arrives late.
                        type: object
                        properties:
                          percent:
                            type: string
                            maxLength: 32
                            pattern: ^\d{1,3}(\.\d+)?%$
                            description: Share of the packets that are lost, in each direction. A percentage, from `0.01%` to `100%`.
                            x-kubernetes-validations:
                              - rule: double(self.replace('%', '')) >= double('0.01')
                                message: must be at least 0.01%
                              - rule: double(self.replace('%', '')) <= double('100')
                                message: must be at most 100%
                        required:
                          - percent
                      bandwidth:
                        description: Limits the bandwidth of every link to and from the selected nodes.
                        type: object
                        properties:
                          rate:
                            type: string
                            maxLength: 32
                            pattern: ^\d+(\.\d+)?(bit|kbit|Mbit|Gbit|B|kB|KB|MB|GB|KiB|MiB|GiB)\/s$
                            description: Bandwidth from one node to one other node, headers included and over all their connections. Each direction has its own limit. A rate, from `8bit/s` to `100Gbit/s`.
                            x-kubernetes-validations:
                              - rule: "self.endsWith('bit/s') ? quantity(self.replace('bit/s', '')).compareTo(quantity('8')) >= 0 : quantity(self.replace('/s', '').replace('KB', 'kB').replace('B', '')).compareTo(quantity('1')) >= 0"
                                message: must be at least 8bit/s
                              - rule: "self.endsWith('bit/s') ? quantity(self.replace('bit/s', '')).compareTo(quantity('100000000000')) <= 0 : quantity(self.replace('/s', '').replace('KB', 'kB').replace('B', '')).compareTo(quantity('12500000000')) <= 0"
                                message: must be at most 100Gbit/s
                        required:
                          - rate
                      corruption:
                        description: Damages packets to and from the selected nodes. Only the kernel can inject it, so it needs network namespaces on one machine, and net agents in a cluster.
                        type: object
                        properties:
                          percent:
                            type: string
                            maxLength: 32
                            pattern: ^\d{1,3}(\.\d+)?%$
                            description: Share of the packets that are damaged, in each direction. A percentage, from `0.01%` to `100%`.
                            x-kubernetes-validations:
                              - rule: double(self.replace('%', '')) >= double('0.01')
                                message: must be at least 0.01%
                              - rule: double(self.replace('%', '')) <= double('100')
                                message: must be at most 100%
                        required:
                          - percent
                      reorg:
                        description: "Makes the selected nodes give up exactly `depth` blocks. Only on chains whose blocks Trellis triggers. It ends as soon as both branches are built, and `duration` is the limit for that: 5m by default."
                        type: object
                        properties:
                          depth:
                            type: integer
                            minimum: 1
                            maximum: 100
                            description: Blocks that the selected nodes give up. From 1 to 100.
                          newBlocks:
                            description: "Blocks of the branch that replaces them; more than `depth`. Default: one more. From 2 to 200."
                            type: integer
                            minimum: 2
                            maximum: 200
                        required:
                          - depth
                        x-kubernetes-validations:
                          - rule: "!has(self.newBlocks) || self.newBlocks > self.depth"
                            message: must be more than depth, because the longer branch wins
                            fieldPath: .newBlocks
                      twins:
                        description: Starts the twins of the selected validators, which sign with the same keys, and puts the two copies of each on different sides of a partition for the `duration`. The testnet needs a group of role `twin` (docs/guides/byzantine.md).
                        type: object
                        properties:
                          with:
                            description: "The groups or nodes on the side of the twins. Default: half of the other nodes, and enough validators to give this side more than two thirds of them. From 1 to 1024 items."
                            minItems: 1
                            maxItems: 1024
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 253
                          together:
                            description: "How long the twins still run after the partition, so that nodes hear both copies. Default: `5s`. A duration, at most `1h`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) <= duration('1h')
                                message: must be at most 1h
                          catchUpWithin:
                            description: "Time limit for the twins to start and follow the chain. The partition begins when they do. Default: `2m`. A duration, from `1s` to `1h`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) >= duration('1s')
                                message: must be at least 1s
                              - rule: duration(self) <= duration('1h')
                                message: must be at most 1h
                      attack:
                        description: All nodes of role `attacker` attack the selected nodes (docs/guides/byzantine.md). An experiment may have one attack.
                        type: object
                        properties:
                          strategy:
                            type: string
                            enum:
                              - eclipse
                              - sybil
                              - flood
                              - censor
                              - withhold
                              - lie
                            description: "What the attackers do. `eclipse`: take the victims' connection slots and show them an old chain. `sybil`: stay connected and relay nothing. `flood`: send many requests. `censor`: do not relay the victims' blocks. `withhold`: build a private branch and publish it at the end, which needs a `weight`. `lie`: claim a better chain and serve corrupt data."
                          tactic:
                            description: "A variant that replaces what the strategy does: `free-transactions` for `flood`, `half-open` for `flood`, `slow-reads` for `flood`, `degrade` for `sybil`, `double-sign` for `withhold`, `always-new` for `lie`."
                            type: string
                            enum:
                              - free-transactions
                              - half-open
                              - slow-reads
                              - degrade
                              - double-sign
                              - always-new
                          requestsPerSecond:
                            description: "For a `flood`: requests, transactions or connections per second from each identity to each victim. Default: `100`. From 1 to 1000."
                            type: integer
                            minimum: 1
                            maximum: 1000
                          recoverWithin:
                            description: "Longest time for which a victim may be off the honest chain. Default: `20s`. A duration, from `1s` to `1h`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) >= duration('1s')
                                message: must be at least 1s
                              - rule: duration(self) <= duration('1h')
                                message: must be at most 1h
                          dropWithin:
                            description: "Time limit for each victim to drop an identity that attacks it. Default: no limit. A duration, from `1s` to `1h`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) >= duration('1s')
                                message: must be at least 1s
                              - rule: duration(self) <= duration('1h')
                                message: must be at most 1h
                          timelyBlocks:
                            description: "Share of the deliveries of blocks between honest nodes that must stay timely. Default: `99%`. A percentage, at most `100%`."
                            type: string
                            maxLength: 32
                            pattern: ^\d{1,3}(\.\d+)?%$
                            x-kubernetes-validations:
                              - rule: double(self.replace('%', '')) <= double('100')
                                message: must be at most 100%
                        required:
                          - strategy
                        x-kubernetes-validations:
                          - rule: "!has(self.tactic) || self.tactic != 'free-transactions' || self.strategy == 'flood'"
                            message: free-transactions is a tactic of the strategy flood
                            fieldPath: .tactic
                          - rule: "!has(self.tactic) || self.tactic != 'half-open' || self.strategy == 'flood'"
                            message: half-open is a tactic of the strategy flood
                            fieldPath: .tactic
                          - rule: "!has(self.tactic) || self.tactic != 'slow-reads' || self.strategy == 'flood'"
                            message: slow-reads is a tactic of the strategy flood
                            fieldPath: .tactic
                          - rule: "!has(self.tactic) || self.tactic != 'degrade' || self.strategy == 'sybil'"
                            message: degrade is a tactic of the strategy sybil
                            fieldPath: .tactic
                          - rule: "!has(self.tactic) || self.tactic != 'double-sign' || self.strategy == 'withhold'"
                            message: double-sign is a tactic of the strategy withhold
                            fieldPath: .tactic
                          - rule: "!has(self.tactic) || self.tactic != 'always-new' || self.strategy == 'lie'"
                            message: always-new is a tactic of the strategy lie
                            fieldPath: .tactic
                      replace:
                        description: Restarts the selected nodes with another build and the same keys and data, as in a rolling upgrade. They return to their own build when the fault ends. Needs `release`, `command`, `image` or `args`.
                        type: object
                        properties:
                          stagger:
                            description: "Time from one target to the next, for a rolling fault. Each target has the fault for the whole `duration`. Default: `0s`. A duration, at most `1h`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) <= duration('1h')
                                message: must be at most 1h
                          release:
                            description: One of the Testnet's `releases`, in place of `command`, `image` and `args`. Without a `duration` the nodes keep it, also in later stages.
                            type: string
                            enum:
                              - previous
                              - next
                          command:
                            description: "For nodes that are processes: the other binary, a name in PATH or a path relative to this file."
                            type: string
                            minLength: 1
                            maxLength: 4096
                          image:
                            description: "For nodes in containers or pods: the other image. The name of an image, such as `registry.example.com/trellis-node:0.1.0`."
                            type: string
                            minLength: 1
                            maxLength: 512
                            pattern: ^([a-zA-Z0-9][-a-zA-Z0-9.]*(:\d+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[A-Za-z0-9_][-A-Za-z0-9_.]{0,127})?(@sha256:[0-9a-f]{64})?$
                          args:
                            description: Arguments that replace `client.args`. They follow those of the preset or of `exec.command`. At most 63 items.
                            maxItems: 63
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 4096
                          keep:
                            description: "On one machine only: the nodes keep the other build after the run. Not with a `duration`. Default: `false`."
                            type: boolean
                      upgrade:
                        description: "Waits until each selected node has halted at the height of an upgrade, and restarts it with its next release (docs/guides/upgrades.md). `upgrade: {}` takes the release and the halt from `spec.releases` of the Testnet. With a `height` or a `plan` but no `command`, `image` or `args`, the nodes restart by themselves. If one does not halt, the run is inconclusive. Not with `duration`."
                        type: object
                        properties:
                          height:
                            description: "The height at which the old release halts. Default: with `plan`, a few blocks after the voting period; otherwise that of the upgrade in `when.after`. From 1 to 1000000000."
                            type: integer
                            minimum: 1
                            maximum: 1000000000
                          plan:
                            description: "On a Cosmos SDK chain: proposes a software upgrade of this name, votes with all validators, and checks at the end that the plan was applied. For example `v2`."
                            type: string
                            maxLength: 63
                            pattern: ^[A-Za-z0-9][-A-Za-z0-9_.+]*$
                          vote:
                            description: "How all validators vote on the `plan`. Default: `approve`."
                            type: string
                            enum:
                              - approve
                              - reject
                          command:
                            description: "For nodes that are processes: the other binary, a name in PATH or a path relative to this file."
                            type: string
                            minLength: 1
                            maxLength: 4096
                          image:
                            description: "For nodes in containers or pods: the other image. The name of an image, such as `registry.example.com/trellis-node:0.1.0`."
                            type: string
                            minLength: 1
                            maxLength: 512
                            pattern: ^([a-zA-Z0-9][-a-zA-Z0-9.]*(:\d+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[A-Za-z0-9_][-A-Za-z0-9_.]{0,127})?(@sha256:[0-9a-f]{64})?$
                          args:
                            description: Arguments that replace `client.args`. They follow those of the preset or of `exec.command`. At most 63 items.
                            maxItems: 63
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 4096
                          within:
                            description: "Time limit for the vote and for the halt of all targets, after which the run is inconclusive. Default: twice the usual time to `height`, plus the time of the other faults, plus 128 block intervals or `2m`, whichever is longer. A duration, from `1s` to `12h`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) >= duration('1s')
                                message: must be at least 1s
                              - rule: duration(self) <= duration('12h')
                                message: must be at most 12h
                          backWithin:
                            description: "For nodes that restart by themselves: the time from its halt within which each must answer again, with the block at `height`. Not with `command`, `image` or `args`. Default: `1m`. A duration, from `1s` to `12h`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) >= duration('1s')
                                message: must be at least 1s
                              - rule: duration(self) <= duration('12h')
                                message: must be at most 12h
                      link:
                        description: Cuts or delays all connections between the selected testnet and another one of its file.
                        type: object
                        properties:
                          to:
                            type: string
                            minLength: 1
                            maxLength: 63
                            description: The testnet at the other end. For example `hub`.
                          delay:
                            description: "Delay that is added in each direction. Default: nothing passes until the fault ends. A duration, from `1ms` to `60s`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) >= duration('1ms')
                                message: must be at least 1ms
                              - rule: duration(self) <= duration('60s')
                                message: must be at most 60s
                        required:
                          - to
                      run:
                        description: Runs your own command as a step (docs/guides/own-checks.md). The URLs in its environment lead to the first selected node that is running. If the command fails, the run is inconclusive. Not with `duration`.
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
                          image:
                            description: The container image in which the command runs. It is required on Kubernetes. The name of an image, such as `registry.example.com/trellis-node:0.1.0`.
                            type: string
                            minLength: 1
                            maxLength: 512
                            pattern: ^([a-zA-Z0-9][-a-zA-Z0-9.]*(:\d+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[A-Za-z0-9_][-A-Za-z0-9_.]{0,127})?(@sha256:[0-9a-f]{64})?$
                          timeout:
                            default: 60s
                            description: "After this time the command and all its processes are killed, and the run is inconclusive. Default: `60s`. A duration, from `100ms` to `1h`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) >= duration('100ms')
                                message: must be at least 100ms
                              - rule: duration(self) <= duration('1h')
                                message: must be at most 1h
                        required:
                          - command
                        x-kubernetes-validations:
                          - rule: has(self.image)
                            message: "is missing: in a cluster, name the image in which the command runs"
                            fieldPath: .image
                      timeJump:
                        description: Moves the wall clocks of all nodes ahead at the same moment, for good. Needs either `by` or `to`. It takes no `duration`, and selects no nodes.
                        type: object
                        properties:
                          by:
                            description: How far the clocks jump. Not with `to`. A duration, such as `90s` or `24h`.
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h|d))+$
                          to:
                            description: An entry of `chain.calendar` that counts time. The clocks jump to a few block intervals before its next boundary, or just past the time that it `lasts`. Not with `by`. For example `unbonding`.
                            type: string
                            maxLength: 40
                            pattern: ^[a-z][-a-z0-9]*$
                        x-kubernetes-validations:
                          - rule: has(self.by) != has(self.to)
                            message: "the clocks jump either by a time or to an entry of the calendar: give one of by and to"
                      validator:
                        description: Makes the selected nodes join the validator set, leave it, change their weight, or return from jail (docs/guides/validators.md). It is over when the chain's own set shows the change, and it is not undone. Not with `duration`.
                        type: object
                        properties:
                          change:
                            type: string
                            enum:
                              - join
                              - leave
                              - weight
                              - unjail
                            description: "What the selected nodes do. `join`: they become validators. `leave`: they leave the set. `weight`: they get another weight. `unjail`: they return from jail, as soon as the chain has jailed them and allows it."
                          weight:
                            description: "With `join` and `weight`: the new weight, in the units of the Testnet's `weight`. Default: the node's weight in the Testnet, or for a full node the median of the validators. From 1 to 1000000."
                            type: integer
                            minimum: 1
                            maximum: 1000000
                          within:
                            description: "Time limit until the chain's set shows the change, after which the run is inconclusive. Default: 64 block intervals or `1m`, whichever is longer, plus the time of the other faults, plus twice the longest period of the calendar that takes at most 30 minutes. For `unjail` its waits count as periods. A duration, from `1s` to `12h`."
                            type: string
                            maxLength: 32
                            pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                            x-kubernetes-validations:
                              - rule: duration(self) >= duration('1s')
                                message: must be at least 1s
                              - rule: duration(self) <= duration('12h')
                                message: must be at most 12h
                        required:
                          - change
                        x-kubernetes-validations:
                          - rule: "!has(self.weight) || self.change in ['join', 'weight']"
                            message: "applies only to the changes `join` and `weight`: remove it"
                            fieldPath: .weight
                      transactions:
                        description: Sends generated transactions of all types that the chain has to the selected nodes, beside the transfers of the workload, or sends a written list of them again (docs/guides/transactions.md). Its `shape` makes bursts, full blocks, a full mempool or silence. It disturbs no node, and may overlap with any other fault.
                        type: object
                        properties:
                          rate:
                            description: "Generated transactions per second, besides queries and simulations. With 0, only the `shape` is left. Not with `drafts`. Default: `10`. From 0 to 200."
                            type: number
                            minimum: 0
                            maximum: 200
                          shape:
                            description: "`bursts` sends everything at five times its rate, for a fifth of the time. `full-blocks` and `full-mempool` add filler. `silence` sends nothing, and also stops the transfers of the workload. Default: `steady`."
                            type: string
                            enum:
                              - steady
                              - bursts
                              - full-blocks
                              - full-mempool
                              - silence
                          drafts:
                            description: Sends these instead of generating any. `trellis shrink` writes such a list. From 1 to 2000 items.
                            minItems: 1
                            maxItems: 2000
                            type: array
                            items:
                              type: object
                              properties:
                                label:
                                  type: integer
                                  minimum: 0
                                  maximum: 999999999
                                  description: A number that no other draft of the experiment has. From 0 to 999999999.
                                at:
                                  description: "When it is due, counted from the start of the fault. Default: `0s`. A duration, such as `2.5s`."
                                  type: string
                                  maxLength: 32
                                  pattern: ^(\d+(\.\d+)?(ms|s|m|h|d))+$
                                action:
                                  description: "`simulate` and `query` go to the node with the generator, and are never in a block. Default: `send`."
                                  type: string
                                  enum:
                                    - send
                                    - simulate
                                    - query
                                type:
                                  type: string
                                  minLength: 1
                                  maxLength: 256
                                  description: The type of the transaction, or the name of the query.
                                from:
                                  description: The index of the generator's account that signs it. From 0 to 1000.
                                  type: integer
                                  minimum: 0
                                  maximum: 1000
                                content:
                                  type: object
                                  description: The rest, in the notation of the chain's family. Its texts may contain placeholders, such as `{account.2}`.
                                  x-kubernetes-preserve-unknown-fields: true
                              required:
                                - label
                                - type
                                - content
                        x-kubernetes-validations:
                          - rule: "!has(self.rate) || !has(self.drafts)"
                            message: "cannot be combined with drafts, which have their own times: remove it"
                            fieldPath: .rate
                          - rule: "!has(self.shape) || self.shape != 'silence' || !(has(self.rate) || has(self.drafts))"
                            message: "is silence, which sends nothing: remove rate and drafts"
                            fieldPath: .shape
                          - rule: "!has(self.rate) || self.rate > 0.0 || (has(self.shape) && self.shape != 'steady')"
                            message: "is 0, so the fault does nothing: raise it, or write a shape"
                            fieldPath: .rate
                      hold:
                        description: Holds the thread that reaches the function in `when`, while the other threads of the client go on.
                        type: object
                        properties: {}
                    required:
                      - name
                    x-kubernetes-validations:
                      - rule: "[has(self.partition), has(self.kill), has(self.restart), has(self.pause), has(self.powerLoss), has(self.disk), has(self.clock), has(self.cpu), has(self.latency), has(self.loss), has(self.bandwidth), has(self.corruption), has(self.reorg), has(self.twins), has(self.attack), has(self.replace), has(self.upgrade), has(self.link), has(self.run), has(self.timeJump), has(self.validator), has(self.transactions), has(self.hold)].filter(given, given).size() == 1"
                        message: "a fault does exactly one thing: give one of partition, kill, restart, pause, powerLoss, disk, clock, cpu, latency, loss, bandwidth, corruption, reorg, twins, attack, replace, upgrade, link, run, timeJump, validator, transactions, hold"
                      - rule: "!has(self.at) || !has(self.when)"
                        message: "cannot be combined with at: keep one of the two"
                        fieldPath: .when
                      - rule: has(self.duration) || has(self.reorg) || has(self.run) || has(self.timeJump) || has(self.validator) || has(self.kill) || has(self.pause) || has(self.replace) || has(self.upgrade)
                        message: "only kill, pause, replace, upgrade may last until the end of the run: add a duration"
                        fieldPath: .duration
                      - rule: "!has(self.repeat) || ((has(self.duration) || has(self.reorg) || has(self.run) || has(self.timeJump) || has(self.validator)) && (has(self.repeat.every) ? duration(self.repeat.every) > duration(has(self.reorg) ? (has(self.duration) ? self.duration : '5m') : has(self.run) ? self.run.timeout : has(self.timeJump) ? '1s' : has(self.validator) ? '10s' : self.duration) : has(self.when) && (has(self.when.event) || has(self.when.boundary))))"
                        message: needs a duration, and a longer period in every; only with when.event or when.boundary the period may be omitted
                        fieldPath: .repeat
                      - rule: "!has(self.select) || !has(self.select.pick) || self.select.pick != 'event-node' || (has(self.when) && has(self.when.event))"
                        message: "event-node needs an event: add when.event"
                        fieldPath: .select.pick
                      - rule: "!has(self.partition) || self.partition.shape != 'groups' || !has(self.select)"
                        message: does not apply to shape groups, which lists its sides itself
                        fieldPath: .select
                      - rule: "!has(self.upgrade) || !has(self.duration)"
                        message: "does not apply to an upgrade, which is not undone: remove it"
                        fieldPath: .duration
                      - rule: "!has(self.run) || !has(self.duration)"
                        message: "does not apply to a step, which ends with its command: remove it, or set run.timeout"
                        fieldPath: .duration
                      - rule: "!has(self.timeJump) || !has(self.duration)"
                        message: "does not apply to a jump, which is not undone: remove it"
                        fieldPath: .duration
                      - rule: "!has(self.validator) || !has(self.duration)"
                        message: "does not apply to a change of the validators, which is not undone: remove it"
                        fieldPath: .duration
                  description: What to break, and when. Faults may overlap. Each has exactly one of `partition`, `kill`, `restart`, `pause`, `powerLoss`, `disk`, `clock`, `cpu`, `latency`, `loss`, `bandwidth`, `corruption`, `reorg`, `twins`, `attack`, `replace`, `upgrade`, `link`, `run`, `timeJump`, `validator`, `transactions`, `hold`. With an empty list the run only observes the testnet, and judges it as after a heal. At most 64 items.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                soak:
                  description: "Makes this a soak test: rounds of a few minutes on one chain under load, each with a mild fault that Trellis chooses (docs/guides/soak.md). `faults` must be empty. Limits, checks and the workload apply to each round."
                  type: object
                  properties:
                    for:
                      type: string
                      maxLength: 32
                      pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                      description: How long the chain is kept under load, such as `8h`. A duration, from `10s` to `168h`.
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('10s')
                          message: must be at least 10s
                        - rule: duration(self) <= duration('168h')
                          message: must be at most 168h
                  required:
                    - for
                limits:
                  description: Limits on figures of the chain or of its nodes, during or after the faults (docs/guides/experiments.md). At most 128 items.
                  maxItems: 128
                  type: array
                  items:
                    type: object
                    properties:
                      figure:
                        type: string
                        enum:
                          - finality
                          - lag
                          - finalityLag
                          - reorgDepth
                          - blockRate
                          - longestPause
                          - missedSlots
                          - producers
                          - blockShare
                          - transactionRate
                          - transactionsPerBlock
                          - errorRate
                          - medianInclusion
                          - p99Inclusion
                          - medianFinality
                          - p99Finality
                          - memory
                          - cpu
                          - disk
                          - openFiles
                          - sockets
                          - threads
                          - metric
                        description: What is measured (docs/reference/figures.md).
                      metric:
                        description: 'With `figure: metric`: its name, and optionally labels. All series that match are added up. For example `go_goroutines` or `queue_length{kind="votes"}`.'
                        type: string
                        maxLength: 200
                        pattern: ^[a-zA-Z_:][\w:]*(\{\w+="[^"\\]*"(, ?\w+="[^"\\]*")*\})?$
                      measure:
                        description: "With `metric`. `end`: only its last sample in the phase counts. `rate`: its increase per second in the phase, for a counter. Default: every sample counts."
                        type: string
                        enum:
                          - end
                          - rate
                      dividedBy:
                        description: 'With `metric`: another metric of the same node, by which it is divided. With `measure: rate`, their increases are divided. For example `go_goroutines` or `queue_length{kind="votes"}`.'
                        type: string
                        maxLength: 200
                        pattern: ^[a-zA-Z_:][\w:]*(\{\w+="[^"\\]*"(, ?\w+="[^"\\]*")*\})?$
                      during:
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        description: "When it is measured. `faults`: while any fault is in force. `recovery`: from the end of the last fault to the end of the run; steady `transactions` or bursts that outlast the other faults delay it only for a multiple. The name of a fault: while that fault is in force, over all its repetitions. A name, such as `faults`."
                      select:
                        description: "Each node that matches all criteria must keep the limit by itself. Default: all nodes, or for the `lag` during one fault its targets."
                        type: object
                        properties:
                          groups:
                            description: Only nodes of these groups. From 1 to 1024 items.
                            minItems: 1
                            maxItems: 1024
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 253
                          roles:
                            description: Only nodes with these roles. `validator` and `miner` select the same nodes. From 1 to 1024 items.
                            minItems: 1
                            maxItems: 1024
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 253
                          regions:
                            description: Only nodes in these regions. From 1 to 1024 items.
                            minItems: 1
                            maxItems: 1024
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 253
                          names:
                            description: Only the nodes with these names, such as `miner-0`. From 1 to 1024 items.
                            minItems: 1
                            maxItems: 1024
                            type: array
                            items:
                              type: string
                              minLength: 1
                              maxLength: 253
                      atLeast:
                        description: Lowest value that passes, in the unit of the figure, or as a multiple of its value before the faults, such as `0.8x`. For example `3` or `10s`.
                        minimum: 0
                        maximum: 9007199254740991
                        maxLength: 32
                        x-kubernetes-int-or-string: true
                      atMost:
                        description: Highest value that passes, in the unit of the figure, or as a multiple of its value before the faults, such as `1.5x`. For example `3` or `10s`.
                        minimum: 0
                        maximum: 9007199254740991
                        maxLength: 32
                        x-kubernetes-int-or-string: true
                      is:
                        description: What `finality` must do.
                        type: string
                        enum:
                          - advances
                          - stalls
                      name:
                        description: "The name by which `variations` address this limit. Default: its figure. A name, such as `rpc-lag`."
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                    required:
                      - figure
                      - during
                    x-kubernetes-validations:
                      - rule: '!has(self.atLeast) || self.figure in ["lag","finalityLag","reorgDepth","blockRate","longestPause","missedSlots","producers","blockShare","transactionRate","transactionsPerBlock","medianInclusion","p99Inclusion","medianFinality","p99Finality","metric"]'
                        message: applies only to lag, finalityLag, reorgDepth, blockRate, longestPause, missedSlots, producers, blockShare, transactionRate, transactionsPerBlock, medianInclusion, p99Inclusion, medianFinality, p99Finality, metric
                        fieldPath: .atLeast
                      - rule: '!has(self.atMost) || self.figure in ["lag","finalityLag","reorgDepth","blockRate","longestPause","missedSlots","blockShare","transactionRate","transactionsPerBlock","errorRate","medianInclusion","p99Inclusion","medianFinality","p99Finality","memory","cpu","disk","openFiles","sockets","threads","metric"]'
                        message: applies only to lag, finalityLag, reorgDepth, blockRate, longestPause, missedSlots, blockShare, transactionRate, transactionsPerBlock, errorRate, medianInclusion, p99Inclusion, medianFinality, p99Finality, memory, cpu, disk, openFiles, sockets, threads, metric
                        fieldPath: .atMost
                      - rule: '!has(self.is) || self.figure in ["finality"]'
                        message: applies only to finality
                        fieldPath: .is
                      - rule: '!has(self.select) || self.figure in ["lag","finalityLag","reorgDepth","blockShare","transactionsPerBlock","memory","cpu","disk","openFiles","sockets","threads","metric"]'
                        message: applies only to lag, finalityLag, reorgDepth, blockShare, transactionsPerBlock, memory, cpu, disk, openFiles, sockets, threads, metric
                        fieldPath: .select
                      - rule: has(self.atLeast) || has(self.atMost) || has(self.is)
                        message: "a limit needs a bound: give one of atLeast, atMost, is"
                checks:
                  description: Your own commands or requests (docs/guides/own-checks.md). Each runs once at the end, or with `every` throughout the run. An exit code from 1 to 124, or a wrong answer, fails the run. At most 24 items.
                  maxItems: 24
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        maxLength: 63
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        description: Name of the check, unique among the checks. For example `halves`.
                      command:
                        description: The program and its arguments, without a shell. The program gets the variables of `trellis env`. On one machine, words that begin with `./` or `../` are relative to this file. For example `["./deploy.sh"]`. From 1 to 64 items.
                        minItems: 1
                        maxItems: 64
                        type: array
                        items:
                          type: string
                          maxLength: 16384
                      image:
                        description: The container image in which the `command` runs. On Kubernetes, a `command` requires it. The name of an image, such as `registry.example.com/trellis-node:0.1.0`.
                        type: string
                        minLength: 1
                        maxLength: 512
                        pattern: ^([a-zA-Z0-9][-a-zA-Z0-9.]*(:\d+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[A-Za-z0-9_][-A-Za-z0-9_.]{0,127})?(@sha256:[0-9a-f]{64})?$
                      request:
                        description: An HTTP request, in the place of a `command`.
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
                          url:
                            description: The http or https URL of another server. Not with `node`.
                            type: string
                            minLength: 1
                            maxLength: 4096
                          endpoint:
                            description: "The endpoint of `node` that gets the request, such as `rest`. Default: `rpc`."
                            type: string
                            minLength: 1
                            maxLength: 15
                          expect:
                            description: "A JSONata expression that must be true for the answer. `$previous` is the answer before it, and in the first try the same one. Default: any answer that is no error."
                            type: string
                            minLength: 1
                            maxLength: 4096
                      node:
                        description: "The node that gets the `request`, or to which `TRELLIS_RPC_URL` leads. On one machine it may be a service. While a fault keeps the node down, and until the node is back, a try may get no answer, time out or exit with 125. Default for a `command`: the first node."
                        type: string
                        minLength: 1
                        maxLength: 253
                      every:
                        description: "The time between two tries. The check then repeats from the steady state on, also during the faults. Default: it runs once, at the end. A duration, from `100ms` to `1h`."
                        type: string
                        maxLength: 32
                        pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                        x-kubernetes-validations:
                          - rule: duration(self) >= duration('100ms')
                            message: must be at least 100ms
                          - rule: duration(self) <= duration('1h')
                            message: must be at most 1h
                      timeout:
                        description: "The time limit of a try. With `every`, a try that takes longer fails the run, unless the machine was overloaded. Without `every`, such a try makes the run inconclusive. Default: `10s` with `every`, otherwise `60s`. A duration, from `100ms` to `1h`."
                        type: string
                        maxLength: 32
                        pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                        x-kubernetes-validations:
                          - rule: duration(self) >= duration('100ms')
                            message: must be at least 100ms
                          - rule: duration(self) <= duration('1h')
                            message: must be at most 1h
                    required:
                      - name
                    x-kubernetes-validations:
                      - rule: "!has(self.command) || has(self.image)"
                        message: "is missing: in a cluster, name the image in which the command runs"
                        fieldPath: .image
                      - rule: "has(self.request) ? !has(self.command) && has(self.node) != has(self.request.url) : has(self.command)"
                        message: a check has either a command, or a request with one of node and request.url
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                workload:
                  description: Your own program that sends transactions from before the faults until after the heal, and prints one JSON line for each operation. They get the same checks as those of Trellis (docs/guides/workload.md).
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
                    image:
                      description: The container image in which the command runs. It is required on Kubernetes. The name of an image, such as `registry.example.com/trellis-node:0.1.0`.
                      type: string
                      minLength: 1
                      maxLength: 512
                      pattern: ^([a-zA-Z0-9][-a-zA-Z0-9.]*(:\d+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[A-Za-z0-9_][-A-Za-z0-9_.]{0,127})?(@sha256:[0-9a-f]{64})?$
                    timeout:
                      description: "How long the run waits for the first operation of the program, and for its first one after the faults. Default: `60s`. A duration, from `100ms` to `1h`."
                      type: string
                      maxLength: 32
                      pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('100ms')
                          message: must be at least 100ms
                        - rule: duration(self) <= duration('1h')
                          message: must be at most 1h
                  required:
                    - command
                  x-kubernetes-validations:
                    - rule: has(self.image)
                      message: "is missing: in a cluster, name the image in which the command runs"
                      fieldPath: .image
                expect:
                  default: healed
                  description: "The outcome that passes. `healed`: all nodes follow one chain again. `apart`: the sides of a partition finalize different blocks, and each keeps its own chain. Default: `healed`."
                  type: string
                  enum:
                    - healed
                    - apart
                heal:
                  description: What must hold after the faults (docs/how-it-works/verdicts.md).
                  type: object
                  properties:
                    within:
                      description: "Time limit from the end of the last fault, and of each stage, until all nodes have the same head. Default: `30s`, or longer if clients of other projects need more time to reconnect after these faults. A duration, from `1s` to `2h`."
                      type: string
                      maxLength: 32
                      pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s')
                          message: must be at least 1s
                        - rule: duration(self) <= duration('2h')
                          message: must be at most 2h
                    mayGrow:
                      description: "With `true`, Trellis raises a written `within` as it raises the default. A search writes this for a `reorg`, whose length only the run shows. Default: `false`."
                      type: boolean
                    samples:
                      description: "Number of consecutive samples in which all nodes must agree before the network counts as healed. Default: `4`. From 2 to 100."
                      type: integer
                      minimum: 2
                      maximum: 100
                    lostTransactions:
                      description: "Maximum number of transactions that a node may accept and the chain never include, whatever the cause. The loser of a conflict does not count, nor does one behind a transaction that was not executed. If it is set and Trellis cannot send transactions, the run is inconclusive. Not with `expect: apart`. Default: none may be lost, except as `chain.promises.losesTransactionsOn` and `offersTransactionsOnce` allow. From 0 to 1000000."
                      type: integer
                      minimum: 0
                      maximum: 1000000
                    lostBlocks:
                      description: "Maximum number of blocks that all nodes may lose in a crash or a deep reorg. Default: `0`. From 0 to 1000000."
                      type: integer
                      minimum: 0
                      maximum: 1000000
                    includedWithin:
                      description: "Time limit from the end of the last fault until every accepted transaction is in a block. For a later transaction it counts from its acceptance. Default: until the longest observation of the healed network ends (docs/how-it-works/verdicts.md). A duration, from `1s` to `2h`."
                      type: string
                      maxLength: 32
                      pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s')
                          message: must be at least 1s
                        - rule: duration(self) <= duration('2h')
                          message: must be at most 2h
                    validators:
                      description: What may happen to the validator set from the first fault on.
                      type: object
                      properties:
                        leave:
                          description: "A validator leaves the set, other than by a jailing that a fault and the calendar's `signing-window` explain. With `forbidden` the run fails if that happens, with `expected` if it does not. Default: `forbidden`."
                          type: string
                          enum:
                            - forbidden
                            - allowed
                            - expected
                        join:
                          description: "A validator joins the set. With `forbidden` the run fails if that happens, with `expected` if it does not. Default: `allowed`."
                          type: string
                          enum:
                            - forbidden
                            - allowed
                            - expected
                        loseWeight:
                          description: "A validator stays in the set with less weight, for example after slashing. With `forbidden` the run fails if that happens, with `expected` if it does not. Default: `allowed`."
                          type: string
                          enum:
                            - forbidden
                            - allowed
                            - expected
                    observe:
                      description: "Minimum time for which the healed network is observed. The run goes on while a finding is still open. Default: four block intervals where blocks come regularly and eight where they come by chance, or the time to finalize a block if that is longer, and at least 5s. A duration, from `1s` to `1h`."
                      type: string
                      maxLength: 32
                      pattern: ^(\d+(\.\d+)?(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s')
                          message: must be at least 1s
                        - rule: duration(self) <= duration('1h')
                          message: must be at most 1h
                injector:
                  description: "What injects link faults. `kernel`: packet rules, which in a cluster need net agents (docs/guides/kubernetes/real-packets.md). `userspace`: the nodes or their sidecars, which hold back and delay bytes; not between clients that connect directly. `auto`: the kernel if it can inject all faults of the run, otherwise userspace. Default: `auto`."
                  type: string
                  enum:
                    - auto
                    - kernel
                    - userspace
                whenBusy:
                  description: "What happens if another experiment is running on the testnet. `refuse`: this one does not run. `queue`: it waits for its turn. Default: `refuse`."
                  type: string
                  enum:
                    - refuse
                    - queue
                schedule:
                  description: "On Kubernetes only: runs the experiment at these times, each time as a separate experiment with its own seed. With a schedule, every field but `testnet` can be changed for the runs to come."
                  type: object
                  properties:
                    cron:
                      type: string
                      minLength: 9
                      maxLength: 128
                      description: "When runs start: minute, hour, day of month, month and day of week. A cron expression, such as `30 3 * * *`."
                      x-kubernetes-validations:
                        - rule: self.lowerAscii().matches('^ *((([*?]|0*[0-5]?[0-9]-0*[0-5]?[0-9])(/[0-9]+)?|0*[0-5]?[0-9])(,(([*?]|0*[0-5]?[0-9]-0*[0-5]?[0-9])(/[0-9]+)?|0*[0-5]?[0-9]))* +(([*?]|0*([01]?[0-9]|2[0-3])-0*([01]?[0-9]|2[0-3]))(/[0-9]+)?|0*([01]?[0-9]|2[0-3]))(,(([*?]|0*([01]?[0-9]|2[0-3])-0*([01]?[0-9]|2[0-3]))(/[0-9]+)?|0*([01]?[0-9]|2[0-3])))* +(([*?]|(0*([1-9]|[12][0-9]|3[01])w?|lw?)-(0*([1-9]|[12][0-9]|3[01])w?|lw?))(/[0-9]+)?|(0*([1-9]|[12][0-9]|3[01])w?|lw?))(,(([*?]|(0*([1-9]|[12][0-9]|3[01])w?|lw?)-(0*([1-9]|[12][0-9]|3[01])w?|lw?))(/[0-9]+)?|(0*([1-9]|[12][0-9]|3[01])w?|lw?)))* +(([*?]|(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)-(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))(/[0-9]+)?|(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))(,(([*?]|(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)-(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))(/[0-9]+)?|(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)))* +(([*?]|(0*[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5]|l)?-(0*[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5]|l)?)(/[0-9]+)?|(0*[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5]|l)?)(,(([*?]|(0*[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5]|l)?-(0*[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5]|l)?)(/[0-9]+)?|(0*[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5]|l)?))*|@(annually|monthly|weekly|yearly|daily|hourly)) *$')
                          message: write minute, hour, day of month, month and day of week, for example 30 3 * * *
                    timeZone:
                      description: "The IANA time zone in which `cron` is read. Default: `UTC`. For example `Europe/Berlin`."
                      type: string
                      minLength: 1
                      maxLength: 64
                  required:
                    - cron
                suspend:
                  description: "With a `schedule`: `true` starts no more runs until it is `false` again. A run that has begun goes on, and the times that pass meanwhile are not made up for. Default: `false`."
                  type: boolean
                repeat:
                  description: "On Kubernetes only: the number of runs, one after the other. A `schedule` ends after this many, and each combination of `variations` runs this often. Default: one run, or no end with a `schedule`. From 1 to 1000."
                  type: integer
                  minimum: 1
                  maximum: 1000
                variations:
                  type: object
                  additionalProperties:
                    minItems: 1
                    maxItems: 64
                    type: array
                    items:
                      minimum: -9007199254740991
                      maximum: 9007199254740991
                      minLength: 1
                      maxLength: 128
                      x-kubernetes-int-or-string: true
                  description: "Lists of values by the path of their field, such as `faults.far.duration: [10s, 60s]`. The experiment runs once for each combination, up to 64 in all (docs/guides/matrix.md). A path begins below `spec`, and addresses the items of lists by their names. Write booleans and decimals in quotes. The prefix `testnet.` addresses the Testnet: each run then gets its own, which needs `trellis chaos run --on FILE`."
                  maxProperties: 32
                  x-kubernetes-validations:
                    - rule: self.all(field, !field.startsWith('testnet.'))
                      message: "a path with testnet. is a field of the Testnet, so every run needs its own testnet: run it with the file of the testnet: `trellis chaos run FILE --on TESTNET.yaml`"
                keep:
                  description: "On Kubernetes: the number of finished runs of a `schedule`, `repeat` or `variations` to keep. At least one run of each combination is kept. Default: `10`. From 1 to 100."
                  type: integer
                  minimum: 1
                  maximum: 100
                abort:
                  default: false
                  description: "On Kubernetes: set it to `true` to lift all faults immediately and end the run. This cannot be undone. Without a `schedule` no other field can change. On one machine use `trellis chaos abort`. Default: `false`."
                  type: boolean
              required:
                - testnet
                - faults
              description: The faults, and the conditions for passing.
              x-kubernetes-validations:
                - rule: "self.faults.all(f, duration(has(f.at) ? f.at : '0s') + duration(has(f.duration) ? f.duration : '0s') <= duration(has(self.duration) ? self.duration : '24h'))"
                  message: "a fault ends after the run: end it earlier or raise spec.duration"
                  fieldPath: .faults
                - rule: (has(self.schedule) && has(oldSelf.schedule)) || [has(self.testnet) == has(oldSelf.testnet) && (!has(self.testnet) || self.testnet == oldSelf.testnet), has(self.portable) == has(oldSelf.portable) && (!has(self.portable) || self.portable == oldSelf.portable), has(self.testnetVersion) == has(oldSelf.testnetVersion) && (!has(self.testnetVersion) || self.testnetVersion == oldSelf.testnetVersion), has(self.seed) == has(oldSelf.seed) && (!has(self.seed) || self.seed == oldSelf.seed), has(self.duration) == has(oldSelf.duration) && (!has(self.duration) || self.duration == oldSelf.duration), has(self.steadyState) == has(oldSelf.steadyState) && (!has(self.steadyState) || self.steadyState == oldSelf.steadyState), has(self.faults) == has(oldSelf.faults) && (!has(self.faults) || self.faults == oldSelf.faults), has(self.soak) == has(oldSelf.soak) && (!has(self.soak) || self.soak == oldSelf.soak), has(self.limits) == has(oldSelf.limits) && (!has(self.limits) || self.limits == oldSelf.limits), has(self.checks) == has(oldSelf.checks) && (!has(self.checks) || self.checks == oldSelf.checks), has(self.workload) == has(oldSelf.workload) && (!has(self.workload) || self.workload == oldSelf.workload), has(self.expect) == has(oldSelf.expect) && (!has(self.expect) || self.expect == oldSelf.expect), has(self.heal) == has(oldSelf.heal) && (!has(self.heal) || self.heal == oldSelf.heal), has(self.injector) == has(oldSelf.injector) && (!has(self.injector) || self.injector == oldSelf.injector), has(self.whenBusy) == has(oldSelf.whenBusy) && (!has(self.whenBusy) || self.whenBusy == oldSelf.whenBusy), has(self.schedule) == has(oldSelf.schedule) && (!has(self.schedule) || self.schedule == oldSelf.schedule), has(self.repeat) == has(oldSelf.repeat) && (!has(self.repeat) || self.repeat == oldSelf.repeat), has(self.variations) == has(oldSelf.variations) && (!has(self.variations) || self.variations == oldSelf.variations), has(self.keep) == has(oldSelf.keep) && (!has(self.keep) || self.keep == oldSelf.keep)].all(same, same)
                  message: "is immutable except for `abort`: create a new experiment for another run"
                - rule: "!has(oldSelf.schedule) || self.testnet == oldSelf.testnet"
                  message: "a schedule stays with its testnet: create another schedule under another name"
                  fieldPath: .testnet
                - rule: "!has(self.suspend) || !self.suspend || has(self.schedule)"
                  message: "applies only to a schedule: remove it, or end the experiment with abort"
                  fieldPath: .suspend
                - rule: "!oldSelf.abort || self.abort"
                  message: "cannot be undone: the run has ended; create a new experiment"
                  fieldPath: .abort
                - rule: "self.faults.filter(f, has(f.attack)).size() <= (self.expect == 'apart' ? 0 : 1)"
                  message: "an experiment has at most one attack, and none with expect: apart"
                  fieldPath: .faults
            status:
              type: object
              properties:
                observedGeneration:
                  description: The `metadata.generation` that this status describes. At least 0.
                  type: integer
                  minimum: 0
                  maximum: 9007199254740991
                conditions:
                  description: "`Accepted`: the experiment can run on its testnet. `Complete`: it is over. `Passed`: it is over and has passed. `Ready`: it has passed, or is an accepted schedule. While that is false, either `Reconciling` or `Stalled` is true (docs/guides/kubernetes/gitops.md). At most 16 items."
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
                phase:
                  description: The current step of the run, or its result once it is over. A series is `Running` while its next run starts.
                  type: string
                  enum:
                    - Pending
                    - Running
                    - SteadyState
                    - Injecting
                    - Healing
                    - Passed
                    - Failed
                    - Inconclusive
                    - Aborted
                reason:
                  description: The cause of the phase as one word in camel case, for programs (docs/guides/kubernetes/not-ready.md).
                  type: string
                  maxLength: 64
                  pattern: ^[A-Za-z][A-Za-z0-9]*$
                message:
                  description: The cause of the phase, for people.
                  type: string
                  maxLength: 2048
                startedAt:
                  description: When the faults began.
                  type: string
                  maxLength: 64
                  format: date-time
                  pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
                dueAt:
                  description: When the wait that `message` names ends or times out, if that is known.
                  type: string
                  maxLength: 64
                  format: date-time
                  pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
                endedAt:
                  description: When the experiment ended.
                  type: string
                  maxLength: 64
                  format: date-time
                  pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
                waitingSince:
                  description: When the experiment began to wait for its testnet.
                  type: string
                  maxLength: 64
                  format: date-time
                  pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
                plan:
                  description: What the run will do. It is written when the experiment starts, and does not change while it runs.
                  type: object
                  properties:
                    seed:
                      type: string
                      maxLength: 256
                      description: The seed from which all random choices derive.
                    endsBy:
                      type: string
                      maxLength: 64
                      format: date-time
                      pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
                      description: "The deadline of the run: no fault lasts longer, and no runner starts after it."
                    healWithin:
                      description: The time limit for the heal, if the clients of the testnet need more than the usual default of `spec.heal.within`.
                      type: string
                      maxLength: 16
                    testnet:
                      description: The testnet when the run began. The operator holds back changes to it until the run is over, and then removes this field.
                      type: object
                      properties:
                        uid:
                          type: string
                          maxLength: 64
                          description: The `metadata.uid` of the Testnet.
                        spec:
                          description: Its spec as JSON. A longer spec is omitted, and changes are then not held back.
                          type: string
                          maxLength: 262144
                      required:
                        - uid
                    others:
                      description: The other Testnets of the run, in the form of `testnet`. They are linked with it by `uses`, `dependsOn` or `bridges`. At most 8 items.
                      maxItems: 8
                      type: array
                      items:
                        type: object
                        properties:
                          uid:
                            type: string
                            maxLength: 64
                            description: The `metadata.uid` of the Testnet.
                          spec:
                            description: Its spec as JSON. A longer spec is omitted, and changes are then not held back.
                            type: string
                            maxLength: 262144
                          name:
                            type: string
                            maxLength: 63
                            description: Name of the Testnet.
                        required:
                          - uid
                          - name
                    timetable:
                      description: A line for each fault, with its kind, its number of nodes, its earliest start, and the latest end of its last repetition. The times count from `startedAt`. At most 129 items.
                      maxItems: 129
                      type: array
                      items:
                        type: string
                        maxLength: 256
                  required:
                    - seed
                    - endsBy
                faults:
                  description: Progress of each fault. After the run, the list keeps only the faults that did not begin and end on all their targets. At most 129 items.
                  maxItems: 129
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        maxLength: 63
                        description: Name of the fault.
                      targets:
                        type: integer
                        minimum: 0
                        maximum: 5000
                        description: Number of nodes that it targets. From 0 to 5000.
                      testnet:
                        description: "With several testnets: the one that it hits."
                        type: string
                        maxLength: 63
                      linkTo:
                        description: "With `link`: the testnet at the other end."
                        type: string
                        maxLength: 63
                      state:
                        description: How far the fault has come.
                        type: string
                        enum:
                          - waiting
                          - injecting
                          - active
                          - lifting
                          - over
                          - failed
                      dueAt:
                        description: When an active fault is to be lifted.
                        type: string
                        maxLength: 64
                        format: date-time
                        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
                      repetition:
                        description: "With `repeat`: the number of the latest repetition, which this entry describes. At least 1."
                        type: integer
                        minimum: 1
                        maximum: 9007199254740991
                      picked:
                        description: "With `select.pick`: the nodes that were picked, unless they are too many to list. At most 16 items."
                        maxItems: 16
                        type: array
                        items:
                          type: string
                          maxLength: 253
                      injected:
                        type: integer
                        minimum: 0
                        maximum: 5000
                        description: Number of targets into which it has been injected. From 0 to 5000.
                      recovered:
                        type: integer
                        minimum: 0
                        maximum: 5000
                        description: Number of targets from which it has been lifted. From 0 to 5000.
                    required:
                      - name
                      - targets
                      - injected
                      - recovered
                traffic:
                  x-kubernetes-preserve-unknown-fields: true
                  maxLength: 8192
                  description: The workload over the run, for dashboards. The text has the length of an interval, and then a word for each interval. A word begins with 1 during a fault. Then come the numbers of sent, failed and included transactions, and the milliseconds to inclusion and to finality as `MEDIAN/P99`. A `+` marks a lower bound.
                routes:
                  description: The transfers in each direction of each bridge. At most 128 items.
                  maxItems: 128
                  type: array
                  items:
                    type: object
                    properties:
                      bridge:
                        type: string
                        maxLength: 63
                        description: Name of the bridge.
                      from:
                        type: string
                        minLength: 1
                        maxLength: 63
                        description: The source.
                      to:
                        type: string
                        minLength: 1
                        maxLength: 63
                        description: The destination.
                      sent:
                        type: integer
                        minimum: 0
                        maximum: 9007199254740991
                        description: Transfers that the source has. At least 0.
                      arrived:
                        type: integer
                        minimum: 0
                        maximum: 9007199254740991
                        description: Transfers that were credited. At least 0.
                      refunded:
                        type: integer
                        minimum: 0
                        maximum: 9007199254740991
                        description: Transfers that were refunded. At least 0.
                      pending:
                        type: integer
                        minimum: 0
                        maximum: 9007199254740991
                        description: Transfers that await a payment or its acknowledgement. At least 0.
                      isStale:
                        type: boolean
                        description: Whether the last reading failed.
                    required:
                      - bridge
                      - from
                      - to
                      - sent
                      - arrived
                      - refunded
                      - pending
                      - isStale
                healTime:
                  description: Time from the end of the last fault until all nodes had the same head, such as `6.7s`.
                  type: string
                  maxLength: 16
                deepestReorg:
                  description: Number of blocks that the deepest reorg of any node reverted. At least 0.
                  type: integer
                  minimum: 0
                  maximum: 9007199254740991
                attack:
                  description: Figures of an `attack` fault. Those that were not measured are absent.
                  type: object
                  properties:
                    offChainMs:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      description: Longest time for which a victim was off the honest chain, in milliseconds. At least 0.
                    deliveries:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      description: Number of deliveries of an honest block to a node that were measured during the attack. At least 0.
                    timely:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      description: Number of those deliveries that were on time. At least 0.
                    attacking:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      description: Number of pairs of a victim and an identity that attacked it. At least 0.
                    dropped:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      description: Number of those pairs in which the victim dropped the identity. At least 0.
                    sentBytes:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      description: Bytes that the attackers sent for the attack. At least 0.
                    servedBytes:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      description: Bytes that the victims sent in response. At least 0.
                cause:
                  description: The finding that decided a run that has not passed, for programs.
                  type: object
                  properties:
                    finding:
                      type: string
                      maxLength: 128
                      description: Its id, such as `halt` (docs/guides/reports.md).
                    kind:
                      type: string
                      enum:
                        - proof
                        - promise
                        - comparison
                        - late-machine
                        - no-peers
                        - pruned
                        - no-quorum
                        - too-short
                        - missing-data
                        - untested
                        - no-effect
                        - not-lifted
                        - no-steady-state
                        - failed-command
                        - changed-testnet
                        - service-ended
                        - interrupted
                        - aborted
                        - internal-error
                      description: The ground on which it failed, or the doubt that left it unknown.
                  required:
                    - finding
                    - kind
                verdict:
                  description: "A summary for people: the findings that did not pass, a line for each group with those that did, and the first remarks. `trellis chaos report` has all details. At most 324 items."
                  maxItems: 324
                  type: array
                  items:
                    type: string
                    maxLength: 512
                fidelity:
                  description: Whether the kernel or the nodes themselves injected the link faults.
                  type: string
                  enum:
                    - kernel
                    - userspace
                record:
                  description: Name of the run in the store of results, which `trellis chaos report` also takes (docs/guides/kubernetes/results.md).
                  type: string
                  maxLength: 253
                evidence:
                  description: What was not kept of the run, or will not last, and why. Absent when all of it is kept.
                  type: string
                  maxLength: 2048
                runs:
                  description: The runs of a `schedule`, `repeat` or `variations`.
                  type: object
                  properties:
                    made:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      description: Number of runs created so far. At least 0.
                    passed:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      description: Number of runs that passed. At least 0.
                    failed:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      description: Number of runs that failed. At least 0.
                    inconclusive:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      description: Number of runs that were inconclusive. At least 0.
                    aborted:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      description: Number of runs that were aborted. At least 0.
                    counted:
                      maxItems: 101
                      type: array
                      items:
                        type: string
                        maxLength: 63
                      description: Names of the finished runs that still exist, the newest first. At most 101 items.
                    schedule:
                      description: The schedule in force; absent while it is suspended or invalid.
                      type: object
                      properties:
                        cron:
                          type: string
                          maxLength: 128
                          description: As in `spec.schedule`.
                        timeZone:
                          type: string
                          maxLength: 64
                          description: As in `spec.schedule`.
                        since:
                          type: string
                          maxLength: 64
                          format: date-time
                          pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
                          description: When it came into force. Scheduled times before that start no run.
                      required:
                        - cron
                        - timeZone
                        - since
                    lastTime:
                      description: The most recent scheduled time.
                      type: string
                      maxLength: 64
                      format: date-time
                      pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
                    nextTime:
                      description: The next scheduled time.
                      type: string
                      maxLength: 64
                      format: date-time
                      pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
                  required:
                    - made
                    - passed
                    - failed
                    - inconclusive
                    - aborted
                    - counted
              description: Progress and result of the experiment.
              default:
                observedGeneration: 0
          x-kubernetes-validations:
            - rule: "!has(oldSelf.spec.schedule) || !has(oldSelf.status) || !has(oldSelf.status.endedAt) || self.spec.abort != oldSelf.spec.abort || self.spec == oldSelf.spec"
              message: "this schedule has ended, so a change would have no effect: create another schedule under another name"
              fieldPath: .spec
            - rule: "!(has(self.spec.schedule) || has(self.spec.repeat) || has(self.spec.variations)) || size(self.metadata.name) <= 44"
              message: with schedule, repeat or variations a name has at most 44 characters, because its runs get longer names
              fieldPath: .metadata.name
{{- end }}
