// Replaces single fields of a standard API by the expressions in `api.head` and `api.block` (docs/guides/json-apis.md).

import { type ApiRequest, blockFieldNames, hasRequest, headFieldNames } from '../../api/client/client-api.ts'
import type { BlockRef } from '../../api/observing/observation.ts'
import { hashKey } from '../../api/values/hash.ts'
import { required } from '../../foundation/required.ts'
import { describeApi } from '../families/specs.ts'
import { type ClientAnswer, parseAnswer } from '../observer/answer.ts'
import type { ChainApi, ChainApiParts, ClientBlock } from '../observer/chain-api.ts'
import { stepOf } from '../observer/client-times.ts'
import { idleWallet, withParts } from '../observer/workload/lasting-wallet.ts'
import { AnswerFields } from './answer-fields.ts'
import { ApiRequests } from './api-requests.ts'
import { readMappedField } from './mapped-api.ts'

const SOURCE = '`exec.api`'

/** Returns the standard API with the fields that the file maps. They cost a further request for each head or block. */
export function withReplacedFields(api: ChainApi, parts: ChainApiParts): ChainApi {
  const { client } = parts.config
  const { standard, notReady, head = {}, block = {} } = required(client.speaks, '`exec.api`')
  const requests = new ApiRequests(client)
  const fields = new AnswerFields(parts, api.findValidator)
  const reread = api.reread?.bind(api)
  let latest: ClientAnswer | undefined

  /** Returns the values of the mapped fields for a block. */
  async function read(kind: 'head' | 'block', { height, hash }: BlockRef): Promise<Record<string, unknown>> {
    const mapping: ApiRequest & Record<string, unknown> = { head, block }[kind]
    const names = (kind === 'head' ? headFieldNames : blockFieldNames).filter(name => name in mapping)
    if (names.length === 0) return {}
    const variables = { height, hash }
    const values = {} as Record<string, unknown>
    const request = hasRequest(mapping)
      ? mapping
      : required(describeApi(standard).blockRequest, 'the request for a block of the API', standard)
    const { value: input } = await requests.send(`api.${kind}`, request, { variables })
    if (input === null) throw new Error(`it no longer serves its block ${height}`)
    for (const name of names) {
      const evaluation = { field: `api.${kind}.${name}`, text: String(mapping[name]), input, variables }
      values[name] = readMappedField(name, evaluation, await requests.evaluate(evaluation))
    }
    return values
  }

  /** Returns the mapped fields of a block. Its `parent` is only a stand-in, which the schema demands. */
  async function readBlock({ height, hash }: BlockRef): Promise<ClientAnswer['blocks'][number]> {
    const blocks = [{ height, hash, parent: hash, ...(await read('block', { height, hash })) }]
    return required(parseAnswer({ height, hash, blocks }, SOURCE).blocks[0], 'the parsed block')
  }

  /**
   * Returns the wallet with the file's list of transactions. It offers no queries, because its lookups would expect
   * other ids, and its reads would need receipts.
   */
  const withListed = (usual = idleWallet) =>
    withParts(usual, {
      terms: async () => ({ ...(await usual.terms()), keys: [], queries: [] }),
      async results({ hash, height }) {
        const onChain = async () => (await api.blocks(height, height)).find(each => each.hash === hash)
        // A request of the file may ask by height, so the block must be on the main chain before and after it.
        const listed = (await onChain()) && (await readBlock({ hash, height }))
        const found = listed && (await onChain())
        return found ? { hash, height, parent: found.parent, transactions: listed.transactions } : null
      },
    })

  /** Returns a block of the standard reader with the fields that `api.block` maps. */
  const replaceIn = async (usual: ClientBlock) => replace(usual, fields.block(await readBlock(usual)), block)

  /**
   * Returns the block that the file's `finalized` names, with its hash written as the standard reader writes it. If the
   * two hashes are of different blocks, the named one is kept. The height is capped at the head `top`, because the
   * file's request came later, and may name a newer block.
   */
  async function finalBlock(named: Partial<BlockRef> = {}, top: BlockRef): Promise<BlockRef | undefined> {
    const height = Math.min(named.height ?? 0, top.height)
    if (height === 0) return undefined
    const [found] = height === top.height ? [top] : await api.blocks(height, height)
    const isOther = named.hash && height === named.height && hashKey(named.hash) !== hashKey(found?.hash ?? '')
    if (isOther && named.hash) return { height, hash: named.hash }
    if (!found) throw new Error(`it serves no block at its final height ${height}`)
    return { height, hash: found.hash }
  }

  return {
    ...api,
    async head(onAnswer) {
      // Readiness is checked before the head. Otherwise a client could show an old head while it starts, become ready
      // between the two requests, and have that head accepted.
      if (notReady)
        await new ApiRequests(client, notReady).send(
          'api.head',
          required(describeApi(standard).statusRequest, 'the request for the status of the API', standard),
        )
      const usual = await api.head(onAnswer)
      const { height, hash } = usual
      if (hash === undefined) return usual
      const values = await read('head', { height, hash })
      // A request of the file may have answered for a newer head, whose state must not be taken for this one's.
      const hasMoved = head.stateRoot && hasRequest(head) && (await api.head()).hash !== hash
      const finalized = await finalBlock(values.finalized as BlockRef | undefined, { height, hash })
      latest = parseAnswer(
        { ...values, ...(hasMoved && { stateRoot: undefined }), height, hash, finalized, blocks: [] },
        SOURCE,
      )
      return replace(usual, fields.head(latest), head)
    },
    blocks: async (from, to) => await Promise.all((await api.blocks(from, to)).map(replaceIn)),
    ...(reread && { reread: each => reread(each).then(found => found && replaceIn(found)) }),
    ...(block.transactions && {
      transactions: async each => (await readBlock(each)).transactions.map(({ id }) => id),
      wallet: load => withListed(api.wallet?.(load)),
    }),
    ...(head.peers && { peers: async () => fields.peers(latest) }),
    ...(head.validators && { validators: () => fields.validators }),
    ...(head.consensus && { consensus: async () => latest && fields.consensus(latest) }),
    ...(head.now && {
      async time() {
        const from = Date.now()
        const time = latest && ((await read('head', latest as BlockRef)).now as number | undefined)
        return time ? { time, stepMs: stepOf(time), from, to: Date.now() } : undefined
      },
    }),
  }
}

/** This maps the names of fields in the file to their names in a `ClientHead` or `ClientBlock`, where they differ. */
const readerNames: Readonly<Record<string, string | string[]>> = {
  producer: ['producer', 'isAnonymous'],
  chainId: 'parameters',
  stateRoot: 'state',
  time: 'timestamp',
  transactions: 'transactionCount',
  signers: 'unsigned',
  doubleSigners: 'equivocations',
}

/**
 * Returns `usual` with each field that the mapping names taken from `mapped`. A field that `mapped` lacks is removed.
 */
function replace<T extends object>(usual: T, mapped: T, mapping: object): T {
  const names = Object.keys(mapping).flatMap(name => readerNames[name] ?? name)
  const kept = Object.entries(usual).filter(([name]) => !names.includes(name))
  return Object.fromEntries([...kept, ...Object.entries(mapped).filter(([name]) => names.includes(name))]) as T
}
