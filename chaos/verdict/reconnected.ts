// Finding: the sides are connected again, and no node lost most of its peers.
import type { Finding } from '../../api/verdict.ts'
import { span } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import { median } from '../../foundation/statistics.ts'
import { firstAcross, healedRound, partitions } from './healing.ts'
import type { Observations, RunRound } from './observations.ts'
import { finding } from './wording.ts'

const { measured, unmeasured, unknown } = finding('reconnected', 'Sides reconnected')

/** Peer counts vary: a node with this share of its peers before the faults has them back. */
const BACK_SHARE = 0.9
/** With less than this share at the end, a node is cut off from most of its network. */
const LEFT_SHARE = 0.5

export function checkReconnected(observations: Observations): Finding {
  const { faults, record, before, after } = observations
  const { withinMs } = record.experiment.heal
  const limit = `first connection or block across the cut within ${span(withinMs)}, and at least half of the peers at the end`
  if (!faults) return unknown('no fault was injected', { limit })
  if (observations.names.length === 1) return unknown('the testnet has only one node', { limit })
  const back = after.find(round =>
    observations.expected.every(node => (shareOf(observations, round, node) ?? 0) >= BACK_SHARE),
  )
  const first = firstAcross(observations)
  const last = after.at(-1)
  const alone = last
    ? observations.expected.filter(
        node => last.digests.has(node) && (shareOf(observations, last, node) ?? 1) < LEFT_SHARE,
      )
    : []
  const figures = {
    ...(first && { firstAcrossMs: first.at - faults.to }),
    ...(back && { peersBackMs: back.at - faults.to }),
  }
  const counts = alone.map(
    node => `${node} has ${last!.digests.get(node)!.peers} peers, ${usualPeers(observations, node)} before`,
  )
  const fields = { limit, figures, evidence: [...(first ? [first.what] : []), ...counts] }
  if (before.length === 0 || !last) return unknown('no samples from before or after the fault', fields)
  const hidden = observations.expected.filter(node => shareOf(observations, last, node) === undefined)
  const notBack = hidden.length > 0 ? `the peers of ${listed(hidden)} are unknown` : 'not all peers back'
  const peers = back && hidden.length === 0 ? `peers back after ${span(back.at - faults.to)}` : notBack
  const cut = partitions(observations).length > 0
  const value = cut
    ? `${first ? `first contact across the cut after ${span(first.at - faults.to)}` : 'no node reported a new connection or the sender of a block across the cut'}, ${peers}`
    : peers
  // One chain on all nodes proves that they are connected.
  const healed = healedRound(observations) !== undefined
  const isLate = first !== undefined && first.at - faults.to > withinMs
  if (hidden.length > 0 && alone.length === 0) return unknown(value, fields)
  if (healed && (alone.length > 0 || isLate || (cut && !first))) return unknown(value, fields)
  if (alone.length > 0 || (cut && !first)) return unmeasured(value, fields)
  return measured(!isLate, { value, ...fields })
}

/** Peers of the node before the faults, minus the nodes that a fault keeps down. */
export function usualPeers({ before, stopped }: Observations, node: string): number {
  const usual = median(before.flatMap(({ digests }) => digests.get(node)?.peers ?? [])) ?? 0
  return Math.max(0, usual - stopped.size)
}

/** Undefined when the node answered without knowing its peers. */
function shareOf(observations: Observations, { digests }: RunRound, node: string): number | undefined {
  if (digests.has(node) && digests.get(node)!.peers === undefined) return undefined
  const usual = usualPeers(observations, node)
  return usual === 0 ? 1 : (digests.get(node)?.peers ?? 0) / usual
}
