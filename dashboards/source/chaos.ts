import { atLeast, exactly, headGroup, headGroupMeanings } from './meaning.ts'
import { type DashboardSource, heat, lines, number, states } from './panel.ts'
import {
  agent,
  everyNode,
  histogramQuantile,
  increase,
  max,
  min,
  orNone,
  perSecond,
  runner,
  seen,
  seenNode,
  sum,
} from './series.ts'

const alive = seen.gauge('trellis_testnet_nodes', { state: 'desired' })
const healed = { faults: 'exists once an experiment has healed' }
const underWay = { faults: 'exists while an experiment runs' }
const attacked = { attack: 'exists once an experiment with an attack is over' }
const byRunner = { cluster: 'served by the runner of an experiment, which exists only in a cluster' }
const byAgent = { cluster: 'served by net agents, which exist only in a cluster that allows faults through the kernel' }

export const chaos: DashboardSource = {
  uid: 'trellis-chaos',
  title: 'Trellis / Chaos',
  description: 'Experiments: their faults, the effects, and how the testnet healed.',
  variables: ['namespace', 'testnet', 'group', 'node'],
  rows: [
    {
      title: 'Experiments',
      panels: [
        number({
          title: 'Active faults',
          description: 'Active faults of all experiments.',
          unit: 'short',
          width: 6,
          of: { faults: orNone('experiment', sum('', seen.gauge('trellis_experiment_faults_active')), alive) },
          meanings: [exactly(0, 'none', 'green'), atLeast(1, 'faults active', 'orange')],
        }),
        number({
          title: 'Finished experiments',
          description: 'By verdict, since the operator or the supervisor of this testnet started.',
          unit: 'short',
          width: 6,
          // The raw counter: an increase would miss the first experiment of each verdict.
          of: { '{{verdict}}': orNone('verdict', sum('verdict', seen.counter('trellis_experiments_total')), alive) },
        }),
        number({
          title: 'Time to heal',
          description:
            'Time from the end of the last fault until the testnet healed: mean and 90th percentile of all experiments.',
          unit: 's',
          width: 6,
          shows: healed,
          of: {
            mean: `${sum('', seen.sum('trellis_experiment_heal_seconds'))} / (${sum('', seen.count('trellis_experiment_heal_seconds'))} > 0)`,
            '90th percentile': `histogram_quantile(0.9, ${sum('le', seen.buckets('trellis_experiment_heal_seconds'))})`,
          },
        }),
        number({
          title: 'Time left',
          description:
            'Time until the deadline of an experiment, including the time to heal. Negative after the deadline.',
          unit: 's',
          width: 6,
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
          unit: 'short',
          shows: underWay,
          of: { '{{experiment}} {{phase}}': max('experiment, phase', seen.gauge('trellis_experiment_active')) },
          meanings: [exactly(0, 'not now', 'gray'), exactly(1, 'in this phase', 'orange')],
        }),
        states({
          title: 'Active faults',
          description: 'Number of active faults of each experiment.',
          unit: 'short',
          shows: underWay,
          of: { '{{experiment}}': max('experiment', seen.gauge('trellis_experiment_faults_active')) },
          meanings: [
            exactly(0, 'none', 'green'),
            exactly(1, 'one fault', 'orange'),
            atLeast(2, 'several faults', 'red'),
          ],
        }),
        states({
          title: 'Head groups',
          description: 'Whether all nodes follow one chain.',
          unit: 'short',
          of: { 'the testnet': max('', seen.gauge('trellis_testnet_head_groups')) },
          meanings: headGroupMeanings,
        }),
        states({
          title: 'Head group of each node',
          description: 'The partition map: nodes with the same colour and text follow the same chain.',
          unit: 'short',
          of: { '{{node}}': max('node', seenNode.gauge('trellis_testnet_node_branch')) },
          meanings: headGroup,
        }),
      ],
    },
    {
      title: 'Effects',
      panels: [
        lines({
          title: 'Bytes held back',
          description: 'Bytes per second that nodes held back for a drop. Shows that a cut in userspace took effect.',
          unit: 'Bps',
          of: {
            '{{direction}}': orNone(
              'direction',
              sum('direction', perSecond(everyNode.counter('trellis_node_link_held_bytes_total'))),
              alive,
            ),
          },
        }),
        lines({
          title: 'Fewest peers',
          description:
            'Peers of the node with the fewest, by group. Connections have healed when it returns to its earlier value.',
          unit: 'short',
          of: { '{{group}}': min('group', sum('group, node', everyNode.gauge('trellis_node_peers'))) },
        }),
        lines({
          title: 'Nodes that suspect a partition',
          description: 'Nodes that suspect a partition, by group. Expected on the smaller side of a cut.',
          unit: 'short',
          of: { '{{group}}': sum('group', everyNode.gauge('trellis_node_partition_suspected')) },
        }),
        lines({
          title: 'Finality',
          description:
            'Highest head and lowest finalized checkpoint. The latter stops while no side has two thirds of the weight.',
          unit: 'short',
          of: {
            'highest head': max('', seen.gauge('trellis_testnet_head_height', { bound: 'max' })),
            'lowest finalized': min('', seen.gauge('trellis_testnet_finalized_height')),
          },
        }),
        heat({
          title: 'Depth of reorgs',
          description:
            'Number of reorgs by how many blocks they reverted. After a partition the losing side reverts its branch.',
          unit: 'short',
          of: { '{{le}}': sum('le', increase(everyNode.buckets('trellis_node_reorg_depth'))) },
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
          unit: 'cps',
          of: { '{{group}}': sum('group', perSecond(everyNode.counter('trellis_node_transactions_returned_total'))) },
        }),
      ],
    },
    {
      title: 'Runner',
      panels: [
        lines({
          title: 'Targets',
          description: 'Target nodes of each fault, by state of the injection.',
          unit: 'short',
          width: 6,
          shows: byRunner,
          of: { '{{fault}} {{state}}': max('fault, state', runner.gauge('trellis_runner_targets')) },
        }),
        lines({
          title: 'Faults',
          description: 'Active faults according to the runner, by kind.',
          unit: 'short',
          width: 6,
          shows: byRunner,
          of: { '{{fault}} ({{kind}})': max('fault, kind', runner.gauge('trellis_runner_faults_active')) },
        }),
        lines({
          title: 'Injection skew',
          description: 'Time between the first and the last injection of a fault.',
          unit: 's',
          width: 6,
          shows: byRunner,
          of: { '{{fault}}': max('fault', runner.gauge('trellis_runner_injection_skew_seconds')) },
        }),
        lines({
          title: 'Lease renewals',
          description: 'Lease renewals per second, by outcome. A fault ends by itself when its leases are not renewed.',
          unit: 'cps',
          width: 6,
          shows: byRunner,
          of: { '{{outcome}}': sum('outcome', perSecond(runner.counter('trellis_runner_lease_renewals_total'))) },
        }),
      ],
    },
    {
      title: 'Net agents',
      panels: [
        lines({
          title: 'Fault rules in kernels',
          description: 'Fault rules that are active in each node’s kernel.',
          unit: 'short',
          width: 6,
          shows: byAgent,
          of: { '{{node}}': max('node', agent.gauge('trellis_agent_rows')) },
        }),
        lines({
          title: 'Remaining lease time',
          description: 'Time until the last lease of each agent expires. Leases are normally renewed long before.',
          unit: 's',
          signed: true,
          width: 6,
          shows: byAgent,
          of: { '{{node}}': `(${max('node', agent.gauge('trellis_agent_lease_end_timestamp_seconds'))} > 0) - time()` },
        }),
        lines({
          title: 'Packets',
          description: 'Packets per second that kernel rules dropped or shaped.',
          unit: 'cps',
          width: 6,
          shows: byAgent,
          of: {
            'dropped {{direction}}': sum('direction', perSecond(agent.counter('trellis_agent_packets_dropped_total'))),
            shaped: sum('', perSecond(agent.counter('trellis_agent_packets_shaped_total'))),
          },
        }),
        lines({
          title: 'Leases',
          description: 'Leases per second that were renewed, and that expired without a renewal.',
          unit: 'cps',
          width: 6,
          shows: byAgent,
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
          shows: byAgent,
          of: {
            median: histogramQuantile(0.5, '', agent.buckets('trellis_agent_apply_seconds')),
            '95th percentile': histogramQuantile(0.95, '', agent.buckets('trellis_agent_apply_seconds')),
          },
        }),
        lines({
          title: 'Refused requests',
          description: 'Requests per second that agents refused, by error code.',
          unit: 'reqps',
          width: 12,
          shows: byAgent,
          of: { '{{code}}': sum('code', perSecond(agent.counter('trellis_agent_requests_refused_total'))) },
        }),
      ],
    },
    {
      title: 'Last attack',
      panels: [
        number({
          title: 'Victim off the chain',
          description: 'Longest time that a victim was off the honest chain.',
          unit: 's',
          width: 6,
          shows: attacked,
          of: { longest: max('', seen.gauge('trellis_attack_off_chain_seconds')) },
        }),
        number({
          title: 'Honest delivery',
          description: 'Deliveries of honest blocks during the attack, and those that were in time.',
          unit: 'short',
          width: 6,
          shows: attacked,
          of: { '{{state}}': max('state', seen.gauge('trellis_attack_deliveries')) },
        }),
        number({
          title: 'Attackers recognised',
          description: 'Attacking peers of all victims, and those that were dropped for their score.',
          unit: 'short',
          width: 6,
          shows: attacked,
          of: { '{{state}}': max('state', seen.gauge('trellis_attack_peers')) },
        }),
        number({
          title: 'Cost of the attack',
          description: 'Payload that attackers sent, and that victims served to them.',
          unit: 'bytes',
          width: 6,
          shows: attacked,
          of: { '{{side}}': max('side', seen.gauge('trellis_attack_cost_bytes')) },
        }),
      ],
    },
  ],
}
