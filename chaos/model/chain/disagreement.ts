// Compares how nodes have executed one block, and finds the first transaction and field in which they differ (ADR 13).
// It also has the schema under which a record stores the result. A *side* is a group of nodes that agree.

import { z } from 'zod'
import {
  type ExecutedBlock,
  type ExecutedFields,
  MAX_FIELD_CHARS,
  MAX_STORES,
} from '../../../api/observing/executed-block.ts'
import { MAX_HASH_CHARS } from '../../../api/values/hash.ts'
import { millis, recordedName } from '../record-fields.ts'

/** The most nodes whose executions are compared. */
export const MAX_COMPARED_NODES = 16
const MAX_LISTED_TRANSACTIONS = 2_000

const hash = z.string().max(MAX_HASH_CHARS)
const text = z.string().max(MAX_FIELD_CHARS)

/** Nodes that have executed the block alike. `value` is that of the differing field, and absent if they lack it. */
const sideSchema = z.object({
  nodes: z.array(recordedName).min(1).max(MAX_COMPARED_NODES),
  isRefused: z.literal(true).optional(),
  root: hash.optional(),
  value: text.optional(),
})

export const disagreementSchema = z.object({
  height: z.int().min(0),
  /** When the nodes were asked. */
  at: millis,
  /** Whether the sides were seen to agree on the block before it. */
  isFirst: z.boolean(),
  /** The sides, the largest first. */
  sides: z.array(sideSchema).min(2).max(MAX_COMPARED_NODES),
  /** The ids of the block's transactions. */
  transactions: z.array(hash).max(MAX_LISTED_TRANSACTIONS),
  /** Whether at least two sides have reported the results of those transactions. */
  hasResults: z.boolean(),
  /** The first transaction whose result differs. */
  transaction: hash.optional(),
  /** The first field that differs in that result, or else in what the block has done outside its transactions. */
  field: text.optional(),
  /** The parts of the state that differ. */
  stores: z.array(text).max(MAX_STORES),
})
export type Disagreement = z.infer<typeof disagreementSchema>

export type ExecutionAtNode = ExecutedBlock & { readonly node: string }

/**
 * Compares how nodes have executed the blocks of one height, and returns undefined if they agree. Only executions of
 * the same block are compared.
 */
export function compareExecutions(all: readonly ExecutionAtNode[]): Omit<Disagreement, 'at' | 'isFirst'> | undefined {
  const byBlock = [...Map.groupBy(all, ({ hash }) => hash).values()]
  const sides = byBlock.map(sidesOf).find(({ length }) => length > 1)
  if (!sides) return undefined
  const leaders = sides.map(([first]) => first)
  const withResults = leaders.filter(({ transactions }) => transactions)
  const { height, transactions = [] } = withResults[0] ?? sides[0]?.[0] ?? { height: 0 }
  const fieldsAt = ({ transactions, fields }: ExecutionAtNode, index: number) =>
    index < 0 ? fields : transactions?.[index]?.fields
  const differingAt = (index: number): string[] => differingNames(withResults.map(each => fieldsAt(each, index) ?? {}))
  // If no transaction differs, `index` is -1, and `fieldsAt` then gives the fields of the block itself.
  const index = transactions.findIndex((_, place) => differingAt(place).length > 0)
  const [field] = differingAt(index)
  return {
    height,
    sides: sides.map(side => ({
      nodes: side.map(({ node }) => node),
      isRefused: side[0].isRefused,
      root: side[0].root,
      value: field && fieldsAt(side[0], index)?.[field],
    })),
    transactions: transactions.slice(0, MAX_LISTED_TRANSACTIONS).map(({ id }) => id),
    hasResults: withResults.length > 1,
    transaction: transactions[index]?.id,
    field,
    stores: differingNames(sides.flat().flatMap(({ stores }) => (stores ? [stores] : []))).slice(0, MAX_STORES),
  }
}

type Side = [ExecutionAtNode, ...ExecutionAtNode[]]

/**
 * Groups the nodes that agree, the largest group first. A part that a node does not report cannot differ, so the nodes
 * that report transactions lead the groups.
 */
function sidesOf(ofBlock: readonly ExecutionAtNode[]): Side[] {
  const sides: Side[] = []
  for (const execution of ofBlock.toSorted((a, b) => Number(!a.transactions) - Number(!b.transactions))) {
    const side = sides.find(([first]) => agree(first, execution))
    if (side) side.push(execution)
    else sides.push([execution])
  }
  return sides.sort((a, b) => b.length - a.length)
}

/** Returns whether two nodes agree on everything that both have reported. */
function agree(one: ExecutionAtNode, other: ExecutionAtNode): boolean {
  const isAlike = (part: 'root' | 'transactions' | 'fields'): boolean =>
    !one[part] || !other[part] || JSON.stringify(one[part]) === JSON.stringify(other[part])
  return one.isRefused === other.isRefused && isAlike('root') && isAlike('transactions') && isAlike('fields')
}

/** Returns the names of the fields that do not have the same value in all of these objects. */
function differingNames(all: readonly ExecutedFields[]): string[] {
  const names = new Set(all.flatMap(Object.keys))
  return [...names].filter(name => new Set(all.map(fields => fields[name])).size > 1)
}
