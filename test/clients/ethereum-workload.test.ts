// The workload on a geth that Trellis has not started, behind a proxy that makes it another chain, or one with a bug.
// @module-tag full
// @module-tag judging
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { encodePacked, keccak256, parseEther, parseTransaction, toHex, zeroAddress, zeroHash } from 'viem'
import { generatePrivateKey, privateKeyToAddress, signAuthorization } from 'viem/accounts'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import type { SentTransaction } from '../../api/workload/wallet.ts'
import { deriveEthereumAccounts } from '../../clients/ethereum/preset/accounts.ts'
import { EthereumWallet } from '../../clients/ethereum/wallet/wallet.ts'
import { commandLine } from '../local/command-line.ts'
import { patiently } from './application.ts'
import { expectVerdict, runExperiment } from './experiment.ts'
import { copyProgram, hasClient } from './testnet.ts'

const host = `127.251.${(process.pid >> 8) % 256}.${1 + (process.pid % 250)}`
const FEES = parseEther('10')

type Json = ReturnType<typeof JSON.parse>
/** Replaces the results of methods. `real` asks geth. */
type Rewrites = Record<string, (real: () => Promise<Json>, ...params: Json[]) => unknown>

async function call(method: string, ...params: unknown[]): Promise<Json> {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params })
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body }
  const { result, error }: Json = await (await fetch(`http://${host}:8545`, request)).json()
  return error ? refuse(error.message) : result
}

function refuse(message: string): never {
  throw new Error(message)
}

async function startProxy(rewrites: Rewrites, takesBatches: boolean): Promise<string> {
  async function answer({ id, method, params }: Json) {
    const real = () => call(method, ...params)
    try {
      return { id, result: await (rewrites[method] ?? real)(real, ...params) }
    } catch (error) {
      return { id, error: { code: -32_000, message: (error as Error).message } }
    }
  }
  const server = createServer(async (request, response) => {
    const asked = JSON.parse(await text(request).catch(() => '[]'))
    if (!Array.isArray(asked)) response.end(JSON.stringify(await answer(asked)))
    else if (takesBatches) response.end(JSON.stringify((await Promise.all(asked.map(answer))).reverse()))
    else response.writeHead(400).end('Bad Request')
  })
  await once(server.listen(0, host), 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  return `http://${host}:${(server.address() as AddressInfo).port}`
}

/** Returns a test that is true for the nth of the different values that it gets, each time that it gets this one. */
function isNth(nth: number): (value: unknown) => boolean {
  const seen = new Map<unknown, number>()
  return value => seen.getOrInsert(value, seen.size + 1) === nth
}

/** The head before the present run. A run also reads the last blocks of the one before, where a bug would change no balance. */
let startHeight = 0
const isOfThisRun = ({ blockNumber }: Json): boolean => Number(blockNumber) > startHeight

/** Changes the receipt of the tenth call of the contract. */
function withOneReceipt(change: (receipt: Json) => object): Rewrites {
  const isHit = isNth(10)
  const changed = (receipt: Json) =>
    receipt?.logs[0]?.address === (receipt?.to ?? '') && isOfThisRun(receipt) && isHit(receipt.transactionHash)
      ? { ...receipt, ...change(receipt) }
      : receipt
  return {
    eth_getBlockReceipts: async real => (await real())?.map(changed) ?? null,
    eth_getTransactionReceipt: async real => changed(await real()),
  }
}

const withOwnTransaction: Rewrites[string] = async (real, _, isFull) => {
  const block = await real()
  block?.transactions.unshift(isFull ? { hash: zeroHash, from: zeroAddress } : zeroHash)
  return block
}

/** A rollup with the oldest transactions only, with one of its own in each block, and without past states. */
const rollup: Rewrites = {
  eth_sendRawTransaction: (real, signed) => (parseTransaction(signed).type === 'legacy' ? real() : refuse('bad rlp')),
  eth_getBlockReceipts: () => refuse('no such method'),
  eth_getBalance: (real, _, tag) => (tag === 'latest' ? real() : refuse('gone')),
  eth_getBlockByHash: withOwnTransaction,
  eth_getBlockByNumber: withOwnTransaction,
  async eth_getTransactionReceipt(real) {
    const receipt = await real()
    if (!receipt) return null
    const gasUsed = BigInt(receipt.gasUsed)
    const price = BigInt(receipt.effectiveGasPrice)
    // Together these are what geth has taken.
    const operator = { operatorFeeScalar: toHex(1_000_000), operatorFeeConstant: toHex(7) }
    const fees = { gasUsed: toHex(100), l1Fee: toHex((gasUsed - 100n) * price - 107n), ...operator }
    return { ...receipt, ...fees, effectiveGasPrice: undefined }
  },
}

/** A chain without contracts, whose receipts have no price. */
const payments: Rewrites = {
  eth_estimateGas: (real, { to }) => (to ? real() : refuse('not permitted')),
  eth_getBlockReceipts: async real => (await real()).map(({ effectiveGasPrice: _, ...receipt }: Json) => receipt),
}

const withoutEstimates: Rewrites = {
  eth_estimateGas: () => refuse('internal error'),
  eth_sendRawTransaction: (real, signed) => (parseTransaction(signed).to ? real() : refuse('not permitted')),
}

const bugs: readonly (readonly [string, string, () => Rewrites])[] = [
  [
    'a field that no check reads, in one receipt by id',
    'answers',
    () => ({ eth_getTransactionReceipt: withOneReceipt(() => ({ type: '0x1' })).eth_getTransactionReceipt! }),
  ],
  [
    'a fee that is not that of its receipt',
    'reads',
    () => withOneReceipt(it => ({ effectiveGasPrice: toHex(it.effectiveGasPrice - 1) })),
  ],
  [
    'a receipt that its header does not commit to',
    'results',
    () => withOneReceipt(() => ({ cumulativeGasUsed: '0x1' })),
  ],
  ['a receipt without its log', 'results', () => withOneReceipt(() => ({ logs: [] }))],
  [
    'a receipt that always gives an error',
    'lookups',
    (isHit = isNth(30)) => ({ eth_getTransactionReceipt: (real, id) => (isHit(id) ? refuse('crashed') : real()) }),
  ],
  [
    'a log that a range leaves out',
    'reads',
    (isHit = isNth(10)) => ({
      eth_getLogs: async real =>
        (await real()).filter((log: Json) => !(isOfThisRun(log) && isHit(log.transactionHash))),
    }),
  ],
]

describe.skipIf(!(await hasClient('geth')))('one funded account on an EVM', { timeout: 300_000 }, () => {
  const cli = commandLine()
  let command: string
  let geth: ReturnType<typeof cli.shell>
  beforeAll(async () => {
    const options = `--dev --dev.period=1 --http --http.addr=${host} --ipcdisable --verbosity=0`
    command = `exec ${copyProgram(cli, 'geth')} ${options}`
    geth = cli.shell(command)
    await vi.waitFor(() => call('eth_chainId'), patiently)
  }, 120_000)
  afterAll(async () => {
    geth.child.kill()
    await geth.ended
    await cli.remove()
  })

  async function fundedAccount() {
    const privateKey = generatePrivateKey()
    const address = privateKeyToAddress(privateKey)
    const [from] = await call('eth_accounts')
    await call('eth_sendTransaction', { from, to: address, value: toHex(10n * FEES) })
    await expect.poll(() => call('eth_getBalance', address, 'latest'), patiently).not.toBe('0x0')
    return { address, privateKey }
  }

  function testnetFile(account: object, url: string, fees = FEES): string {
    const client = { exec: { api: 'ethereum', accounts: [account] } }
    const spec = {
      chain: { blockInterval: '1s', promises: { finality: 'none' } },
      load: { rate: 10, limit: { fees: String(fees) } },
      groups: [{ name: 'node', role: 'miner', nodes: [{ name: 'geth', url }], client }],
    }
    const testnet = { apiVersion: API_VERSION, kind: 'Testnet', metadata: { name: 'net' }, spec }
    return cli.file('net.yaml', JSON.stringify(testnet))
  }

  async function run(expected: 'passed' | 'failed', account: object, url: string) {
    const experiment = { faults: [], heal: { within: '10s', observe: '10s' } }
    return await expectVerdict(cli, expected, experiment, '--on', testnetFile(account, url))
  }

  test('is found by `init`, whose file passes with a workload', async () => {
    const { stdout, stderr } = await cli.run('init', 'found', '--from', `http://${host}:8545`, '--consensus', 'bft')
    expect(stdout, stderr).toContain('the key is a public one of geth')
    expect(stdout).toMatch(/blockInterval: \S+ # found/)
    expect(stdout).toMatch(/^state +● ok/m)
    const file = cli.file('found.yaml', cli.read('found/testnet.yaml').replace('name: attached', 'name: net'))
    const experiment = { faults: [], heal: { within: '10s', observe: '10s' } }
    const { passed, record } = await expectVerdict(cli, 'passed', experiment, '--on', file)
    expect(passed).toMatchObject({ transactions: true, results: true })
    // A node at a URL reports no usage, so the judge needs the runner's own wait for a CPU.
    expect(record.usage).toEqual([])
    expect(record.contention ?? []).not.toEqual([])
  })

  test.each([
    ['a rollup without batches', rollup],
    ['a chain without contracts', payments],
    ['one that estimates no gas either', withoutEstimates],
  ])('pays once, within the limit, for a pass of %s', async (_, rewrites) => {
    const account = await fundedAccount()
    const { passed, finding, record } = await run('passed', account, await startProxy(rewrites, rewrites !== rollup))
    expect(passed).toMatchObject({ transactions: true, results: true, answers: true, lookups: true, reads: true })
    const fitting = rewrites === rollup ? ['hash'] : ['hash', 'transactionsRoot', 'receiptsRoot', 'gasUsed']
    for (const field of [...fitting, 'transactions.hash']) expect(finding('results').value).toContain(`\`${field}\``)
    expect(record.operations!.some(it => it.kind === 'events' && it.events?.length)).toBe(rewrites === rollup)
    expect(await call('eth_getTransactionCount', account.address, 'latest')).toBe('0x1')
    expect(BigInt(await call('eth_getBalance', account.address, 'latest'))).toBeGreaterThan(9n * FEES)
  })

  test('is not touched, and the run does not pass, when the limit is too low to fund the workload', async () => {
    const account = await fundedAccount()
    const experiment = { faults: [], steadyState: { within: '10s' }, heal: { observe: '2s' } }
    const { result, finding } = await runExperiment(cli, experiment, [
      '--on',
      testnetFile(account, `http://${host}:8545`, 1_000n),
    ])
    expect(result).toBe('inconclusive')
    expect(JSON.stringify(finding('transactions'))).toContain('raise spec.load.limit.fees')
    expect(await call('eth_getTransactionCount', account.address, 'pending')).toBe('0x0')
  })

  async function fundedWallet(url: string) {
    const wallet = new EthereumWallet({ client: { speaks: { url } }, genesisHash: zeroHash } as never, [
      ...'abcdefghijklmnop',
    ])
    await expect.poll(() => wallet.prepare({}), patiently).toMatchObject({ state: 'ready' })
    return wallet
  }

  test('an authorization that somebody else sends leaves the nonce of its signer unknown', async () => {
    const wallet = await fundedWallet(`http://${host}:8545`)
    const { address, privateKey } = deriveEthereumAccounts(undefined, ['p']).senders[0]!
    const fields = { address: zeroAddress, chainId: 0, nonce: 0 } as const
    const { r, s, yParity } = await signAuthorization({ ...fields, privateKey: `0x${privateKey}` })
    const numbers = Object.entries({ chainId: 0, nonce: 0, r, s, yParity }).map(([name, it]) => [
      name,
      toHex(BigInt(it!)),
    ])
    const authorizationList = [{ address: zeroAddress, ...Object.fromEntries(numbers) }]
    const [from] = await call('eth_accounts')
    const id = await call('eth_sendTransaction', { from, to: from, gas: toHex(100_000), authorizationList })
    const key = `nonce ${address}`
    await expect.poll(() => wallet.query([{ kind: 'read', key }]), patiently).toMatchObject([{ value: '1' }])
    const { blockHash, blockNumber } = await call('eth_getTransactionByHash', id)
    const results = await wallet.results({ hash: blockHash, height: Number(blockNumber) })
    expect(results!.transactions).toMatchObject([{ id, changes: [{ key, isUnknown: true }] }])
  })

  test('a call that comes before the creation of the contract logs nothing, and leaves its slot unknown', async () => {
    const names = ['unfunded']
    const client = { speaks: { url: `http://${host}:8545` } }
    const wallet = new EthereumWallet({ client, genesisHash: zeroHash } as never, names)
    const { contract } = deriveEthereumAccounts(undefined, names)
    const [from] = await call('eth_accounts')
    const data = encodePacked(['uint256', 'uint256'], [3n, 5n])
    const id = await call('eth_sendTransaction', { from, to: contract, data })
    await expect.poll(async () => (await call('eth_getTransactionByHash', id)).blockHash, patiently).toBeTruthy()
    const { blockHash, blockNumber } = await call('eth_getTransactionByHash', id)
    const results = await wallet.results({ hash: blockHash, height: Number(blockNumber) })
    expect(results!.transactions).toMatchObject([{ id, events: [], changes: [{ key: 'slot 3', isUnknown: true }] }])
  })

  /** Sends 24 transactions a second for 7 s. Returns whether the wallet saw a full mempool. */
  async function seesOverflow(wallet: EthereumWallet): Promise<boolean> {
    for (let nonce = 0; nonce < 28; nonce++, await setTimeout(250)) {
      const orders = Array.from({ length: 6 }, (_, account) => ({ serial: 1, account, cursor: String(nonce) }))
      if ((await wallet.send({ run: 'a', payloadBytes: 0, orders })).some(it => 'isPoolFull' in it)) return true
    }
    return false
  }

  test('a full mempool is seen without metrics', async () => {
    const pool = '--txpool.globalslots=8 --txpool.globalqueue=4 --txpool.accountslots=1'
    // A busy machine may send so slowly that a block every second would keep this pool from filling.
    const small = cli.shell(`${command.replace('--dev.period=1', '--dev.period=4')} --http.port=8546 ${pool}`)
    onTestFinished(() => void small.child.kill())
    expect(await seesOverflow(await fundedWallet(`http://${host}:8546`))).toBe(true)
  })

  test('plain drops are no full mempool, and a risen base fee is seen', async () => {
    const rewrites: Rewrites = {}
    const wallet = await fundedWallet(await startProxy(rewrites, true))
    let count = 0
    rewrites.eth_sendRawTransaction = (real, signed) => (++count % 3 === 0 ? keccak256(signed) : real())
    expect(await seesOverflow(wallet)).toBe(false)

    count = 0
    const [sent] = await wallet.send({ run: 'a', payloadBytes: 0, orders: [{ serial: 1, account: 0, cursor: '40' }] })
    const query = { kind: 'lookup', id: (sent as SentTransaction).id! } as const
    expect(await wallet.query([query])).toEqual([{ ...query, outcome: 'ok', found: 'pool' }])
    rewrites.eth_getBlockByNumber = async real => ({ ...(await real()), baseFeePerGas: toHex(FEES) })
    expect(await wallet.query([query])).toMatchObject([{ isUnderpriced: true }])
  })

  let shared: Awaited<ReturnType<typeof fundedAccount>> | undefined
  test.each(bugs)('finds %s, with the funds of the first run', async (_, finding, rewrites) => {
    shared ??= await fundedAccount()
    startHeight = Number(await call('eth_blockNumber'))
    const { cause } = await run('failed', shared, await startProxy(rewrites(), true))
    expect(cause).toMatchObject({ finding })
    expect(await call('eth_getTransactionCount', shared.address, 'latest')).toBe('0x1')
  })
})
