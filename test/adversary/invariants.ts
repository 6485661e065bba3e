// Lists the invariants that a simulated network has broken at any moment, even if it is healthy at the end, and says
// whether the runner saw it.
import { hasRotation } from '../../api/testnet/promises.ts'
import { isSimulatedAncestor, type SimulatedBlock } from './ledger.ts'
import { totalWeight } from './schedule.ts'
import type { Simulation, TrueFinding } from './simulation.ts'

/**
 * From the first number of missed turns on, the finding is true, and from the second it is plain. Fewer may have been
 * missed before the nodes had one head.
 */
const MISSED_TURNS = [3, 8] as const
/** These are the same two thresholds for blocks that lack a validator's signature. */
const UNSIGNED_BLOCKS = [8, 20] as const
/** A validator with this share of the weight has several turns in the longest observation. */
const VISIBLE_SHARE = 1 / 16

export const violation = (certainty: TrueFinding['certainty'], why: string): TrueFinding => ({
  says: 'broken',
  certainty,
  why,
  isProof: true,
})

export function* violationsOf(simulation: Simulation): Generator<TrueFinding> {
  yield* finalityGoesBack(simulation)
  yield* lostBlocks(simulation)
  yield* differingState(simulation)
}

function* finalityGoesBack({ network, watcher, record }: Simulation): Generator<TrueFinding> {
  for (const { node, at, finalized, kept, cause } of network.losses) {
    if (kept.height >= finalized.height || cause === 'wipe') continue
    if (cause === 'crash' && record.testnet.survivesCrash === 'nothing') continue
    const own = watcher.sightings.filter(sighting => sighting.node === node)
    const before = own.findLast(sighting => sighting.at < at)?.finalized.height ?? 0
    const lower = own.filter(sighting => sighting.at > at && sighting.finalized.height < before).length
    // One answer of the same process may be an old one that came late.
    const certainty = lower === 0 ? 'maybe' : lower === 1 && cause === 'defect' ? 'true' : 'plain'
    yield violation(certainty, `${node.name} went back from the final height ${finalized.height} to ${kept.height}`)
  }
}

/** Blocks that were to survive a crash, and that the chain at the end does not have. */
function* lostBlocks({ network, watcher, record }: Simulation): Generator<TrueFinding> {
  const { survivesCrash } = record.testnet
  if (survivesCrash === 'nothing') return
  const promised = survivesCrash === 'blocks' ? 'head' : 'finalized'
  const gone = new Set<SimulatedBlock>()
  const isKept = (block: SimulatedBlock): boolean =>
    network.nodes.some(({ ledger }) => isSimulatedAncestor(block, ledger.head))
  for (const loss of network.losses) for (let at = loss[promised]; !isKept(at); at = at.parent!) gone.add(at)
  if (gone.size <= record.experiment.heal.lostBlocks) return
  const lastSeen = network.nodes.map(node => {
    const loss = network.losses.find(other => other.node === node)
    return loss && watcher.sightings.findLast(sighting => sighting.node === node && sighting.at < loss.at)
  })
  const agreed = [...gone].filter(block => lastSeen.every(seen => seen && isSimulatedAncestor(block, seen[promised])))
  const isSeen = agreed.length > record.experiment.heal.lostBlocks && record.samples.at(-1)!.status !== null
  const isReplaced = agreed.some(({ height }) => height <= watcher.sightings.at(-1)!.head.height)
  yield violation(isSeen && isReplaced ? 'plain' : 'maybe', `${gone.size} blocks are gone from every node`)
}

function* differingState({ network, watcher, healedAt }: Simulation): Generator<TrueFinding> {
  for (const node of network.nodes) {
    if (node.divergesFrom === undefined) continue
    const states = watcher.sightings.filter(({ executed }) => executed && executed.height >= node.divergesFrom!)
    const own = new Set(states.flatMap(sighting => (sighting.node === node ? [sighting.executed] : [])))
    if (states.some(sighting => sighting.node !== node && own.has(sighting.executed)))
      yield violation('plain', `${node.name} has another state`)
    else if (
      states.some(sighting => sighting.node === node && sighting.at < healedAt) &&
      states.some(sighting => sighting.node !== node)
    )
      yield violation('true', `${node.name} has had another state since before the heal`)
  }
}

/** Validators that follow the chain after the heal, but do not propose or sign. A lottery leaves that to chance. */
export function* idleValidators(simulation: Simulation): Generator<TrueFinding> {
  const { network, record, rounds, healedAt, disturbedAt } = simulation
  const together = rounds.find(({ at, silent, apart }) => at > healedAt && silent.length + apart.length === 0)
  const isWatched = (at: number): boolean =>
    at > Math.max(disturbedAt, together?.at ?? Infinity) && at < rounds.at(-1)!.at
  for (const node of network.nodes.filter(({ weight }) => weight > 0)) {
    const finding = (count: number, [least, plain]: readonly [number, number], what: string): TrueFinding => {
      const isLasting = disturbedAt <= healedAt && node.weight >= VISIBLE_SHARE * totalWeight(network.nodes)
      const certainty = count >= plain ? 'plain' : count >= least || isLasting ? 'true' : 'maybe'
      return {
        says: 'broken',
        certainty,
        why: `${node.name} missed ${count} ${what}`,
        lastsSince: Math.max(healedAt, disturbedAt),
      }
    }
    if (!node.produces && hasRotation(record.testnet) && (simulation.story.testnet.client?.names ?? 'all') === 'all') {
      const missed = network.schedule.turns.filter(turn => turn.node === node && isWatched(turn.at))
      // Where the next validator steps in, the record shows only the turns that ended in a block.
      const shown =
        (network.blocks.filter(({ madeAt }) => isWatched(madeAt)).length * node.weight) / totalWeight(network.nodes)
      const isHidden = record.testnet.blocks === 'turns' && shown < MISSED_TURNS[0] + 1
      yield finding(missed.length, [MISSED_TURNS[0], isHidden ? Infinity : MISSED_TURNS[1]], 'turns')
    }
    if (!node.votes && record.testnet.finality === 'instant') {
      const missed = network.blocks.filter(({ madeAt }) => isWatched(madeAt))
      // Beside a validator with the quorum alone, a sound one of CometBFT has missed 45 blocks in a row. No record tells the two apart.
      const isHidden = network.nodes.some(other => other !== node && other.weight >= other.ledger.rules.quorum)
      yield finding(missed.length, [UNSIGNED_BLOCKS[0], isHidden ? Infinity : UNSIGNED_BLOCKS[1]], 'signatures')
    }
  }
}
