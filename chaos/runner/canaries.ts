// Canary transactions: submitted to every side during the faults and after the heal, and looked up at the end.
import { hashKey } from '../../api/hash.ts'
import type { BlockRef } from '../../api/observation.ts'
import type { Canary } from '../journal/record.ts'
import type { TimeSpan } from '../model/connectivity.ts'
import { highestHead, type SampleRound } from '../model/convergence.ts'
import { type NodeClient, NodeRefused, type ServedBlock } from '../target/node-client.ts'
import { reasonOf } from '../target/reason.ts'
import type { CanarySource } from '../target/target.ts'
import type { BlockBodies } from './block-bodies.ts'
import type { Recorder } from './recorder.ts'
import { elapse } from './time.ts'

/** Enough to reach all sides several times, too few to count as load. */
const CANARIES_IN_FAULTS = 12
const CANARIES_AFTER_HEAL = 4
/** The wait for the next canary of a node that has refused one. It doubles with each further one. */
const RETRY_MS = 1_000
/** The HTTP status of a sidecar that cannot create a transaction for its client, or cannot read those of its blocks. */
const NOT_IMPLEMENTED = 501
/** The HTTP status of a sidecar whose transaction was displaced by another one of Trellis. */
const GONE = 410
/** A chain that is reorganised while it is read is read again. */
const MAX_READINGS = 3
/** Blocks read to find the inclusions of a canary. */
const MAX_BLOCKS_READ = 20_000
/** A node lists so many heights at once. Below a wider gap, only the blocks count that were read when they were new. */
const MAX_GAP = 100
/** One request shows for so many blocks whether they are empty, which most blocks of a long run are. */
const LISTED_BLOCKS = 16

export interface CanaryOptions {
  readonly source: CanarySource
  readonly clients: ReadonlyMap<string, NodeClient>
  readonly recorder: Recorder
  readonly now: () => number
}

/** The canaries of one fault. */
export interface CanaryPlan {
  /** The position of the fault in the experiment, and the number of faults: they share the canaries of the run. */
  readonly position: number
  readonly faults: number
  /** The time of the fault, milliseconds since the epoch. */
  readonly span: TimeSpan
  /** Aborts when the fault is lifted before that time is over. */
  readonly lifted?: AbortSignal | undefined
  /** Groups of nodes that can reach each other at a time. */
  readonly sidesAt: (at: number) => readonly (readonly string[])[]
  /** Whether a node is likely to answer now. */
  readonly isUp: (node: string) => boolean
}

/**
 * Sends the canaries of a fault, spread over its time, to the sides in turn. Resolves early when the signal aborts. None is
 * sent twice: a node that gave no answer may have taken it, and a second copy would compete for the same funds.
 */
export async function sendCanaries(
  { position, faults, span, lifted, sidesAt, isUp }: CanaryPlan,
  { source, clients, recorder, now }: CanaryOptions,
  signal: AbortSignal,
): Promise<void> {
  const count = Math.min(source.addresses.length, CANARIES_IN_FAULTS)
  const [begin, end] = [Math.ceil((count * position) / faults), Math.ceil((count * (position + 1)) / faults)]
  const over = lifted ? AbortSignal.any([signal, lifted]) : signal
  for (let index = begin; index < Math.min(end, count); index++) {
    const due = span.from + ((index - begin + 0.5) / (end - begin)) * (span.to - span.from)
    await elapse(due - now(), over)
    if (over.aborted) return
    const sides = sidesAt(due)
      .map(side => side.filter(name => clients.has(name)))
      .filter(side => side.length > 0)
    const side = index % Math.max(1, sides.length)
    const members = (sides[side] ?? []).filter(isUp)
    const node = members[Math.floor(index / sides.length) % members.length]
    if (node) recorder.canary(await send(index, side, clients.get(node)!, source, now, signal))
  }
}

/**
 * Sends the canaries that show whether the healed network takes and includes transactions, to these nodes in turn. Later calls send a
 * new one to each node that refused its last, less and less often, and at the `deadline` of the heal. The refused one is not
 * repeated, because it may have arrived.
 */
export async function sendLastCanaries(
  nodes: readonly NodeClient[],
  deadline: number,
  { source, recorder, now }: CanaryOptions,
  signal: AbortSignal,
): Promise<void> {
  const sent = (): Canary[] => recorder.record.canaries.filter(({ index }) => index >= CANARIES_IN_FAULTS)
  const first = Array.from({ length: CANARIES_AFTER_HEAL }, (_, turn) => nodes[turn % nodes.length]).slice(
    sent().length,
  )
  const again = nodes.filter(({ name }) => {
    const own = sent().filter(({ node }) => node === name)
    const last = own.at(-1)
    if (last?.fate !== 'refused') return false
    const due = last.submittedAt + RETRY_MS * 2 ** (own.length - 1)
    return now() >= (last.submittedAt < deadline ? Math.min(due, deadline) : due)
  })
  for (const node of [...first, ...again]) {
    const index = CANARIES_IN_FAULTS + sent().length
    if (!node || index >= source.addresses.length || signal.aborted) return
    recorder.canary(await send(index, 0, node, source, now, signal))
  }
}

async function send(
  index: number,
  side: number,
  client: NodeClient,
  source: CanarySource,
  now: () => number,
  signal: AbortSignal,
): Promise<Canary> {
  const canary: Canary = {
    index,
    id: null,
    node: client.name,
    side,
    submittedAt: now(),
    duringFault: 'unknown',
    fate: 'unknown',
    blocks: [],
  }
  try {
    const address = source.addresses[index] ?? null
    const nonce = address === null ? 0 : (await client.account(address, { signal }))?.nextNonce
    if (nonce === undefined) return { ...canary, fate: 'refused', refused: 'the account has no balance' }
    const id = await client.submit(await source.sign(index, nonce), { signal })
    return { ...canary, id, ...(address !== null && { account: { address, nonce } }) }
  } catch (error) {
    // Without an answer it is unknown whether the node accepted the transaction.
    const refused = error instanceof NodeRefused
    if (refused && error.status === NOT_IMPLEMENTED)
      return { ...canary, fate: 'refused', refused: error.message, isUnsendable: true }
    return { ...canary, fate: 'refused', refused: refused ? error.message : `no answer: ${reasonOf(error)}` }
  }
}

/** Records where each canary is at the end of the faults, according to the node that received it. */
export async function noteDuringFault(
  { clients, recorder }: Pick<CanaryOptions, 'clients' | 'recorder'>,
  signal: AbortSignal,
): Promise<void> {
  await Promise.all(
    recorder.record.canaries.map(async canary => {
      if (canary.id === null) return
      const found = await clients
        .get(canary.node)
        ?.transaction(canary.id, { signal })
        .catch(() => undefined)
      if (found && found.state !== 'failed')
        recorder.canary({ ...canary, duringFault: found.state === 'included' ? 'included' : 'pool' })
    }),
  )
}

/** Where the canaries are looked up. */
export interface CanarySearch extends Pick<CanaryOptions, 'clients' | 'recorder'> {
  /** No block below it contains a canary. */
  readonly fromHeight: number
  /** The last heads of the nodes. */
  readonly round: Pick<SampleRound, 'views'>
  readonly seen: Pick<BlockBodies, 'get'>
}

/** Finds each canary's fate: the blocks of the highest chain that include it, or else whether any pool holds it. */
export async function findFates(search: CanarySearch, signal: AbortSignal): Promise<void> {
  const canaries = search.recorder.record.canaries.filter(({ id, fate }) => id !== null && fate !== 'refused')
  if (canaries.length === 0) return
  const nodes = [...search.clients.values()]
  const chain = await readHighestChain(search, new Set(canaries.map(({ id }) => hashKey(id!))), signal)
  await Promise.all(
    canaries.map(async canary => {
      // An earlier reading reached further down.
      if (!chain.isWhole && canary.blocks.some(({ height }) => height < Math.min(...chain.hashes.keys()))) return
      const blocks = chain.found.get(hashKey(canary.id!))?.slice(0, 16) ?? []
      if (blocks.length > 0)
        return search.recorder.canary({ ...canary, fate: blocks.length > 1 ? 'doubled' : 'included', blocks })
      const found = await fateInPools(canary.id!, chain.hashes, nodes, signal)
      if (found.fate !== 'lost' && found.fate !== 'missing')
        return search.recorder.canary({ ...canary, blocks, ...found })
      const isUsed = await isNonceUsed(canary, nodes, signal)
      const isAbsent = canary.account ? isUsed === false : chain.isWhole
      return search.recorder.canary({
        ...canary,
        blocks,
        fate: isUsed ? 'included' : isAbsent ? found.fate : 'unknown',
      })
    }),
  )
}

interface ReadChain {
  /** Blocks by the id of the transaction, lowest first. */
  readonly found: ReadonlyMap<string, BlockRef[]>
  /** The hashes that were read, by height. */
  readonly hashes: ReadonlyMap<number, string>
  /** False when it ends above blocks that may contain a canary. */
  readonly isWhole: boolean
}

/** Returns the whole chain if a node serves it, else the longest part. In the chain of a node that is behind, canaries would seem lost. */
async function readHighestChain(
  search: CanarySearch,
  wanted: ReadonlySet<string>,
  signal: AbortSignal,
): Promise<ReadChain> {
  const views = search.round.views.filter(({ name }) => search.clients.has(name))
  let longest: ReadChain = { found: new Map(), hashes: new Map(), isWhole: false }
  for (const { name } of views.toSorted((a, b) => b.height - a.height)) {
    const client = search.clients.get(name)!
    try {
      let chain: ReadChain | undefined
      for (let reading = 0; reading < MAX_READINGS && !chain; reading++) {
        const { head } = await client.status({ signal })
        if (head.height >= highestHead({ views })) chain = await readChain(head, client, search, wanted, signal)
      }
      if (chain?.isWhole) return chain
      if (chain && chain.hashes.size > longest.hashes.size) longest = chain
    } catch {
      // The next node may answer.
    }
  }
  return longest
}

/** Reads from the head down, to a block that was pruned before it was seen. Returns undefined when a reorg has replaced one meanwhile. */
async function readChain(
  head: BlockRef,
  client: NodeClient,
  { fromHeight, seen }: CanarySearch,
  wanted: ReadonlySet<string>,
  signal: AbortSignal,
): Promise<ReadChain | undefined> {
  const found = new Map<string, BlockRef[]>()
  const hashes = new Map<number, string>()
  const counts = new Map<string, number | undefined>()
  const isEmpty = async ({ hash, height }: BlockRef): Promise<boolean> => {
    const from = Math.max(1, height - LISTED_BLOCKS + 1)
    const listed = counts.has(hash) ? [] : await client.blocks(from, height - from + 1, { signal }).catch(unlessRefused)
    for (const block of listed ?? []) counts.set(block.hash, block.transactionCount)
    return counts.get(hash) === 0
  }
  let isPruned = false
  for (let { hash, height } = head; height >= Math.max(1, fromHeight); height--) {
    const known = seen.get(hash)
    // A block that is known to have only other transactions needs no request. One that seemed empty may have lacked its body.
    const isOfOthers: boolean = known?.transactions.length
      ? !known.transactions.some(id => wanted.has(hashKey(id)))
      : known !== undefined && !isPruned && (await isEmpty(known))
    const served: ServedBlock | undefined =
      isPruned || isOfOthers ? undefined : await blockUpTo({ hash, height }, client, signal)
    isPruned ||= !isOfOthers && served === undefined
    const block = served ?? known
    if (!block || hashes.size === MAX_BLOCKS_READ) return { found, hashes, isWhole: false }
    if (block.hash !== hash) return undefined
    height = block.height
    hashes.set(height, hash)
    for (const id of block.transactions.map(hashKey))
      if (wanted.has(id)) found.getOrInsert(id, []).unshift({ hash, height })
    hash = block.parents[0] ?? ''
  }
  return { found, hashes, isWhole: true }
}

/** Returns the block at a height, or where that is a gap, the block with this hash below it. */
async function blockUpTo({ hash, height }: BlockRef, client: NodeClient, signal: AbortSignal) {
  const served = await client.block(height, { signal }).catch(unlessRefused)
  if (served || height === 1) return served
  const from = Math.max(1, height - MAX_GAP)
  const below = await client.blocks(from, height - from, { signal }).catch(unlessRefused)
  const parent = below?.find(block => block.hash === hash)
  return parent && (await client.block(parent.height, { signal }).catch(unlessRefused))
}

/** Only the canary can have used up the nonce of its account, also in a block that is gone. undefined unless the nodes agree. */
async function isNonceUsed(
  { account }: Canary,
  clients: readonly NodeClient[],
  signal: AbortSignal,
): Promise<boolean | undefined> {
  if (!account) return undefined
  const answers = await Promise.allSettled(clients.map(client => client.account(account.address, { signal })))
  const nonces = answers.flatMap(answer => (answer.status === 'fulfilled' ? [answer.value?.nonce ?? 0] : []))
  const [only, other] = new Set(nonces.map(nonce => nonce > account.nonce))
  return other === undefined ? only : undefined
}

function unlessRefused(error: unknown): undefined {
  if (!(error instanceof NodeRefused)) throw error
}

/** The fate of a transaction that no block of the chain lists. A newer block may have it, or one that a block of the chain merged. */
async function fateInPools(
  id: string,
  hashes: ReadChain['hashes'],
  clients: readonly NodeClient[],
  signal: AbortSignal,
): Promise<Pick<Canary, 'fate'> & Partial<Canary>> {
  const answers = await Promise.allSettled(clients.map(client => client.transaction(id, { signal })))
  const found = answers.flatMap(answer => (answer.status === 'fulfilled' ? [answer.value] : []))
  const inclusions = found.flatMap(each =>
    each?.state === 'included' ? [{ hash: each.block, height: each.height }] : [],
  )
  const block = inclusions.find(({ hash, height }) => (hashes.get(height) ?? hash) === hash)
  if (block) return { fate: 'included', blocks: [block] }
  // A reorg since the reading, or an index that still has a reverted block.
  if (inclusions.length > 0) return { fate: 'unknown' }
  const failed = found.find(each => each?.state === 'failed')
  if (failed) return { fate: 'failed', blocks: [{ hash: failed.block, height: failed.height }], failure: failed.reason }
  if (found.some(each => each?.state === 'pending')) return { fate: 'pool' }
  const errors = answers.map(answer =>
    answer.status === 'rejected' && answer.reason instanceof NodeRefused ? answer.reason : undefined,
  )
  const displaced = errors.find(error => error?.status === GONE)
  if (displaced) return { fate: 'refused', refused: displaced.message, isUnsendable: true }
  // A running node that cannot tell may have it. One on standby refuses its status too.
  const refusing = clients.filter((_, index) => errors[index]?.status === 503)
  const statuses = await Promise.allSettled(refusing.map(client => client.status({ signal })))
  if (statuses.some(({ status }) => status === 'fulfilled')) return { fate: 'missing' }
  if (found.length > 0) return { fate: 'lost' }
  const unreadable = errors.find(error => error?.status === NOT_IMPLEMENTED)
  return { fate: 'unknown', ...(unreadable && { doubt: unreadable.message }) }
}
