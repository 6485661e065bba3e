# Generated from dashboards/alerts by `npm run generate`.
groups:
  - name: trellis-testnet
    rules:
      - alert: NodeDown
        expr: |-
          trellis_testnet_node_branch == 0
          unless on (namespace, testnet) trellis_experiment_end_timestamp_seconds > time()
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node }} of testnet {{ $labels.namespace }}/{{ $labels.testnet }} does not answer
          description: Node {{ $labels.node }} of testnet {{ $labels.namespace }}/{{ $labels.testnet }} has not answered for a minute, and no experiment explains it.
          runbook_url: docs/alerts/NodeDown.md
      - alert: TestnetPartitioned
        expr: |-
          trellis_testnet_head_groups > 1
          unless on (namespace, testnet) trellis_experiment_end_timestamp_seconds > time()
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: Testnet {{ $labels.namespace }}/{{ $labels.testnet }} follows {{ $value }} chains
          description: The nodes of testnet {{ $labels.namespace }}/{{ $labels.testnet }} follow {{ $value }} different chains, but no experiment is running within its deadline.
          runbook_url: docs/alerts/TestnetPartitioned.md
      - alert: HeadStalled
        expr: |-
          min by (namespace, testnet) (trellis_node_head_age_seconds)
            > 15 * max by (namespace, testnet) (trellis_node_block_interval_seconds)
          unless on (namespace, testnet) trellis_experiment_end_timestamp_seconds > time()
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: Testnet {{ $labels.namespace }}/{{ $labels.testnet }} has no new block
          description: The newest block of testnet {{ $labels.namespace }}/{{ $labels.testnet }} is {{ $value | humanizeDuration }} old, more than 15 times its block interval.
          runbook_url: docs/alerts/HeadStalled.md
      - alert: FinalityStalled
        expr: |-
          max by (namespace, testnet) (trellis_node_head_height) - max by (namespace, testnet) (trellis_node_finalized_height)
            > 6 * max by (namespace, testnet) (trellis_node_checkpoint_interval)
          unless on (namespace, testnet) trellis_experiment_end_timestamp_seconds > time()
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: Testnet {{ $labels.namespace }}/{{ $labels.testnet }} does not finalize
          description: The head of testnet {{ $labels.namespace }}/{{ $labels.testnet }} is {{ $value }} blocks above the last finalized one, more than 6 checkpoints.
          runbook_url: docs/alerts/FinalityStalled.md
      - alert: DeepReorg
        expr: |-
          sum by (namespace, testnet) (increase(trellis_node_reorg_depth_count[10m]) - ignoring (le) increase(trellis_node_reorg_depth_bucket{le=~"5(\\.0)?"}[10m])) > 0.5
          unless on (namespace, testnet) last_over_time(trellis_experiment_end_timestamp_seconds[10m])
        labels:
          severity: warning
        annotations:
          summary: Testnet {{ $labels.namespace }}/{{ $labels.testnet }} reverted more than 5 blocks at once
          description: 'Reorgs deeper than 5 blocks in testnet {{ $labels.namespace }}/{{ $labels.testnet }} within 10 minutes, without an experiment: {{ $value | printf "%.0f" }}.'
          runbook_url: docs/alerts/DeepReorg.md
      - alert: MeshBelowLow
        expr: |-
          count by (namespace, testnet, topic) (
            trellis_node_mesh_peers < on (namespace, testnet, node) group_left () trellis_node_mesh_low
            and on (namespace, testnet, node) sum by (namespace, testnet, node) (trellis_node_peers) >= on (namespace, testnet, node) trellis_node_mesh_low
          )
          unless on (namespace, testnet) trellis_experiment_end_timestamp_seconds > time()
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: Testnet {{ $labels.namespace }}/{{ $labels.testnet }} has too few mesh peers for {{ $labels.topic }}
          description: "Nodes of testnet {{ $labels.namespace }}/{{ $labels.testnet }} with fewer mesh peers for {{ $labels.topic }} than the low watermark, although they have enough connections: {{ $value }}."
          runbook_url: docs/alerts/MeshBelowLow.md
      - alert: ClockDrift
        expr: |-
          abs(trellis_node_clock_offset_seconds)
            > on (namespace, testnet, node) group_left () clamp_min(0.5 * trellis_node_block_interval_seconds, 0.5)
          unless on (namespace, testnet) trellis_experiment_end_timestamp_seconds > time()
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node }} of testnet {{ $labels.namespace }}/{{ $labels.testnet }} has a wrong clock
          description: The clock of node {{ $labels.node }} of testnet {{ $labels.namespace }}/{{ $labels.testnet }} is {{ $value | humanizeDuration }} off from those of its peers, more than half of the block interval.
          runbook_url: docs/alerts/ClockDrift.md
  - name: trellis-faults
    rules:
      - alert: FaultOverdue
        expr: |-
          count by (namespace, testnet) (trellis_node_link_rows > 0 or trellis_agent_rows > 0 or trellis_experiment_faults_active > 0)
          unless on (namespace, testnet) trellis_experiment_end_timestamp_seconds > time()
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: Testnet {{ $labels.namespace }}/{{ $labels.testnet }} has faults without an experiment
          description: Testnet {{ $labels.namespace }}/{{ $labels.testnet }} has active faults, reported by {{ $value }} of its nodes or experiments, but no experiment is running within its deadline.
          runbook_url: docs/alerts/FaultOverdue.md
  - name: trellis-operator
    rules:
      - alert: ReconcileErrors
        expr: |-
          sum by (namespace, controller) (rate(controller_runtime_reconcile_errors_total[5m]) and on (job, instance) trellis_operator_cached_objects)
            / sum by (namespace, controller) (rate(controller_runtime_reconcile_total[5m]) and on (job, instance) trellis_operator_cached_objects)
            > 0.25
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The {{ $labels.controller }} controller of the operator in {{ $labels.namespace }} keeps failing
          description: "{{ $value | humanizePercentage }} of the reconciliations of the {{ $labels.controller }} controller have failed for five minutes."
          runbook_url: docs/alerts/ReconcileErrors.md
      - alert: WatchStale
        expr: max by (namespace, resource) (trellis_operator_watch_silent_seconds) > 150
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: The operator in {{ $labels.namespace }} receives no changes of {{ $labels.resource }}
          description: The API server has sent nothing on the watch of {{ $labels.resource }} for {{ $value | humanizeDuration }}, so the operator works with outdated data.
          runbook_url: docs/alerts/WatchStale.md
      - alert: OperatorAbsent
        expr: |-
          (
            count(trellis_node_info{namespace!="local"})
            or count(last_over_time(trellis_operator_cached_objects[6h]))
          )
          unless on () (leader_election_master_status == 1 and on (job, instance) trellis_operator_cached_objects)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No operator is the leader
          description: Trellis has had no leading operator for two minutes. Testnets keep running, but they are not repaired, changed or observed, and no experiment starts.
          runbook_url: docs/alerts/OperatorAbsent.md
