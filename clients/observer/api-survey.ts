// The interface with which a family of clients lets Trellis compare whole answers between nodes (ADR 13). Its *survey*
// sends the requests that users would send about a block, and splits the answers into *parts* that must be equal on all
// nodes. answer-collector.ts runs it.

import type { SurveyQuestion } from '../../api/observing/answers.ts'
import type { BlockRef } from '../../api/observing/observation.ts'

/** One JSON-RPC call. */
export interface RpcCall {
  readonly method: string
  readonly params: unknown
}

/** A listener gets a call when it begins. If it wants the result, it returns a function that takes it. */
export type CallListener = (call: RpcCall) => ((result: unknown) => void) | undefined

/** A part of an answer that must be the same on all nodes and at all times. */
export interface ComparedPart {
  /** This names the part within its block, such as `the receipt of 0x12ab…`. */
  readonly name: string
  readonly value: unknown
  /** The hash of its block, where the request or the answer names it. */
  readonly hash?: string
  /** Without a hash, the part counts only if the block of this height is final, deep or being asked about. */
  readonly height?: number
  /** This tells apart requests of one method that may write the part differently. */
  readonly variant?: string
  /** Such a part depends on the settings of a node, and is compared only with the answers of the same process. */
  readonly isPerNode?: true
}

/** The questions about one block. */
export interface BlockSurvey {
  /**
   * Sends a request, and notes whether the node has answered. Returns undefined after an error. An answer of null
   * counts as an error.
   */
  ask(question: Omit<SurveyQuestion, 'error'>, send: () => Promise<unknown>): Promise<unknown>
  /** Adds an answer that did not come by JSON-RPC. */
  add(kind: string, request: string, part: ComparedPart): void
}

export interface ApiSurvey {
  /** Asks what users ask about a block of the node's chain. The questions must depend only on the block. */
  survey(block: BlockRef, survey: BlockSurvey): Promise<void>
  /**
   * Returns the parts of a result that are about blocks. It gets every call that any part of Trellis makes, and the
   * height of the head when the call began. It may throw for a result that is not standard.
   */
  partsOf?(call: RpcCall, result: unknown, headHeight: number): readonly ComparedPart[]
}

/**
 * Returns a value without the fields named in `reasons`, at any depth. Each field there has the reason why sound nodes
 * differ in it.
 */
export function withoutFields(value: unknown, reasons: Readonly<Record<string, string>>): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(item => withoutFields(item, reasons))
  const kept = Object.entries(value).filter(([name]) => !Object.hasOwn(reasons, name))
  return Object.fromEntries(kept.map(([name, field]) => [name, withoutFields(field, reasons)]))
}

/** Returns the first item of a block's list, and another one that follows from the block's height. */
export const itemsToAsk = <T>(all: readonly T[], height: number): T[] =>
  all.filter((_, index) => index === 0 || index === height % all.length)
