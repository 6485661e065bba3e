// Reads records and journals from the time when the runner sent a few canary transactions and stored their fates.

import { z } from 'zod'
import { hashKey } from '../../api/hash.ts'
import type { BlockReading, Operation } from '../../api/operations.ts'
import type { RunRecord } from './record.ts'

const MAX_CANARIES = 256

const canarySchema = z.object({
  index: z.int().min(0).max(MAX_CANARIES),
  id: z.string().nullable(),
  node: z.string(),
  submittedAt: z.number(),
  fate: z.enum(['included', 'pool', 'lost', 'missing', 'doubled', 'failed', 'refused', 'unknown']),
  refused: z.string().optional(),
  isUnsendable: z.boolean().optional(),
  blocks: z.array(z.object({ height: z.int() })),
})

/** The former fields of a record. */
export const formerCanariesSchema = z.object({ canaryAccounts: z.int(), canaries: z.array(canarySchema) })
export type FormerCanaries = z.infer<typeof formerCanariesSchema>

/** The former entry of a journal, which replaces the canary with the same index. */
export const canaryEntrySchema = z.object({ canary: canarySchema })

/** Returns the record with operations and results of blocks that lead to the same fates. */
export function upgradeCanaries(record: RunRecord, former: FormerCanaries | undefined): RunRecord {
  if (!former || record.operations) return record
  const canaries = former.canaries.filter(({ isUnsendable }) => !isUnsendable)
  if (canaries.length === 0 && (former.canaryAccounts === 0 || former.canaries.length > 0)) {
    const counts = { rate: 0, skipped: 0, unchecked: 0, lookups: { due: 0, made: 0 } }
    return { ...record, workload: { ...counts, queries: [], whyNoSending: 'it cannot create any for these clients' } }
  }
  if (canaries.length === 0) return record
  const blockReadings = emptyReadings(record)
  const operations = canaries.flatMap(({ id, node, submittedAt, fate, refused, blocks }, place): Operation[] => {
    const send = { kind: 'send', outcome: 'ok', node, start: submittedAt, end: submittedAt } as const
    if (fate === 'refused') return [{ ...send, outcome: 'failed', reason: refused }]
    // A block proves only the last of those that have the same id.
    const isShadowed = canaries.slice(place + 1).some(later => hashKey(later.id ?? '') === hashKey(id ?? ''))
    if (id === null || fate === 'unknown' || isShadowed) return [send]
    if (fate === 'included' || fate === 'doubled') {
      // One without a block was found by its nonce.
      const head = record.samples.findLast(({ at, status }) => at <= submittedAt && status)?.status?.head.height ?? 0
      for (const { height } of blocks.length > 0 ? blocks : [{ height: head + 1 }])
        (blockReadings.find(block => block.height >= height) ?? blockReadings.at(-1))?.transactions.push({ id })
    }
    const at = blockReadings[0]?.end ?? submittedAt
    const lookup = (found: 'pool' | 'nowhere') => ({ ...send, kind: 'lookup', id, found, start: at, end: at }) as const
    const gone = fate === 'lost' || fate === 'failed' ? [lookup('pool'), lookup('nowhere')] : []
    return [{ ...send, id }, ...(fate === 'pool' ? [lookup('pool')] : gone)]
  })
  return { ...record, operations, blockReadings }
}

/** Returns a reading without transactions for each recorded block of the final chain, oldest first. */
function emptyReadings({ samples, events }: RunRecord) {
  const links = new Map<string, { parent: string | undefined; height: number }>()
  for (const { event } of events) if (event.kind === 'block') links.set(event.hash, event)
  for (const { head, recent = [], heights } of samples.flatMap(({ status }) => status ?? []))
    for (const [depth, hash] of recent.entries()) {
      const parent = recent[depth + 1] ?? links.get(hash)?.parent
      links.set(hash, { parent, height: heights?.[depth] ?? head.height - depth })
    }
  const answered = samples.flatMap(({ status, ...sample }) => (status ? { ...sample, ...status.head } : []))
  const [top] = answered.filter(({ round }) => round === answered.at(-1)!.round).sort((a, b) => b.height - a.height)
  if (!top) return []
  const readings = new Map<string, BlockReading & { transactions: { id: string }[] }>()
  for (let { hash, height } = top; !readings.has(hash); hash = readings.get(hash)!.parent) {
    height = links.get(hash)?.height ?? Math.max(0, height - 1)
    // The oldest one stands for all that are not recorded, so it is its own parent.
    const parent = links.get(hash)?.parent ?? hash
    readings.set(hash, { hash, parent, height, transactions: [], node: top.node, start: top.at, end: top.at })
  }
  return [...readings.values()].reverse()
}
