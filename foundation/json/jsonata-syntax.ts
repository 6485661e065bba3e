// Reads the syntax tree of a JSONata expression.
import type { Expression } from 'jsonata'

export interface SyntaxNode {
  readonly type?: string
  readonly value?: unknown
  /** The function that a call names. */
  readonly procedure?: SyntaxNode
  readonly arguments?: readonly SyntaxNode[]
  readonly lhs?: SyntaxNode
  readonly rhs?: SyntaxNode
  /** The condition of a filter. */
  readonly expr?: SyntaxNode
}

const nodesBelow = (part: unknown): SyntaxNode[] =>
  typeof part === 'object' && part !== null ? [part, ...Object.values(part).flatMap(nodesBelow)] : []

/** Returns all nodes of the expression's tree. */
export const syntaxNodesOf = (expression: Expression): SyntaxNode[] => nodesBelow(expression.ast())
