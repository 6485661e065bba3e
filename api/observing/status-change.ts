// Encodes a node's status as the difference from its previous one, and decodes it again. A reader can then get statuses
// on the stream of the node's events, without a request for each (ADR 9). The code is pure. A reader sends GET
// /v1/events with `Upgrade: trellis-watch`. The node answers 101 and writes its usual server-sent events. Whenever the
// reader then sends a byte, the node adds an event `status` with what has changed, or an event `refusal` with the error
// of GET /status.
import { z } from 'zod'
import { compileLazily } from '../../foundation/json/compiled-schema.ts'
import type { BlockRef } from './observation.ts'
import { MAX_STATUS_BLOCKS, nodeStatusSchema } from './read-node.ts'

export const WATCH_PROTOCOL = 'trellis-watch'

export const statusRefusalSchema = z.object({ status: z.int(), message: z.string() })

const changeSchema = z.object({
  /** The fields that differ from the last status of this stream. One that is gone is null. */
  fields: z.record(z.string(), z.unknown()),
  /** `recent` consists of these blocks, and then of the first `kept` blocks of the last status. */
  added: nodeStatusSchema.shape.recent,
  kept: z.int().min(0).max(MAX_STATUS_BLOCKS),
})

/** A status whose other fields are not checked. */
export interface StreamedStatus {
  readonly recent: readonly BlockRef[]
}

/** Returns a function that turns each next status of one stream into a change. */
export function statusEncoder(): (status: StreamedStatus) => z.infer<typeof changeSchema> {
  let sent = new Map<string, string | undefined>()
  let listed: readonly BlockRef[] = []
  const isListed = ({ hash, height }: BlockRef, at: number): boolean =>
    listed[at]?.hash === hash && listed[at].height === height
  return ({ recent, ...rest }) => {
    const values: Record<string, unknown> = rest
    const texts = new Map(Object.entries(values).map(([name, value]) => [name, JSON.stringify(value)]))
    const changed = [...sent.keys(), ...texts.keys()].filter(name => sent.get(name) !== texts.get(name))
    const lastHead = recent.findIndex(block => isListed(block, 0))
    const kept = lastHead >= 0 && recent.slice(lastHead).every(isListed) ? recent.length - lastHead : 0
    sent = texts
    listed = [...recent]
    const fields = Object.fromEntries(changed.map(name => [name, values[name] ?? null]))
    return { fields, added: recent.slice(0, recent.length - kept), kept }
  }
}

const compiledChange = compileLazily(changeSchema)

/** Returns the status after a change, without unknown fields. @throws ZodError when `change` has another form */
export function applyStatusChange(last: StreamedStatus, change: unknown): StreamedStatus {
  const { fields, added, kept } = compiledChange().parse(change)
  const known = Object.entries<unknown>({ ...last, ...fields }).filter(
    ([name, value]) => value !== null && Object.hasOwn(nodeStatusSchema.shape, name),
  )
  return { ...Object.fromEntries(known), recent: [...added, ...last.recent.slice(0, kept)] }
}
