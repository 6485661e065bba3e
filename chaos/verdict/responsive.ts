// Finding: no node hangs after the faults, even if it recovers.

import type { Finding } from '../../api/verdict.ts'
import { span } from '../../foundation/format.ts'
import { nodesBehind } from '../convergence.ts'
import type { RunRecord } from '../record.ts'
import { healedRounds, relapseMs } from './healing.ts'
import { earliestFirst, type Violation } from './invariants/violation.ts'
import type { Observations, RunRound } from './observations.ts'
import { usualPeers } from './reconnected.ts'
import { finding, moment } from './wording.ts'

const { measured, unmeasured } = finding('responsive', 'Nodes responsive')

/** A node that gives neither a new answer nor an event for so long hangs. A sidecar polls each second, and waits for 3 s. */
const HANG_MS = 5_000
/** Rounds within a hang. Each waits up to 2 s for its last answer. */
const WITNESS_ROUNDS = 2
/** A last answer that is older than this may be the start of a hang. */
const STALE_MS = 2_500

interface Hang extends Violation {
  readonly ms: number
  readonly isCertain: boolean
}

export function checkResponsive(observations: Observations): Finding | undefined {
  const { after, expected } = observations
  if (after.length === 0) return undefined
  let byNode: Map<string, RunRecord['events']> | undefined
  const eventsOf = (node: string): RunRecord['events'] => {
    byNode ??= Map.groupBy(observations.record.events, entry => entry.node)
    return byNode.get(node) ?? []
  }
  // Not the end of the round, which may have waited for a node that is paused for good.
  const newestAt = Math.max(...after.at(-1)!.answeredAt.values())
  const hangs = earliestFirst([
    ...expected.flatMap(node => [...hangsOf(observations, node, eventsOf), ...staleEnd(observations, node, newestAt)]),
    ...findStalls(observations),
  ])
  const certain = hangs.filter(({ isCertain }) => isCertain)
  const fields = {
    limit: `no node without a sign of life for ${span(HANG_MS)} after the faults, and none stuck behind`,
    figures: { hangs: certain.length, longestMs: Math.round(Math.max(0, ...certain.map(({ ms }) => ms))) },
    evidence: hangs.filter(hang => hang !== (certain[0] ?? hangs[0])).map(({ text }) => text),
  }
  if (certain[0]) return measured(false, { value: certain[0].text, ...fields })
  return hangs[0] ? unmeasured(hangs[0].text, fields) : measured(true, { value: 'no node hung', ...fields })
}

/** Returns the times between two answers of one process. The finding on the end of the run has the nodes that stay silent. */
function hangsOf(observations: Observations, node: string, eventsOf: (node: string) => RunRecord['events']): Hang[] {
  const { rounds, faults } = observations
  const hangs: Hang[] = []
  let last: { at: number; index: number; startedAt: number } | undefined
  for (const [index, { digests, answeredAt }] of rounds.entries()) {
    const at = answeredAt.get(node)
    // A sidecar repeats its last answer for a while, with its age.
    if (at === undefined || (last && at - last.at < 100 && at < rounds[index]!.at - STALE_MS / 2)) continue
    const { startedAt } = digests.get(node)!
    const from = Math.max(last?.at ?? at, faults!.to)
    const isOwnSilence = last?.startedAt === startedAt
    const between = (): RunRound[] => rounds.slice((last?.index ?? 0) + 1, index).filter(round => round.at > from)
    const signs = (): number[] =>
      eventsOf(node).flatMap(({ event }) => (event.at > from && event.at < at ? [event.at] : []))
    // The runner may miss the answers of a node that runs: its events show that.
    if (isOwnSilence && at - from >= HANG_MS && between().length >= WITNESS_ROUNDS) {
      const times = [from, ...signs().sort((a, b) => a - b), at]
      const gaps = times.slice(1).map((to, before) => ({ at: times[before]!, ms: to - times[before]! }))
      const longest = gaps.reduce((a, b) => (b.ms > a.ms ? b : a))
      const text = `${node} hung for ${span(longest.ms)}, beginning ${moment(observations, longest.at)}`
      // A runner that gets no CPU time, or has lost its network, hears from no node.
      const isWitnessed = between().every(({ digests }) => 2 * digests.size >= observations.expected.length)
      const isCertain = isWitnessed && !observations.hasGap(node, from, at)
      if (longest.ms >= HANG_MS)
        hangs.push({ ...longest, text: isWitnessed ? text : `${text}, or the runner did`, isCertain })
    }
    last = { at, index, startedAt }
  }
  return hangs
}

/**
 * Returns the times since the first heal in which a node answered and had its peers, but its head stood behind on the chain of the
 * others for as long as a relapse. Only those that ended: the finding on the end of the run has the others.
 */
function findStalls(observations: Observations): Hang[] {
  const { after, expected, finalChain, stopped, record } = observations
  // A request to a peer that is gone for good can cause it.
  const isCertain = stopped.size === 0
  const [healed] = healedRounds(observations, [])
  const rounds = healed ? after.slice(after.indexOf(healed)) : []
  const behind = rounds.map(round => nodesBehind(round))
  const stalls: Hang[] = []
  for (const node of expected.filter(name => behind.some(names => names.includes(name)))) {
    const peers = Math.max(1, usualPeers(observations, node))
    let stall: { readonly state: string; readonly from: number; to: number; hadPeers: boolean } | undefined
    for (const [index, { digests, answeredAt }] of rounds.entries()) {
      const [digest, at] = [digests.get(node), answeredAt.get(node)]
      // The node may have moved, or the whole machine may have stood still.
      if (!digest || at === undefined || at - (stall?.to ?? at) >= STALE_MS) {
        stall = undefined
        continue
      }
      const { startedAt, head } = digest
      const state = `${startedAt} ${head.hash}`
      if (stall && stall.state !== state) {
        const ms = stall.to - stall.from
        const text = `${node} answered but took no new block for ${span(ms)}, beginning ${moment(observations, stall.from)}`
        if (ms >= relapseMs(record.testnet.blockIntervalMs))
          stalls.push({ at: stall.from, ms, text, isCertain: isCertain && stall.hadPeers })
        stall = undefined
      }
      const isStalled = behind[index]!.includes(node) && finalChain.get(head.height) === head.hash
      // With unknown peers, it may only have waited for a connection.
      const hadPeers = digest.peers !== undefined && stall?.hadPeers !== false
      if (digest.peers !== undefined && digest.peers < peers) stall = undefined
      else if (isStalled) stall = { state, from: stall?.from ?? at, to: at, hadPeers }
    }
  }
  return stalls
}

function staleEnd({ after }: Observations, node: string, newestAt: number): Hang[] {
  const at = after.at(-1)!.answeredAt.get(node) ?? newestAt
  const ms = newestAt - at
  return ms >= STALE_MS ? [{ at, ms, text: `the last answer of ${node} is ${span(ms)} old`, isCertain: false }] : []
}
