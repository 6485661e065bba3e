// Processes that ended by themselves or failed in a shutdown: at the halt height of an upgrade, which is planned, or for any other reason.
import { crashesOf } from '../../api/node-exit.ts'
import { CONSENSUS_FAILURE } from '../../api/observation.ts'
import { span } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import { highestHead } from '../convergence.ts'
import type { CompiledFault } from '../link-rules.ts'
import type { NodeExit, RunNode } from '../record.ts'
import { isInSpans } from './impairments.ts'
import type { Observations, RunRound, Window } from './observations.ts'
import { moment } from './wording.ts'

/** The samples show a block within this time: clients are asked every second, and their sidecars twice a second. */
const SEEN_WITHIN_MS = 1_500
/** A release that has reached its halt height ends within this time. */
const ENDS_WITHIN_MS = 1_000
const HALT_WORDS = /\b(halt|upgrade)/i

/** Returns how many blocks a node may add between its last sample and its end, also when they come fast by chance. */
export const unseenBlocks = (blockIntervalMs: number): number => 2 + Math.ceil((2 * SEEN_WITHIN_MS) / blockIntervalMs)

/** Tells a planned halt from a crash. A chain of the Cosmos SDK halts with a panic: `UPGRADE "v2" NEEDED at height: 30`. */
export const isPlannedHalt = (reason: string, height: number): boolean =>
  HALT_WORDS.test(reason) && reason.split(/\W+/).includes(String(height))

export const isPlannedEnd = ({ code, reason }: NodeExit, height: number): boolean =>
  code === 0 || (code !== null && isPlannedHalt(reason, height))

/** The time in which a node waited for its upgrade. */
export interface Halt {
  readonly node: string
  readonly from: number
  readonly to: number
}

/** Tells whether the chain cannot go on without the targets of the fault. */
export const hitsAllValidators = ({ targets }: CompiledFault, nodes: readonly RunNode[]): boolean =>
  nodes.every(({ name, weight }) => weight === 0 || targets.includes(name))

/** Returns the targets of a `replace` that ended by themselves, as planned, at the height for which the fault waited. */
export function haltsOf({ rounds, nodes, record: run }: Observations, { compiled, record, from }: Window): Halt[] {
  const height = compiled.fault.when?.height
  if (!compiled.traits.changesBuild || height === undefined || !run.exits) return []
  const { blockIntervalMs } = run.testnet
  const highestUntil = highestSoFar(rounds)
  const isOfAll = hitsAllValidators(compiled, nodes)
  return (record.hits ?? []).flatMap(({ node, at: swappedAt }) => {
    // Only the first one: later ones are attempts of the supervisor to start the old release again.
    const exit = crashesOf(run).find(
      other => other.node === node && other.at <= swappedAt && isPlannedEnd(other, height),
    )
    if (!exit) return []
    const own = rounds.findLast(({ at, digests }) => at <= swappedAt && digests.has(node))?.digests.get(node)
    if (!own || own.head.height > height + Math.ceil(ENDS_WITHIN_MS / blockIntervalMs)) return []
    const reached = highestUntil(Math.min(swappedAt, exit.at + SEEN_WITHIN_MS))
    // If all validators end before a sample shows their last block, the data with which the new release starts shows it. Some
    // chains halt before the block that they name.
    const resumed = rounds.find(({ at, digests }) => at > swappedAt && (digests.get(node)?.startedAt ?? 0) > exit.at)
    const endedUnseen =
      isOfAll &&
      reached >= Math.max(highestUntil(from), height - unseenBlocks(blockIntervalMs)) &&
      (resumed?.digests.get(node)?.head.height ?? height) >= height - 1
    // The same, when the supervisor has started the old release again before the swap.
    const again = rounds.find(({ digests }) => (digests.get(node)?.startedAt ?? 0) > exit.at)?.digests.get(node)
    const hadBlock =
      reached >= height - unseenBlocks(blockIntervalMs) && (again?.startedWith?.head.height ?? 0) >= height
    return reached >= height || endedUnseen || hadBlock ? [{ node, from: exit.at, to: swappedAt }] : []
  })
}

export const allHalts = (observations: Observations): Halt[] =>
  observations.windows.flatMap(window => haltsOf(observations, window))

export const isHalted = (halts: readonly Halt[], node: string, at: number): boolean =>
  halts.some(halt => halt.node === node && halt.from <= at && at <= halt.to)

/** Returns a function that gives the greatest height that any node had shown by a time. */
export function highestSoFar(rounds: readonly RunRound[]): (time: number) => number {
  const heights = rounds.map(round => ({ at: round.at, height: highestHead(round) }))
  return time => heights.reduce((most, { at, height }) => (at <= time ? Math.max(most, height) : most), 0)
}

/** Returns the ends that the experiment does not explain, the earliest first. */
export const unexpectedExits = (observations: Observations): NodeExit[] =>
  unplannedExits(observations).filter(({ node, at }) => !isInSpans(observations.failStops, node, at))

function unplannedExits(observations: Observations): NodeExit[] {
  const halts = allHalts(observations)
  return crashesOf(observations.record)
    .filter(({ node, at }) => !isHalted(halts, node, at))
    .sort((a, b) => a.at - b.at)
}

/** Quotes the consensus failures of processes that others have replaced since, so that the end of the run does not show them. */
export function hiddenFailures(observations: Observations): string[] {
  const { names, rounds, windows } = observations
  const swaps = windows.flatMap(({ compiled, record }) => (compiled.traits.changesBuild ? (record.hits ?? []) : []))
  return names.flatMap(node => {
    const last = rounds.findLast(({ digests }) => digests.has(node))?.digests.get(node)
    /** Processes that gave up when they were allowed to, by their start. */
    const excused = new Set<number>()
    for (const { at, digests } of rounds) {
      const { problem = '', startedAt = 0 } = digests.get(node) ?? {}
      if (!problem.startsWith(CONSENSUS_FAILURE) || startedAt === last!.startedAt) continue
      if (isInSpans(observations.failStops, node, at)) excused.add(startedAt)
      if (excused.has(startedAt)) continue
      const isHalt = HALT_WORDS.test(problem) && swaps.some(swap => swap.node === node && startedAt < swap.at)
      if (!isHalt) return [`${moment(observations, at)}, ${node} reported "${problem}"`]
    }
    return []
  })
}

/** Writes `at 12:00:41 UTC, 1.2 s after the last fault, miner-0 ended with exit code 2: panic: wrong app hash`. */
export const exitText = (observations: Observations, exit: NodeExit): string =>
  `at ${new Date(exit.at).toISOString().slice(11, 19)} UTC, ${momentOf(observations, exit)}, ${exit.node} ${exit.reason}`

function momentOf({ windows, faults }: Observations, { node, at, askedBy }: NodeExit): string {
  // A fault counts from the end of its shutdowns.
  if (askedBy) return 'in a shutdown'
  for (const { compiled, record } of windows) {
    const hit = record.hits?.find(other => other.node === node && other.at <= at && at <= (other.until ?? at))
    if (hit && compiled.traits.changesBuild) return `${span(at - hit.at)} after ${record.fault} started the other build`
  }
  return moment({ faults }, at)
}

/** Quotes why the node has given no status since that time: how its process ended, or else its last error. */
export function whySilent(observations: Observations, node: string, since: number): string | undefined {
  // A sidecar answers for a moment after its client has ended, and a round ends with its slowest answer.
  const isSince = (exit: NodeExit): boolean => exit.node === node && exit.at >= since - SEEN_WITHIN_MS
  const exit = observations.record.exits?.some(isSince) && unplannedExits(observations).find(isSince)
  if (exit) return exitText(observations, exit)
  const error = observations.record.statusErrors?.findLast(other => other.node === node && other.at >= since)
  return error && `${node} reports "${error.message}"`
}

/** Quotes the clients that answer but do not work, those with the same words together. */
export function problemTexts({ digests }: RunRound): string[] {
  const nodes = Map.groupBy(digests.keys(), node => digests.get(node)!.problem)
  return [...nodes].flatMap(([problem, names]) => (problem ? [`${listed(names, 3)}: "${problem}"`] : []))
}
