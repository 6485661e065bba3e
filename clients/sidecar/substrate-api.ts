// Asks a node of Substrate (the Polkadot SDK) over its JSON-RPC port.
import { z } from 'zod'
import type { BlockRef } from '../../api/observation.ts'
import type { ChainApi, ClientBlock } from './chain-api.ts'
import { askDateHeader } from './client-clock.ts'
import { postJson } from './json-request.ts'
import {
  parseAnswer,
  prefixedHash,
  type StandardApiParts,
  standardLimits,
  withoutTransactions,
} from './standard-api.ts'

/** The storage key of `Timestamp.Now`: twox128 of both names. */
const TIME_KEY = '0xf0c365c3cf59d671eb72da0e7a4113c49f1f0515f462cdcf84e0f1d6045dfcbb'

const withResult = <T>(result: z.ZodType<T>) => z.object({ result }).transform(answer => answer.result)
const hashSchema = withResult(prefixedHash)
const hashOrNoneSchema = withResult(prefixedHash.nullable())
const headerSchema = withResult(
  z.object({
    parentHash: prefixedHash,
    number: z
      .string()
      .regex(/^0x[0-9a-f]{1,13}$/)
      .transform(Number),
  }),
)
const versionSchema = withResult(z.string().max(256))
const healthSchema = withResult(z.object({ peers: z.int().min(0) }))
/** Milliseconds since the epoch; 0 for an old block whose state the node has discarded. */
const timeSchema = withResult(z.string().regex(/^0x[0-9a-f]{16}$/))
  .transform(text => Number(Buffer.from(text.slice(2), 'hex').readBigUInt64LE()))
  .catch(0)

export function substrateApi({ config: { client, genesisHash }, connections }: StandardApiParts): ChainApi {
  const url = `http://${client.host}:${client.api}`
  let version: string | undefined

  const ask = async <T>(schema: z.ZodType<T>, method: string, ...params: readonly unknown[]): Promise<T> =>
    parseAnswer(schema, method, await postJson(url, { jsonrpc: '2.0', id: 1, method, params }, standardLimits))

  async function refBy(method: string): Promise<BlockRef> {
    const hash = await ask(hashSchema, method)
    return { hash, height: (await ask(headerSchema, 'chain_getHeader', `0x${hash}`)).number }
  }

  async function blockOf(hash: string): Promise<ClientBlock> {
    const { number: height, parentHash } = await ask(headerSchema, 'chain_getHeader', `0x${hash}`)
    const timestamp = await ask(timeSchema, 'state_getStorage', TIME_KEY, `0x${hash}`)
    return {
      hash,
      parent: height === 1 ? genesisHash : parentHash,
      height,
      timestamp,
      producer: '',
      transactionCount: 0,
    }
  }

  return {
    ...withoutTransactions,
    time: () => askDateHeader(client),
    async head() {
      version ??= await ask(versionSchema, 'system_version')
      // First, so that it is an ancestor of the head.
      const finalized = await refBy('chain_getFinalizedHead')
      const { hash, height } = await refBy('chain_getBlockHash')
      return { version, height, ...(height > 0 && { hash }), ...(finalized.height > 0 && { finalized }) }
    },
    // Along the parents, so that they are one chain also during a reorg.
    async blocks(from, to) {
      const blocks: ClientBlock[] = []
      const newest = await ask(hashOrNoneSchema, 'chain_getBlockHash', to)
      if (newest === null) throw new Error('a reorg changed the chain while it was read')
      for (let height = to; height >= Math.max(1, from); height--)
        blocks.push(await blockOf(blocks.at(-1)?.parent ?? newest))
      return blocks.reverse()
    },
    // Only unsafe methods name the peers. A connection alone makes no peer: the other node may have another chain.
    async peers() {
      const { peers } = await ask(healthSchema, 'system_health')
      return peers === 0 ? [] : connections()?.slice(0, peers)
    },
  }
}
