// The fields and values of the fault `transactions`, and the questions that other code may ask about it. A draft is one
// transaction or query that a generator has proposed or that the file lists. Its label is a number by which later
// drafts refer to it.

import { z } from 'zod'
import { longDuration, milliseconds } from '../../../api/values/units.ts'
import { draftActions, draftValue, MAX_LABEL, MAX_TYPE_CHARS } from '../../../api/workload/generator-calls.ts'
import { secondsText } from '../../../foundation/text/format.ts'
import type { DraftOrder, GeneratorPlan, TimedDraft } from '../../model/drafts.ts'
import type { LoadFacts } from '../../model/load.ts'
import { type CompiledFault, isLasting } from '../../model/network/link-rules.ts'
import type { SelectableNode } from '../../model/select.ts'
import { type LoadShape, loadShapes } from '../../model/shapes.ts'
import { actsOnProcesses } from '../../model/traits.ts'

/**
 * At this many transactions a second, a chain with forty types gets each a few times in ten seconds, and a small
 * machine still keeps up.
 */
const USUAL_RATE = 10
const MAX_RATE = 200
export const MAX_WRITTEN_DRAFTS = 2_000

const writtenDraft = z.strictObject({
  label: z.int().min(0).max(MAX_LABEL).describe('A number that no other draft of the experiment has.'),
  at: longDuration({ max: '24h' })
    .meta({ examples: ['2.5s'] })
    .optional()
    .describe('When it is due, counted from the start of the fault. Default: `0s`.'),
  action: z
    .enum(draftActions)
    .optional()
    .describe('`simulate` and `query` go to the node with the generator, and are never in a block. Default: `send`.'),
  type: z.string().min(1).max(MAX_TYPE_CHARS).describe('The type of the transaction, or the name of the query.'),
  from: z.int().min(0).max(1_000).optional().describe("The index of the generator's account that signs it."),
  content: z
    .record(z.string(), draftValue)
    .describe(
      "The rest, in the notation of the chain's family. Its texts may contain placeholders, such as `{account.2}`.",
    ),
})

export const transactionsSchema = z.strictObject({
  rate: z
    .number()
    .min(0)
    .max(MAX_RATE)
    .optional()
    .describe(
      `Generated transactions per second, besides queries and simulations. With 0, only the \`shape\` is left. Not with \`drafts\`. Default: \`${USUAL_RATE}\`.`,
    ),
  shape: z
    .enum(loadShapes)
    .optional()
    .describe(
      '`bursts` sends everything at five times its rate, for a fifth of the time. `full-blocks` and `full-mempool` add filler. `silence` sends nothing, and also stops the transfers of the workload. Default: `steady`.',
    ),
  drafts: z
    .array(writtenDraft)
    .min(1)
    .max(MAX_WRITTEN_DRAFTS)
    .optional()
    .describe('Sends these instead of generating any. `trellis shrink` writes such a list.'),
})

export type WrittenDraft = z.infer<typeof writtenDraft>

export type TransactionsAction = { readonly kind: 'transactions'; readonly shape?: LoadShape } & DraftOrder['source']

export function resolveTransactions({
  rate = USUAL_RATE,
  shape,
  drafts,
}: z.infer<typeof transactionsSchema>): TransactionsAction {
  const common = { kind: 'transactions' as const, ...(shape && { shape }) }
  if (!drafts) return { ...common, rate }
  const timed = drafts.map(({ at = '0s', ...draft }) => ({ atMs: milliseconds(at), draft }))
  return { ...common, drafts: timed.toSorted((a, b) => a.atMs - b.atMs) }
}

/** Returns the drafts as a file has them. */
export const writtenDrafts = (drafts: readonly TimedDraft[]): WrittenDraft[] =>
  drafts.map(({ atMs, draft: { label, action = 'send', type, from, content } }) => ({
    label,
    ...(atMs > 0 && { at: secondsText(atMs) }),
    ...(action !== 'send' && { action }),
    type,
    ...(from !== undefined && { from }),
    content,
  }))

/**
 * Returns whether the fault only sends transactions, as users do. Such a fault disturbs no node, and so excuses no
 * failure.
 */
export const onlySends = ({ fault }: Pick<CompiledFault, 'fault'>): boolean => fault.action.kind === 'transactions'

/**
 * Returns the drafts that the fault lists. The list is empty for a fault that generates its drafts, and for any other
 * kind.
 */
export function listedDrafts(compiled: Pick<CompiledFault, 'fault'>): readonly TimedDraft[] {
  const action = compiled.fault.action as TransactionsAction
  return onlySends(compiled) && 'drafts' in action ? action.drafts : []
}

export const shapeOf = (compiled: Pick<CompiledFault, 'fault'>): LoadShape =>
  (onlySends(compiled) && (compiled.fault.action as TransactionsAction).shape) || 'steady'

/**
 * Returns whether the fault makes no sense without a generator. Bursts and silence also shape the ordinary transfers,
 * which need none.
 */
export const needsGenerator = (compiled: Pick<CompiledFault, 'fault'>): boolean =>
  onlySends(compiled) && (listedDrafts(compiled).length > 0 || !['bursts', 'silence'].includes(shapeOf(compiled)))

/** Returns whether the fault sends generated drafts, as opposed to a written list or nothing. */
export const generates = (compiled: Pick<CompiledFault, 'fault'>): boolean =>
  onlySends(compiled) && listedDrafts(compiled).length === 0 && shapeOf(compiled) !== 'silence'

/** Returns what the workload needs for these faults; undefined if they need no generator. */
export function planGenerator(
  all: readonly CompiledFault[],
  { nodes, load }: { readonly nodes: readonly SelectableNode[]; readonly load: LoadFacts },
): GeneratorPlan | undefined {
  const canGenerate = load.generator !== undefined && load.whyNoGenerator === undefined
  if (!all.some(needsGenerator) && !(canGenerate && all.some(generates))) return undefined
  const others = all.filter(fault => !onlySends(fault))
  /** Ranks a node by the worst thing that the other faults do to it. */
  const trouble = ({ name, joins }: SelectableNode & { readonly joins?: unknown }): number => {
    const own = others.filter(({ targets }) => targets.includes(name))
    const ending = own.filter(({ traits }) => actsOnProcesses(traits))
    // From the mildest to the worst: any fault, a stopped process, lost data, a stop without an end, and a late join.
    const levels = [
      own.length > 0,
      ending.length > 0,
      ending.some(({ traits }) => traits.loses),
      ending.some(isLasting),
      joins,
    ]
    return levels.findLastIndex(Boolean)
  }
  return {
    // These nodes can run the generator. The least disturbed comes first.
    nodes: nodes
      .filter(({ role }) => role !== 'light')
      .toSorted((a, b) => trouble(a) - trouble(b))
      .map(({ name }) => name),
    firstLabel: all.flatMap(listedDrafts).reduce((first, { draft }) => Math.max(first, draft.label + 1), 1),
    ...(!all.some(needsGenerator) && { isOptional: true }),
  }
}
