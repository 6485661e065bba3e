// Asks a program that Trellis does not know, through the commands or the mapping of the testnet's file (docs/guides/own-client.md).

import { isDeepStrictEqual } from 'node:util'
import { hashKey } from '../../api/hash.ts'
import type { ValidatorSet } from '../../api/observation.ts'
import { fill } from '../../api/placeholders.ts'
import { tryParseJson } from '../../foundation/json.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import type { TransactionView } from '../../runtime/http/view.ts'
import { type ClientAnswer, parseAnswer } from '../observer/answer.ts'
import type { ChainApi, ChainApiParts, ClientBlock, ClientPeer } from '../observer/chain-api.ts'
import { type ClientTime, stepOf } from '../observer/client-times.ts'
import { validatorName } from '../observer/consensus-watch.ts'
import { ContractError } from '../observer/contract-error.ts'
import { commandRunner, lineRunner, MAX_SHOWN_CHARS } from './exec-commands.ts'

/** Blocks, and ids of transactions in them, that are remembered. */
const KEPT_BLOCKS = 2_000
const KEPT_TRANSACTIONS = 100_000
const MAX_PROBLEM_CHARS = 1_024

/** Where the answers of docs/guides/own-client.md come from. */
export interface AnswerSource {
  /** How errors name it. */
  readonly name: string
  /** Returns the answer with the first blocks from `from` on. It may leave out those above `to`. */
  ask(from: number, to?: number): Promise<unknown>
  /** Returns a reason while blocks without transactions may as well be a mistake of the source. */
  whyNoTransactions?(): string | undefined
}

/** Returns the command `status` or `watch` as a source. */
export function commandSource(parts: ChainApiParts): AnswerSource {
  const { status, watch } = parts.config.client
  const name = `the command \`${watch ? 'watch' : 'status'}\``
  const run = commandRunner(parts)
  const query = watch ? lineRunner(parts, watch) : (from: string) => run(fill(status!, { from }))
  return { name, ask: async from => jsonOf(await query(String(from)), name) }
}

export function execApi(
  { config, connections, peerAt }: ChainApiParts,
  { name: source, ask, whyNoTransactions }: AnswerSource,
): ChainApi {
  const { client, nodes } = config
  const producers = new Map(
    nodes.flatMap(({ name, validator }) => (validator ? [name, validator].map(key => [key, validator] as const) : [])),
  )
  /** Transactions of the blocks that were read last, by hash of the block. */
  const transactions = new Map<string, { readonly height: number; readonly ids: readonly string[] }>()
  let latest: ClientAnswer = { height: 0, version: '', blocks: [] }
  const keyOf = (validator: string): string => producers.get(validator.replace(/^0x/, '')) ?? validator
  let validators: ValidatorSet | undefined
  const ownKey = producers.get(config.name)
  /** When the command was started that printed `latest`. */
  let latestAt = 0
  /** `latest` lists every block from this height up to its last one. */
  let latestFrom = Number.POSITIVE_INFINITY
  /** The newest time from the client's clock, until it is taken. */
  let shownTime: ClientTime | undefined

  /** Trellis sends an unknown program no request of its own, so this is `now` of an answer, or the time of a new block of its validator. */
  function timeIn({ now, blocks }: ClientAnswer, askedAt: number): ClientTime | undefined {
    const own = blocks.findLast(({ height, producer }) => height > latest.height && keyOf(producer) === ownKey)
    const time = now ?? (client.blockTimes === 'other' ? undefined : own?.time)
    if (time === undefined) return undefined
    return { time, stepMs: stepOf(time), from: now === undefined ? latestAt : askedAt, to: Date.now() }
  }

  async function read(from: number, to?: number): Promise<ClientAnswer> {
    const askedAt = Date.now()
    const answer = parseAnswer(await ask(from, to), source)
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
    latestFrom = Math.min(from, answer.blocks[0]?.height ?? from)
    return answer
  }

  const blocksOf = ({ blocks }: ClientAnswer, from: number, to: number): ClientBlock[] =>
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
    maySkipHeights: true,
    hasOwnNotation: true,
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
    async consensus() {
      const { height, consensus } = latest
      const missing = consensus?.missing?.map(validator => validatorName(config, keyOf(validator)))
      return consensus && { ...consensus, height: consensus.height ?? height + 1, missing }
    },
    async blocks(from, to) {
      const isListed = latestFrom <= from && (latest.blocks.at(-1)?.height ?? 0) >= to
      const answer = isListed ? latest : await read(from, to)
      // Older blocks may be pruned.
      if (answer.blocks.length === 0 && from === answer.height)
        throw new ContractError(`${source} gave no block from height ${from} on: list the head in \`blocks\``, 'blocks')
      return blocksOf(answer, from, to)
    },
    async transactions({ hash, height }) {
      const ids =
        transactions.get(hash)?.ids ??
        (await read(height, height)).blocks.find(block => block.hash === hash)?.transactions
      if (!ids) throw new Error(`${source} no longer gives the block ${hash}`)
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
    submit: async () => ({ kind: 'refused', reason: 'the testnet has no `exec.submit`' }),
    async transaction(id): Promise<TransactionView | undefined> {
      const key = hashKey(id)
      for (const [hash, { height, ids }] of transactions) {
        if (!ids.some(other => hashKey(other) === key)) continue
        const [now] = await this.blocks(height, height)
        const finalized = height <= (latest.finalized?.height ?? 0)
        if (now?.hash === hash) return { id, state: 'included', block: hash, height, finalized }
      }
      const doubt = whyNoTransactions?.()
      if (doubt) throw new HttpError('not-implemented', doubt)
      throw new HttpError('busy', 'this client does not report pending transactions')
    },
    async start() {},
  }
}

const shown = (text: string): string => JSON.stringify(text.slice(0, MAX_SHOWN_CHARS))

/** @throws ContractError, or Error when the command printed nothing, as a pipeline does whose request has failed */
function jsonOf(printed: string, source: string): unknown {
  if (printed.trim() === '') throw new Error(`${source} printed nothing`)
  const json = tryParseJson(printed)
  if (json !== undefined) return json
  const fix =
    'print only one JSON object with `height`, `hash` and `blocks`, or exit with an error while the client is not ready'
  throw new ContractError(`${source} printed no JSON: ${shown(printed)}; ${fix}`)
}
