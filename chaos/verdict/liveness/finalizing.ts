// The finding `finalizing`: after the heal every node finalizes new blocks, and finality keeps up with the chain.

import { required } from '../../../foundation/required.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { headOfChain } from '../../history/chain/blocks.ts'
import { lastCrossedAt } from '../../history/chain/boundaries.ts'
import { chainContains } from '../../history/chain/chains.ts'
import { distance, distanceText } from '../../history/chain/slots.ts'
import { holdsQuorum, validatorsAt, validatorsWithoutNode } from '../../history/chain/validator-sets.ts'
import { CLOCK_MS, DEEP_BLOCKS } from '../../history/constants.ts'
import { faultSpanOf } from '../../history/fault-span.ts'
import { healOf } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { timelineOf } from '../../history/nodes/timeline.ts'
import { heightAt, highestFinalized } from '../../history/rounds.ts'
import { moment, timePhrasesOf } from '../../history/wording.ts'
import { blocksToFinalize, highestHead, highestOf, MAX_LAG_BLOCKS } from '../../model/chain/convergence.ts'
import { findLimit } from '../../model/limits.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import { type CheckResult, doubts, fails, missedCount, orPasses } from '../answer.ts'
import { lastParticipationText } from './duties.ts'

/**
 * Returns the advice for finality that lags further than Trellis expects; undefined where the file cannot change that.
 */
export function slowFinalityFix(testnet: TestnetFacts): string | undefined {
  const { finality, finalityDistance, triggersBlocks } = testnet
  const isBuiltIn = triggersBlocks && finality === 'checkpoints'
  if (finality === 'instant' || isBuiltIn) return undefined
  const change = finalityDistance === undefined ? 'write the usual number of blocks into' : 'raise'
  return `if finality is always this far behind, ${change} \`chain.promises.finalityDistance\``
}

/**
 * Judges each node's final block in the last samples. It must be from after the faults, on the node's own chain, and
 * not too far below the highest head. The check applies only to a healed chain that is expected to finalize.
 */
export function checkFinalizing(history: RunHistory): CheckResult {
  const { record, rounds, after, before, blocks, blocksBetween } = history
  const { testnet, experiment } = record
  // Clients that have reported a final block have shown that their chain finalizes, whatever the steady state
  // waited for.
  const hasReported = testnet.finality === 'reported' && highestFinalized(rounds) > 0
  const isOwed = experiment.steadyState.finalizing || hasReported
  const heal = healOf(history)
  const last = after.findLast(({ views }) => views.length > 0)
  if (!isOwed || !heal || !last || findLimit(experiment, 'finality', 'recovery')?.is === 'stalls')
    return { answers: [] }
  // A healthy chain finalizes a block `usual` blocks later. A node fails once `limit` blocks wait for finality.
  const usual = blocksToFinalize(history.checkpointBlocks)
  const limit = 2 * usual + DEEP_BLOCKS
  // If the file does not say how far finality lags, `limit` is estimated from the samples. A run may fail by that
  // estimate only if finality was seen to advance before the faults.
  const isKnown =
    testnet.finality !== 'reported' ||
    testnet.finalityDistance !== undefined ||
    highestFinalized(before) > highestFinalized(before.slice(0, 1))
  const running = new Set(history.expected)
  // Validators that have no node in the testnet may still vote, so they count towards the quorum.
  const voters = running.union(validatorsWithoutNode(history, validatorsAt(history)))
  // Nodes that a fault keeps down have taken the quorum with them, so waiting longer cannot help.
  const isHopeless =
    testnet.finality !== 'reported' && history.stopped.size > 0 && !holdsQuorum(history, voters, Infinity)
  const lead = highestOf(last.views)
  const oldHeight = highestHead(after.find(({ views }) => views.length > 0))
  // The final block must also be above the last boundary that the chain has crossed, such as a fork.
  const crossedHeight = heightAt(rounds, lastCrossedAt(history))
  const problems = last.views.flatMap(view => {
    const { answers } = timelineOf(history, view.name)
    // Where only the clients know their rules, some kinds of nodes may never name a final block.
    if (hasReported && answers.every(({ status }) => status.finalized.height === 0)) return []
    const { finalized } = required(last.digests.get(view.name), 'the status of node', view.name)
    const behind = distance(history, headOfChain(lead), finalized)
    const isNew =
      finalized.height > oldHeight ||
      (blocks.known.get(finalized.hash)?.madeAt ?? 0) > faultSpanOf(history).to + CLOCK_MS
    // A node that syncs may know a final block above its own head. That must not be far above the highest head.
    const isOnChain =
      finalized.height > view.height
        ? finalized.height <= lead.height + MAX_LAG_BLOCKS
        : chainContains(history, view, finalized) !== false
    if (isNew && finalized.height > crossedHeight && isOnChain && behind < usual + DEEP_BLOCKS) return []
    const from = Math.max(heal.first.at, required(answers[0], 'the first answer of node', view.name).at)
    // Only the blocks since the heal count as waiting, because finality may have had to stall during the faults.
    const count = Math.min(behind, blocksBetween(heightAt(rounds, from), lead.height))
    const what = isOnChain
      ? `finality stalled at height ${finalized.height}`
      : `the final block ${finalized.height} is not on the chain`
    return { node: view.name, from, count, text: `${what}, ${distanceText(testnet, behind)} below the head` }
  })
  const demand = `blocks from ${timePhrasesOf(history).after} become final, and fewer than ${distanceText(testnet, limit)} wait for that`
  const answers = [...Map.groupBy(problems, ({ text }) => text)].map(([what, same]) => {
    const nodes = same.map(({ node }) => node)
    const text = `${what}, on ${listed(nodes)}${lastParticipationText(history)}`
    const { from, count } = same.reduce((a, b) => (b.count > a.count ? b : a))
    if (isHopeless && count > 0) return fails('promise', `${text}, and the validators that still run lack the quorum`)
    const fix = slowFinalityFix(testnet)
    const advice = fix && { limit: `${demand}; ${fix}` }
    if (count >= limit && !isKnown) return doubts('too-short', { text, ...advice })
    const said = { text: `${text}, ${moment(history, last.at)}`, nodes, ...advice }
    return missedCount(history, { from, count, limit }, said)
  })
  return {
    answers: orPasses(answers, `every node has finalized new blocks, up to height ${highestFinalized([last])}`),
    checked: { count: [...last.digests.values()].filter(({ finalized }) => finalized.height > 0).length, unit: 'node' },
    limit: demand,
  }
}
