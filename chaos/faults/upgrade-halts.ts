// Releases that end by themselves at the height of an upgrade, which is planned and no crash.

import { crashesOf } from '../../api/node-exit.ts'
import { MAX_LAG_BLOCKS } from '../convergence.ts'
import type { CompiledFault } from '../link-rules.ts'
import type { NodeExit, RunNode, TestnetFacts } from '../record.ts'
import { ENDING_MS, POLL_MS, SPELL_MS } from '../verdict/constants.ts'
import type { RunHistory, Window } from '../verdict/history/history.ts'
import { highestSoFar } from '../verdict/history/rounds.ts'

type HaltPromise = Pick<TestnetFacts, 'haltMessage'>

/** Returns how many blocks a node may add between its last sample and its end, also when they come fast by chance. */
export const unseenBlocks = (blockIntervalMs: number): number => MAX_LAG_BLOCKS + Math.ceil(ENDING_MS / blockIntervalMs)

/** Whether these words match `promises.haltMessage`. A chain of the Cosmos SDK halts with `UPGRADE "v2" NEEDED at height: 30`. */
export const isHaltMessage = (words: string, { haltMessage = '\\b(halt|upgrade)' }: HaltPromise): boolean =>
  new RegExp(haltMessage, 'i').test(words)

/** Whether these words announce the halt at this height. */
export const isPlannedHalt = (words: string, height: number, testnet: HaltPromise): boolean =>
  isHaltMessage(words, testnet) && words.split(/\W+/).includes(String(height))

export const isPlannedEnd = ({ code, reason }: NodeExit, height: number, testnet: HaltPromise): boolean =>
  code === 0 || (code !== null && isPlannedHalt(reason, height, testnet))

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
export function haltsOf({ rounds, nodes, record: run }: RunHistory, { compiled, record, from }: Window): Halt[] {
  const height = compiled.fault.when?.height
  if (!compiled.traits.changesBuild || height === undefined || !run.exits) return []
  const { blockIntervalMs } = run.testnet
  const highestUntil = highestSoFar(rounds)
  const isOfAll = hitsAllValidators(compiled, nodes)
  return (record.hits ?? []).flatMap(({ node, at: swappedAt }) => {
    // Only the first one: later ones are attempts of the supervisor to start the old release again.
    const exit = crashesOf(run).find(
      other => other.node === node && other.at <= swappedAt && isPlannedEnd(other, height, run.testnet),
    )
    if (!exit) return []
    const own = rounds.findLast(({ at, digests }) => at <= swappedAt && digests.has(node))?.digests.get(node)
    if (!own || own.head.height > height + Math.ceil(POLL_MS / blockIntervalMs)) return []
    const reached = highestUntil(Math.min(swappedAt, exit.at + SPELL_MS))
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
