// Finding: all nodes on one head, which stays stable while the chain grows.

import { shortHash } from '../../api/hash.ts'
import type { Finding } from '../../api/verdict.ts'
import { plural, span } from '../../foundation/format.ts'
import { highestHead, isOneHead, MAX_LAG_BLOCKS, type SampleRound } from '../convergence.ts'
import { sampleIntervalMs } from '../run-length.ts'
import { expectedBlocks } from './baseline.ts'
import { healMoment } from './heal-moment.ts'
import { afterNewBlock, healedRounds, healParts, heightAt, relapseMs } from './healing.ts'
import { chainGroups } from './main-chain.ts'
import type { Observations } from './observations.ts'
import { poissonFloor } from './poisson.ts'
import { GONE_MS } from './silences.ts'
import { finding, IMPOSSIBLE } from './wording.ts'

const { measured, unmeasured } = finding('one-head', 'One head on all nodes')

/** A single split of less than this many times the shortest relapse may be a fork by chance. */
const CERTAIN_RELAPSES = 1.5

export function checkOneHead(observations: Observations): Finding {
  const { faults, after, record, rounds, blocks } = observations
  const { withinMs, samples } = record.experiment.heal
  const limit = `within ${span(withinMs)}, stable for ${samples} samples while the chain grows`
  if (!faults) return unmeasured('no fault was injected', { limit })
  if (after.length < samples)
    return unmeasured(`${plural(after.length, 'round')} of samples after the fault, ${samples} are needed`, { limit })
  const healed = healedRounds(observations)
  const [first, round] = [healed[0], healed.at(-1)]
  if (first && round) {
    const took = healMoment(observations, round) - faults.to
    const height = highestHead(round)
    const parts = healParts(observations)
    const fields = {
      limit,
      figures: { tookMs: took, ...parts },
      evidence: [`at height ${height}, ${plural(round.views.length, 'node')}`, ...stepsOf(parts, took)],
    }
    if (followsGap(observations, round.at))
      return took <= withinMs
        ? measured(true, { value: `after ${span(took)} at the latest`, ...fields })
        : unmeasured(`after ${span(took)} at the latest: there are no samples from before`, fields)
    if (
      took > withinMs &&
      first.at - faults.to <= withinMs &&
      healed.length === 2 &&
      isChance(observations, first, round)
    )
      return unmeasured(
        `after ${span(first.at - faults.to)}, but the network then split again until ${span(took)}`,
        fields,
      )
    return measured(took <= withinMs, { value: `after ${span(took)}`, ...fields })
  }
  const last = after.at(-1)!
  const watched = last.at - faults.to
  const groups = chainGroups(observations, last)
  const memberText = (node: string, head: number): string => {
    const behind = observations.blocksBetween(last.digests.get(node)!.head.height, head)
    return behind > MAX_LAG_BLOCKS ? `${node} (${plural(behind, 'block')} behind)` : node
  }
  const evidence = [
    ...groups.map(
      ({ height, hash, members }) =>
        `${height} ${shortHash(hash)}: ${members.map(node => memberText(node, height)).join(', ')}`,
    ),
    ...(last.silent.length > 0 ? [`no answer: ${last.silent.join(', ')}`] : []),
  ]
  const fields = { limit, figures: { watchedMs: watched, headGroups: groups.length }, evidence }
  if (watched < withinMs) return unmeasured(`not yet after ${span(watched)}, when the record ends`, fields)
  // One head that began in time, shortly before the end of the record, may or may not be stable; nor is it known to be while
  // chance brings no block.
  const longest = relapseMs(record.testnet.blockIntervalMs)
  const since = lastOneHead(afterNewBlock(after, record.testnet, heightAt(rounds, faults.to)), longest)
  if (since !== undefined && (since - faults.to <= withinMs || followsGap(observations, since))) {
    const isWaiting =
      ![...blocks.known.values()].some(({ madeAt }) => madeAt > since && madeAt < last.at - longest) &&
      poissonFloor(expectedBlocks(observations, { from: since, to: last.at }).likely, IMPOSSIBLE) === 0
    if (isWaiting || last.at - since < longest)
      return unmeasured(`for the last ${span(last.at - since)} only, after ${span(since - faults.to)}`, fields)
  }
  return measured(false, { value: `not after ${span(watched)}`, ...fields })
}

/** Whether the runner saw nothing from a time within the limit until the round at this time, as when another one took over. */
function followsGap({ after, faults, record, compiled }: Observations, at: number): boolean {
  const seenAt = after.findLast(round => round.at < at)?.at ?? faults!.to
  const intervalMs = sampleIntervalMs(record.experiment, [...compiled.values()], record.testnet)
  return seenAt - faults!.to < record.experiment.heal.withinMs && at - seenAt > intervalMs + GONE_MS
}

/** Whether the only relapse, between two rounds with one head, was so short that it may be a fork by chance. */
function isChance({ after, record }: Observations, first: SampleRound, healed: SampleRound): boolean {
  const together = after.filter(round => round.at >= first.at && round.at <= healed.at && isOneHead(round))
  const gaps = together.slice(1).map(({ at }, index) => at - together[index]!.at)
  return Math.max(...gaps) < CERTAIN_RELAPSES * relapseMs(record.testnet.blockIntervalMs)
}

/** The steps to one head and when each was done. */
function stepsOf({ noticedMs, reconnectedMs, caughtUpMs }: ReturnType<typeof healParts>, took: number): string[] {
  const steps = [
    ['the broken connections were closed', noticedMs],
    ['the first new connection or block across the cut', reconnectedMs],
    ['every node had caught up', caughtUpMs],
    ['one stable head', took],
  ] as const
  const inOrder = steps.flatMap(([what, ms]) => (ms === undefined ? [] : [{ what, ms }])).sort((a, b) => a.ms - b.ms)
  return inOrder.map(({ what, ms }) => `${span(ms)}: ${what}`)
}

/** Returns since when all nodes have had one head, but for moments; undefined when they have none at the end. */
function lastOneHead(rounds: readonly SampleRound[], momentMs: number): number | undefined {
  let since: number | undefined
  let apartSince: number | undefined
  for (const round of rounds) {
    if (isOneHead(round)) {
      since ??= round.at
      apartSince = undefined
    } else {
      apartSince ??= round.at
      if (round.at - apartSince >= momentMs) since = undefined
    }
  }
  return since
}
