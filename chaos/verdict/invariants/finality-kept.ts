// Invariant: no node reverts a block that it had finalized, or reports less than before, unless a fault deleted or damaged its data.
// A power loss and a failing disk excuse nothing: a node must have synced a block before it calls it final.

import { shortHash } from '../../../api/hash.ts'
import type { BlockRef } from '../../../api/observation.ts'
import type { Finding } from '../../../api/verdict.ts'
import { plural } from '../../../foundation/format.ts'
import { listed } from '../../../foundation/listed.ts'
import { damages } from '../impairments.ts'
import { answersByNode, type ChainAnswer, containing } from '../main-chain.ts'
import { losesDataBetween, type Observations } from '../observations.ts'
import { clientStarts } from '../process-lines.ts'
import { finding, moment } from '../wording.ts'
import { earliestFirst, type Violation } from './violation.ts'

const { measured, unmeasured, unknown } = finding('finality-kept', 'Finality never goes back')
const limit = 'no node reverts a final block, or finalizes less than before'

interface Setback extends Violation {
  /** One sample alone may have been recorded out of order. */
  isCertain: boolean
}

/** Returns undefined when no node ever had a final block: the finding on finality says that. */
export function checkFinalityKept(observations: Observations): Finding | undefined {
  const { names, rounds, record } = observations
  const hasFinalized = rounds.some(({ digests }) => digests.values().some(({ finalized }) => finalized.height > 0))
  if (record.testnet.finality === 'none' || !hasFinalized) return undefined
  const all = [...answersByNode(observations)]
  const setbacksIf = (mayForget: boolean): Setback[] =>
    earliestFirst(all.flatMap(([node, answers]) => firstSetback(observations, node, answers, mayForget) ?? []))
  const mayForget = record.testnet.survivesCrash === 'nothing'
  const setbacks = setbacksIf(mayForget)
  const certain = setbacks.filter(({ isCertain }) => isCertain)
  const fields = { limit, figures: { nodes: certain.length }, evidence: setbacks.map(({ text }) => text) }
  if (certain[0]) return measured(false, { value: certain[0].text, ...fields })
  if (setbacks[0]) return unmeasured(`${setbacks[0].text}, in one sample`, fields)
  const [excused] = mayForget ? setbacksIf(false) : []
  if (excused) return unknown(`${excused.text}, which \`promises.survivesCrash: nothing\` allows`, fields)
  const unseen = new Set(
    clientStarts(observations).flatMap(({ node, event }) => (event.data === 'kept' && event.ranOut ? [node] : [])),
  )
  if (unseen.size > 0)
    return unknown(
      `${listed([...unseen])} may have synced after a start before the first answer, which would hide a loss`,
      fields,
    )
  return measured(true, { value: `on ${plural(names.length, 'node')}`, ...fields })
}

/** `mayForget`: a new process need not have what the one before it had finalized. */
function firstSetback(
  observations: Observations,
  node: string,
  answers: readonly ChainAnswer[],
  mayForget: boolean,
): Setback | undefined {
  /** `wasOnChain`: a node that syncs may know of a final block before it has it. */
  let best:
    | { block: BlockRef; at: number; startedAt: number; isOn: ReturnType<typeof containing>; wasOnChain: boolean }
    | undefined
  const damagedAt = Math.min(...damages(observations).flatMap(hit => (hit.node === node ? [hit.at] : [])))
  let previous: Setback | undefined
  let doubtful: Setback | undefined
  for (const { at, chain, status } of answers) {
    const { finalized, startedAt, head } = status
    const isRestart = best !== undefined && startedAt > best.startedAt
    if (best && isRestart && (mayForget || losesDataBetween(observations, node, best.at, at))) best = undefined
    // A node may notice damage long after its start, and begin again then.
    if (best && at > damagedAt && finalized.height < best.block.height) best = undefined
    const isOnChain = best?.isOn(chain)
    if (best && (finalized.height < best.block.height || (best.wasOnChain && isOnChain === false))) {
      const { hash, height } = best.block
      const what =
        finalized.height < height
          ? `${isRestart ? 'came back from a restart with' : 'went back to'} the final height ${finalized.height}, after ${height}`
          : `reverted its final block ${shortHash(hash)} at height ${height}, for a head at ${head.height}`
      if (previous) return { ...previous, isCertain: true }
      previous = { at, text: `${node} ${what}, ${moment(observations, at)}`, isCertain: isRestart }
      if (isRestart) return previous
      doubtful ??= previous
      continue
    }
    previous = undefined
    if (finalized.height === 0) continue
    const same = finalized.hash === best?.block.hash ? best : undefined
    const isOn = same?.isOn ?? containing(observations, finalized)
    best = { block: finalized, at, startedAt, isOn, wasOnChain: same?.wasOnChain || isOn(chain) === true }
  }
  return doubtful
}
