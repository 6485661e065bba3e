// Defines the panels that several Grafana dashboards share. They work for every client, because they use only what
// Trellis observes from outside. `seen` selects the metrics about the whole testnet, and `of` maps each legend of a
// panel to its PromQL query.
import { STALLED_INTERVALS } from '../alerts/testnet.ts'
import { atLeast, exactly } from './meaning.ts'
import { type Color, type Meaning, number, states } from './panel.ts'
import { everyNode, max, min, orNone, seen, seenNode, sum } from './series.ts'

export const headHeight = max('', seen.gauge('trellis_testnet_head_height', { bound: 'max' }))
export const heightSpread = `${headHeight} - ${min('', seen.gauge('trellis_testnet_head_height', { bound: 'min' }))}`
export const finalizedHeight = min('', seen.gauge('trellis_testnet_finalized_height'))

/** Returns the age of each node's head. It leaves out nodes at the genesis block, whose timestamp can be years old. */
export const headAges = (of: typeof everyNode): string =>
  `${of.gauge('trellis_node_head_age_seconds')} and ${of.gauge('trellis_node_head_height')} > 0`

const nodeCount = (state: string): string => max('', seen.gauge('trellis_testnet_nodes', { state }))
const condition = (name: string): string => max('', seen.gauge('trellis_testnet_condition', { condition: name }))
const chains = max('', seen.gauge('trellis_testnet_head_groups'))
const faults = sum('', seen.gauge('trellis_experiment_faults_active'))
const youngestHead = min('', headAges(everyNode))

/**
 * Yields the number from `agreementMeanings` of the first case that applies. A chain that halts in a partition is still
 * one chain, so being one chain is not enough for green.
 */
const agreement = [
  `(${chains} == 0)`,
  `(${chains} > 1) + 2`,
  `(${chains} and ${faults} > 0) + 2`,
  `(${chains} and ${condition('Ready')} == 0) + 1`,
  chains,
].join(' or ')
const agreementMeanings: readonly Meaning[] = [
  exactly(0, 'no node answers', 'gray'),
  exactly(1, 'one chain', 'green'),
  exactly(2, 'one chain, not ready', 'yellow'),
  exactly(3, 'one chain, fault active', 'orange'),
  exactly(4, 'split in 2', 'red'),
  exactly(5, 'split in 3', 'red'),
  atLeast(6, 'split in 4 or more', 'red'),
]
const agreementText =
  'Whether all nodes follow one chain. A split is a partition or a short fork. Green needs a testnet that is Ready and has no active fault.'

/** A branch gets its colour by the first digit of its name. It is neither good nor bad, so none is green or red. */
const branchColors = [
  '#ff9830',
  '#b877d9',
  '#fade2a',
  '#6ed0e0',
  '#f9a3d0',
  '#a0622d',
  '#705da0',
  '#fce2a8',
  '#1f8fa8',
  '#d633b5',
  '#b39b00',
  '#cdbfff',
  '#c7e9ff',
  '#7d2f6b',
  '#e8e8e8',
] satisfies Color[]
/** The metric gives a branch as a number of four hex digits, so this many values share the first digit. */
const BRANCHES_PER_DIGIT = 0x1000

export const activeFaults = number({
  title: 'Active faults',
  description: 'Active faults of all experiments.',
  unit: 'count',
  of: { faults: orNone('experiment', faults, seen.gauge('trellis_testnet_nodes', { state: 'desired' })) },
  meanings: [exactly(0, 'none', 'blue'), { from: 1, to: null, color: 'orange' }],
})

export const currentState = {
  title: 'Now',
  panels: [
    number({
      title: 'Agreement',
      description: agreementText,
      unit: 'count',
      of: { agreement },
      meanings: agreementMeanings,
    }),
    activeFaults,
    number({
      title: 'Nodes',
      description: 'Ready nodes, and the number that the testnet should have.',
      unit: 'count',
      of: { ready: nodeCount('ready'), desired: nodeCount('desired') },
    }),
    number({
      title: 'Height spread',
      description: 'Blocks between the highest and the lowest head. The sides of a split can be equally high.',
      unit: 'count',
      of: { blocks: heightSpread },
    }),
    number({
      title: 'Finality lag',
      description: 'Blocks between the highest head and the lowest finalized one, and the condition Finalizing.',
      unit: 'blocks',
      withoutData: 'Nothing is final',
      of: { lag: `${headHeight} - (${finalizedHeight} > 0)`, finalizing: condition('Finalizing') },
      meanings: [exactly(0, 'falls behind', 'red'), exactly(1, 'keeps up', 'blue')],
    }),
    number({
      title: 'Age of the head',
      description: `Time since the newest head of any node was produced. After ${STALLED_INTERVALS} block intervals the chain counts as stalled.`,
      unit: 's',
      withoutData: 'No block yet',
      of: {
        age: youngestHead,
        stalled: `${youngestHead} > bool ${STALLED_INTERVALS} * ${max('', everyNode.gauge('trellis_node_block_interval_seconds'))}`,
      },
      meanings: [exactly(0, 'not stalled', 'blue'), exactly(1, 'stalled', 'red')],
    }),
  ],
}

/** These timelines show whether the nodes agree, and which branch each node follows. */
export const partitionMap = [
  states({
    title: 'Agreement',
    description: agreementText,
    unit: 'count',
    of: { testnet: agreement },
    meanings: agreementMeanings,
  }),
  states({
    title: 'Branch of each node',
    description:
      'The partition map. A branch is named by the hash of its first block, as in `trellis watch` and the report. After a merge all nodes are on the branch that won.',
    unit: 'hex',
    of: { '{{node}}': max('node', seenNode.gauge('trellis_testnet_node_branch')) },
    meanings: [
      exactly(0, 'no answer', 'gray'),
      exactly(1, 'trunk', 'blue'),
      ...branchColors.map((color, at) => ({
        from: (at + 1) * BRANCHES_PER_DIGIT,
        to: (at + 2) * BRANCHES_PER_DIGIT - 1,
        color,
      })),
    ],
  }),
]
