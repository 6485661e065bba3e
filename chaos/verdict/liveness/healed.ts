// Finding: all nodes were back on one growing chain within `heal.within`, and stayed on it.

import { shortHash } from '../../../api/hash.ts'
import { joinText } from '../../../api/join-time.ts'
import { MAX_REASONS } from '../../../api/verdict.ts'
import { plural, span } from '../../../foundation/format.ts'
import { listed } from '../../../foundation/listed.ts'
import { highestHead, isOneHead, nodesBehind } from '../../convergence.ts'
import { twinnedSince } from '../../faults/twins/reactions.ts'
import { JOIN_MS } from '../../newcomers.ts'
import { healSteps } from '../../report/heal-steps.ts'
import { observeMs } from '../../run-length.ts'
import { type Answer, type CheckResult, doubts, missedLimit, passes, proofsOf } from '../answer.ts'
import { POLL_MS, SPELL_MS } from '../constants.ts'
import { chainGroups } from '../history/chains.ts'
import { followsWithinMs, type Heal, healOf, roundsOfHeal, usualPeers } from '../history/heal.ts'
import type { RunHistory } from '../history/history.ts'
import { deepestReorgs } from '../history/reorgs.ts'
import { heightAt, problemTexts, type RunRound } from '../history/rounds.ts'
import { mayAddUp, overruns } from '../history/spans.ts'
import { timelineOf, whySilent } from '../history/timeline.ts'
import { moment } from '../wording.ts'

export function checkHealed(history: RunHistory): CheckResult {
  const { faults, record, after } = history
  if (!faults) return { answers: [] }
  const limit = `one head on all nodes within ${span(record.experiment.heal.withinMs)}, and from then on`
  const last = after.at(-1)
  if (!last) return { answers: [doubts('too-short', 'there are no samples from after the faults')], limit }
  const heal = healOf(history)
  const steps = healSteps(history)
  const deepest = deepestReorgs(history, { from: faults.from, to: Infinity })
  const deepestBlocks = Math.max(0, ...deepest.values())
  const reverting = [...deepest.keys()].filter(node => deepest.get(node) === deepestBlocks)
  const reorg = `the deepest reorg reverted ${plural(deepestBlocks, 'block')}, on ${listed(reverting)}`
  return {
    answers: [
      ...(heal ? [inTime(history, heal), ...stayed(history, heal, last)] : [notHealed(history, last)]),
      ...joined(history),
      ...bans(history),
    ],
    limit,
    figures: {
      ...(heal && { tookMs: heal.at - faults.to }),
      ...Object.fromEntries(steps.map(({ figure, ms }) => [figure, ms])),
      deepestBlocks,
    },
    evidence: steps.map(({ ms, what }) => `${span(ms)}: ${what}`),
    remarks: deepestBlocks > 0 ? [reorg] : [],
  }
}

const withinText = ({ record }: RunHistory): string => `\`heal.within\` is ${span(record.experiment.heal.withinMs)}`

function inTime(history: RunHistory, { first, last, at, splits }: Heal): Answer {
  const { faults, deadline, after, record } = history
  const text = `one head on all nodes after ${span(at - faults!.to)}`
  if (at <= deadline) return passes(text)
  const before = after.findLast(round => round.at < last.at)
  if (!before || before.at + POLL_MS <= deadline)
    return doubts('missing-data', `${text} at the latest: there are no samples from the end of \`heal.within\``)
  const miss = { from: faults!.to, to: last.at, missedMs: Math.min(at, before.at + POLL_MS) - deadline }
  const state = `until then ${stateText(history, before)}`
  const until = `${moment(history, at)} (${withinText(history)}); ${state}`
  if (last === first) return missedLimit(history, miss, `the nodes had one head only ${until}`)
  const relapse = `the nodes had one head after ${span(first.at - faults!.to)}, but split ${plural(splits.length, 'time')} more, until ${until}`
  const isCertain = overruns(splits, followsWithinMs(record.testnet), 'certainMs').some(
    group => group.at(-1)!.to > deadline,
  )
  if (isCertain || first.at > deadline) return missedLimit(history, miss, relapse)
  return doubts('late-machine', `${relapse}, but the machine was late`, last === after.at(-1))
}

/** A pass needs evidence until the end: all nodes answer and agree in the last round, after the shortest observation. */
function stayed(history: RunHistory, heal: Heal, last: RunRound): Answer[] {
  const { record, lastRoundAt, deadline } = history
  const problems = problemTexts(last)
  if (!isOneHead(last) || problems.length > 0) return [doubts('too-short', `at the end ${stateText(history, last)}`)]
  const watchedMs = lastRoundAt - Math.min(deadline, heal.last.at)
  const owedMs = observeMs(record.experiment, record.testnet)
  // The runner counts in its own time, and the last answers may be older than that.
  if (watchedMs < owedMs - SPELL_MS)
    return [doubts('too-short', `the healed network was observed for only ${span(watchedMs)}`)]
  const isOpen = watchedMs < owedMs || mayAddUp(heal.splits, followsWithinMs(record.testnet), lastRoundAt)
  return isOpen ? [{ ...inTime(history, heal), isOpen }] : []
}

function notHealed(history: RunHistory, last: RunRound): Answer {
  const { faults, deadline, after, rounds } = history
  const text = `the nodes had no common head ${moment(history, last.at)} (${withinText(history)}): ${stateText(history, last)}`
  // Nodes that agree wait for the block that shows that their chain grows. If none comes, that is a halt.
  if (isOneHead(last)) {
    const candidates = roundsOfHeal(history)
    const since = candidates[candidates.findLastIndex(round => !isOneHead(round)) + 1]?.at
    const isHalted = highestHead(last) <= Math.max(heightAt(rounds, faults!.to), highestHead(after[0]))
    if (isHalted || (since ?? Infinity) <= deadline + POLL_MS)
      return doubts('too-short', `all nodes stand at height ${highestHead(last)}`)
  }
  if (last.at <= deadline) return doubts('too-short', `after ${span(last.at - faults!.to)} ${stateText(history, last)}`)
  return missedLimit(history, { from: faults!.to, to: history.lastRoundAt, missedMs: last.at - deadline }, text)
}

/** Names the nodes that are silent, on another branch or behind, with the likely cause. */
function stateText(history: RunHistory, round: RunRound): string {
  const { views, silent, digests } = round
  const groups = chainGroups(history, round)
  const heads = groups.map(({ height, hash, members }) => `${listed(members, 3)} at ${height} (${shortHash(hash)})`)
  const behind = nodesBehind(round).map(node => `${node} only at ${digests.get(node)!.head.height}`)
  const lonely = [...digests].flatMap(([name, { peers = Infinity }]) => {
    const usual = usualPeers(history, name)
    return peers < usual / 2 ? `${name} had ${peers} of ${plural(usual, 'peer')} left` : []
  })
  const whys = silent.flatMap(node => {
    const since = timelineOf(history, node).answers.findLast(({ at }) => at < round.at)?.at ?? 0
    return whySilent(history, node, since) ?? []
  })
  const parts = [
    silent.length > 0 && `${listed(silent, 3)} gave no answer${whys[0] ? ` (${whys[0]})` : ''}`,
    groups.length > 1 && `the chain had ${groups.length} branches: ${listed(heads, 3)}`,
    groups.length === 1 &&
      behind.length > 0 &&
      `the chain was at height ${highestHead({ views })}, but ${listed(behind, 3)}`,
    lonely.length > 0 && listed(lonely, 2),
    ...problemTexts(round).slice(0, MAX_REASONS),
  ].filter(Boolean)
  return parts.join(', and ') || `they stood at height ${highestHead(round)}`
}

/** A node that joins later must start when it is due, and must approach the chain until it follows it. */
function joined(history: RunHistory): Answer[] {
  const { newcomers, stopped, lastRoundAt: to, rounds, record, deadline } = history
  return [...newcomers].flatMap(([node, { joins, dueAt, answeredAt, grewAt, height, followsAt }]): Answer[] => {
    if (followsAt !== undefined)
      return answeredAt! > rounds[0]!.at
        ? [passes(`${node} joined, and had caught up after ${span(followsAt - answeredAt!)}`)]
        : []
    const from = grewAt ?? dueAt
    if (stopped.has(node) || from === undefined) return []
    const [limitMs, text] =
      answeredAt === undefined
        ? [JOIN_MS, `${node} ${joinText(joins)}, ${span(to - from)} before the end, and never answered`]
        : [
            record.experiment.heal.withinMs,
            `${node} joined ${span(to - answeredAt)} before the end, and is at height ${height} only`,
          ]
    const missedMs = to - Math.max(from + limitMs, deadline)
    return [missedMs > 0 ? missedLimit(history, { from, to, node, missedMs }, text) : doubts('too-short', text)]
  })
}

/** The network may heal around a ban, so no other finding has to show it. A validator whose twin has run did sign twice. */
function bans(history: RunHistory): Answer[] {
  const twinned = twinnedSince(history)
  return proofsOf(
    history.events('peer').flatMap(({ node, event: { at, peer, penalty, reason } }) => {
      const name = history.nodeOf(peer)?.name
      if (penalty !== 'ban' || at < history.began || name === undefined || twinned.has(name)) return []
      return { at, text: `${node} banned the honest peer ${name} ${moment(history, at)}: ${reason}` }
    }),
  )
}
