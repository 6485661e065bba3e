// One real node of Bitcoin's family on loopback, without a sidecar. It mines on request, and ends with its test.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { z } from 'zod'
import { bitcoindDialect } from '../../clients/bitcoin/bitcoind-dialect.ts'
import { btcdDialect } from '../../clients/bitcoin/btcd-dialect.ts'
import type { BitcoinDialect } from '../../clients/bitcoin/dialect.ts'
import { btcd } from '../../clients/bitcoin/preset/btcd.ts'
import type { ChainApiParts } from '../../clients/observer/chain-api.ts'
import { goProgram } from '../../foundation/programs/go-tool.ts'
import { patiently } from './application.ts'
import { settingsOf } from './testnet.ts'

export interface BitcoinNode {
  readonly rpc: BitcoinDialect
  ask(method: string, ...params: unknown[]): Promise<unknown>
  /** Adds a block with the transactions of the mempool. */
  mine(): Promise<unknown>
}

const PORT = 18_443
const MAX_TRIES = 40
let started = 0

/** Starts the program on an address and in a folder of its own. */
async function launch(command: string, argsFor: (host: string, home: string) => string[], env?: object) {
  const home = await mkdtemp(join(tmpdir(), 'trellis-bitcoin-'))
  const host = `127.${18 + (started++ % 2)}.${(process.pid >> 8) & 255}.${process.pid & 255}`
  const child = spawn(command, argsFor(host, home), { env: { ...process.env, ...env }, stdio: 'ignore' })
  onTestFinished(async () => {
    if (child.kill('SIGKILL')) await once(child, 'exit')
    await rm(home, { recursive: true })
  })
  return { host, home }
}

/** Repeats work that has met the time limit of a request, which a busy machine can exceed. */
async function despiteTimeouts<T>(work: () => Promise<T>): Promise<T> {
  for (let tries = 1; ; tries++) {
    try {
      return await work()
    } catch (error) {
      if (tries === MAX_TRIES || !String(error).includes('no answer')) throw error
    }
  }
}

async function whenAnswering(dialect: BitcoinDialect, mine: BitcoinNode['mine']): Promise<BitcoinNode> {
  await expect.poll(() => dialect.best(), patiently).toMatchObject({ height: 0 })
  const rpc: BitcoinDialect = {
    ...dialect,
    ask: (schema, method, ...params) => despiteTimeouts(() => dialect.ask(schema, method, ...params)),
    best: () => despiteTimeouts(() => dialect.best()),
    // A block whose answer came too late is refused as a duplicate in the next try.
    begin: () => expect.poll(() => dialect.begin(), patiently).toBeUndefined(),
  }
  return { rpc, mine: () => despiteTimeouts(mine), ask: (method, ...params) => rpc.ask(z.unknown(), method, ...params) }
}

/** Starts a node without an index of transactions. */
export async function startBitcoind(...options: string[]): Promise<BitcoinNode> {
  const { command = 'bitcoind', env, args = [] } = JSON.parse(settingsOf('bitcoind'))
  const argsFor = (host: string, home: string) => {
    const api = [`-rpcbind=${host}`, `-rpcport=${PORT}`, '-rpcallowip=127.0.0.0/8', '-rpcuser=u', '-rpcpassword=p']
    const alone = ['-regtest', `-datadir=${home}`, '-connect=0', '-fallbackfee=0.001', '-keypool=1']
    return [...alone, ...api, ...args, ...options]
  }
  const { host } = await launch(command, argsFor, env)
  const client = { speaks: { url: `http://u:p@${host}:${PORT}` } }
  const rpc = bitcoindDialect({ config: { client } } as ChainApiParts)
  // Blocks with the same content and time would be the same block, which a test may have invalidated.
  const mine = () =>
    rpc.ask(z.unknown(), 'generatetodescriptor', 1, `raw(6a10${crypto.randomUUID().replaceAll('-', '')})`)
  return await whenAnswering(rpc, mine)
}

/** Starts a node whose blocks are made as the sidecar makes them. */
export async function startBtcd(): Promise<BitcoinNode> {
  const found = await goProgram(btcd.program, btcd.module)
  if ('missing' in found) throw new Error(found.missing)
  const argsFor = (host: string, home: string) => {
    const files = ['--configfile=/dev/null', `--datadir=${home}`, `--logdir=${home}`]
    const tls = [`--rpccert=${home}/rpc.cert`, `--rpckey=${home}/rpc.key`]
    const api = [`--rpclisten=${host}:${PORT}`, '--rpcuser=trellis', '--rpcpass=p']
    return ['--simnet', '--nolisten', '--nodnsseed', '--txindex', '--utxocachemaxsize=16', ...files, ...tls, ...api]
  }
  const { host, home } = await launch(found.program, argsFor)
  const config = { dataDir: home, client: { host, api: PORT, password: 'p' } }
  const rpc = btcdDialect({ config, restart: async () => {} } as ChainApiParts)
  return await whenAnswering(rpc, async () => await rpc.produce?.({ producer: 'ab'.repeat(32), madeAt: Date.now() }))
}
