// Defines the Grafana dashboard of experiments: their faults, the effects, and how the testnet healed. In a panel, `of`
// maps each legend to its PromQL query. `seen` selects the metrics that Trellis serves about the whole testnet.
import { waitStages } from '../../api/results/traffic.ts'
import { atLeast, exactly } from './meaning.ts'
import { activeFaults, partitionMap } from './overview.ts'
import { type DashboardSource, heat, lines, number, onlyIf, states } from './panel.ts'
import {
  agent,
  everyNode,
  histogramQuantile,
  max,
  min,
  orNone,
  perPoint,
  perSecond,
  runner,
  seen,
  sum,
} from './series.ts'

/** Every testnet has this series. While it exists, `orNone` shows 0 instead of an empty panel. */
const alive = seen.gauge('trellis_testnet_nodes', { state: 'desired' })
// Each of these says when a panel has data, and which text it shows otherwise (`Shows` in panel.ts).
const healed = { faults: 'No experiment has healed yet' }
const underWay = { faults: 'No experiment is running' }
const inRange = { faults: 'No experiment ran in this time range' }
const attacked = { attack: 'No attack has ended yet' }
const byRunner = { cluster: 'No experiment ran in a cluster in this time range' }
const byAgent = { cluster: 'No data from net agents in this time range' }

const phases = [
  ['Pending', 'gray'],
  ['SteadyState', 'blue'],
  ['Injecting', 'orange'],
  ['Healing', 'purple'],
] as const
/** This query gives the index in `phases` of each experiment's current phase. */
const phaseNumber = phases
  .map(([phase], at) => `${at} * ${seen.gauge('trellis_experiment_active', { phase })}`)
  .join(' or ')

export const chaos: DashboardSource = {
  uid: 'trellis-chaos',
  title: 'Trellis / Chaos',
  description: 'Experiments: their faults, the effects, and how the testnet healed.',
  variables: ['namespace', 'testnet', 'group', 'node'],
  rows: [
    {
      title: 'Experiments',
      panels: [
        activeFaults,
        number({
          title: 'Finished experiments',
          description: 'By verdict, since the operator or the supervisor of this testnet started.',
          unit: 'count',
          width: 10,
          // This shows the raw counter, because an increase would miss the first experiment of each verdict.
          of: { '{{verdict}}': orNone('verdict', sum('verdict', seen.counter('trellis_experiments_total')), alive) },
        }),
        number({
          title: 'Mean time to heal',
          description:
            'Time from the end of the last fault until the testnet healed: the mean of the experiments that healed. Their reports have each time.',
          unit: 's',
          width: 5,
          shows: healed,
          of: {
            mean: `${sum('', seen.sum('trellis_experiment_heal_seconds'))} / (${sum('', seen.count('trellis_experiment_heal_seconds'))} > 0)`,
          },
        }),
        number({
          title: 'Time left',
          description:
            'Time until the deadline of an experiment, including the time to heal. Negative after the deadline.',
          unit: 's',
          width: 5,
          shows: underWay,
          of: {
            '{{experiment}}': `${max('experiment', seen.gauge('trellis_experiment_end_timestamp_seconds'))} - time()`,
          },
        }),
      ],
    },
    {
      title: 'Fault windows',
      panels: [
        states({
          title: 'Phases',
          description: 'The phase of each running experiment.',
          unit: 'count',
          shows: inRange,
          of: { '{{experiment}}': max('experiment', phaseNumber) },
          meanings: phases.map(([phase, color], at) => exactly(at, phase, color)),
        }),
        states({
          title: 'Active faults',
          description: 'Number of active faults of each experiment.',
          unit: 'count',
          shows: inRange,
          of: { '{{experiment}}': max('experiment', seen.gauge('trellis_experiment_faults_active')) },
          meanings: [
            exactly(0, 'none', 'gray'),
            exactly(1, 'one fault', 'orange'),
            atLeast(2, 'several faults', 'red'),
          ],
        }),
        ...partitionMap,
      ],
    },
    {
      title: 'What users felt',
      panels: onlyIf(inRange, [
        lines({
          title: 'Throughput and errors',
          description: 'Transactions per second that were sent, that entered the chain, and that no node accepted.',
          unit: 'tx/s',
          of: { '{{state}}': max('state', seen.gauge('trellis_experiment_transaction_rate')) },
        }),
        ...waitStages.map(until =>
          lines({
            title: `Time to ${until}`,
            description: 'Time that the latest transactions took. It grows while they do not arrive.',
            unit: 's',
            of: {
              '{{percentile}}': max('percentile', seen.gauge('trellis_experiment_transaction_wait_seconds', { until })),
            },
          }),
        ),
      ]),
    },
    {
      title: 'Effects',
      panels: [
        lines({
          title: 'Bytes held back',
          description: 'Bytes per second that nodes held back for a drop. Shows that a cut in userspace took effect.',
          unit: 'Bps',
          width: 6,
          of: {
            '{{direction}}': orNone(
              'direction',
              sum('direction', perSecond(everyNode.counter('trellis_node_link_held_bytes_total'))),
              everyNode.gauge('trellis_node_info'),
            ),
          },
        }),
        lines({
          title: 'Fewest peers',
          description:
            'Peers of the node with the fewest, by group. Connections have healed when it returns to its earlier value.',
          unit: 'count',
          width: 6,
          of: { '{{group}}': min('group', sum('group, node', everyNode.gauge('trellis_node_peers'))) },
        }),
        lines({
          title: 'Nodes that suspect a partition',
          description: 'Nodes that suspect a partition, by group. Expected on the smaller side of a cut.',
          unit: 'count',
          width: 6,
          of: { '{{group}}': sum('group', everyNode.gauge('trellis_node_partition_suspected')) },
        }),
        lines({
          title: 'Finality',
          description:
            'Highest head and lowest finalized checkpoint. The latter stops while no side has two thirds of the weight.',
          unit: 'count',
          width: 6,
          of: {
            'highest head': max('', seen.gauge('trellis_testnet_head_height', { bound: 'max' })),
            'lowest finalized': min('', seen.gauge('trellis_testnet_finalized_height')),
          },
        }),
        heat({
          title: 'Depth of reorgs',
          description:
            'Number of reorgs by how many blocks they reverted. After a partition the losing side reverts its branch.',
          unit: 'count',
          of: { '{{le}}': sum('le', perPoint(everyNode.buckets('trellis_node_reorg_depth'))) },
        }),
        lines({
          title: 'Block delivery',
          description: 'Time until a block arrives by gossip, by group (95th percentile).',
          unit: 's',
          of: {
            '{{group}}': histogramQuantile(0.95, 'group', everyNode.buckets('trellis_node_block_delivery_seconds')),
          },
        }),
        lines({
          title: 'Transactions returned',
          description: 'Transactions per second that reorgs returned to pools.',
          unit: 'tx/s',
          of: { '{{group}}': sum('group', perSecond(everyNode.counter('trellis_node_transactions_returned_total'))) },
        }),
      ],
    },
    {
      title: 'Runner, in a cluster',
      collapsed: true,
      panels: onlyIf(byRunner, [
        lines({
          title: 'Targets',
          description: 'Target nodes of each fault, by state of the injection.',
          unit: 'count',
          width: 6,
          of: { '{{fault}} {{state}}': max('fault, state', runner.gauge('trellis_runner_targets')) },
        }),
        lines({
          title: 'Faults',
          description: 'Active faults according to the runner, by kind.',
          unit: 'count',
          width: 6,
          of: { '{{fault}} ({{kind}})': max('fault, kind', runner.gauge('trellis_runner_faults_active')) },
        }),
        lines({
          title: 'Injection skew',
          description: 'Time between the first and the last injection of a fault.',
          unit: 's',
          width: 6,
          of: { '{{fault}}': max('fault', runner.gauge('trellis_runner_injection_skew_seconds')) },
        }),
        lines({
          title: 'Lease renewals',
          description: 'Lease renewals per second, by outcome. A fault ends by itself when its leases are not renewed.',
          unit: '/s',
          width: 6,
          of: { '{{outcome}}': sum('outcome', perSecond(runner.counter('trellis_runner_lease_renewals_total'))) },
        }),
      ]),
    },
    {
      title: 'Net agents, in a cluster with faults through the kernel',
      collapsed: true,
      panels: onlyIf(byAgent, [
        lines({
          title: 'Fault rules in kernels',
          description: 'Fault rules that are active in each node’s kernel.',
          unit: 'count',
          width: 6,
          of: { '{{node}}': max('node', agent.gauge('trellis_agent_rows')) },
        }),
        lines({
          title: 'Remaining lease time',
          description: 'Time until the last lease of each agent expires. Leases are normally renewed long before.',
          unit: 's',
          signed: true,
          width: 6,
          of: { '{{node}}': `(${max('node', agent.gauge('trellis_agent_lease_end_timestamp_seconds'))} > 0) - time()` },
        }),
        lines({
          title: 'Packets',
          description: 'Packets per second that kernel rules dropped or shaped.',
          unit: 'packets/s',
          width: 6,
          of: {
            'dropped {{direction}}': sum('direction', perSecond(agent.counter('trellis_agent_packets_dropped_total'))),
            shaped: sum('', perSecond(agent.counter('trellis_agent_packets_shaped_total'))),
          },
        }),
        lines({
          title: 'Leases',
          description: 'Leases per second that were renewed, and that expired without a renewal.',
          unit: '/s',
          width: 6,
          of: {
            renewed: sum('', perSecond(agent.counter('trellis_agent_lease_renewals_total'))),
            lapsed: sum('', perSecond(agent.counter('trellis_agent_leases_lapsed_total'))),
          },
        }),
        lines({
          title: 'Time to apply a fault rule',
          description: 'Time until a fault rule is active in the kernel.',
          unit: 's',
          width: 12,
          of: {
            median: histogramQuantile(0.5, '', agent.buckets('trellis_agent_apply_seconds')),
            '95th percentile': histogramQuantile(0.95, '', agent.buckets('trellis_agent_apply_seconds')),
          },
        }),
        lines({
          title: 'Refused requests',
          description: 'Requests per second that agents refused, by error code.',
          unit: 'req/s',
          width: 12,
          of: { '{{code}}': sum('code', perSecond(agent.counter('trellis_agent_requests_refused_total'))) },
        }),
      ]),
    },
    {
      title: 'Last attack',
      collapsed: true,
      panels: onlyIf(attacked, [
        number({
          title: 'Victim off the chain',
          description: 'Longest time that a victim was off the honest chain.',
          unit: 's',
          width: 6,
          of: { longest: max('', seen.gauge('trellis_attack_off_chain_seconds')) },
        }),
        number({
          title: 'Honest delivery',
          description: 'Deliveries of honest blocks during the attack, and those that were in time.',
          unit: 'count',
          width: 6,
          of: { '{{state}}': max('state', seen.gauge('trellis_attack_deliveries')) },
        }),
        number({
          title: 'Attackers recognised',
          description: 'Attacking peers of all victims, and those that were dropped for their score.',
          unit: 'count',
          width: 6,
          of: { '{{state}}': max('state', seen.gauge('trellis_attack_peers')) },
        }),
        number({
          title: 'Cost of the attack',
          description: 'Payload that attackers sent, and that victims served to them.',
          unit: 'bytes',
          width: 6,
          of: { '{{side}}': max('side', seen.gauge('trellis_attack_cost_bytes')) },
        }),
      ]),
    },
  ],
}
