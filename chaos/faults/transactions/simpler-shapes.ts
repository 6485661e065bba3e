// Proposes milder forms of a `transactions` fault while a failure is shrunk. The fault's *shape* is the pattern of its
// load, such as bursts or full blocks. When the random transactions of a failed run become a written list, the fault
// keeps its shape. Shrinking drops the shape only if a run also fails without it.

import type { CompiledFault } from '../../model/network/link-rules.ts'
import type { LoadShape } from '../../model/shapes.ts'
import type { WrittenAction } from '../choices.ts'
import type { SimplerFault } from '../fault-type.ts'
import { shapeOf, type TransactionsAction, writtenDrafts } from './action.ts'

/** Returns the fields of a `transactions` fault with this shape. The default, `steady`, is not written. */
export const withShape = (fields: WrittenAction, shape: LoadShape): WrittenAction =>
  shape === 'steady' ? fields : { transactions: { ...(fields.transactions as object), shape } }

/** Yields the fault with the milder shapes. A silence has none, because a steady load is its opposite. */
export function* simplerShapes(compiled: CompiledFault<TransactionsAction>): Generator<SimplerFault> {
  const shape = shapeOf(compiled)
  if (shape === 'steady' || shape === 'silence') return
  const { action } = compiled.fault
  const steady = { transactions: 'drafts' in action ? { drafts: writtenDrafts(action.drafts) } : { rate: action.rate } }
  if ('drafts' in action || action.rate > 0) yield ['a steady load', steady]
  if (shape === 'full-mempool') yield ['only full blocks', withShape(steady, 'full-blocks')]
}
