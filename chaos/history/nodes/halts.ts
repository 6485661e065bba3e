// Decides which nodes have halted for an upgrade. The runner and the judge both read it from the record (ADR 21). A
// *swap* is the time in which a fault gives a node another build, and an *answer* is a sample with a status.

import { PANIC_ALARM } from '../../../api/client/alarm.ts'
import { required } from '../../../foundation/required.ts'
import type { RunRecord, StatusDigest } from '../../journal/record.ts'
import { MAX_LAG_BLOCKS } from '../../model/chain/convergence.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import type { FaultTraits } from '../../model/traits.ts'
import { ENDING_MS, POLL_MS, SPELL_MS } from '../constants.ts'

/** The time in which a node waited for its next release. `to` is Infinity if the wait has not ended. */
export interface Halt extends TimeSpan {
  readonly node: string
  /** The height of the upgrade. The node's head is that block or the one before it. */
  readonly height: number
  /** The fault that gave the node another build, or that declares its own restart. */
  readonly fault?: string
  /** The node restarts by itself. The halt then ends when the node has continued, or when the time for that is over. */
  readonly restartsItself?: true
}

/**
 * Returns the height at which a fault expects nodes to halt; undefined when it expects none, or does not know it yet.
 */
export function haltHeightOf({ fault, traits }: CompiledFault<unknown>, { starts }: RunRecord): number | undefined {
  if (!traits.halt) return undefined
  return traits.halt.height ?? starts?.find(start => start.fault === fault.name)?.upgrade?.height
}

/** Returns the highest head that a node can show if it halts at this height. A node may add blocks while it exits. */
export const highestHaltedHead = (height: number, { blockIntervalMs }: TestnetFacts): number =>
  height + Math.ceil(POLL_MS / blockIntervalMs)

/** Returns the halts of all nodes, whether or not a fault selects them, at the heights that these faults expect. */
export function haltsOf(record: RunRecord, faults: readonly CompiledFault[]): Halt[] {
  const heights = [...new Set(faults.flatMap(fault => haltHeightOf(fault, record) ?? []))].sort((a, b) => a - b)
  if (heights.length === 0) return []
  const answered = record.samples.flatMap(({ node, at, status }) => (status ? { node, at, status } : []))
  // For each height, this is the time until which the whole chain was still far below it, so that no exit or problem
  // can be a halt. It is 0 if the first sample is already near, because a node may have halted just before the run.
  const farUntil = heights.map(height => {
    const near = answered.findIndex(({ status }) => status.head.height >= height - unseenBlocks(record.testnet))
    return near === 0 ? 0 : (answered[near]?.at ?? Infinity) - SPELL_MS
  })
  const byNode = Map.groupBy(answered, ({ node }) => node)
  const climbs = record.testnet.nodes.flatMap(({ name }) => climbsOf(record, faults, name, byNode.get(name) ?? []))
  return climbs.flatMap(({ node, answers, swaps, signs }) => {
    const halts: Halt[] = []
    for (const [index, height] of heights.entries()) {
      const since = Math.max(required(farUntil[index], 'the approach to height', height), halts.at(-1)?.to ?? 0)
      const upgrades = faults.filter(each => each.targets.includes(node) && haltHeightOf(each, record) === height)
      const seen = { answers, swaps, willStartAgain: upgrades.length > 0 }
      const sign = signs.find(each => each.at >= since && showsHalt(each, seen, height, record.testnet))
      if (!sign) continue
      // A client gives no answers while it shuts down. So a halt that shows as an exit begins at the last answer, if
      // the node had reached its last block by then.
      const last = answers.findLast(({ at }) => at <= sign.at)
      const from = sign.isEnd && last && last.status.head.height >= height - 1 ? last.at : sign.at
      const top = highestHaltedHead(height, record.testnet)
      const wentOnAt = answers.find(({ at, status }) => at > sign.at && status.head.height > top)?.at ?? Infinity
      const declared = upgrades.find(({ traits }) => traits.halt?.backWithinMs)
      const swap = swaps.find(each => each.from >= sign.at)
      const backWithinMs = declared?.traits.halt?.backWithinMs
      // If the file declares that the node restarts by itself, the halt is limited to that time. Otherwise it lasts
      // until the next swap, and a node that passed the height without a swap has not halted.
      if (declared && backWithinMs) {
        const to = Math.min(wentOnAt, from + backWithinMs)
        halts.push({ node, height, from, to, fault: declared.fault.name, restartsItself: true })
      } else if (wentOnAt >= (swap?.from ?? Infinity)) {
        const to = swap?.from ?? Infinity
        halts.push({ node, height, from, to, ...(swap && { fault: swap.fault }) })
      }
    }
    return halts
  })
}

/** Returns how many blocks a node may add between its last sample and its end, also when they come fast by chance. */
const unseenBlocks = ({ blockIntervalMs }: TestnetFacts): number =>
  MAX_LAG_BLOCKS + Math.ceil(ENDING_MS / blockIntervalMs)

interface SampledStatus {
  readonly at: number
  readonly status: StatusDigest
}

/** A problem, a panic or an exit with which a node may have announced its halt. */
interface Sign {
  readonly at: number
  /** The text of the problem, the panic or the reason of the exit. */
  readonly words: string
  /** The sign is an exit of the process. `isClean` then means exit code 0. */
  readonly isEnd?: boolean
  readonly isClean?: boolean
}

/** One pass of a node up the chain, in which it can halt once at each height. A wipe may start another pass. */
interface Climb {
  readonly node: string
  readonly answers: readonly SampledStatus[]
  readonly swaps: readonly (TimeSpan & { readonly fault: string })[]
  readonly signs: readonly Sign[]
}

/** Divides the record of a node at each wipe after which it begins again with the previous release. */
function climbsOf(
  record: RunRecord,
  faults: readonly CompiledFault[],
  node: string,
  all: readonly SampledStatus[],
): Climb[] {
  const wipes = hitsOf(record, faults, node, ({ loses, release }) => loses === 'chain' && release === 'previous')
  const allSwaps = hitsOf(record, faults, node, ({ process }) => process === 'replace')
  return [{ from: -Infinity, to: -Infinity }, ...wipes].map((wipe, index) => {
    const end = wipes[index]?.from ?? Infinity
    const answers = all.filter(({ at }) => wipe.to < at && at <= end)
    const swaps = allSwaps.filter(({ from }) => wipe.from < from && from <= end)
    // Only the signs of this climb count, and none during a swap, because those come from the other build.
    const isOwn = ({ at }: Sign): boolean =>
      wipe.from < at && at <= end && swaps.every(({ from, to }) => at <= from || at > to)
    return { node, answers, swaps, signs: signsOf(record, node, answers).filter(isOwn) }
  })
}

/** Returns the problems that the node reported, its panics, and its exits that nobody asked for, in order. */
function signsOf({ events, exits = [] }: RunRecord, node: string, answers: readonly SampledStatus[]): Sign[] {
  const signs: Sign[] = [
    ...answers.flatMap(({ at, status }) => (status.problem ? { at, words: status.problem } : [])),
    ...events.flatMap(({ node: name, event }) =>
      name === node && event.kind === 'alarm' && event.name === PANIC_ALARM ? { at: event.at, words: event.text } : [],
    ),
    ...exits
      .filter(exit => exit.node === node && !exit.askedBy && exit.code !== null)
      .map(({ at, reason, code }) => ({ at, words: reason, isEnd: true, isClean: code === 0 })),
  ]
  return signs.sort((a, b) => a.at - b.at)
}

/** Returns the times in which the node had a fault with such traits, in order. */
const hitsOf = (
  { windows }: RunRecord,
  faults: readonly CompiledFault[],
  node: string,
  counts: (traits: FaultTraits) => boolean,
) =>
  windows
    .filter(window => faults.some(({ fault, traits }) => fault.name === window.fault && counts(traits)))
    .flatMap(({ fault, hits = [] }) =>
      hits.flatMap(hit => (hit.node === node ? { fault, from: hit.at, to: hit.until ?? Infinity } : [])),
    )
    .sort((a, b) => a.from - b.from)

/**
 * Returns whether a sign shows a halt at this height. It does if its text matches `haltMessage` and names the height,
 * or if it is a clean exit at one of the last two blocks. A node whose head is well above the height has not halted.
 * `willStartAgain` means that a fault upgrades the node at this height.
 */
function showsHalt(
  sign: Sign,
  { answers, swaps, willStartAgain }: Pick<Climb, 'answers' | 'swaps'> & { readonly willStartAgain: boolean },
  height: number,
  testnet: TestnetFacts,
): boolean {
  const { haltMessage = '\\b(halt|upgrade)' } = testnet
  const isNamed = new RegExp(haltMessage, 'i').test(sign.words) && sign.words.split(/\W+/).includes(String(height))
  if (!isNamed && !sign.isClean) return false
  // A node that syncs may reach the halt before its first answer.
  const swappedAt = swaps.find(({ from }) => from >= sign.at)?.from ?? Infinity
  const nearest = answers.findLast(({ at }) => at <= sign.at) ?? answers.find(({ at }) => at < swappedAt)
  const head = nearest?.status.head.height ?? 0
  if (head > highestHaltedHead(height, testnet)) return false
  if (isNamed || head >= height - 1) return true
  // It may have ended before a sample showed its last block. The data with which its next process starts then decides.
  const next = answers.find(({ status }) => status.startedAt > sign.at)?.status
  if (next) return (next.startedWith?.head.height ?? 0) >= height - 1
  // No later process has answered, so only the last sample is left. It is enough if that was near the height. A node
  // that syncs may take any number of blocks between two samples, so a node that is due for an upgrade is assumed to
  // have halted. Once it has started again, its data decides above.
  return head >= height - unseenBlocks(testnet) || willStartAgain
}
