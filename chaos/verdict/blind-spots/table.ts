// The table of the judge's blind spots. A blind spot is a known limit through which a run can pass although the client
// has a bug. The verdict names each one that applies to its run. That does not change the result, but tells the reader
// how far to trust a pass.
//
// docs/reference/known-limits.md has a section for each row, and table.test.ts keeps the two in step.

import type { BlindSpot, Finding } from '../../../api/results/verdict.ts'
import type { RunHistory } from '../../history/history.ts'
import type { RouteRecord } from '../../journal/record.ts'
import * as blocks from './blocks.ts'
import * as faults from './faults.ts'
import * as halts from './halts.ts'
import * as requests from './requests.ts'
import * as transactions from './transactions.ts'

export const KNOWN_LIMITS_PAGE = 'docs/reference/known-limits.md'

interface BlindSpotRule {
  /** The heading of its section on the page, from which its id follows. */
  readonly title: string
  /**
   * The findings whose pass the blind spot weakens. The verdict names it only if one of them has passed. With an empty
   * list, the verdict names it whenever it applies.
   */
  readonly weakens: readonly Finding['id'][]
  /**
   * Returns one sentence if the record shows that the limit applies to the run, and otherwise undefined. It must be
   * pure.
   */
  readonly find: (history: RunHistory, routes: readonly RouteRecord[]) => string | undefined
}

export const blindSpotRules: readonly BlindSpotRule[] = [
  { title: 'Halt during a recovery', weakens: ['halt'], find: halts.findHaltInRecovery },
  { title: 'Halt under a long delay', weakens: ['halt'], find: halts.findHaltUnderDelay },
  { title: 'Validators without a node', weakens: ['halt'], find: halts.findHaltWithUnknownValidators },
  { title: 'Slow turns after a new set', weakens: ['halt'], find: halts.findChangedRotation },
  { title: 'Gaps in a large soak', weakens: ['continuity'], find: halts.findUnwatchedGap },
  { title: 'Unseen validator sets', weakens: ['validators'], find: blocks.findUnseenSets },
  { title: 'One validator with the quorum', weakens: ['validators'], find: blocks.findSoleQuorum },
  { title: 'Lagging block times', weakens: ['fork'], find: blocks.findLaggingBlockTimes },
  { title: 'Nodes without an id', weakens: ['fork'], find: blocks.findNodesWithoutId },
  { title: 'State root from the header', weakens: ['state'], find: blocks.findRootFromHeader },
  { title: 'Unchecked hashes', weakens: ['results'], find: blocks.findUncheckedHashes },
  { title: 'Kill of all nodes', weakens: ['durability'], find: faults.findTotalOutage },
  { title: 'Last block before a kill', weakens: ['durability'], find: faults.findUnseenLastBlock },
  { title: 'Restart of one process', weakens: ['healed'], find: faults.findRestartOfHelper },
  { title: 'Writes that a power loss keeps', weakens: ['durability'], find: faults.findPowerLoss },
  { title: 'Files of a disk fault', weakens: ['effect'], find: faults.findDiskFault },
  { title: 'Slow link after a start', weakens: ['effect'], find: faults.findStartUnderSlowLink },
  { title: 'Clients out of reach', weakens: ['crash'], find: faults.findClientsOutOfReach },
  { title: 'Excused errors', weakens: ['reads', 'lookups', 'transactions'], find: requests.findExcusedErrors },
  { title: 'Errors at past heights', weakens: ['reads'], find: requests.findErrorsAtPastHeights },
  { title: 'Refusals for the fee', weakens: ['transactions'], find: requests.findRefusalsForFee },
  { title: 'Scattered lookup errors', weakens: ['lookups'], find: requests.findScatteredLookupErrors },
  { title: 'Pruned blocks', weakens: ['history', 'answers'], find: requests.findPrunedBlocks },
  { title: 'Reads around a restart', weakens: ['reads'], find: requests.findOddReadsAroundRestart },
  { title: 'Old values after a restart', weakens: ['reads'], find: requests.findValuesNotReadAgain },
  { title: 'Sampled transactions', weakens: ['transactions', 'lookups'], find: transactions.findSampling },
  { title: 'Losses to a full mempool', weakens: ['transactions'], find: transactions.findLossesToFullMempool },
  { title: 'Excused failures in blocks', weakens: ['results'], find: transactions.findExcusedFailures },
  { title: 'Bugs that all nodes share', weakens: ['state', 'results'], find: transactions.findUnmodelledResults },
  { title: 'Hidden fees', weakens: ['results', 'reads'], find: transactions.findHiddenFees },
  { title: 'Load between runs', weakens: ['results'], find: transactions.findStandingLoad },
  { title: 'Bridge without totals', weakens: [], find: transactions.findVanishedTransfer },
]

/** Returns the anchor that a heading has on the page. */
const blindSpotId = (title: string): string => title.toLowerCase().replaceAll(' ', '-')

/**
 * Returns the blind spots that apply to the run of one chain, in the order of the table. `findings` are those of that
 * chain.
 */
export function findBlindSpots(
  history: RunHistory,
  findings: readonly Finding[],
  routes: readonly RouteRecord[],
): BlindSpot[] {
  const hasPassed = (id: Finding['id']): boolean => findings.some(finding => finding.id === id && finding.passed)
  return blindSpotRules.flatMap(({ title, weakens, find }) => {
    const text = weakens.length === 0 || weakens.some(hasPassed) ? find(history, routes) : undefined
    const id = blindSpotId(title)
    return text === undefined ? [] : { id, title, text, link: `${KNOWN_LIMITS_PAGE}#${id}` }
  })
}

/** Returns the sentence of a blind spot with its link, as the reports show it. */
export const blindSpotSentence = ({ text, link }: BlindSpot): string => `blind spot: ${text} (${link})`
