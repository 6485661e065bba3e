// A record of version 1 may have *canaries* in place of operations: a few transactions, each with its fate. Pure.

import { hashKey } from '../../../api/values/hash.ts'
import type { StoredData } from '../../../foundation/stored-format.ts'

/** Returns the record with operations and results of blocks from which the judge derives the same fates. */
export function withOperations({ canaries: all, canaryAccounts, ...record }: StoredData): StoredData {
  if (!all || record.operations) return record
  const canaries: StoredData[] = all.filter(({ isUnsendable }: StoredData) => !isUnsendable)
  if (canaries.length === 0 && (canaryAccounts === 0 || all.length > 0)) {
    const counts = { rate: 0, skipped: 0, unchecked: 0, lookups: { due: 0, made: 0 } }
    return { ...record, workload: { ...counts, queries: [], whyNoSending: 'it cannot create any for these clients' } }
  }
  if (canaries.length === 0) return record
  const samples: StoredData[] = record.samples ?? record.shared.samples
  const blockReadings = emptyReadings(samples, record.events)
  const operations = canaries.flatMap(({ id, node, submittedAt, fate, refused, blocks }, place): StoredData[] => {
    const send = { kind: 'send', outcome: 'ok', node, start: submittedAt, end: submittedAt }
    if (fate === 'refused') return [{ ...send, outcome: 'failed', reason: refused }]
    // A block proves only the last of those that have the same id.
    const isShadowed = canaries.slice(place + 1).some(later => hashKey(later.id ?? '') === hashKey(id ?? ''))
    if (id === null || fate === 'unknown' || isShadowed) return [send]
    if (fate === 'included' || fate === 'doubled') {
      // A canary without a block was found by its nonce.
      const head = samples.findLast(({ at, status }) => at <= submittedAt && status)?.status.head.height ?? 0
      for (const { height } of blocks.length > 0 ? blocks : [{ height: head + 1 }]) {
        const reading = blockReadings.find(block => block.height >= height) ?? blockReadings.at(-1)
        reading?.transactions.push({ id })
      }
    }
    const at = blockReadings[0]?.end ?? submittedAt
    const lookup = (found: string): StoredData => ({ ...send, kind: 'lookup', id, found, start: at, end: at })
    const gone = fate === 'lost' || fate === 'failed' ? [lookup('pool'), lookup('nowhere')] : []
    return [{ ...send, id }, ...(fate === 'pool' ? [lookup('pool')] : gone)]
  })
  return { ...record, operations, blockReadings }
}

/** Returns a reading without transactions for each recorded block of the final chain, oldest first. */
function emptyReadings(samples: StoredData[], events: StoredData[]): StoredData[] {
  const links = new Map<string, { parent: string | undefined; height: number }>()
  for (const { event } of events) if (event.kind === 'block') links.set(event.hash, event)
  const answered = samples.filter(({ status }) => status)
  for (const { head, recent = [], heights } of answered.map(({ status }) => status))
    for (const [depth, hash] of recent.entries()) {
      const parent = recent[depth + 1] ?? links.get(hash)?.parent
      links.set(hash, { parent, height: heights?.[depth] ?? head.height - depth })
    }
  const lastRound = answered.filter(({ round }) => round === answered.at(-1)?.round)
  const [top] = lastRound.sort((a, b) => b.status.head.height - a.status.head.height)
  if (!top) return []
  const readings = new Map<string, StoredData>()
  let { hash, height } = top.status.head
  while (!readings.has(hash)) {
    height = links.get(hash)?.height ?? Math.max(0, height - 1)
    // The oldest block stands for all that are not recorded, so it is its own parent.
    const parent = links.get(hash)?.parent ?? hash
    readings.set(hash, { hash, parent, height, transactions: [], node: top.node, start: top.at, end: top.at })
    hash = parent
  }
  return [...readings.values()].reverse()
}
