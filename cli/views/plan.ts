// Formats the output of `trellis plan` for a Testnet.

import type { ReleaseFacts } from '../../api/testnet/releases.ts'
import { isService } from '../../api/testnet/roles.ts'
import { entryText } from '../../chaos/model/calendar/calendar.ts'
import { required } from '../../foundation/required.ts'
import { plural } from '../../foundation/text/format.ts'
import type { PlannedNode, TestnetPreview } from '../../sdk/model/testnet-preview.ts'
import { linksText } from './links.ts'
import { formatTable } from './table.ts'

/** This text, and the next one for pods, tell the user what Trellis does to nodes that it has not started. */
const TOUCHES = `Trellis reads the port, the log and the events of these containers, and touches no others.
Only a fault acts on them: it adds packet rules to their network, or kills, stops or pauses them, and then undoes that.
Trellis adds containers of its own that do this, and removes them when it detaches.`

const TOUCHES_PODS = `Trellis reads the port and the log of these pods, and of later ones with the same labels. It adds an observer pod for each.
Only a fault acts on them: it adds packet rules to their network, pauses or ends the node's container, or deletes the pod.`

function releasesText({ sideBySide, downgrade, syncsOldBlocks, halt }: ReleaseFacts): string {
  if (sideBySide) return `both run side by side, ${downgrade ? 'and' : 'but no'} nodes can return to the previous one`
  const where = halt?.height ? `at height ${halt.height}` : 'where an `upgrade` asks for it'
  return `the previous one halts ${where}, and all nodes then need the next${syncsOldBlocks ? ', which can also sync the old blocks' : ''}`
}

/** Formats the chain's settings, the table of nodes and the links. `inPods` means that the Testnet selects pods. */
export function planText(plan: TestnetPreview, options: { wide: boolean; columns: number; inPods?: boolean }): string {
  const { chain, promises } = plan
  const services = plan.nodes.filter(isService).length
  const isAttached = plan.nodes.some(({ attached, selected }) => attached ?? selected)
  const { selected } = required(plan.nodes[0], 'the first node')
  const { images } = plan
  const head = [
    `Testnet ${plan.testnet}: ${plural(plan.nodes.length - services, 'node')}, ${services > 0 ? `${plural(services, 'service')}, ` : ''}${plural(chain.validators, 'validator')}${promises ? '' : `, ${plural(chain.accounts, 'account')}`}`,
    ...(!promises && twoSidesCanFinalize(chain.quorum)
      ? [`warning: with a quorum of ${chain.quorum} the sides of a partition can finalize conflicting blocks`]
      : []),
    `${chain.isIntervalMeasured ? 'the block interval is measured in each run' : `a block every ${chain.blockIntervalMs / 1_000} s`}, ${finalityText(plan)}${isAttached ? '' : `, genesis ${chain.genesisTime}`}`,
    ...(promises
      ? [
          `promises: ${Object.entries({ ...promises, knownBugs: promises.knownBugs?.map(bug => bug.symptom) })
            .flatMap(([name, value]) => (value === undefined ? [] : `${name} ${String(value) || 'nothing'}`))
            .join(', ')}`,
        ]
      : []),
    ...(chain.calendar ? [`calendar: ${chain.calendar.map(entryText).join(', ')}`] : []),
    ...(chain.validatorChanges ? [`validator changes: ${chain.validatorChanges.join(', ')}`] : []),
    ...(chain.releases ? [`releases: ${releasesText(chain.releases)}`] : []),
  ]
  const nodes = formatTable<PlannedNode>(
    plan.nodes,
    isAttached
      ? [
          { title: 'NAME', cell: node => node.name },
          { title: 'ROLE', cell: node => node.role },
          {
            title: sourceTitle(selected, options.inPods),
            cell: node => node.selected?.source ?? node.attached?.origin ?? node.name,
          },
          {
            title: selected ? 'PORT' : 'COMMANDS',
            cell: node => `${node.selected?.port ?? (node.attached?.commands.join(' ') || '-')}`,
          },
        ]
      : [
          { title: 'NAME', cell: node => node.name },
          { title: 'ROLE', cell: node => node.role },
          { title: 'REGION', cell: node => node.region || '-' },
          { title: 'WEIGHT', cell: node => (node.weight > 0 ? String(node.weight) : '-'), right: true },
          { title: 'HOST', cell: node => node.host },
          { title: 'P2P', cell: node => String(node.p2p), right: true },
          { title: 'HTTP', cell: node => String(node.http), right: true },
          ...(images ? [{ title: 'IMAGE', cell: ({ group }: PlannedNode) => images[group] ?? '-' }] : []),
          { title: 'PEER ID', cell: node => node.peerId, wide: true },
        ],
    options,
  )
  const links = linksText(plan.links, options.columns)
  return [
    ...head,
    '',
    nodes,
    ...(links ? ['', links] : []),
    ...Object.entries(plan.compose ?? {}).flatMap(([verb, items]) =>
      items.length > 0 ? [`\nEach run ${verb}:`, ...items].join('\n  ') : [],
    ),
    ...(selected?.isSupervised === false ? ['', options.inPods ? TOUCHES_PODS : TOUCHES] : []),
  ].join('\n')
}

/** Returns the title of the column that says where an attached node comes from. */
function sourceTitle(selected: PlannedNode['selected'], isInPods = false): string {
  if (!selected) return 'ALREADY RUNS AT'
  if (selected.isSupervised) return 'SERVICE'
  return isInPods ? 'POD' : 'CONTAINER'
}

function finalityText({ chain: { finality, checkpointInterval, quorum }, promises }: TestnetPreview): string {
  if (finality === 'none') return 'never final'
  if (finality === 'reported') return 'final when the clients report it'
  if (finality === 'instant') return `final with more than ${quorum} of the votes`
  if (promises) return 'final by checkpoints'
  return `a checkpoint every ${checkpointInterval} blocks, quorum ${quorum}`
}

const twoSidesCanFinalize = (quorum: string): boolean => {
  const [numerator = 1, denominator = 1] = quorum.split('/').map(Number)
  return numerator * 2 <= denominator
}
