// The node's side of api/compact.ts.
import type { Request } from 'express'
import {
  AGAINST_KNOWN,
  COMPACT_HEADER,
  MAX_SHORT_LIST,
  namedClassesSchema,
  packedRowSchema,
  peerIdsText,
} from '../../api/compact.ts'
import type { FaultStatus, NodeStatus } from '../../api/observation.ts'
import { RecentMap } from '../../foundation/bounded-map.ts'
import { packText, textDigest, unpackText } from '../../foundation/packed-text.ts'
import { HttpError } from './errors.ts'

/** A runner needs the last one, and two runners overlap during a takeover. */
const MAX_KEPT_STATUSES = 4
const MAX_KEPT_LISTS = 8

/** Returns the value of the header; undefined when the client wants the plain form. */
export const compactHeaderOf = (request: Request): string | undefined => request.get(COMPACT_HEADER)

export class CompactStatus {
  /** These two hold texts by their digests. */
  readonly #sent = new RecentMap<string, string>(MAX_KEPT_STATUSES)
  readonly #lists = new RecentMap<string, string>(MAX_KEPT_LISTS)
  readonly #written = new WeakMap<object, { readonly digest: string; readonly text: string }>()

  /** Returns the body for a client that has the status with this digest. */
  answer(status: NodeStatus, knownDigest: string): string {
    const { validators, consensus } = status
    const text = JSON.stringify({
      ...status,
      ...(validators && { validators: { ...validators, members: this.#named(validators.members) } }),
      ...(consensus?.missing && { consensus: { ...consensus, missing: this.#named(consensus.missing) } }),
    })
    const known = this.#sent.get(knownDigest)
    this.#sent.set(textDigest(text), text)
    return known === undefined ? packText(text) : packText(text, known) + AGAINST_KNOWN
  }

  /** Returns the JSON of a list that a recent status has named. */
  list(digest: string): string | undefined {
    return this.#lists.get(digest)
  }

  #named(list: readonly unknown[]): readonly unknown[] | string {
    if (list.length <= MAX_SHORT_LIST) return list
    const { digest, text } = this.#written.getOrInsertComputed(list, () => {
      const text = JSON.stringify(list)
      return { digest: textDigest(text), text }
    })
    this.#lists.set(digest, text)
    return digest
  }
}

/** Returns the counters as the request wants them. */
export const countersFor = (request: Request, status: FaultStatus): FaultStatus =>
  compactHeaderOf(request) === undefined
    ? status
    : { ...status, links: status.links.filter(link => link.heldBytes + link.delayedBytes + link.leakedBytes > 0) }

/** Returns the plain row of a packed one, still unchecked, and any other body as it is. @throws HttpError */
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
