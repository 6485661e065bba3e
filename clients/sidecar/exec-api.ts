// Asks a program that Trellis does not know, through commands of the testnet's file (docs/any-program.md).

import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import type { ValidatorSet } from '../../api/observation.ts'
import { fill } from '../../api/placeholders.ts'
import { tryParseJson } from '../../foundation/json.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import type { Submission, TransactionView } from '../../runtime/http/view.ts'
import type { ChainApi, ChainApiParts, ClientBlock, ClientPeer } from './chain-api.ts'
import { type ClientTime, stepOf } from './client-times.ts'
import { commandRunner, lineRunner, MAX_SHOWN_CHARS } from './exec-commands.ts'
import { allSucceeded } from './load.ts'

/** Blocks, and ids of transactions in them, that are remembered. */
const KEPT_BLOCKS = 2_000
const KEPT_TRANSACTIONS = 100_000
const MAX_PROBLEM_CHARS = 1_024

const height = z.int().min(0)
const hash = z
  .string()
  .transform(text => text.toLowerCase().replace(/^0x/, ''))
  .pipe(z.string().regex(/^[0-9a-f]{64}$/, 'expected 64 hex digits'))
/** Milliseconds since the epoch, or RFC 3339. Smaller numbers are seconds. */
const time = z.union([z.number().min(1e11), z.iso.datetime({ offset: true }).transform(text => Date.parse(text))], {
  error: 'expected milliseconds since the epoch, or a text such as 2026-01-01T00:00:00Z',
})
/** Its name or public key. */
const validator = z.string().max(256)
const MAX_VALIDATORS = 4_096
const blockSchema = z.object({
  height,
  hash,
  parent: hash,
  time,
  producer: validator.default(''),
  /** Whose turn it is after this block. */
  nextProposer: validator.optional(),
  transactions: z.array(hash).default([]),
  /** The validators that signed it, and those against which it contains a proof of double signing. */
  signers: z.array(validator).max(MAX_VALIDATORS).optional(),
  doubleSigners: z.array(validator).max(MAX_VALIDATORS).default([]),
})
const answerSchema = z.object({
  height,
  hash: hash.optional(),
  version: z.string().max(256).default(''),
  /** Why it does not work. Null and an empty text mean that it does. */
  problem: z.string().nullish(),
  chainId: z.union([z.string().max(256), z.int().transform(String)]).optional(),
  finalized: z.object({ height, hash }).optional(),
  /** The time by the client's own clock. */
  now: time.optional(),
  /** The root of the state after the block `hash`. */
  stateRoot: z.string().max(256).optional(),
  /** The weight of each validator of that block. */
  validators: z.record(validator, z.number().min(0)).optional(),
  /** Names, identities or addresses; without them the connections count. */
  peers: z.array(z.string().max(256)).max(5_000).optional(),
  /** The blocks of the main chain, lowest first. */
  blocks: z.array(blockSchema),
})
type Answer = z.infer<typeof answerSchema>

export function execApi(parts: ChainApiParts): ChainApi {
  const { config, connections, peerAt } = parts
  const { client, nodes } = config
  const field = client.watch ? 'watch' : 'status'
  const statusCommand = client[field]!
  const run = commandRunner(parts)
  const query = client.watch ? lineRunner(parts, client.watch) : (from: string) => run(fill(statusCommand, { from }))
  const producers = new Map(
    nodes.flatMap(({ name, validator }) => (validator ? [name, validator].map(key => [key, validator] as const) : [])),
  )
  /** Transactions of the blocks that were read last, by hash of the block. */
  const transactions = new Map<string, { readonly height: number; readonly ids: readonly string[] }>()
  let latest: Answer = { height: 0, version: '', blocks: [] }
  const keyOf = (validator: string): string => producers.get(validator.replace(/^0x/, '')) ?? validator
  let validators: ValidatorSet | undefined
  const ownKey = producers.get(config.name)
  /** When the command was started that printed `latest`. */
  let latestAt = 0
  /** The newest time from the client's clock, until it is taken. */
  let shownTime: ClientTime | undefined

  /** Trellis sends an unknown program no request of its own, so this is `now` of an answer, or the time of a new block of its validator. */
  function timeIn({ now, blocks }: Answer, askedAt: number): ClientTime | undefined {
    const own = blocks.findLast(({ height, producer }) => height > latest.height && keyOf(producer) === ownKey)
    const time = now ?? own?.time
    if (time === undefined) return undefined
    return { time, stepMs: stepOf(time), from: now === undefined ? latestAt : askedAt, to: Date.now() }
  }

  async function read(from: number): Promise<Answer> {
    const askedAt = Date.now()
    const answer = answerOf(await query(String(from)), `the command \`${field}\``)
    for (const { hash, height, transactions: ids } of answer.blocks) {
      transactions.delete(hash)
      transactions.set(hash, { height, ids })
    }
    let count = [...transactions.values()].reduce((sum, { ids }) => sum + ids.length, 0)
    for (const [hash, { ids }] of transactions) {
      if (transactions.size <= KEPT_BLOCKS && count <= KEPT_TRANSACTIONS) break
      transactions.delete(hash)
      count -= ids.length
    }
    shownTime = timeIn(answer, askedAt) ?? shownTime
    latest = answer
    latestAt = askedAt
    return answer
  }

  const blocksOf = ({ blocks }: Answer, from: number, to: number): ClientBlock[] =>
    blocks
      .filter(({ height }) => height >= from && height <= to)
      .map(({ hash, parent, height, time, producer, nextProposer, transactions, signers, doubleSigners }) => ({
        hash,
        parent,
        height,
        timestamp: time,
        producer: producers.get(producer.replace(/^0x/, '')) ?? '',
        ...(nextProposer && { nextProposer: keyOf(nextProposer) }),
        transactionCount: transactions.length,
        ...(signers && { unsigned: [...new Set(producers.values()).difference(new Set(signers.map(keyOf)))] }),
        equivocations: doubleSigners.map(signer => ({ producer: keyOf(signer), height })),
      }))

  /** The peer that a name, an identity or the address of a connection means. */
  function peerOf(text: string, carried: readonly ClientPeer[] = []): ClientPeer {
    const id = nodes.find(({ name }) => name === text)?.peerId ?? peerAt(text) ?? text
    return carried.find(peer => peer.id === id) ?? { id, address: text, direction: 'outbound' }
  }

  return {
    reportsBlocks: false,
    async head() {
      const answer = await read(latest.height + 1)
      const { height, hash, version, finalized, problem, chainId, stateRoot: root, validators: weights } = answer
      const members = Object.entries(weights ?? {})
        .flatMap(([name, weight]) => (weight > 0 ? [{ key: keyOf(name), weight }] : []))
        .sort((a, b) => a.key.localeCompare(b.key))
      if (weights && !isDeepStrictEqual(members, validators?.members)) validators = { fromHeight: height, members }
      const always = {
        height,
        version,
        ...(finalized && { finalized }),
        ...(problem && { problem: problem.slice(0, MAX_PROBLEM_CHARS) }),
        ...(chainId && { parameters: { chainId } }),
      }
      if (height === 0 || !hash) return always
      return { ...always, hash, ...(root && { state: { height, hash, root } }) }
    },
    validators: () => validators,
    async blocks(from, to) {
      const isListed = latest.blocks.some(({ height }) => height === from) && (latest.blocks.at(-1)?.height ?? 0) >= to
      const answer = isListed ? latest : await read(from)
      // Older blocks may be pruned.
      if (answer.blocks.length === 0 && from === answer.height)
        throw new Error(`${statusCommand.join(' ')} printed no block from height ${from} on`)
      return blocksOf(answer, from, to)
    },
    async transactions({ hash, height }) {
      const ids =
        transactions.get(hash)?.ids ?? (await read(height)).blocks.find(block => block.hash === hash)?.transactions
      if (!ids) throw new Error(`${statusCommand.join(' ')} no longer prints the block ${hash}`)
      return ids
    },
    async peers() {
      const carried = connections()
      return latest.peers?.map(text => peerOf(text, carried)) ?? carried
    },
    async pool() {
      return { count: 0, bytes: 0 }
    },
    async time() {
      const time = shownTime
      shownTime = undefined
      return time
    },
    submit: async () => ({ kind: 'refused', reason: 'the testnet has no command `submit`' }),
    async transaction(id): Promise<TransactionView | undefined> {
      for (const [hash, { height, ids }] of transactions) {
        if (!ids.includes(id)) continue
        const [now] = await this.blocks(height, height)
        const finalized = height <= (latest.finalized?.height ?? 0)
        if (now?.hash === hash) return { id, state: 'included', block: hash, height, finalized }
      }
      throw new HttpError('busy', 'this client does not report pending transactions')
    },
    async start() {},
  }
}

/** Returns the function that sends a transaction through `exec.submit`. */
export function commandSubmit(parts: ChainApiParts, command: readonly string[]): ChainApi['submit'] {
  const run = commandRunner(parts)
  return async (bytes): Promise<Submission> => {
    const text = Buffer.from(bytes).toString('utf8')
    if (!/^[\x20-\x7e]+$/.test(text)) return { kind: 'malformed', reason: 'it is not printable text' }
    const printed = await run(fill(command, { transaction: text })).catch((error: Error) => error)
    if (printed instanceof Error) return { kind: 'refused', reason: printed.message }
    const id = hash.safeParse(printed.trim())
    return id.success
      ? { kind: 'accepted', id: id.data }
      : { kind: 'refused', reason: `the command \`submit\` printed no transaction id: ${shown(printed.trim())}` }
  }
}

/** Returns the sender of the load through `exec.submit`. Its commands run apart from those of canaries, which a slow one would block. */
export function commandLoad(
  parts: ChainApiParts,
  command: readonly string[],
  api: Pick<ChainApi, 'transactions'>,
): NonNullable<ChainApi['load']> {
  return ({ payloadBytes }) => {
    const submit = commandSubmit(parts, command)
    const prefix = `load-${parts.config.name}-${Date.now()}`
    let count = 0
    return {
      send: async () => [await submit(Buffer.from(`${prefix}-${count++}`.padEnd(payloadBytes, '.')))],
      results: async block => allSucceeded(await api.transactions(block)),
    }
  }
}

const shown = (text: string): string => JSON.stringify(text.slice(0, MAX_SHOWN_CHARS))

/** @throws Error that says what is wrong with the text */
function answerOf(printed: string, command: string): Answer {
  const json = tryParseJson(printed)
  if (json === undefined) throw new Error(`${command} printed no JSON: ${shown(printed)}`)
  const { success, data, error } = answerSchema.safeParse(json)
  if (!success) {
    const [{ path, message } = { path: [], message: '' }] = error.issues
    throw new Error(`${command} printed an invalid ${path.join('.') || 'answer'}: ${message}`)
  }
  for (const [index, { height }] of data.blocks.entries()) {
    const below = data.blocks[index - 1]
    if (below && below.height !== height - 1)
      throw new Error(`${command} printed block ${height} after block ${below.height}`)
  }
  if (data.height > 0 && data.hash === undefined) throw new Error(`${command} printed a height without \`hash\``)
  const newest = data.blocks.at(-1)
  if (newest?.height === data.height && newest.hash !== data.hash)
    throw new Error(`${command} printed two hashes for height ${data.height}`)
  return data
}
