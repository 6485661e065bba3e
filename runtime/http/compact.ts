// The node's side of the compact formats in api/observing/compact.ts, which shorten the statuses and link rules of
// large testnets.

import type { Request } from 'express'
import {
  COMPACT_HEADER,
  MAX_SHORT_LIST,
  namedClassesSchema,
  packedRowSchema,
  peerIdsText,
} from '../../api/observing/compact.ts'
import type { FaultStatus, NodeStatus } from '../../api/observing/observation.ts'
import type { StreamedStatus } from '../../api/observing/status-change.ts'
import { RecentMap } from '../../foundation/bounded-map.ts'
import { textDigest, unpackText } from '../../foundation/text/packed-text.ts'
import { HttpError } from './errors.ts'

const MAX_KEPT_LISTS = 8

export const wantsCompact = (request: Request): boolean => request.get(COMPACT_HEADER) !== undefined

export class CompactStatus {
  /** The JSON of the recent lists, by their digests. */
  readonly #lists = new RecentMap<string, string>(MAX_KEPT_LISTS)
  readonly #written = new WeakMap<object, { readonly digest: string; readonly text: string }>()

  /** Returns the status with digests in the place of long lists. */
  shorten(status: NodeStatus): StreamedStatus {
    const { validators, consensus } = status
    return {
      ...status,
      ...(validators && { validators: { ...validators, members: this.#digestIfLong(validators.members) } }),
      ...(consensus?.missing && { consensus: { ...consensus, missing: this.#digestIfLong(consensus.missing) } }),
    }
  }

  /** Returns the JSON of a list that a recent status has named. */
  list(digest: string): string | undefined {
    return this.#lists.get(digest)
  }

  #digestIfLong(list: readonly unknown[]): readonly unknown[] | string {
    if (list.length <= MAX_SHORT_LIST) return list
    const { digest, text } = this.#written.getOrInsertComputed(list, () => {
      const text = JSON.stringify(list)
      return { digest: textDigest(text), text }
    })
    this.#lists.set(digest, text)
    return digest
  }
}

/** Returns the counters of a link rule. A compact request gets only the links on which the rule has acted. */
export const countersFor = (request: Request, status: FaultStatus): FaultStatus =>
  !wantsCompact(request)
    ? status
    : { ...status, links: status.links.filter(link => link.heldBytes + link.delayedBytes + link.leakedBytes > 0) }

/** Returns the plain link rule of a packed one, still unchecked, and any other body as it is. @throws HttpError */
export function unpackedRow(body: unknown, known: () => ReadonlyMap<string, string>, maxBytes: number): unknown {
  const { data } = packedRowSchema.safeParse(body)
  if (!data) return body
  const { packed, peerIds, ...row } = data
  const ids = known()
  const classes = namedClassesOf(packed, maxBytes).map(({ names, hosts, ...rest }) => ({
    ...rest,
    peers: names.map((name, at) => ({ name, host: hosts[at], peerId: ids.get(name) ?? '' })),
  }))
  if (textDigest(peerIdsText(classes)) !== peerIds)
    throw new HttpError('refused', 'peerIds: this node does not know all peers of the row; send it whole', 'peerIds')
  return { ...row, classes }
}

function namedClassesOf(packed: string, maxBytes: number) {
  try {
    return namedClassesSchema.parse(JSON.parse(unpackText(packed, maxBytes)))
  } catch {
    throw new HttpError('bad-request', 'packed: expected the packed classes of a row', 'packed')
  }
}
