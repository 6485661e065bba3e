// Lists the true problems of a simulated network at the end of its run, as docs/how-it-works/verdicts.md defines them.
// Each has a certainty, which says how well the record shows it: plain, true or maybe (README.md).
import { hasRotation, isFinalByVotes } from '../../api/testnet/promises.ts'
import { isNearIdleFault, weakness } from './effect.ts'
import { conflictOf, healthOf } from './health.ts'
import { idleValidators, violation, violationsOf } from './invariants.ts'
import type { SimulatedBlock } from './ledger.ts'
import type { SimulatedNode } from './node.ts'
import { totalWeight } from './schedule.ts'
import type { RoundHealth, Simulation, TrueFinding } from './simulation.ts'
import { enoughForFinality, quorumWeight } from './testnet.ts'

/** The order of events closer than this is uncertain, because rounds, clocks and faults are not more exact. */
const CLOSE_MS = 1_500
/** A working network is healthy again after this many block intervals. */
const PATIENCE = 40
/** A problem that begins fewer than this many block intervals before the end need not be visible. */
const HIDDEN_BLOCKS = 8
/** A normal fork of the last blocks lasts at most this many block intervals. */
const SPELL_BLOCKS = 5
/** Nodes that are apart for less than this time, and then together again, are no reason for doubt. */
const RELAPSE_MS = 5_000
/** A problem that lasts this many block intervals cannot be chance. */
const PLAIN_BLOCKS = 12
/** A plain problem also lasts at least this long, because a busy machine can delay a node for seconds. */
const PLAIN_MS = 7_000
/** When the network becomes healthy this close to the deadline, the record may show it after the deadline. */
const NEAR_DEADLINE_MS = 8_000
/** A healthy network almost certainly reaches finality within this share of the blocks that are allowed for it. */
const NEARLY_ENOUGH = 0.75
/** If so few blocks have a lower probability than this, the verdict may doubt the chain. */
const UNLUCKY = 0.02
/** The defaults of `promises.blockWithin` and `promises.respondsWithin`. */
const BLOCK_WITHIN_MS = 15_000
const RESPONDS_WITHIN_MS = 5_000

export function* findingsOf(simulation: Simulation): Generator<TrueFinding> {
  for (const window of simulation.record.windows) {
    const finding = weakness(simulation, window)
    if (finding) yield finding
  }
  if (simulation.story.misfire === 'ignored') yield { says: 'obstacle', certainty: 'plain', why: 'a fault did nothing' }
  if (conflictOf(simulation.network)) yield violation('plain', 'finalized blocks contradict each other')
  yield* withoutQuorum(simulation)
  yield* violationsOf(simulation)
  yield* crashes(simulation)
  if (!Number.isFinite(simulation.healedAt)) {
    yield { says: 'obstacle', certainty: 'plain', why: 'the run ended before the heal' }
    return
  }
  yield* gaps(simulation)
  yield* silences(simulation)
  if (!hasQuorumOf(simulation, simulation.network.nodes)) {
    yield { says: 'obstacle', certainty: 'plain', why: 'silent stake has taken the quorum for good' }
    return
  }
  yield* halts(simulation)
  yield* idleValidators(simulation)
  yield* chain(simulation)
}

/** Whether these nodes can make blocks beside the stake that has no node. */
const hasQuorumOf = ({ network: { schedule, nodes } }: Simulation, some: readonly SimulatedNode[]): boolean =>
  schedule.silentShare === 0 || nodes.every(({ ledger }) => totalWeight(some) > ledger.rules.quorum)

/** Conditions under which the record does not show the whole truth. */
function* gaps({ record, machine, watcher, rounds, disturbedAt, enteredAt }: Simulation): Generator<TrueFinding> {
  const { blockIntervalMs } = record.testnet
  if (machine.doubtfulMs({ from: enteredAt('inject'), to: Infinity }) > 0)
    yield { says: 'obstacle', certainty: 'maybe', why: 'time was lost after the steady state' }
  if (record.aborted !== null) yield { says: 'obstacle', certainty: 'plain', why: 'the run was aborted' }
  if (disturbedAt > rounds.at(-1)!.at - HIDDEN_BLOCKS * blockIntervalMs)
    yield { says: 'broken', certainty: 'maybe', why: 'something began at the end' }
  const { finality, acceptGaps = [] } = record.testnet
  const isNeverFinal = finality === 'reported' && watcher.sightings.every(({ finalized }) => finalized.height === 0)
  if (isNeverFinal && record.windows.length > 0 && !acceptGaps.includes('fork'))
    yield { says: 'obstacle', certainty: 'plain', why: 'no final block shows whether the chain forked' }
  if (watcher.isIncomplete) yield { says: 'obstacle', certainty: 'maybe', why: 'events were lost' }
  if (rounds.slice(-4).some(({ complete, silent }) => !complete && silent.length === 0))
    yield { says: 'obstacle', certainty: 'maybe', why: 'answers were missed at the end' }
}

/** How long the condition has held up to the last round. */
function lasting(
  { rounds }: Simulation,
  isSo: (round: RoundHealth) => boolean,
): { readonly ms: number; readonly count: number } {
  const first = rounds.findLastIndex(round => !isSo(round)) + 1
  return { ms: first < rounds.length ? rounds.at(-1)!.at - rounds[first]!.at : 0, count: rounds.length - first }
}

function* crashes(simulation: Simulation): Generator<TrueFinding> {
  const last = simulation.rounds.at(-1)!
  for (const node of simulation.processes.failed) {
    const why = `${node.name} ended by itself`
    const isSeen = node.startedAt < last.at && !isTarget(simulation, node)
    if (simulation.record.exits?.some(exit => exit.node === node.name && !exit.askedBy)) yield violation('plain', why)
    else if (node.process === 'running') yield violation(isSeen ? 'plain' : 'maybe', why)
    else if (!last.silent.includes(node)) yield violation('maybe', `${why} after the last round`)
  }
}

/** Nodes that are silent at the end. Those that a fault has only just released may still start. */
function* silences(simulation: Simulation): Generator<TrueFinding> {
  const { rounds, processes, healedAt } = simulation
  const last = rounds.at(-1)!
  for (const node of last.silent) {
    const { ms, count } = lasting(simulation, ({ silent }) => silent.includes(node))
    const why = `${node.name} is silent for the last ${count} rounds`
    if (node.answers && !processes.failed.has(node)) yield { says: 'obstacle', certainty: 'maybe', why }
    else {
      const lastsSince = Math.max(healedAt, last.at - ms)
      // A sidecar repeats the last answer of its client for a moment.
      const certainty = ms < CLOSE_MS ? 'maybe' : last.at - lastsSince > 2 * RESPONDS_WITHIN_MS ? 'plain' : 'true'
      yield { says: 'broken', certainty, why, lastsSince }
    }
  }
}

/**
 * Yields the long waits for a block during the faults that no fault explains. Their cause is a proposer that is never
 * replaced, or a cut that the story made.
 */
function* halts(simulation: Simulation): Generator<TrueFinding> {
  const { network, record, story, healedAt, enteredAt } = simulation
  const { waitsForProposer } = network.schedule
  if (!waitsForProposer && !(story.cutsSecretly && record.testnet.finality === 'instant')) return
  // The fault of these stories is aimed at the first node.
  if (!hasQuorumOf(simulation, network.nodes.slice(1))) return
  // Each missing validator may cost a timeout.
  const limitMs = BLOCK_WITHIN_MS * (network.schedule.silentShare > 0 ? 2 : 1)
  const from = enteredAt('inject')
  const to = waitsForProposer ? healedAt : enteredAt('done')
  const times = [from, ...network.blocks.flatMap(({ madeAt }) => (madeAt > from && madeAt < to ? madeAt : [])), to]
  for (const [index, end] of times.slice(1).entries()) {
    const miss = { from: times[index]!, to: end, missedMs: end - times[index]! - limitMs }
    const why = `no block for ${Math.round(end - miss.from)} ms`
    const isPlain = waitsForProposer && miss.missedMs > 2 * CLOSE_MS && !isNearIdleFault(simulation, miss)
    if (miss.missedMs > -CLOSE_MS) yield { says: 'broken', certainty: isPlain ? 'plain' : 'maybe', why, miss }
    // It may have ended only with the fault.
    else if (miss.missedMs > BLOCK_WITHIN_MS / 2 - limitMs - CLOSE_MS)
      yield { says: 'obstacle', certainty: 'maybe', why }
  }
}

/** True when a fault acts on the node's process: the record may show only one of two restarts that are close together. */
const isTarget = ({ record }: Simulation, { name }: SimulatedNode): boolean =>
  record.windows.some(({ hits = [] }) => hits.some(({ node }) => node === name))

/** Blocks finalized by nodes that the quorum could not reach, which only defective nodes do. */
function* withoutQuorum({ network, record }: Simulation): Generator<TrueFinding> {
  const { finality } = record.testnet
  if (!isFinalByVotes(finality)) return
  const quorum = quorumWeight({ ...record.testnet, nodes: [...network.nodes] })
  // Instant finality needs more than the quorum. Weights are whole numbers.
  const least = finality === 'instant' ? Math.floor(quorum) + 1 : quorum
  for (const { node, block, at } of network.finalizations) {
    if (node.ledger.rules.quorum >= quorum) continue
    const lacksQuorum = (since: number, until: number): boolean =>
      [...network.reach.heardBy(node, since, until)].reduce((sum, { weight }) => sum + weight, 0) < least
    const why = `${node.name} finalized block ${block.height} without the quorum`
    // A client reports an instantly final block only with its votes, which may be as old as its parent.
    const votedFrom = (finality === 'instant' ? block.parent! : block).madeAt
    if (lacksQuorum(votedFrom - CLOSE_MS, at + CLOSE_MS)) yield violation('plain', why)
    // Votes for the block came later than the block, when the connections may have been different.
    else if (lacksQuorum(at, at)) yield violation('maybe', why)
  }
}

function* chain(simulation: Simulation): Generator<TrueFinding> {
  const { network, record, rounds, healedAt } = simulation
  const { blockIntervalMs } = record.testnet
  const last = rounds.at(-1)!
  const late = lateness(simulation)
  if (late) yield late
  else if (last.apart.length + last.silent.length === 0 && !record.phases.some(({ phase }) => phase === 'observe'))
    yield { says: 'obstacle', certainty: 'maybe', why: 'the healed network was not observed' }

  const made = network.blocks.filter(({ madeAt }) => madeAt < last.at)
  const waited = (last.at - newestOf(simulation, last.at).madeAt) / blockIntervalMs
  const sinceHeal = made.filter(({ madeAt }) => madeAt > healedAt).length
  const luck = chanceOfAtMost(sinceHeal, (last.at - healedAt) / blockIntervalMs)
  yield* pace(simulation)
  const { finality: kind } = record.testnet
  const owesFinality =
    record.experiment.steadyState.finalizing ||
    (kind === 'reported' && simulation.watcher.sightings.some(({ finalized }) => finalized.height > 0))
  const lacksFinality = owesFinality && last.unfinalized.length > 0
  const enough = enoughForFinality(network.nodes[0]!.ledger.rules.interval)
  if (owesFinality && !lacksFinality && last.finalityLag >= enough / 2) {
    const says = last.finalityLag >= NEARLY_ENOUGH * enough ? 'broken' : 'obstacle'
    yield { says, certainty: 'maybe', why: 'finality may have stopped' }
  }
  if (last.apart.length === 0 && !lacksFinality && waited < HIDDEN_BLOCKS / 2 && luck > UNLUCKY) return

  const apartFor = lasting(simulation, ({ apart }) => apart.length > 0).ms / blockIntervalMs
  const stays = whatStays(simulation)
  if (last.apart.length > 0) {
    const plainBlocks = Math.max(PLAIN_BLOCKS, PLAIN_MS / blockIntervalMs)
    if (stays.apart)
      yield trouble(simulation, apartFor, [3, plainBlocks], `${last.apart.map(({ name }) => name)} apart`)
    else if (!late) yield { says: 'obstacle', certainty: 'maybe', why: 'heads differ for a moment' }
  }
  if (stays.halted) yield trouble(simulation, waited, [HIDDEN_BLOCKS, 2 * PATIENCE], 'no new block')
  else if (waited >= HIDDEN_BLOCKS / 2 || luck < UNLUCKY)
    yield { says: 'obstacle', certainty: 'maybe', why: 'few blocks by chance' }
  if (lacksFinality) yield* finality(simulation, stays.unfinalized, late?.certainty === 'plain')
}

/**
 * The highest block of a main chain at that time. Branches that finality forbids can be higher, and a sibling of the highest block
 * does not make the chain longer.
 */
function newestOf({ network }: Simulation, at: number): SimulatedBlock {
  const heads = network.nodes.map(({ ledger }) => {
    let { head } = ledger
    while (head.madeAt >= at && head.parent) head = head.parent
    return head
  })
  return heads.reduce((top, head) =>
    head.height > top.height || (head.height === top.height && head.madeAt < top.madeAt) ? head : top,
  )
}

/**
 * Yields a finding if the chain makes fewer blocks for good, because it is slower or because some validators make none.
 */
function* pace({
  network,
  record,
  story,
  machine,
  healedAt,
  disturbedAt,
  enteredAt,
}: Simulation): Generator<TrueFinding> {
  const kind = story.testnet.schedule ?? record.testnet.blocks
  const idle = totalWeight(network.nodes.filter(({ produces }) => !produces)) / totalWeight(network.nodes)
  const lastsSince = Math.max(healedAt, disturbedAt)
  // Another leader takes over, which costs one election.
  if (idle > 0 && kind === 'leader') yield { says: 'obstacle', certainty: 'maybe', why: 'an election' }
  else if (idle > 0) {
    const isSeen = idle >= 1 / 2 && disturbedAt <= healedAt && hasRotation(record.testnet)
    yield { says: 'broken', certainty: isSeen ? 'true' : 'maybe', why: 'validators make no more blocks' }
  }
  if (network.pace < 1 / 0.8) return
  // The blocks of one observation cannot tell a lottery at 55 % of its rate from a lucky or unlucky one.
  const certainty = kind !== 'lottery' ? 'plain' : network.pace > 2 ? 'true' : 'maybe'
  const why = `a chain that is ${network.pace.toFixed(1)} times as slow`
  // A comparison needs the rate before the faults, which lateness or a gap in that time hides.
  // Nor does a short steady state show it, if only polls date the blocks.
  const { stamps = 'production' } = story.testnet.client ?? {}
  const isCompared =
    stamps === 'production' && machine.doubtfulMs({ from: enteredAt('steady-state'), to: enteredAt('inject') }) === 0
  if (isCompared) yield { says: 'broken', certainty, why, lastsSince }
  else
    yield { says: 'broken', certainty: certainty === 'plain' ? 'true' : certainty, why: `${why}, without a baseline` }
}

/**
 * Yields the findings for a network in which some nodes have not finalized a block that was produced since the heal.
 */
function* finality(
  { rounds, healedAt, disturbedAt, network, record, enteredAt }: Simulation,
  stays: boolean,
  isLate: boolean,
): Generator<TrueFinding> {
  const last = rounds.at(-1)!
  const grownBy = Math.min(last.height - rounds.findLast(({ at }) => at < healedAt)!.height, last.finalityLag)
  const enough = enoughForFinality(network.nodes[0]!.ledger.rules.interval)
  const isLong = grownBy >= 2 * enough
  const why = `nothing finalized in ${grownBy} blocks`
  // Without a promise, only a step that was seen before the faults says how far finality may fall behind.
  const steady = { from: enteredAt('steady-state') + CLOSE_MS, to: enteredAt('inject') - CLOSE_MS }
  const isOwed =
    record.testnet.finality !== 'reported' ||
    record.testnet.finalityDistance !== undefined ||
    network.finalizations.some(({ at }) => at > steady.from && at < steady.to)
  if (stays && !isOwed) yield { says: 'broken', certainty: 'true', why: `${why}, without a promise` }
  else if (stays)
    yield { says: 'broken', certainty: isLong ? 'plain' : 'true', why, lastsSince: Math.max(healedAt, disturbedAt) }
  else if (grownBy >= NEARLY_ENOUGH * enough) yield { says: 'broken', certainty: 'maybe', why }
  // A sidecar answers with what its client said a moment ago, and a node may finalize while the last round asks.
  const isUnseen =
    disturbedAt > last.at - CLOSE_MS ||
    last.unfinalized.every(node =>
      network.finalizations.some(it => it.node === node && it.at >= last.at && it.at <= enteredAt('done')),
    )
  if (!stays && !isLate)
    yield { says: 'obstacle', certainty: isUnseen ? 'maybe' : 'true', why: 'too early for finality' }
}

/** Whether the nodes reached one chain only after the deadline, or never. */
function lateness({ rounds, healedAt, record, network }: Simulation): TrueFinding | undefined {
  const { blockIntervalMs } = record.testnet
  const deadline = healedAt + record.experiment.heal.withinMs
  const end = rounds.at(-1)!.at
  const missUntil = (to: number) => ({ from: healedAt, to, missedMs: to - deadline })
  // The last time in which nodes were apart for longer than a normal fork.
  let spell: { readonly from: number; readonly to: number } | undefined
  let from: number | undefined
  for (const { at, apart } of rounds) {
    if (at < healedAt) continue
    if (apart.length === 0) from = undefined
    else from ??= at
    if (from !== undefined && at - from >= SPELL_BLOCKS * blockIntervalMs) spell = { from, to: at }
  }
  if (!spell || spell.to < deadline - NEAR_DEADLINE_MS) {
    // With instant finality, nodes that are apart stand still on one head.
    const resumedAt = network.blocks.find(({ madeAt }) => madeAt > healedAt)?.madeAt ?? 0
    if (record.testnet.finality !== 'instant' || resumedAt < deadline - CLOSE_MS) return undefined
    const isSeen = Math.min(resumedAt, end) > deadline + CLOSE_MS
    return {
      says: 'broken',
      certainty: isSeen ? 'true' : 'maybe',
      why: 'no new block in time',
      miss: missUntil(Math.min(resumedAt, end)),
    }
  }
  const lastedMs = spell.to - spell.from
  if (spell.from > deadline)
    return lastedMs < RELAPSE_MS
      ? undefined
      : { says: 'broken', certainty: 'maybe', why: 'apart again, after the deadline' }
  const isSeen = spell.to > deadline + CLOSE_MS || (spell.to === end && end > deadline)
  const isLong = lastedMs > PLAIN_BLOCKS * blockIntervalMs
  const certainty = !isSeen || lastedMs < PLAIN_MS ? 'maybe' : isLong ? 'plain' : 'true'
  return { says: 'broken', certainty, why: 'not one chain in time', miss: missUntil(spell.to) }
}

/**
 * Returns the finding for a problem that lasts this many block intervals. A short one may be hidden, and a long one is
 * plain.
 */
function trouble(
  { rounds, record, healedAt }: Simulation,
  blocks: number,
  [hidden, plain]: readonly [number, number],
  what: string,
): TrueFinding {
  return {
    says: 'broken',
    certainty: blocks < hidden ? 'maybe' : blocks < plain ? 'true' : 'plain',
    why: `${what} for ${Math.round(blocks)} block intervals`,
    lastsSince: Math.max(healedAt, rounds.at(-1)!.at - blocks * record.testnet.blockIntervalMs),
  }
}

/** Continues the simulation after the run: problems that remain would not disappear by themselves. */
function whatStays({
  agenda,
  network,
  healedAt,
  record,
}: Simulation): Record<'apart' | 'halted' | 'unfinalized', boolean> {
  const stays = { apart: true, halted: true, unfinalized: true }
  const count = network.blocks.length
  for (let interval = 0; interval < PATIENCE; interval++) {
    agenda.run(agenda.now + record.testnet.blockIntervalMs)
    const { apart, unfinalized } = healthOf(network, healedAt)
    stays.apart &&= apart.length > 0
    stays.unfinalized &&= unfinalized.length > 0
    stays.halted &&= network.blocks.length === count
    if (!stays.apart && !stays.unfinalized && !stays.halted) break
  }
  return stays
}

/** Probability of at most `count` independent events when `mean` are expected (Poisson). */
function chanceOfAtMost(count: number, mean: number): number {
  let term = Math.exp(-mean)
  let sum = term
  for (let index = 1; index <= count; index++) {
    term *= mean / index
    sum += term
  }
  return sum
}
