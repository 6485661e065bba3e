// Finding: the network was healthy at the end of the run, and not only for a moment after the heal.

import { joinText } from '../../api/join-time.ts'
import type { Finding } from '../../api/verdict.ts'
import { plural, span } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import {
  blocksToFinalize,
  hashAt,
  highestHead,
  isOneHead,
  MAX_LAG_BLOCKS,
  nodesBehind,
  withoutNodes,
} from '../convergence.ts'
import { findLimit } from '../experiment/limits.ts'
import { JOIN_MS } from '../newcomers.ts'
import { intervalWith, sumOfWeights } from '../quorum.ts'
import { settledChains } from './apart.ts'
import { expectedBlocks, RARE } from './baseline.ts'
import { CLOCK_MS, madeAfter } from './block-history.ts'
import { overload } from './conditions.ts'
import { lastParticipationText } from './duties.ts'
import { problemTexts, whySilent } from './exits.ts'
import { heightAt, relapseMs } from './healing.ts'
import { chainGroups } from './main-chain.ts'
import type { Observations, RunRound } from './observations.ts'
import { highestFinalized } from './phases.ts'
import { poissonFloor } from './poisson.ts'
import { idleProducers } from './producers.ts'
import { usualPeers } from './reconnected.ts'
import { unexpectedRestarts } from './restarts.ts'
import { GONE_MS, GONE_ROUNDS } from './silences.ts'
import { distance, distanceText } from './slots.ts'
import { type Answer, splits } from './splits.ts'
import { finding, IMPOSSIBLE } from './wording.ts'

const { measured, unmeasured } = finding('end', 'Healthy at the end')

/** Time that a node which was down at the heal may need to start. */
const STARTING_MS = 7_000
/**
 * Waiting times for a block are exponential: the probability of no block is 0.3 % within USUAL_INTERVALS, and 1 in 60 million
 * within CERTAIN_INTERVALS.
 */
const USUAL_INTERVALS = 6
const CERTAIN_INTERVALS = 18

/** Finality has stopped when it is this many blocks further behind than twice the usual distance. */
const FORKED_BLOCKS = 4

/** A node whose chain grew by so many blocks after its last event has stopped reporting. */
const UNREPORTED_BLOCKS = 5
/** Events of this last part of the run may still be in flight. */
const IN_FLIGHT_MS = 1_000

export function checkEnd(observations: Observations): Finding {
  const { after, expected, record, ended, faults } = observations
  const finalizing = owesFinality(observations)
  const limit = `at the end every node answers, follows one growing chain${finalizing ? ', and has finalized blocks produced since the heal' : ''}`
  const last = after.at(-1)
  if (!faults || !last) return unmeasured('no samples from after the faults', { limit })
  const answers = [
    watched(observations, last),
    answering(observations, last),
    ...reporting(observations, last),
    ...joined(observations),
    ...(record.experiment.expect === 'apart'
      ? sidesApart(observations, last, finalizing)
      : oneChain(observations, last, finalizing)),
  ]
  // A client's own words explain a failure. Alone they only keep the run from passing, because the problem may pass.
  const hasFailed = answers.some(([holds]) => holds === false)
  answers.push(
    ...problemTexts(last)
      .slice(0, 3)
      .map((text): Answer => [hasFailed ? false : null, text]),
  )
  const evidence = answers.map(([, text]) => text)
  const figures = { watchedMs: Math.round(ended - faults.to), silentNodes: last.silent.length }
  const of = (wanted: false | null): string[] => answers.flatMap(([holds, text]) => (holds === wanted ? [text] : []))
  const fields = { limit, figures, evidence }
  if (of(false).length > 0) return measured(false, { value: of(false).join('; '), ...fields })
  if (of(null).length > 0) return unmeasured(of(null).join('; '), fields)
  return measured(true, { value: `${plural(expected.length, 'node')} on one growing chain`, ...fields })
}

/** Clients that have reported a final block have shown that their chain finalizes, whatever the steady state waited for. */
function owesFinality({ record: { experiment, testnet }, rounds }: Observations): boolean {
  const hasShown = testnet.finality === 'reported' && highestFinalized(rounds) > 0
  return (
    (experiment.steadyState.finalizing || hasShown) && findLimit(experiment, 'finality', 'recovery')?.is !== 'stalls'
  )
}

function oneChain(observations: Observations, last: RunRound, finalizing: boolean): Answer[] {
  // A round without any answer says nothing about heads and finality.
  if (last.views.length === 0) return [growing(observations)]
  return [
    together(observations, last),
    ...connected(observations, last),
    growing(observations),
    ...splits(observations),
    ...(finalizing ? [finalized(observations, last)] : []),
  ]
}

/** Each side by itself must follow one growing chain; no process may have been replaced without a fault. */
function sidesApart(observations: Observations, last: RunRound, finalizing: boolean): Answer[] {
  const sides = settledChains(observations, last).map(({ members }) => new Set(members))
  return [
    ...sides.flatMap((side): Answer[] => {
      const others = new Set(observations.names.filter(name => !side.has(name)))
      const own = {
        ...observations,
        rounds: observations.rounds.map(round => withoutNodes(others, round)),
        after: observations.after.map(round => withoutNodes(others, round)),
        expected: observations.expected.filter(name => side.has(name)),
      }
      const answers = [...oneChain(own, own.after.at(-1)!, finalizing), ...atItsRate(own, side)]
      return answers.map(([holds, text]) => [holds, `${listed([...side], 3)}: ${text}`])
    }),
    ...unexpectedRestarts(observations).map((text): Answer => [false, text]),
  ]
}

/** Whether the validators of a side made about the blocks that follow from their weight. */
function atItsRate(own: Observations, side: ReadonlySet<string>): Answer[] {
  const { blocks, faults, ended } = own
  const since = { from: faults!.to, to: ended }
  const made = [...blocks.known.values()].filter(
    ({ maker, madeAt }) => maker !== undefined && side.has(maker) && madeAt >= since.from,
  ).length
  const { likely, atMost } = expectedBlocks(own, since)
  const text = `${plural(made, 'block')} since the faults, ${likely.toFixed(1)} expected`
  const idle = idleProducers(own, since.from, likely)
  const idleText = `${listed(idle.names, 2)} produced none since the faults`
  if (made < poissonFloor(likely, IMPOSSIBLE)) return [[false, text]]
  if (idle.chance < IMPOSSIBLE) return [[false, idleText]]
  // So few may be chance.
  if (made === 0 || made < poissonFloor(atMost, RARE)) return [[null, text]]
  return idle.chance < RARE ? [[null, idleText]] : []
}

/** Whether the samples reach to the end of the record. */
function watched({ ended }: Observations, { at }: RunRound): Answer {
  const unseenMs = ended - at
  return [unseenMs >= GONE_MS ? null : true, `the last samples are from ${span(Math.max(0, unseenMs))} before the end`]
}

function answering(observations: Observations, last: RunRound): Answer {
  const { rounds, ended, faults } = observations
  if (last.silent.length === 0) return [true, `all ${plural(last.views.length, 'node')} answered in the last round`]
  // By round, because the answers of one round arrive a few milliseconds apart.
  const since = (node: string): number => rounds.findLast(({ digests }) => digests.has(node))?.at ?? 0
  // Groups nodes that stopped answering in the same round.
  const together = new Map<number, string[]>()
  for (const node of last.silent) together.set(since(node), [...(together.get(since(node)) ?? []), node])
  const texts = [...together].map(([answered, nodes]) =>
    answered === 0
      ? `${listed(nodes)} never answered`
      : `${listed(nodes)} silent for ${span(ended - answered)}, since ${when(answered, faults!.to)}`,
  )
  // A node that a fault had stopped needs time to start.
  const silentFor = (node: string): number =>
    since(node) >= faults!.to ? ended - since(node) : ended - faults!.to - STARTING_MS
  const gone = last.silent.some(
    node => silentFor(node) >= GONE_MS && rounds.slice(-GONE_ROUNDS).every(({ digests }) => !digests.has(node)),
  )
  const [why] = last.silent
    .toSorted((a, b) => since(a) - since(b))
    .values()
    .map(node => whySilent(observations, node, since(node)))
    .filter(text => text !== undefined)
  return [gone ? false : null, `${listed(texts, 3)}${why ? `: ${why}` : ''}`]
}

/** Nodes that answer, but whose events have stopped. A restart or a broken stream explains a gap, not a silence until the end. */
function reporting({ after, events, full, faults, blocksBetween }: Observations, last: RunRound): Answer[] {
  const reportedAt = new Map<string, number>()
  // Light nodes import no blocks: they report their heads.
  const reports = [...events('block'), ...events('head').filter(({ node }) => !full.includes(node))]
  for (const { node, event } of reports) reportedAt.set(node, Math.max(event.at, reportedAt.get(node) ?? 0))
  const texts = last.views.flatMap(({ name }) => {
    const since = reportedAt.get(name)
    const heights = after
      .filter(({ at }) => at > (since ?? 0) && at < last.at - IN_FLIGHT_MS)
      .flatMap(({ digests }) => digests.get(name)?.head.height ?? [])
    if (blocksBetween(heights[0] ?? 0, heights.at(-1) ?? 0) < UNREPORTED_BLOCKS) return []
    return [`${name} reported no block${since === undefined ? '' : ` since ${when(since, faults!.to)}`}`]
  })
  return texts.length > 0 ? [[null, `events are missing: ${listed(texts, 3)}`]] : []
}

/** A node that joins later must have started when it was due, and must follow the chain or approach it. */
function joined({ newcomers, stopped, record, rounds, ended }: Observations): Answer[] {
  const relapse = relapseMs(record.testnet.blockIntervalMs)
  const answers = [...newcomers].flatMap(([name, newcomer]): Answer[] => {
    const { joins, dueAt, answeredAt, grewAt, height, followsAt } = newcomer
    if (stopped.has(name)) return []
    if (answeredAt === undefined) {
      if (dueAt === undefined) return []
      const text = `${name} ${joinText(joins)}, ${span(ended - dueAt)} before the end, and never answered`
      return [[ended - dueAt >= JOIN_MS ? false : null, text]]
    }
    if (followsAt === undefined) {
      const text = `${name} joined ${span(ended - answeredAt)} before the end, and is at height ${height} only`
      // It first needs peers, as a node that starts again does.
      const patience = height === 0 ? STARTING_MS + relapse : relapse
      return [[ended - grewAt! >= patience ? false : null, text]]
    }
    return answeredAt > rounds[0]!.at
      ? [[true, `${name} joined, and had caught up after ${span(followsAt - answeredAt)}`]]
      : []
  })
  return ([false, null, true] as const).flatMap(holds => {
    const texts = answers.filter(answer => answer[0] === holds).map(([, text]) => text)
    return texts.length > 0 ? [[holds, listed(texts, 3)] as const] : []
  })
}

const when = (at: number, healed: number): string =>
  at >= healed ? `${span(at - healed)} after the last fault` : `${span(healed - at)} before the last fault ended`

function together(observations: Observations, last: RunRound): Answer {
  const { after, record } = observations
  const groups = chainGroups(observations, last)
  const heights = last.views.map(({ height }) => height)
  const lag = observations.blocksBetween(Math.min(...heights), Math.max(...heights))
  // Nodes that do not answer at the end are reported separately.
  const gone = new Set(last.silent)
  const agrees = (round: RunRound): boolean => isOneHead(withoutNodes(gone, round))
  if (agrees(last)) {
    // A later answer of another node excuses a lag only if its head is new.
    const seen = after.flatMap(({ views }) => views)
    const firstSeen = last.views.flatMap(({ recent: [head] }) => seen.find(({ recent }) => recent[0] === head) ?? [])
    const [stuck] = nodesBehind({ ...last, views: [...last.views, ...firstSeen] })
    return stuck
      ? [null, `${stuck} was behind in its last answer`]
      : [true, `one head at height ${Math.max(...heights)}`]
  }
  const until = after.findLast(agrees)
  const apartMs = last.at - (until?.at ?? after[0]!.at)
  const what =
    groups.length > 1
      ? `${groups.length} heads: ${groups.map(({ height, members }) => `${height} (${listed(members, 3)})`).join(', ')}`
      : `${listed(nodesBehind(last), 3)} ${plural(lag, 'block')} behind`
  const text = `${what}, for ${span(apartMs)}${lostPeersText(observations, last)}`
  return [apartMs >= relapseMs(record.testnet.blockIntervalMs) ? false : null, text]
}

/** Names the nodes that lost most of their peers, which is the likely cause of a split; empty without any. */
function lostPeersText(observations: Observations, { digests }: RunRound): string {
  const texts = [...digests].flatMap(([name, { peers }]) => {
    const usual = usualPeers(observations, name)
    return peers !== undefined && peers < usual / 2 ? [`${name} has ${peers} of ${plural(usual, 'peer')} left`] : []
  })
  return texts.length > 0 ? ` (${listed(texts, 2)})` : ''
}

/**
 * Nodes that lost most of their peers and got too few blocks since then to show that they still follow the others. They may soon
 * have peers again, or be cut off.
 */
function connected(observations: Observations, last: RunRound): Answer[] {
  const { after, expected } = observations
  const peersOf = ({ digests }: RunRound, name: string): number => digests.get(name)?.peers ?? 0
  const cutOff = expected.filter(name => {
    const { height } = last.views.find(view => view.name === name) ?? {}
    const most = Math.max(usualPeers(observations, name), ...after.map(round => peersOf(round, name)))
    if (height === undefined || peersOf(last, name) >= most / 2) return false
    const before = after.findLast(round => peersOf(round, name) >= most / 2) ?? after[0]!
    return observations.blocksBetween(highestHead(before), height) <= MAX_LAG_BLOCKS
  })
  const text = (name: string): string => {
    const peers = last.digests.get(name)?.peers
    return `${name} has ${peers === undefined ? 'no known peer' : plural(peers, 'peer')} left, and no new blocks`
  }
  return cutOff.length > 0 ? [[null, listed(cutOff.map(text), 3)]] : []
}

/** Whether new blocks were still produced at the end. */
function growing({ blocks, rounds, record, nodes, expected, faults, ended }: Observations): Answer {
  let highest = 0
  let grewAt = rounds[0]?.at ?? ended
  for (const { at, views } of rounds) {
    // By the time of the newest head, because a heavier chain can be lower than the one it replaces.
    for (const { height, recent } of views) {
      const madeAt = blocks.known.get(recent[0] ?? '')?.madeAt ?? (height > highest ? at : grewAt)
      grewAt = Math.max(grewAt, Math.min(at, madeAt))
      highest = Math.max(highest, height)
    }
  }
  const share = sumOfWeights(nodes.filter(({ name }) => expected.includes(name))) / Math.max(1, sumOfWeights(nodes))
  // Blocks after the last answers cannot be seen; `watched` and `answering` limit that time.
  const seenUntil = rounds.findLast(({ views }) => views.length > 0)?.at ?? ended
  const intervalsSince = (at: number): number =>
    (seenUntil - at) / intervalWith(share, record.testnet.blockIntervalMs, record.testnet)
  // A chain with instant finality stands still by design while a fault leaves no quorum.
  const dueAt = record.testnet.finality === 'instant' ? Math.max(grewAt, faults!.to) : grewAt
  const text = `the last new block came ${span(ended - grewAt)} before the end`
  if (intervalsSince(grewAt) <= USUAL_INTERVALS) return [true, text]
  return [intervalsSince(dueAt) >= CERTAIN_INTERVALS ? false : null, text]
}

/** Whether every node has finalized a block made since the last fault, and finality keeps up with the chain. */
function finalized(observations: Observations, last: RunRound): Answer {
  const { blocks, faults, rounds, record, newcomers, blocksBetween } = observations
  const all = last.views.map(({ name }) => name)
  // Where only the clients know their rules, some kinds of nodes may never name a final block.
  const reporting = all.filter(name => rounds.some(({ digests }) => (digests.get(name)?.finalized.height ?? 0) > 0))
  const names = record.testnet.finality === 'reported' && reporting.length > 0 ? reporting : all
  // Only of these nodes: the others may be another side, with a chain of its own.
  const makers = new Set<string | undefined>(all)
  const height = [...blocks.known.values()]
    .filter(({ madeAt, maker }) => madeAt <= faults!.to && makers.has(maker))
    .reduce((highest, block) => Math.max(highest, block.height), heightAt(rounds, faults!.to))
  // Without events, a block counts as new only if it is higher than all heads just after the heal.
  const surelyNew = highestHead(rounds.find(({ at, views }) => at > faults!.to && views.length > 0)) + 1
  // Overloaded nodes report their blocks late.
  const { lagMs, reasons } = overload(observations)
  const marginMs = Math.max(CLOCK_MS, lagMs ?? 0)
  const finalizedBy = (name: string): { readonly hash: string; readonly height: number } =>
    last.digests.get(name)!.finalized
  const isNew = (name: string): boolean | null => {
    const { hash, height: own } = finalizedBy(name)
    const block = blocks.known.get(hash)
    const isHigh = own >= surelyNew
    if (!block || (reasons.length > 0 && !isHigh)) return isHigh
    return madeAfter(block, faults!.to, marginMs)
  }
  const highest = highestHead(last)
  const enough = blocksToFinalize(observations.checkpointBlocks)
  const [unusual, stopped] = [enough + FORKED_BLOCKS, 2 * enough + FORKED_BLOCKS]
  const late = names.filter(name => isNew(name) !== true)
  if (late.length === 0) {
    const { head } = last.digests.get(last.views.find(view => view.height === highest)!.name)!
    const behind = Math.max(...names.map(name => distance(observations, head, finalizedBy(name))))
    const astray = finalizedOffChain(last)
    if (behind < stopped && astray.length > 0)
      return [null, `the finalized block of ${listed(astray, 3)} is not on the chain`]
    if (behind < unusual) return [true, `blocks produced since the heal are finalized on all nodes`]
    // Forks can delay finality by a checkpoint or two.
    const text = `finality is ${distanceText(record.testnet, behind)} behind the chain`
    return [behind < stopped ? null : false, text + lastParticipationText(observations)]
  }
  const isNone = late.length === names.length
  const text = isNone
    ? `no node finalized a block produced since the heal, in ${plural(blocksBetween(height, highest), 'block')}`
    : `a block produced since the heal is finalized, but not on ${listed(late, 3)}`
  if (isNone && isStuckWithoutMajority(observations)) return [false, `${text}, and half of the weight or more is gone`]
  // Nodes that joined after the heal had fewer blocks for this.
  const most = Math.max(...late.map(name => blocksBetween(Math.max(height, newcomers.get(name)?.height ?? 0), highest)))
  // A block made at the time of the heal may be old or new, until the chain is far beyond it.
  const isLate = late.some(name => isNew(name) === false) ? most >= enough : most > stopped
  return [isLate ? false : null, text + lastParticipationText(observations)]
}

/** Whether finality stands still and cannot resume: by whatever rules, votes of half of the weight cannot finalize safely. */
function isStuckWithoutMajority({ nodes, stopped, after }: Observations): boolean {
  const gone = sumOfWeights(nodes.filter(({ name }) => stopped.has(name)))
  const [first, last] = [after.slice(0, 1), after.slice(-1)]
  const hasGrown = highestHead(last[0]) > highestHead(first[0])
  return gone > 0 && 2 * gone >= sumOfWeights(nodes) && hasGrown && highestFinalized(last) === highestFinalized(first)
}

/** Nodes that report a finalized block where their chain has another one, or far above all heads. */
function finalizedOffChain({ views, digests }: RunRound): string[] {
  const highest = highestHead({ views })
  return views.flatMap(view => {
    const { finalized } = digests.get(view.name)!
    const own = hashAt(view, finalized.height)
    const isOff = own === undefined ? finalized.height > highest + MAX_LAG_BLOCKS : own !== finalized.hash
    return isOff ? [view.name] : []
  })
}
