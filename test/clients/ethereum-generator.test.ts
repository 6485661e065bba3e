// The generator of EVM chains on a real geth, with the newest rules and with older ones.
// @module-tag full
import { parseAbi, toFunctionSelector, toHex } from 'viem'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { z } from 'zod'
import type { Draft, GeneratorOptions, OwnContract } from '../../api/workload/generator.ts'
import type { BlockResults } from '../../api/workload/operations.ts'
import { assemble } from '../../clients/ethereum/generator/assembly.ts'
import { creationOf } from '../../clients/ethereum/generator/programs.ts'
import { deriveEthereumAccounts } from '../../clients/ethereum/preset/accounts.ts'
import { systemContracts } from '../../clients/ethereum/preset/contracts.ts'
import { ethereumGenesis } from '../../clients/ethereum/preset/ethereum.ts'
import { ethereumNumber } from '../../clients/ethereum/rpc.ts'
import { BatchingRpc } from '../../clients/ethereum/wallet/batches.ts'
import { until } from '../cluster/until.ts'
import { commandLine } from '../local/command-line.ts'
import { patiently } from './application.ts'
import { EthereumDriver } from './ethereum-driver.ts'
import { copyProgram, hasClient } from './testnet.ts'

const host = `127.252.${(process.pid >> 8) % 256}.${1 + (process.pid % 250)}`
const wait = { withinMs: 300_000, everyMs: 250 }
/** `geth --dev` wants this account in a genesis. */
const DEVELOPER = '0x71562b71999873DB5b286dF957af199Ec94617F7'
const blockSchema = z.object({ hash: z.string(), gasUsed: ethereumNumber, gasLimit: ethereumNumber })

/** Nobody can guess the id of an order, so `close` succeeds only with one that an event has shown. */
const orders: OwnContract = {
  name: 'Orders',
  abi: parseAbi([
    'constructor(uint256 fee)',
    'function open(string title) payable',
    'function close(uint256 _id)',
    'function isOpen(uint256 orderId) view returns (bool)',
    'event Opened(uint256 indexed orderId)',
  ]),
  bytecode: assemble(
    creationOf(
      [
        `0 CALLDATALOAD 224 SHR DUP1 PUSH4 ${toFunctionSelector('open(string)')} EQ @open JUMPI`,
        `4 CALLDATALOAD SLOAD 0 MSTORE PUSH4 ${toFunctionSelector('close(uint256)')} EQ @close JUMPI 32 0 RETURN`,
        'close: 0 MLOAD @known JUMPI 0 0 REVERT known: 0 4 CALLDATALOAD SSTORE STOP',
        'open: NUMBER CALLER ADD 0 MSTORE 32 0 KECCAK256 1 DUP2 SSTORE',
        '[ 0x4f70656e65642875696e7432353629 ] 0 KECCAK256 0 0 LOG2', // Opened(uint256)
      ].join(' '),
    ),
  ),
}

interface Chain {
  readonly name: string
  readonly port: number
  readonly gasLimit: number
  readonly laterForks: readonly string[]
  readonly args: string
  readonly options: GeneratorOptions
  readonly budget?: string
  /** The reasons, by the types that are left out. */
  readonly leftOut: Readonly<Record<string, RegExp>>
  /** Whether a contract that an earlier transaction has created can be destroyed (EIP-6780). */
  readonly destroys: boolean
}

const laterPrecompiles = ['point-evaluation', 'p256-verify', 'bls12-pairing', 'bls12-map-to-g1', 'bls12-map-to-g2']
  .concat(['g1', 'g2'].flatMap(group => [`bls12-${group}-add`, `bls12-${group}-msm`]))
  .map(name => `precompile.${name}`)

const chains: readonly Chain[] = [
  {
    name: 'Osaka',
    port: 8_545,
    gasLimit: 60_000_000,
    laterForks: [],
    args: '--http.api=eth,txpool',
    options: { contracts: [orders] },
    leftOut: { 'transaction.unprotected': /only replay-protected/ },
    destroys: false,
  },
  {
    name: 'Shanghai, small blocks, a budget and no txpool API',
    port: 8_546,
    gasLimit: 8_000_000,
    laterForks: ['cancun', 'prague', 'osaka', 'bpo1', 'bpo2'],
    args: '--http.api=eth --rpc.allow-unprotected-txs',
    options: { exclude: ['data.*'] },
    budget: String(10n ** 20n),
    leftOut: {
      'transaction.blob': /refuses this type/,
      'transaction.delegation': /refuses this type/,
      'transaction.from-delegated': /refuses this type/,
      'storage.transient': /lacks TSTORE/,
      'data.large-input': /excludes/,
      'data.many-logs': /excludes/,
      ...Object.fromEntries(laterPrecompiles.map(name => [name, /lacks this precompile/])),
    },
    destroys: true,
  },
]

function genesisOf({ gasLimit, laterForks }: Chain) {
  const genesis = ethereumGenesis({ genesisTime: 0, loadKeys: [] } as never)
  const forks = Object.entries(genesis.config).filter(([name]) => !laterForks.includes(name.replace('Time', '')))
  const alloc = { [DEVELOPER]: { balance: toHex(10n ** 27n) } }
  // The wallet has to fund its accounts, as on somebody else's chain.
  const system = Object.entries(genesis.alloc).filter(([address]) => address in systemContracts)
  return {
    ...genesis,
    config: Object.fromEntries(forks),
    gasLimit: toHex(gasLimit),
    alloc: { ...alloc, ...Object.fromEntries(system) },
  }
}

describe.skipIf(!(await hasClient('geth'))).each(chains)('the generator with $name', { timeout: 1_000_000 }, chain => {
  const cli = commandLine()
  const url = `http://${host}:${chain.port}`
  const rpc = new BatchingRpc({ url })
  const driver = new EthereumDriver(url)
  const head = () => rpc.ask(ethereumNumber, 'eth_blockNumber')
  let geth: ReturnType<typeof cli.shell>

  beforeAll(async () => {
    const program = copyProgram(cli, 'geth')
    const genesis = cli.file('genesis.json', JSON.stringify(genesisOf(chain)))
    const http = `--http --http.addr=${host} --http.port=${chain.port} ${chain.args}`
    const options = `--dev --dev.period=1 --miner.gaslimit=${chain.gasLimit} --ipcdisable --gcmode=archive ${http}`
    const common = '--datadir=data --state.scheme=hash --verbosity=0'
    geth = cli.shell(`${program} ${common} init ${genesis} && exec ${program} ${common} ${options}`)
    await vi.waitFor(head, patiently)
    await driver.prepare(chain.options, chain.budget)
  }, 600_000)
  afterAll(async () => {
    geth.child.kill()
    await geth.ended
    await cli.remove()
  })

  /** Sends drafts as a file would, and returns what came of them. */
  async function sendWritten(...drafts: readonly Draft[]) {
    await driver.step(0, drafts)
    const isOpen = ({ label }: Draft) => driver.endedAs('waiting', 'signed').some(each => each.label === label)
    await until('the drafts have ended', wait, async () => {
      await driver.step(0)
      return !drafts.some(isOpen)
    })
    return drafts.map(({ label }) => driver.fates.get(label))
  }

  test('leaves out what the chain lacks, and says why', () => {
    const reasons = driver.types.flatMap(({ name, whyLeftOut }) => (whyLeftOut ? [[name, whyLeftOut]] : []))
    const expected = Object.entries(chain.leftOut).map(([name, reason]) => [name, expect.stringMatching(reason)])
    expect(Object.fromEntries(reasons)).toEqual(Object.fromEntries(expected))
  })

  test('sends written drafts: a gap, a replacement, and a contract that a later one destroys', async () => {
    const payment = { to: '{account.1}', value: 1 }
    const fates = await sendWritten(
      { label: 1, type: 'pool.gap', from: 0, content: { ...payment, nonce: 'skip' } },
      { label: 2, type: 'pool.replacement', from: 0, content: { ...payment, nonce: 'replace' } },
      { label: 3, type: 'contract.create', from: 0, content: { data: creationOf('ORIGIN SELFDESTRUCT') } },
      { label: 4, type: 'contract.destroy', from: 1, content: { to: '{3.contract}' } },
      { label: 5, type: 'transfer', from: 2, content: { ...payment, flaw: 'too-much-value' } },
      { label: 6, type: 'program', from: 3, content: { data: 'INVALID' } },
    )
    const results = ['dropped', 'succeeded', 'succeeded', 'succeeded', 'refused', 'failed']
    expect(fates).toMatchObject(results.map(result => ({ result })))
    const data = 'PUSH20 {3.contract} EXTCODESIZE @exists JUMPI STOP exists: INVALID'
    const [check] = await sendWritten({ label: 7, type: 'program', from: 0, content: { data } })
    expect(check).toMatchObject({ result: chain.destroys ? 'succeeded' : 'failed' })
  })

  test('signs nothing that names an account or the contract of the transfers', async () => {
    const { senders, contract } = deriveEthereumAccounts()
    const fates = await sendWritten(
      { label: 8, type: 'transfer', from: 0, content: { to: contract } },
      { label: 9, type: 'program', from: 0, content: { data: `${BigInt(senders[5]?.address ?? 0)} SELFDESTRUCT` } },
    )
    const refusal = { kind: 'impossible', reason: expect.stringContaining('of the transfers') }
    expect(fates).toEqual([refusal, refusal])
  })

  test('every type succeeds, and the wallet accounts for all blocks and for its keys', async () => {
    const describeMissing = () => `${driver.missing}`
    await until('every type has succeeded', { ...wait, describe: describeMissing }, async () => {
      await driver.step(4)
      return driver.missing.length === 0
    })
    // Only a lost race leaves a generated draft impossible: with a block, or with the draft that it refers to.
    const isRace = (reason = '') => /no pending transaction to replace|no draft has shown/.test(reason)
    const impossible = driver.endedAs('impossible').filter(({ label }) => label > 9)
    expect(impossible.filter(({ fate }) => !isRace(Object(fate).reason))).toEqual([])
    const answered = driver.endedAs('asked').filter(({ fate }) => !('failure' in fate))
    expect(new Set(answered.map(({ action }) => action))).toEqual(new Set(['simulate', 'query']))

    const height = await head()
    const blocks: BlockResults[] = []
    for (let at = 1; at <= height; at++) {
      const { hash, gasUsed, gasLimit } = await rpc.ask(blockSchema, 'eth_getBlockByNumber', toHex(at), false)
      expect(gasUsed).toBeLessThan(gasLimit * 0.75)
      blocks.push(await until('its results', wait, () => driver.wallet.results({ hash, height: at })))
    }
    for (const { commitments, transactions } of blocks.filter(block => block.transactions.length > 0)) {
      expect(commitments?.computed).toEqual(commitments?.claimed)
      expect(Object.keys(commitments?.computed ?? {})).toEqual(
        expect.arrayContaining(['hash', 'transactionsRoot', 'receiptsRoot', 'gasUsed']),
      )
      expect(transactions.filter(({ contradiction }) => contradiction)).toEqual([])
    }
    const { keys } = await driver.wallet.terms()
    const values = new Map(keys.map(key => [key, 0n]))
    for (const change of blocks.flatMap(({ transactions }) => transactions.flatMap(({ changes = [] }) => changes))) {
      expect(change).not.toHaveProperty('isUnknown')
      if ('add' in change) values.set(change.key, (values.get(change.key) ?? 0n) + BigInt(change.add))
      if ('set' in change) values.set(change.key, BigInt(change.set ?? 0))
    }
    const read = await driver.wallet.query(keys.map(key => ({ kind: 'read', key, height })))
    expect(read).toMatchObject(keys.map(key => ({ key, value: String(values.get(key)) })))
  })
})
