// What the proxy knows of each client: how to move its API to another port, and which answers are about a final block.
// It follows the clients' public APIs, and not the requests that Trellis happens to make.
import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { parse } from 'smol-toml'
import { z } from 'zod'
import { BtcdRpc } from '../../../../clients/bitcoin/btcd-rpc.ts'

export interface Call {
  readonly id?: unknown
  readonly method: string
  readonly params?: unknown
}

export interface HiddenNode {
  /** The address at which Trellis expects the API. */
  readonly host: string
  readonly port: number
  /** The arguments with which the program serves its API on the hidden port instead. */
  readonly args: readonly string[]
  /** The files of a node that speaks TLS. */
  readonly tls?: { readonly cert: string; readonly key: string }
  /** Returns the method with those parameters that choose the form of its answer. */
  kindOf(call: Call): string
  /** Tells whether the request names a final block or a transaction in one. It may ask the node. */
  isAboutFinalBlock(call: Call, result: unknown): Promise<boolean>
}

/** The depth at which Bitcoin's users take a block as final. */
const CONFIRMATIONS = 6

async function ask(url: string, method: string, params: object) {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params })
  const response = await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body })
  return Object(Object(await response.json()).result)
}

/** Returns a test for heights. It reads the final height again only for a height above it, and once for a whole batch. */
function finalHeights(read: () => Promise<number>): (height: number) => Promise<boolean> {
  let final = -1
  let reading: Promise<number> | undefined
  return async height => {
    if (height > final) {
      reading ??= read().finally(() => {
        reading = undefined
      })
      final = (await reading) || final
    }
    return height <= final
  }
}

/** The position of the block among the parameters, for the methods of `eth` that do not have it first. */
const blockPositions: Readonly<Record<string, number>> = {
  eth_getBalance: 1,
  eth_getCode: 1,
  eth_getTransactionCount: 1,
  eth_call: 1,
  eth_estimateGas: 1,
  eth_createAccessList: 1,
  eth_feeHistory: 1,
  eth_getStorageAt: 2,
  eth_getProof: 2,
}

function geth(args: readonly string[], hiddenPort: number): HiddenNode {
  const host = args[args.indexOf('--http.addr') + 1]!
  const portAt = args.indexOf('--http.port') + 1
  const url = `http://${host}:${hiddenPort}`
  const isFinal = finalHeights(async () =>
    Number((await ask(url, 'eth_getBlockByNumber', ['finalized', false])).number),
  )
  const heightOf = async ({ method, params }: Call, result: unknown): Promise<number> => {
    const given = Object(params)[blockPositions[method] ?? 0]
    if (/^eth_get(Raw)?Transaction(Receipt|ByHash)$/.test(method)) {
      const transaction = typeof result === 'string' ? await ask(url, 'eth_getTransactionByHash', [given]) : result
      return Number(Object(transaction).blockNumber ?? Number.NaN)
    }
    if (!(method in blockPositions || /^eth_get.*(Block|Header|Logs)/.test(method))) return Number.NaN
    const block = given?.blockHash ?? given?.blockNumber ?? given?.toBlock ?? given
    if (block === 'finalized' || block === 'earliest') return 0
    return Number(/^0x\w{64}$/.test(block) ? (await ask(url, 'eth_getBlockByHash', [block, false])).number : block)
  }
  return {
    host,
    port: Number(args[portAt]),
    args: args.with(portAt, String(hiddenPort)),
    kindOf: ({ method, params }) =>
      [method, ...[params].flat().filter(each => typeof each === 'boolean' || /^[a-z]+$/.test(`${each ?? ''}`))].join(
        ' ',
      ),
    isAboutFinalBlock: async (call, result) => await isFinal(await heightOf(call, result)),
  }
}

function cometbft(args: readonly string[], hiddenPort: number): HiddenNode {
  const config = parse(readFileSync(join(args[args.indexOf('--home') + 1]!, 'config/config.toml'), 'utf8'))
  const { hostname: host, port } = new URL(Object(config.rpc).laddr)
  const url = `http://${host}:${hiddenPort}`
  const isFinal = finalHeights(async () => Number((await ask(url, 'status', {})).sync_info.latest_block_height))
  return {
    host,
    port: Number(port),
    args: [...args, '--rpc.laddr', `tcp://${host}:${hiddenPort}`],
    kindOf: ({ method, params }) => `${method} ${Object(params).path ?? ''}`.trim(),
    async isAboutFinalBlock({ method, params }, result) {
      // The commit of the newest block is the node's own view, until the next block fixes it.
      if (Object(result).canonical === false) return false
      if (/^(tx|\w+_search|\w+_by_hash)$/.test(method)) return true
      const height = Number(Object(params).height ?? Object(params).maxHeight)
      return height > 0 && (await isFinal(height))
    },
  }
}

function btcd(args: readonly string[], hiddenPort: number): HiddenNode {
  const file = args[0]!.replace('--configfile=', '')
  const config = readFileSync(file, 'utf8')
  const setting = (name: string): string => new RegExp(`^${name} *= *(.*)`, 'm').exec(config)![1]!
  const { hostname: host, port } = new URL(`tcp://${setting('rpclisten')}`)
  writeFileSync(`${file}.hidden`, config.replace(/^rpclisten.*/m, `rpclisten=${host}:${hiddenPort}`))
  const client = { host, api: hiddenPort, password: setting('rpcpass') }
  const rpc = new BtcdRpc({ client, dataDir: dirname(file) } as ConstructorParameters<typeof BtcdRpc>[0])
  /** Returns the block, transaction or output in the form that has `confirmations`. */
  const subjectOf = async ({ method, params }: Call, result: unknown): Promise<unknown> => {
    if (Object(result).confirmations !== undefined) return result
    const [id] = [params].flat()
    if (method === 'getblockhash') return await rpc.ask(z.unknown(), 'getblockheader', result, true)
    if (/^get(block|blockheader|cfilter|cfilterheader)$/.test(method))
      return await rpc.ask(z.unknown(), 'getblockheader', id, true)
    return method === 'getrawtransaction' ? await rpc.ask(z.unknown(), method, id, 1) : undefined
  }
  return {
    host,
    port: Number(port),
    args: args.with(0, `--configfile=${file}.hidden`),
    tls: { cert: setting('rpccert'), key: setting('rpckey') },
    kindOf: ({ method, params }) =>
      /^get(block|blockheader|rawtransaction)$/.test(method) ? [method, ...[params].flat().slice(1)].join(' ') : method,
    isAboutFinalBlock: async (call, result) => Object(await subjectOf(call, result)).confirmations >= CONFIRMATIONS,
  }
}

/** Each of these functions takes the arguments that Trellis gave to the client's program. */
export const hiddenNodes = { geth, cometbft, cosmos: cometbft, btcd }
export type ProxiedClient = keyof typeof hiddenNodes
