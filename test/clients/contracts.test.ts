// What a developer of contracts gets from `execution: geth`, with today's tools.
// @module-tag judging
// @module-tag full
import solc from 'solc'
import {
  type Abi,
  concat,
  createWalletClient,
  getCreate2Address,
  type Hex,
  http,
  parseEther,
  publicActions,
  webSocket,
  zeroHash,
} from 'viem'
import { mnemonicToAccount, privateKeyToAccount } from 'viem/accounts'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { type NodeHandle, type RunningTestnet, start } from '../../sdk/library/index.ts'
import { exampleOf } from '../guide-examples.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import { passedById } from '../support/findings.ts'
import { expectResult } from '../support/overload.ts'
import { hasClient } from './testnet.ts'

const guide = exampleOf('docs/guides/presets/geth.md')
const patiently = { interval: 250, timeout: 120_000 }
const CREATE2_FACTORY = '0x4e59b44847b379578588920cA78FbF26c0B4956C'

/** `probe` needs MCOPY and TSTORE of Cancun, the block hashes of Prague, and CLZ of Osaka. */
const source = `// SPDX-License-Identifier: Apache-2.0
pragma solidity >=0.8.31;
contract Probe {
  uint transient scratch;
  function probe(string memory text) external returns (string memory, uint zeros, bytes32 first) {
    scratch = 255;
    assembly { zeros := clz(tload(scratch.slot)) }
    (, bytes memory hash) = address(0x0000F90827F1C53a10cb7A02335B175320002935).staticcall(abi.encode(0));
    return (string.concat(text, text), zeros, bytes32(hash));
  }
}`

function compile(): { abi: Abi; bytecode: Hex } {
  const settings = { outputSelection: { '*': { '*': ['abi', 'evm.bytecode.object'] } } }
  const input = { language: 'Solidity', sources: { 'Probe.sol': { content: source } }, settings }
  const { contracts, errors } = JSON.parse(solc.compile(JSON.stringify(input)))
  expect(contracts, JSON.stringify(errors)).toBeDefined()
  const { abi, evm } = contracts['Probe.sol'].Probe
  return { abi, bytecode: `0x${evm.bytecode.object}` }
}

describe.skipIf(!(await hasClient('geth')))('two validators with geth and a load', () => {
  const cli = commandLine(realNodes)
  let net: RunningTestnet
  let contract: ReturnType<typeof compile>
  beforeAll(async () => {
    vi.stubEnv('TRELLIS_HOME', cli.home)
    contract = compile()
    const { chain, groups } = guide.documentOf('Testnet').spec
    net = await start({
      metadata: { name: 'contracts' },
      spec: {
        chain: { ...chain, finality: { checkpointInterval: 4 } },
        load: { rate: 4, accounts: 2 },
        groups: [{ ...groups[0], count: 2 }],
      },
    })
  })
  afterAll(async () => {
    await net?.stop()
    await cli.remove()
  })

  const clientOf = ({ endpoints }: NodeHandle, account: number) =>
    createWalletClient({
      account: privateKeyToAccount(net.accounts[account]!.privateKey as Hex),
      transport: http(endpoints.rpc),
      pollingInterval: patiently.interval,
    }).extend(publicActions)

  test('a contract that is deployed during a partition gets another receipt in the reorg, and works', async () => {
    const sides = net.nodes.map(clientOf)
    let apart: { transactionHash: Hex; blockHash: Hex }[] = []
    const verdict = await net.experiment(
      async chaos => {
        const [{ partition }] = guide.documentOf('ChaosExperiment').spec.faults
        await using _cut = await chaos.inject({ partition })
        apart = await Promise.all(
          sides.map(async side =>
            side.waitForTransactionReceipt({
              hash: await side.deployContract({ ...contract, chain: null }),
              confirmations: 3,
            }),
          ),
        )
      },
      { steadyState: { within: '2m' }, heal: { within: '2m' } },
    )
    const side = sides[0]!
    const other = sides[1]!
    const finalReceipts = (client: typeof side) =>
      vi.waitFor(async () => {
        const { number } = await client.getBlock({ blockTag: 'finalized' })
        const receipts = await Promise.all(
          apart.map(({ transactionHash: hash }) => client.getTransactionReceipt({ hash })),
        )
        for (const { blockNumber } of receipts) expect(blockNumber).toBeLessThanOrEqual(number)
        return receipts
      }, patiently)
    expectResult(verdict, 'passed')
    expect(passedById(verdict)).toMatchObject({ transactions: true, results: true, lookups: true, reads: true })
    const receipts = await finalReceipts(side)
    expect(await finalReceipts(other)).toEqual(receipts)
    const moved = receipts.filter(({ blockHash }, index) => blockHash !== apart[index]!.blockHash)
    expect(moved).toMatchObject([{ status: 'success' }])
    const call = { ...contract, address: moved[0]!.contractAddress!, functionName: 'probe', args: ['ab'] }
    const genesis = await side.getBlock({ blockNumber: 0n })
    expect((await side.simulateContract(call)).result).toEqual(['abab', 248n, genesis.hash])
  })

  test('the CREATE2 factory deploys it at the address that it has on mainnet', async () => {
    const client = clientOf(net.nodes[0]!, 2)
    const hash = await client.sendTransaction({
      to: CREATE2_FACTORY,
      data: concat([zeroHash, contract.bytecode]),
      chain: null,
    })
    await client.waitForTransactionReceipt({ hash })
    const address = getCreate2Address({ from: CREATE2_FACTORY, salt: zeroHash, bytecode: contract.bytecode })
    await expect.poll(() => client.getCode({ address }), patiently).toMatch(/^0x60/)
  })

  test('the twenty accounts of Hardhat have funds', async () => {
    expect(net.accounts).toHaveLength(20)
    expect(net.accounts[0]!.address).toBe('0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266')
    for (const { address, mnemonic, hdPath } of net.accounts) {
      const account = mnemonicToAccount(mnemonic!, { path: hdPath as `m/44'/60'/${string}` })
      expect(account.address).toBe(address)
      const balance = await clientOf(net.nodes[0]!, 0).getBalance({ address: account.address })
      // Some have paid fees, and geth keeps only the states of 128 blocks.
      expect(Math.round(Number(balance) / Number(parseEther('1')))).toBe(10_000)
    }
  })

  test('every endpoint answers, and the engine port is none of them', async () => {
    const { endpoints } = net.nodes[0]!
    expect(Object.keys(endpoints).sort()).toEqual(['metrics', 'rpc', 'trellis', 'websocket'])
    const client = createWalletClient({ transport: webSocket(endpoints.websocket, { reconnect: false }) })
    expect(String(await client.getChainId())).toBe(net.chainId)
    ;(await client.transport.getRpcClient()).close()
    expect(await (await fetch(endpoints.metrics!)).text()).toMatch(/^chain_head_block \d+$/m)
  })

  test('the load of each node is executed', async () => {
    for (const { endpoints } of net.nodes)
      await vi.waitFor(async () => {
        const metrics = await (await fetch(`${endpoints.trellis}/metrics`)).text()
        const [, count] = /^trellis_node_load_transactions_total\{.*"succeeded".*\} (\d+)/m.exec(metrics) ?? []
        // More than its accounts send before they read their nonces again.
        expect(Number(count)).toBeGreaterThan(40)
      }, patiently)
  })
})
