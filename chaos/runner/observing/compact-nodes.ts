// The runner's side of the compact forms of statuses and link rules (api/observing/compact.ts), which it uses for nodes
// on a real network. A node that does not know all the peers of a compact rule refuses it, and then gets the
// plain one.
//
// A compact status has digests in place of its long lists, such as the validators, and each list is fetched once for
// all nodes. A compact link rule is compressed.

import type { LinkClass, LinkRow } from '../../../api/control/link.ts'
import {
  COMPACT_HEADER,
  isWorthPacking,
  type PackedRow,
  peerIdsText,
  withoutPeerIds,
} from '../../../api/observing/compact.ts'
import type { NodeStatus } from '../../../api/observing/observation.ts'
import { checkedNodeStatus, consensusRoundSchema, validatorSetSchema } from '../../../api/observing/read-node.ts'
import { dropOldest, RecentMap } from '../../../foundation/bounded-map.ts'
import { requestText } from '../../../foundation/net/http-request.ts'
import { required } from '../../../foundation/required.ts'
import { isPacked, packText, streamUnpacker, textDigest, unpackText } from '../../../foundation/text/packed-text.ts'
import { adminLinks } from '../../target/admin-port.ts'
import type { NodeStore } from '../../target/node.ts'
import {
  CALL_TIMEOUT_MS,
  callNode,
  type NodeCallOptions,
  NodeClient,
  type NodeEndpoint,
  NodeRefused,
} from '../../target/node-client.ts'

const MAX_STATUS_BYTES = 1_024 * 1_024
const MAX_KEPT_LISTS = 256
const MAX_KEPT_HASHES = 16_384
/**
 * If a status names a list that is already being fetched from another node, it waits for that request for this share of
 * its time limit. That node may be paused or slow, so it then requests the list from its own node.
 */
const SHARED_WAIT = 1 / 4

const listSchemas = { members: validatorSetSchema.shape.members, missing: consensusRoundSchema.shape.missing.unwrap() }
type ListName = keyof typeof listSchemas
/** An answer of a node that is still to be checked. */
type Unchecked = { validators?: { members?: unknown }; consensus?: { missing?: unknown } } | undefined

const requestCompact: NodeEndpoint['request'] = async (url, { headers, stream, ...options }) => {
  const { status, text } = await requestText(url, {
    ...options,
    headers: { ...headers, [COMPACT_HEADER]: '1' },
    ...(stream && { stream: { ...stream, onText: streamUnpacker(stream.onText, options.maxBytes) } }),
  })
  return { status, text: isPacked(text) ? unpackText(text, MAX_STATUS_BYTES) : text }
}

/** Reads the nodes of one testnet. Their statuses share equal lists and hashes, so that these are in memory once. */
export class CompactReaders {
  /** Holds checked lists by their name and digest. A promise resolves to undefined if the list did not arrive. */
  readonly #lists = new RecentMap<string, Promise<unknown>>(MAX_KEPT_LISTS)
  readonly #hashes = new Map<string, string>()

  /** Returns the fields that make the endpoint of one node compact. */
  forNode(statusUrl: () => string): Pick<NodeEndpoint, 'request' | 'checkStatus'> {
    return {
      request: requestCompact,
      checkStatus: (value, options) => this.#expandStatus(value as Unchecked, statusUrl(), options),
    }
  }

  /** Checks a status, and replaces each digest in it with the list that it stands for. */
  async #expandStatus(value: Unchecked, base: string, options: NodeCallOptions): Promise<NodeStatus> {
    const members = value?.validators?.members
    const missing = value?.consensus?.missing
    // A text in place of a list is its digest. The status is checked with empty lists there, which are filled in below.
    const status = checkedNodeStatus({
      ...value,
      ...(typeof members === 'string' && { validators: { ...value?.validators, members: [] } }),
      ...(typeof missing === 'string' && { consensus: { ...value?.consensus, missing: [] } }),
    })
    const recent = status.recent.map(({ hash, height }) => ({ hash: this.#hashes.getOrInsert(hash, hash), height }))
    dropOldest(this.#hashes, MAX_KEPT_HASHES)
    const answeredAt = performance.now()
    const named = async (name: ListName, digest: unknown) =>
      typeof digest === 'string' && { [name]: await this.#fetchList(name, digest, base, options) }
    const [ofValidators, ofConsensus] = await Promise.all([named('members', members), named('missing', missing)])
    // The status has become older while its lists were read.
    const waitedMs = Math.floor(performance.now() - answeredAt)
    return {
      ...status,
      recent,
      ...(ofValidators && {
        validators: { ...required(status.validators, 'the validator set of the status'), ...ofValidators },
      }),
      ...(ofConsensus && {
        consensus: { ...required(status.consensus, 'the consensus round of the status'), ...ofConsensus },
      }),
      ...(waitedMs > 0 && (ofValidators || ofConsensus) && { ageMs: (status.ageMs ?? 0) + waitedMs }),
    }
  }

  /** Returns the list with this digest from the cache, or else requests it from the node at `base`. */
  async #fetchList(name: ListName, digest: string, base: string, options: NodeCallOptions): Promise<unknown> {
    const key = `${name} ${digest}`
    const shared = this.#lists.get(key)
    const known = shared && (await within(SHARED_WAIT * (options.timeoutMs ?? CALL_TIMEOUT_MS), shared))
    if (known) return known
    const reading = readList(name, digest, base, options)
    const settled = reading.catch(() => undefined)
    // Other statuses can wait for this request. It replaces an earlier request only once it has succeeded.
    if (!shared) this.#lists.set(key, settled)
    const list = await reading
    this.#lists.set(key, settled)
    return list
  }
}

async function readList(name: ListName, digest: string, base: string, options: NodeCallOptions): Promise<unknown> {
  const text = await callNode({ base, method: 'GET', path: `/v1/lists/${encodeURIComponent(digest)}` }, options)
  // The digest must be right, because the list will also be used for other nodes that name it.
  if (textDigest(text) !== digest) throw new Error(`its list of ${name} does not have the digest that its status names`)
  return listSchemas[name].parse(JSON.parse(text))
}

/** Resolves to undefined when the promise has not resolved in time. */
function within<T>(ms: number, promise: Promise<T>): Promise<T | undefined> {
  return new Promise(resolve => {
    // If this process was busy, the timer may fire while the answer already waits in a socket. `setImmediate` lets
    // Node.js read that answer first.
    const timer = setTimeout(() => setImmediate(resolve, undefined), ms)
    void promise.then(resolve).finally(() => clearTimeout(timer))
  })
}

/** The packed form is cached, because many nodes may get the same classes. */
const packed = new WeakMap<readonly LinkClass[], ReturnType<typeof packedClasses>>()

/**
 * Returns the store of the link rules that a node applies itself. It packs long rules, and renews a rule without
 * sending it again.
 */
export function compactLinks(endpoint: NodeEndpoint): NodeStore<LinkRow> {
  const plain = adminLinks(new NodeClient(endpoint))
  /** Maps the id of a rule to the classes that the node has accepted for it. */
  const accepted = new Map<string, readonly LinkClass[]>()
  return {
    put: async (row, options) => {
      const { id, endsAt, classes } = row
      const isAccepted = async (method: string, rest: string, body: object): Promise<boolean> => {
        const { adminUrl: base, adminToken: token } = endpoint
        try {
          await callNode({ base, token, method, path: `/v1/faults/${encodeURIComponent(id)}${rest}`, body }, options)
          return true
        } catch (error) {
          if (error instanceof NodeRefused) return false
          throw error
        }
      }
      if (accepted.get(id) === classes && (await isAccepted('POST', '/lease', { endsAt }))) return
      // The next request may replace the node's rule even if its answer gets lost. So the old entry is forgotten first,
      // and the rule is sent in full until the node has confirmed it.
      accepted.delete(id)
      const short = packed.getOrInsertComputed(classes, packedClasses)
      if (!short || !(await isAccepted('PUT', '', { id, endsAt, ...short }))) await plain.put(row, options)
      accepted.set(id, classes)
    },
    end: (id, options) => {
      accepted.delete(id)
      return plain.end(id, options)
    },
    inForce: plain.inForce,
  }
}

function packedClasses(classes: readonly LinkClass[]): Pick<PackedRow, 'packed' | 'peerIds'> | undefined {
  if (!isWorthPacking(classes)) return undefined
  return { packed: packText(JSON.stringify(withoutPeerIds(classes))), peerIds: textDigest(peerIdsText(classes)) }
}
