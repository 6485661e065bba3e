// Reads a client that Trellis does not know, through the commands or the mapping in the Testnet
// (docs/guides/own-client.md).

import { fill } from '../../api/client/placeholders.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { required } from '../../foundation/required.ts'
import { type ClientAnswer, parseAnswer } from '../observer/answer.ts'
import type { ChainApi, ChainApiParts, ClientBlock } from '../observer/chain-api.ts'
import { type ClientTime, stepOf } from '../observer/client-times.ts'
import { ContractError } from '../observer/contract-error.ts'
import { idleWallet } from '../observer/workload/lasting-wallet.ts'
import { AnswerFields } from './answer-fields.ts'
import { commandRunner, lineRunner, MAX_SHOWN_CHARS } from './exec-commands.ts'
import { ListedResults } from './listed-results.ts'

/** A source of the answers that docs/guides/own-client.md describes: a command, or a mapping of a JSON API. */
export interface AnswerSource {
  /** Errors call the source by this name. */
  readonly name: string
  /** Returns the answer with the first blocks from `from` on. It may leave out those above `to`. */
  ask(from: number, to?: number): Promise<unknown>
  /**
   * Returns a reason for doubt as long as the source has never listed a transaction, because empty blocks may then be
   * its mistake.
   */
  whyNoTransactions(): string | undefined
}

/** Returns the command `status` or `watch` as a source. */
export function commandSource(parts: ChainApiParts): AnswerSource {
  const { status, watch } = parts.config.client
  const name = `the command \`${watch ? 'watch' : 'status'}\``
  const run = commandRunner(parts)
  const query = watch
    ? lineRunner(parts, watch)
    : (from: string) => run(fill(required(status, 'the command `status`'), { from }))
  let hasListedTransactions = false
  return {
    name,
    whyNoTransactions: () => (hasListedTransactions ? undefined : `${name} has given no block with \`transactions\``),
    async ask(from) {
      const printed = await query(String(from))
      hasListedTransactions ||= printed.includes('"transactions"')
      return jsonOf(printed, name)
    },
  }
}

/** Returns a reader that gets everything from the answers of one source. */
export function execApi(parts: ChainApiParts, { name: source, ask, whyNoTransactions }: AnswerSource): ChainApi {
  const { client, name } = parts.config
  const fields = new AnswerFields(parts)
  const results = new ListedResults(async ({ height }) => parseAnswer(await ask(height, height), source).blocks)
  const mapping = client.speaks?.block ?? client.speaks?.blocks
  let latest: ClientAnswer = { height: 0, version: '', blocks: [] }
  const ownKey = fields.keyOf(name)
  /** This is when the request began whose answer is `latest`. */
  let latestAt = 0
  /** `latest` lists every block from this height up to its last one. */
  let latestFrom = Number.POSITIVE_INFINITY
  /** This is the newest time from the client's clock. `time` clears it. */
  let shownTime: ClientTime | undefined

  /**
   * Returns what an answer shows of the client's clock: its `now`, or else the time of a new block that this node has
   * made, which was read from the clock since the previous request. Trellis knows no request for the time of an unknown
   * program.
   */
  function timeIn({ now, blocks }: ClientAnswer, askedAt: number): ClientTime | undefined {
    const ownBlock = blocks.findLast(
      ({ height, producer }) => height > latest.height && fields.keyOf(producer) === ownKey,
    )
    const time = now ?? (client.blockTimes === 'other' ? undefined : ownBlock?.time)
    if (time === undefined) return undefined
    return { time, stepMs: stepOf(time), from: now === undefined ? latestAt : askedAt, to: Date.now() }
  }

  /** Asks the source for the blocks from `from` on, and keeps the answer as `latest`. */
  async function read(from: number, to?: number): Promise<ClientAnswer> {
    const askedAt = Date.now()
    const answer = parseAnswer(await ask(from, to), source)
    results.add(answer.blocks)
    shownTime = timeIn(answer, askedAt) ?? shownTime
    latest = answer
    latestAt = askedAt
    latestFrom = Math.min(from, answer.blocks[0]?.height ?? from)
    return answer
  }

  const blocksOf = ({ blocks }: ClientAnswer, from: number, to: number): ClientBlock[] =>
    blocks.filter(({ height }) => height >= from && height <= to).map(block => fields.block(block))

  return {
    reportsBlocks: false,
    maySkipHeights: true,
    hasOwnNotation: true,
    head: async () => fields.head(await read(latest.height + 1)),
    validators: () => fields.validators,
    consensus: async () => fields.consensus(latest),
    async blocks(from, to) {
      const isListed = latestFrom <= from && (latest.blocks.at(-1)?.height ?? 0) >= to
      const answer = isListed ? latest : await read(from, to)
      // Only a missing head is a mistake, because older blocks may be pruned.
      if (answer.blocks.length === 0 && from === answer.height)
        throw new ContractError(`${source} gave no block from height ${from} on: list the head in \`blocks\``, 'blocks')
      return blocksOf(answer, from, to)
    },
    async transactions(block) {
      const found = await results.of(block)
      if (!found) throw new Error(`${source} no longer gives the block ${block.hash}`)
      return found.transactions.map(({ id }) => id)
    },
    wallet: () => ({
      ...idleWallet,
      async results(block) {
        if (mapping && !mapping.transactions) return null
        const found = await results.of(block)
        const doubt = whyNoTransactions()
        if (doubt) throw new Error(doubt)
        return found
      },
    }),
    peers: async () => fields.peers(latest),
    async pool() {
      return { count: 0, bytes: 0 }
    },
    async time() {
      const time = shownTime
      shownTime = undefined
      return time
    },
    async start() {},
  }
}

const shown = (text: string): string => JSON.stringify(text.slice(0, MAX_SHOWN_CHARS))

/**
 * Parses what a command has printed.
 * @throws ContractError if it is no JSON, or Error if it is empty, as it is for a pipeline whose request has failed
 */
function jsonOf(printed: string, source: string): unknown {
  if (printed.trim() === '') throw new Error(`${source} printed nothing`)
  const json = tryParseJson(printed)
  if (json !== undefined) return json
  const fix =
    'print only one JSON object with `height`, `hash` and `blocks`, or exit with an error while the client is not ready'
  throw new ContractError(`${source} printed no JSON: ${shown(printed)}; ${fix}`)
}
