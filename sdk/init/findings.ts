// Describes what `init` has seen of a chain without any fault, and derives the block interval from it.
import type { ConsensusSigns, Payer } from '../../clients/observer/study/api-study.ts'
import type { FoundSetting } from '../../clients/observer/study/calendar-study.ts'
import type { FoundChain, FoundNode } from './chains.ts'
import type { OwnData } from './own-files.ts'

/** The interval needs at least this many gaps between blocks, or one slow round would spoil the mean. */
const LEAST_GAPS = 4
/** A gap that is this many times the median counts as a pause, such as the wait for the other nodes at the start. */
const PAUSE_FACTOR = 3
/** Gaps that differ by at most this share count as equal. */
const EVEN_SCATTER = 0.25
/** Most timestamps have whole seconds. */
const CLOCK_STEP_MS = 1_000
/**
 * The gaps must cover at least this time. Rounding to seconds and slow first blocks then change the mean far less than
 * a run tolerates.
 */
const LEAST_TOTAL_MS = 10_000

export interface StudiedNode extends FoundNode {
  /** This is 0 for a node that is no validator, and absent if that is not known. */
  readonly weight?: number | undefined
  /** Blocks and the validator set refer to the node by this name. */
  readonly validator?: string | undefined
  /** This is present if only the key file shows the node's validator name. */
  readonly keyFile?: string | undefined
  /** This is absent if Trellis cannot wipe the node, or could not look into its container. */
  readonly data?: OwnData | undefined
}

export interface ChainFindings extends Pick<FoundChain, 'api'> {
  readonly nodes: readonly [StudiedNode, ...StudiedNode[]]
  /** This is absent unless the chain's blocks could be read. */
  readonly blocks?: {
    readonly isGrowing: boolean
    readonly interval: BlockInterval | undefined
    readonly hasStateRoot: boolean
  }
  readonly signs?: ConsensusSigns | undefined
  /** These are the entries of the chain's calendar, and the promises that belong to them. */
  readonly periods?: readonly FoundSetting[] | undefined
  readonly payer?: Payer | undefined
  /** Returns the payer for a key or a mnemonic. It is absent if the API does not use accounts. */
  readonly payerWith?: ((secret: string) => Promise<Payer | undefined>) | undefined
  /** Says why the chain could not be read, although its API answers. */
  readonly problem?: string
}

export interface BlockInterval {
  /** This is the mean time between blocks, rounded to two significant digits. */
  readonly ms: number
  /**
   * Whether the mean is that of the newest blocks, which came at even intervals. Otherwise a busy start may have made
   * it too long.
   */
  readonly isEven: boolean
}

/** Returns the block interval for these block times in milliseconds, or undefined if they are too few. */
export function blockIntervalIn(times: readonly number[]): BlockInterval | undefined {
  const gaps = times.slice(1).map((time, index) => time - (times[index] ?? time))
  const evenFrom = gaps.findIndex((_, index) => areEven(gaps.slice(index)))
  const evenMs = meanGap(gaps.slice(evenFrom))
  if (evenMs) return { ms: evenMs, isEven: true }
  const median = gaps.toSorted((a, b) => a - b)[Math.floor(gaps.length / 2)] ?? 0
  const ms = meanGap(gaps.filter(gap => gap >= 0 && gap <= PAUSE_FACTOR * Math.max(median, CLOCK_STEP_MS)))
  return ms ? { ms, isEven: false } : undefined
}

function areEven(gaps: readonly number[]): boolean {
  const shortest = Math.min(...gaps)
  return shortest >= 0 && Math.max(...gaps) - shortest <= Math.max(CLOCK_STEP_MS, EVEN_SCATTER * shortest)
}

function meanGap(gaps: readonly number[]): number | undefined {
  const total = gaps.reduce((sum, gap) => sum + gap, 0)
  if (gaps.length < LEAST_GAPS || total < LEAST_TOTAL_MS) return undefined
  return Number((total / gaps.length).toPrecision(2))
}
