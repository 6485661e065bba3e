// The finding `answers`: what a client's API answers about a block is the same on every node and at every time, and a
// node keeps giving that answer (ADR 13). The runner has already compared the answers, and recorded the pairs that
// differ. A *try* is one question to one node, with its error if it had one. The type `Answer` is something else: one
// sentence of this check's result.

import { can } from '../../../api/abilities.ts'
import {
  type AnswerCheck,
  type AnswerPair,
  type GivenAnswer,
  type QuestionTry,
  saysNotKept,
} from '../../../api/observing/answers.ts'
import { type Gap, MAX_EVIDENCE } from '../../../api/results/verdict.ts'
import { mayForgetBlocks } from '../../../api/testnet/promises.ts'
import { shortHash } from '../../../api/values/hash.ts'
import { required } from '../../../foundation/required.ts'
import { plural } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { indexWithinMs } from '../../history/chain/head-ranges.ts'
import { groupByKey } from '../../history/groups.ts'
import type { RunHistory } from '../../history/history.ts'
import { timelineOf } from '../../history/nodes/timeline.ts'
import { firstLines, moment } from '../../history/wording.ts'
import { retainedBlocksOf } from '../../model/calendar/windows.ts'
import {
  type AnswerDifference,
  differencesOf,
  fieldOf,
  isAllowed,
  isEmptied,
  shownValues,
} from '../../model/chain/answer-differences.ts'
import { MAX_LAG_BLOCKS } from '../../model/chain/convergence.ts'
import { type Answer, type CheckResult, passes, proofsOf, type Violation } from '../answer.ts'
import { judgeLastingErrors } from '../lasting-errors.ts'

type NodeTry = QuestionTry & Pick<AnswerCheck, 'node' | 'build' | 'start' | 'end'>

export function checkAnswers(history: RunHistory): CheckResult {
  const checks = history.record.answerChecks ?? []
  if (checks.length === 0) return { answers: [] }
  const sum = (count: (check: AnswerCheck) => number | undefined) =>
    checks.reduce((total, check) => total + (count(check) ?? 0), 0)
  const pairs = checks.flatMap(({ differences = [] }) => differences).filter(pair => isAboutOneBlock(history, pair))
  const tries = checks.flatMap(({ tries = [], node, build, start, end }) =>
    tries.map((each): NodeTry => ({ ...each, node, build, start, end })),
  )
  const failures = [
    ...proofsOf(pairs.flatMap(pair => violationIn(history, pair) ?? [])),
    ...judgeErrors(history, tries),
  ]
  const agreed = sum(check => check.agreed)
  const omitted = sum(check => check.omitted)
  const rest = omitted > 0 ? `; there was no room to compare ${omitted} more` : ''
  const text = `${plural(agreed, 'answer')} agreed with that of another node, time or request${rest}`
  return {
    answers: [
      ...failures,
      passes(text, (agreed === 0 && history.lastRoundAt < history.deadline) || awaitsQuestions(history, checks)),
    ],
    limit: 'every answer about a block is the same on all nodes, and never changes',
    checked: { count: agreed, unit: 'answer' },
    figures: { agreed, differed: sum(check => check.differed), omitted },
    evidence: failures.some(({ holds }) => holds === false) ? [] : unservedLines(tries),
    gaps: gapsOf(checks, tries),
    remarks: remarksOnBuilds(pairs),
  }
}

/**
 * Returns whether both answers are about the same block. Answers that name only a height may be about different blocks
 * in two cases: the run had two blocks at that height, or it saw none there and a node that may forget its blocks has
 * restarted. Other checks judge such forks and losses.
 */
function isAboutOneBlock(history: RunHistory, { block, height, first, second }: AnswerPair): boolean {
  if (block !== undefined || height === undefined) return true
  const known = [...history.blocks.heights.values()].filter(each => each === height).length
  if (known > 0 || !mayForgetBlocks(history.record.testnet)) return known <= 1
  const restarts = [first, second].flatMap(({ node }) => timelineOf(history, node).processes.slice(1))
  return restarts.every(({ startedAt }) => startedAt > second.at)
}

/**
 * Returns the violation in a pair of answers, if there is one. Two answers do not show which of them is right, so its
 * sentence blames neither.
 */
function violationIn(history: RunHistory, pair: AnswerPair): Violation | undefined {
  const { name, block, height, first, second } = pair
  const wrong = differencesOf(first, second).filter(difference => !isAllowed(difference, first, second))
  // A client may give an empty answer about data that it has pruned.
  if (!wrong[0] || (history.record.testnet.prunes && isEmptied(wrong[0]))) return undefined
  const place = height ?? (block && shortHash(block))
  const subject = `${withShortHashes(name)}${place === undefined ? '' : ` in block ${place}`}`
  const field = wrong[0].path && ` in \`${wrong[0].path}\``
  const [earlier, later] = shownValues(wrong[0])
  const isOneNode = first.node === second.node
  const contrast =
    first.kind === second.kind
      ? `${first.node} answered ${first.kind} with ${earlier}, and ${isOneNode ? 'later' : second.node} with ${later}`
      : `${first.node} answered ${first.kind} with ${earlier}, and ${isOneNode ? '' : `${second.node} `}${second.kind} with ${later}`
  const lineOf = ({ node, at, request }: GivenAnswer): string => `${node} ${moment(history, at)}: ${request}`
  return {
    text: `two answers about ${subject} differ${field}: ${contrast}`,
    at: second.at,
    nodes: [...new Set([first.node, second.node])],
    evidence: [lineOf(first), lineOf(second), ...firstLines(wrong.slice(1).map(differenceLine), MAX_EVIDENCE / 2)],
    symptom: 'changed-answer',
    request: second.kind,
  }
}

const withShortHashes = (text: string): string => text.replaceAll(/\b(0x)?[0-9a-f]{40,}\b/gi, hash => shortHash(hash))

function differenceLine(difference: AnswerDifference): string {
  const [first, second] = shownValues(difference)
  return `also \`${difference.path}\`: ${first} and ${second}`
}

/** Returns the one remark on the fields and notations in which different builds differ. */
function remarksOnBuilds(pairs: readonly AnswerPair[]): string[] {
  const across = pairs.filter(({ first, second }) => first.build !== second.build)
  const fields = across.flatMap(({ first, second }) =>
    differencesOf(first, second)
      .filter(difference => isAllowed(difference, first, second))
      .map(difference => (difference.path ? `\`${fieldOf(difference)}\` of ${second.kind}` : second.kind)),
  )
  const [example] = across
  if (!example || fields.length === 0) return []
  const { first, second } = example
  const named = firstLines([...new Set(fields)], MAX_EVIDENCE / 2).join(', ')
  return [
    `different builds, as on ${listed([...new Set([first.node, second.node])])}, differ in additional fields or in formatting: ${named}`,
  ]
}

/** Judges each kind of question for each build by itself, because another build may not know it. */
function judgeErrors(history: RunHistory, all: readonly NodeTry[]): Answer[] {
  const within = { ms: indexWithinMs(history.record.testnet), field: 'promises.indexWithin' }
  return [...groupByKey(all, ({ kind, build }) => `${kind} ${build}`).values()].flatMap(ofKind => {
    const { kind } = ofKind[0]
    const tries = owedTries(history, ofKind).map(({ node, start, end, height, error }) => {
      const request = `${kind} about block ${height}`
      return { node, start, end, request, failed: error !== undefined, reason: error }
    })
    const owedBy = tries.map(({ node }) => history.nodeOf(node)?.group)
    const answers = judgeLastingErrors(history, tries, { name: `every ${kind}`, within, owedBy })
    return answers.flatMap(answer => (answer.holds && !answer.isOpen ? [] : { ...answer, request: kind }))
  })
}

/**
 * Leaves out the errors about what a node need not serve. The tries are of one kind of question and one build. The
 * *depth* of a try is how far its block was below the node's head.
 * - A node must serve a kind of question if a node with its settings has answered it.
 * - It must also do so if its build has answered it elsewhere, unless its error says that it does not keep that data.
 * - It must serve the data of a block (`isKept`) for as long as it has the block.
 * - It must serve a state or an index only for new blocks, down to the greatest depth at which those were served.
 * - A request from the Testnet's file (`isListed`) must be served only if the file says that its answer is kept.
 */
function owedTries(history: RunHistory, tries: readonly NodeTry[]): NodeTry[] {
  const { testnet } = history.record
  const { prunes, indexDepth = Infinity } = testnet
  // The nodes of a group have the same settings only in a network that Trellis has made.
  const settingsOf = (node: string) => (can(testnet, 'members') ? history.nodeOf(node)?.group : node)
  const deepest = new Map<string | undefined, number>()
  for (const { node, error, depth } of tries)
    if (error === undefined) deepest.set(settingsOf(node), Math.max(depth, deepest.get(settingsOf(node)) ?? 0))
  return tries.filter(({ node, error, isKept, isById, isListed, isRepeated, depth }) => {
    if (error === undefined) return true
    // This is the greatest depth at which a comparable node has answered, or -1 if none has.
    const servedDepth = deepest.get(settingsOf(node)) ?? (saysNotKept(error) ? -1 : Math.max(-1, ...deepest.values()))
    if (servedDepth < 0) return false
    const isBeyondIndex = isById && depth >= indexDepth
    // The node's head moves on while it is asked, so the block may be deeper than it was.
    const mayBeDropped = depth + MAX_LAG_BLOCKS >= retainedBlocksOf(testnet)
    if (isBeyondIndex || mayBeDropped) return false
    // `isRepeated` marks an older block that is asked about again, which a chain that prunes may have dropped since.
    if (isKept) return !isRepeated || !prunes
    // A chain may prune in batches, so an earlier answer at this depth does not show that the data is still kept.
    if (prunes && saysNotKept(error)) return false
    return !isListed && !isRepeated && depth <= servedDepth
  })
}

/** Names the kinds of questions that a node has never answered. */
function unservedLines(tries: readonly NodeTry[]): string[] {
  const unserved = [...groupByKey(tries, ({ node, kind }) => `${node} ${kind}`).values()]
    .filter(ofNode => ofNode.every(({ error }) => error !== undefined))
    .map(([first]) => first)
  return [...groupByKey(unserved, ({ kind }) => kind)].map(
    ([kind, same]) => `${listed(same.map(({ node }) => node))} never answered ${kind}: ${same[0].error}`,
  )
}

/** Returns a gap for each node that could not be asked, and for each request of the file that no node has answered. */
function gapsOf(checks: readonly AnswerCheck[], tries: readonly NodeTry[]): Gap[] {
  const unasked = checks.flatMap(({ node, problem }) =>
    problem === undefined ? [] : { reason: `${node} could not be asked about blocks (${problem})`, fix: 'see its log' },
  )
  const unanswered = [...Map.groupBy(tries, ({ kind }) => kind)]
    .filter(([, all]) => all.every(({ isListed, error }) => isListed && error !== undefined))
    .map(([kind, all]) => ({
      reason: `no node answered \`${kind}\` (${required(all.at(-1), 'the last try of', kind).error})`,
      fix: 'correct the request',
    }))
  return [...unasked, ...unanswered]
}

/**
 * Returns whether the run should wait for more questions: a node has only just started and has not been asked yet, or a
 * restarted node is still being asked about its old blocks.
 */
function awaitsQuestions(history: RunHistory, checks: readonly AnswerCheck[]): boolean {
  // The questions begin `indexWithin` after a start, and the run waits as long again for them.
  const since = history.lastRoundAt - 2 * indexWithinMs(history.record.testnet)
  return history.expected.some(node => {
    const startedAt = timelineOf(history, node).processes.at(-1)?.answers[0]?.at ?? -Infinity
    const ofNode = checks.filter(check => check.node === node)
    const latest = ofNode.at(-1)
    if (latest?.isReviewing && latest.end > since) return true
    return (
      startedAt > since && ofNode.length > 0 && !ofNode.some(({ start, blocks }) => start > startedAt && blocks > 0)
    )
  })
}
