// Variants for the search that draw two or three faults together, because they must meet on the same nodes at the right
// moment. Independent draws seldom bring them together.
//
// A *variant* is one way in which the search draws a fault. Its `draw` gives the first fault, and `meets` has the
// faults that come with it.
import { required } from '../../foundation/required.ts'
import { type FaultChoices, type FaultDraft, faultOn, type MeetingFault, type Variant } from './choices.ts'
import { drawDamage } from './host/disk.ts'
import { drawPowerLoss } from './host/power-loss.ts'
import { isolation } from './partition/partition.ts'

const crashes = ['kill', 'powerLoss'] as const
type Crash = (typeof crashes)[number]

// Every first fault in this file names its nodes, and all but that of `bareQuorum` have a duration.
const nodesOfFirst = (first: FaultDraft): readonly string[] => required(first.nodes, 'the selection of the first fault')
const durationOfFirst = (first: FaultDraft): number => required(first.durationMs, 'the duration of the first fault')

/**
 * Returns a short crash of these nodes during the first fault. `earliest` and `latest` are shares of that fault's
 * duration. With the default shares, the nodes have reported its effect before they crash.
 */
const crashDuring = (
  crash: Crash,
  choose: FaultChoices,
  first: FaultDraft,
  nodes: readonly string[],
  [earliest, latest]: readonly [number, number] = [0.4, 0.7],
) => ({
  action: crash === 'kill' ? { kill: {} } : drawPowerLoss(choose),
  nodes,
  durationMs: choose.duration(0, 4),
  offsetMs: choose.chance.between(earliest, latest) * durationOfFirst(first),
})

/** Cuts off the nodes of the first fault halfway through it, so that they come back without peers. */
const cutAtReturn: MeetingFault = {
  kind: 'partition',
  draw: (choose, first) => ({
    action: isolation,
    nodes: nodesOfFirst(first),
    offsetMs: durationOfFirst(first) / 2,
    durationMs: durationOfFirst(first) / 2 + choose.longDuration(14, 40),
  }),
}

/** Returns a `draw` that gives one node this action for so long that it has to sync afterwards. */
const fallBehind =
  (action: FaultDraft['action']): Variant['draw'] =>
  choose => ({ action, nodes: choose.nodes('one'), durationMs: choose.longDuration(8, 20) })

/**
 * Kills or restarts the node of the first fault, or all the others, when that node begins to sync. Each repetition
 * waits until it syncs again.
 */
const duringCatchUp = (kind: 'kill' | 'restart', whom: 'itself' | 'peers', times = 1): MeetingFault => ({
  kind,
  draw: (choose, { nodes = [] }) => ({
    action: { [kind]: {} },
    nodes: whom === 'itself' ? nodes : nodesBesides(nodes, choose),
    event: 'syncing',
    offsetMs: choose.chance.pick([0, 0, 100, 300]),
    durationMs: choose.duration(0, 4) / times,
    times,
  }),
})

const nodesBesides = (names: readonly string[], { present }: FaultChoices): string[] =>
  present.flatMap(({ name }) => (names.includes(name) ? [] : name))

/**
 * Wipes a node that is no validator, if there is one, because few clients promise that a wiped validator survives
 * more faults.
 */
function wipeOne(choose: FaultChoices): FaultDraft {
  const name = choose.chance.pick(choose.present.filter(({ weight }) => weight === 0))?.name ?? choose.validator()
  return { action: { kill: { wipe: true } }, nodes: [name], durationMs: choose.duration(0, 4) }
}

/** Slows down the node's disk. On a fast disk, a node catches up with a young chain before another fault can hit it. */
const slowCatchUp: MeetingFault = {
  kind: 'disk',
  draw: (choose, first) => ({
    action: { disk: { delay: `${Math.round(choose.chance.logarithmic(20, 150))}ms` } },
    nodes: nodesOfFirst(first),
    event: 'restarted',
    offsetMs: 0,
    durationMs: choose.blocks(10),
  }),
}

/**
 * The nodes that the quorum does not need stay down, apart from bootstrap nodes and late ones. Then one of the others
 * crashes, or all do. The chain now depends on each vote, so it halts if a validator does not catch up by itself.
 */
const bareQuorum: Variant = {
  kind: 'kill',
  draw: choose => ({ action: { kill: {} }, nodes: choose.unneeded() }),
  meets: [
    {
      kind: 'kill',
      draw: (choose, first) => {
        const rest = nodesBesides(nodesOfFirst(first), choose)
        return {
          action: { kill: {} },
          nodes: rest.length > 0 && choose.chance.is(0.7) ? [choose.chance.pick(rest)] : rest,
          offsetMs: choose.blocks(choose.chance.between(1, 4)),
          durationMs: choose.duration(0, 4),
        }
      },
    },
  ],
}

export const pairs: readonly Variant[] = [
  // A slow disk widens the time between two writes, and between an answer and the write that it depends on.
  ...crashes.map(
    (crash): Variant => ({
      kind: 'disk',
      draw: faultOn(['one', 'most', 'all'], [12, 20], ({ chance }) => ({
        disk: { delay: `${Math.round(chance.logarithmic(100, 1_000))}ms` },
      })),
      meets: [{ kind: crash, draw: (choose, first) => crashDuring(crash, choose, first, nodesOfFirst(first)) }],
    }),
  ),
  // While no side has the quorum, the chain stays at one height. A validator that crashes then comes back to the very
  // round in which it has signed, and must not sign anything else there.
  {
    kind: 'partition',
    weight: 2,
    draw: choose => ({
      action: isolation,
      nodes: choose.nodes('half', 'blocking'),
      durationMs: choose.longDuration(12, 24),
    }),
    meets: [
      {
        kind: 'kill',
        draw: (choose, first) => crashDuring('kill', choose, first, choose.nodes('one', 'most'), [0.15, 0.35]),
      },
    ],
  },
  // Nodes come back from a crash while they are cut off, so they have only their own disks to tell them what they have
  // signed.
  {
    kind: 'powerLoss',
    draw: faultOn(['one', 'blocking', 'most', 'most'], [0, 4], drawPowerLoss),
    meets: [cutAtReturn],
  },
  { kind: 'kill', draw: faultOn(['one', 'one', 'most'], [0, 4], () => ({ kill: {} })), meets: [cutAtReturn] },
  { kind: 'wipe', draw: faultOn(['half'], [3, 5], () => ({ kill: { wipe: true } })), meets: [cutAtReturn] },
  { kind: 'damage', draw: faultOn(['half'], [3, 5], drawDamage), meets: [cutAtReturn] },
  // A node catches up over links on which its requests time out.
  {
    kind: 'kill',
    draw: faultOn(['one'], [10, 20], () => ({ kill: {} })),
    meets: [
      {
        kind: 'latency',
        draw: (choose, first) => ({
          action: { latency: { delay: `${Math.round(choose.chance.logarithmic(400, 3_000))}ms` } },
          nodes: nodesOfFirst(first),
          offsetMs: durationOfFirst(first) + choose.chance.between(0, 1_500),
          durationMs: choose.duration(12, 30),
        }),
      },
    ],
  },
  // A node crashes again while it catches up, in some variants after a wipe. Or the peers from which it fetches blocks
  // crash.
  { kind: 'kill', draw: fallBehind({ kill: {} }), meets: [duringCatchUp('restart', 'itself')] },
  { kind: 'kill', weight: 2, draw: fallBehind({ kill: {} }), meets: [duringCatchUp('kill', 'itself')] },
  { kind: 'wipe', draw: wipeOne, meets: [slowCatchUp, duringCatchUp('kill', 'itself', 3)] },
  { kind: 'wipe', draw: wipeOne, meets: [slowCatchUp, duringCatchUp('restart', 'itself', 3)] },
  { kind: 'partition', draw: fallBehind(isolation), meets: [duringCatchUp('kill', 'itself')] },
  { kind: 'kill', draw: fallBehind({ kill: {} }), meets: [duringCatchUp('kill', 'peers')] },
  bareQuorum,
  // A validator is cut off and returns. Then other validators stop for good, so that the quorum needs it. If it has
  // only seemed to recover, the chain halts.
  {
    kind: 'partition',
    draw: choose => ({ action: isolation, nodes: [choose.validator()], durationMs: choose.duration(10, 26) }),
    meets: [
      {
        kind: 'kill',
        draw: (choose, first) => ({
          action: { kill: {} },
          nodes: choose.spareBesides(nodesOfFirst(first)),
          offsetMs: durationOfFirst(first) + choose.blocks(6),
        }),
      },
    ],
  },
]
