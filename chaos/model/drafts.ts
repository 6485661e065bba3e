// The drafts of generated transactions, as a fault orders them and a record keeps them.

import type { Draft } from '../../api/workload/generator.ts'
import type { LoadShape } from './shapes.ts'

/** A run generates no more once its record has so many drafts, or they have so many characters. */
export const MAX_RECORDED_DRAFTS = 100_000
export const MAX_RECORDED_DRAFT_CHARS = 64 * 1_024 * 1_024
/** It sends no more filler once it has so many reports about that, which come at most four times a second. */
export const MAX_RECORDED_FILLINGS = 100_000

/** A written draft waits at most so many block intervals for the earlier ones, some of which may never be executed. */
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
  /** The nodes whose generator may be used, the best first. */
  readonly nodes: readonly string[]
  /** The first label that no written draft has. */
  readonly firstLabel: number
  /** The faults also work without a generator, so the run goes on if no node can have one. */
  readonly isOptional?: boolean
}

export const isSent = ({ action = 'send' }: Pick<Draft, 'action'>): boolean => action === 'send'
