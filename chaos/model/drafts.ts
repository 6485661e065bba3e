// Types and bounds for drafts. A draft is a transaction that a generator has proposed for the fault `transactions`, and
// that the workload then sends and records.

import type { Draft } from '../../api/workload/generator.ts'
import type { LoadShape } from './shapes.ts'

/**
 * A run stops generating transactions once its record has this many drafts, or the drafts have this many characters.
 */
export const MAX_RECORDED_DRAFTS = 100_000
export const MAX_RECORDED_DRAFT_CHARS = 64 * 1_024 * 1_024
/**
 * A filler is a transaction that only fills blocks or the mempool. A run stops sending fillers once it has this many
 * reports about them. A report comes at most four times a second.
 */
export const MAX_RECORDED_FILLINGS = 100_000

/**
 * A draft that is written in the file waits at most this many block intervals for the earlier drafts, some of which may
 * never be executed.
 */
export const IN_ORDER_BLOCKS = 3

/** A draft with its time, in milliseconds after the start of its fault. */
export interface TimedDraft {
  readonly atMs: number
  readonly draft: Draft
}

/** What a fault asks of the workload. */
export interface DraftOrder {
  readonly fault: string
  /** The nodes that get the transactions. */
  readonly nodes: readonly string[]
  /** The generated transactions per second, or the drafts to send again, in the order of their times. */
  readonly source: { readonly rate: number } | { readonly drafts: readonly TimedDraft[] }
  readonly shape?: LoadShape | undefined
}

/** What the workload must know before the first fault of a run that needs a generator. */
export interface GeneratorPlan {
  /** The nodes whose generator may be used, in order of preference. */
  readonly nodes: readonly string[]
  /** The first label that no written draft has. */
  readonly firstLabel: number
  /** True when the faults also work without a generator, so that the run goes on if no node can have one. */
  readonly isOptional?: boolean
}

/** Returns whether a draft is a transaction to send, which is the default action. */
export const isSent = ({ action = 'send' }: Pick<Draft, 'action'>): boolean => action === 'send'
