// Nodes with real geths beside them. The tests ask the geths themselves; contracts.test.ts has the verdict of a healthy run.
// @module-tag full

import { readFileSync, rmSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, type TestContext, test } from 'vitest'
import { z } from 'zod'
import { type ExecutionConfig, executionConfigSchema } from '../../api/configs/execution-config.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import { prefixedHash } from '../../clients/ethereum/beacon-requests.ts'
import { PatientRpc } from '../../clients/ethereum/execution/patient-rpc.ts'
import { EthereumRpc, ethereumBlock, ethereumNumber } from '../../clients/ethereum/rpc.ts'
import { readNodeConfig } from '../../local/state/node-config.ts'
import { signalProcess } from '../../local/state/process-identity.ts'
import { nodeLogFile, testnetFolder } from '../../local/state/state-folder.ts'
import { until } from '../cluster/until.ts'
import { callCommand } from '../local/call-command.ts'
import { type CommandLine, commandLine, experimentYaml } from '../local/command-line.ts'
import { findByArgument } from '../support/find-processes.ts'
import { expectVerdict, faultOn, injectFaults } from './experiment.ts'
import { sendEthereumTransaction } from './geth.ts'
import { clientYaml, hasClient } from './testnet.ts'

const hasGeth = await hasClient('geth')
const wait = { withinMs: 120_000, everyMs: 250 }
const receiptSchema = z.object({ blockHash: prefixedHash, blockNumber: ethereumNumber, status: z.literal('0x1') })

const configOf = (cli: CommandLine, node: string): ExecutionConfig =>
  executionConfigSchema.parse(readNodeConfig(testnetFolder(cli.home, 'net'), node))

const logOf = (cli: CommandLine, node: string): string =>
  readFileSync(nodeLogFile(testnetFolder(cli.home, 'net'), node), 'utf8')

const gethOf = ({ client, clientDir: dataDir }: ExecutionConfig): PatientRpc =>
  new PatientRpc(new EthereumRpc({ client, dataDir }), new AbortController().signal, reason => expect.fail(reason))

const receiptAt = (node: ExecutionConfig, id: string) =>
  gethOf(node).ask(receiptSchema.nullable(), 'eth_getTransactionReceipt', `0x${id}`)

const finalReceiptAt = (node: ExecutionConfig, id: string) =>
  until(`the geth of ${node.name} has finalized ${id}`, wait, async () => {
    const { number } = await gethOf(node).ask(ethereumBlock, 'eth_getBlockByNumber', 'finalized', false)
    const receipt = await receiptAt(node, id)
    return receipt && receipt.blockNumber <= number && receipt
  })

function signalGeth({ clientDir }: ExecutionConfig, signal: NodeJS.Signals): boolean {
  const [geth = null] = findByArgument(argument => argument === `${clientDir}/config.toml`)
  return signalProcess(geth, signal)
}

/** Holds all bytes between the two; the returned function ends that. */
async function cut(
  { listen, adminToken }: ExecutionConfig,
  { name, nodes }: ExecutionConfig,
): Promise<() => Promise<unknown>> {
  const { host, peerId } = nodes.find(node => node.name === name)!
  const classes = ['in', 'out'].map(direction => ({ direction, link: { drop: true }, peers: [{ name, host, peerId }] }))
  const url = `http://${listen.host}:${listen.admin}/v1/faults/cut`
  const body = JSON.stringify({ id: 'cut', endsAt: Date.now() + 600_000, classes })
  const headers = { 'content-type': 'application/json', authorization: `Bearer ${adminToken}` }
  const answer = await fetch(url, { method: 'PUT', headers, body })
  expect(answer.ok, await answer.text()).toBe(true)
  return () => fetch(url, { method: 'DELETE', headers })
}

async function untilStatusSays(
  cli: CommandLine,
  text: RegExp,
  beforeEachPoll = (): unknown => undefined,
): Promise<void> {
  let shown = ''
  await until(`status says ${text}`, { ...wait, everyMs: 1_000, describe: () => shown }, async () => {
    beforeEachPoll()
    shown = (await callCommand(cli, 'status', 'net')).stderr
    return text.test(shown)
  })
}

describe.skipIf(!hasGeth)('two validators with geth', () => {
  let cli: CommandLine
  let left: ExecutionConfig
  let right: ExecutionConfig
  beforeAll(async () => {
    cli = commandLine()
    await cli.up(clientYaml('geth', 'net', '    - { name: validator, role: miner, count: 2 }'))
    left = configOf(cli, 'validator-0')
    right = configOf(cli, 'validator-1')
  })
  afterAll(() => cli.remove())

  test('after a partition one geth reverts its receipt, and both finalize the transactions of both sides', async () => {
    await until(
      'the geths are peers',
      wait,
      async () => (await gethOf(left).ask(ethereumNumber, 'net_peerCount')) === 1,
    )
    const heal = await cut(left, right)
    const sides = [left, right]
    // So large that a block needs two carriers.
    const ids = await Promise.all(sides.map((node, side) => sendEthereumTransaction(node, side, 0, 40_000)))
    const apart = await Promise.all(
      sides.map((node, side) => until('a receipt', wait, () => receiptAt(node, ids[side]!))),
    )
    expect(await gethOf(right).ask(z.unknown(), 'eth_getTransactionByHash', `0x${ids[0]}`)).toBeNull()
    await heal()
    const [final, others] = await Promise.all(sides.map(node => Promise.all(ids.map(id => finalReceiptAt(node, id)))))
    expect(final).toEqual(others)
    expect(final!.filter(({ blockHash }, side) => blockHash !== apart[side]!.blockHash)).toHaveLength(1)
  })

  test('a geth whose clock is ahead still takes the tokens of its engine API, which last a minute', async () => {
    const ahead = faultOn('validator-0', 'ahead', { duration: '6s', clock: { ahead: '10m' } })
    const { effect, record } = await injectFaults(cli, ahead)
    expect(effect.evidence.join('\n')).toMatch(/validator-0: [1-9]\d* timestamps? of its own showed the skewed time/)
    expect(record.samples.flatMap(({ status }) => status?.problem ?? [])).toEqual([])
    expect(logOf(cli, left.name)).not.toContain('stale token')
  })

  test('a geth that dies is restarted with its node, which gives it the blocks that it lost', async () => {
    const before = await gethOf(right).ask(ethereumBlock, 'eth_getBlockByNumber', 'finalized', false)
    expect(before.number).toBeGreaterThan(0)
    const heal = await cut(left, right)
    expect(signalGeth(right, 'SIGSTOP')).toBe(true)
    rmSync(right.clientDir, { recursive: true })
    signalGeth(right, 'SIGKILL')
    await until('it has finalized as much as before', wait, async () => {
      const { number } = await gethOf(right).ask(ethereumBlock, 'eth_getBlockByNumber', 'finalized', false)
      return number >= before.number
    })
    await heal()
    expect(logOf(cli, right.name)).toContain('geth was ended by SIGKILL')
  })
})

describe.skipIf(!hasGeth).concurrent('beside a healthy validator, the geth of a full node', () => {
  async function upWith({ onTestFinished }: TestContext, settings: string): Promise<CommandLine> {
    const cli = commandLine()
    onTestFinished(() => cli.remove())
    const groups = `    - { name: validator, role: miner }\n    - { name: full, role: full, ${settings} }`
    await cli.up(clientYaml('geth', 'net', groups))
    return cli
  }

  test('hangs during a run: status says so, the node ends, and the run does not pass', async context => {
    const cli = await upWith(context, 'client: geth')
    const experiment = `${experimentYaml('net', '{ name: slow, duration: 8s, latency: { delay: 20ms } }')}
  steadyState: { within: 120s, samples: 2, finalizing: false }
  heal: { within: 5s }`
    const run = cli.start(['chaos', 'run', cli.file('slow.yaml', experiment), '-v', '-o', 'json'])
    const describe = (): string => run.output().stderr
    await until('the fault has begun', { ...wait, describe }, () => /^fault/m.test(describe()))
    // On a busy machine the node may be restarted between two polls: its next geth hangs too.
    await untilStatusSays(cli, /full-0.* geth does not answer/, () => signalGeth(configOf(cli, 'full-0'), 'SIGSTOP'))
    await until('the node has ended', wait, () => /client ended.*geth does not answer/.test(logOf(cli, 'full-0')))
    const { result, findings } = JSON.parse((await run.ended).stdout) as Verdict
    expect(result).not.toBe('passed')
    expect(JSON.stringify(findings.filter(({ passed }) => passed !== true))).toContain('full-0')
  })

  test('joins by its snap sync, and goes on from the downloaded state after a crash', async context => {
    const cli = await upWith(context, 'joins: { height: 80 }, sync: snapshot')
    const validator = configOf(cli, 'validator-0')
    const full = configOf(cli, 'full-0')
    const early = await sendEthereumTransaction(validator, 0, 0)
    const hasJoined = async () => (await gethOf(validator).ask(ethereumNumber, 'net_peerCount')) === 1
    await until('it has joined', { withinMs: 180_000, everyMs: 1_000 }, hasJoined)
    await until('it has the state', wait, () =>
      logOf(cli, 'full-0').includes('Disabled snap-sync after pivot commitment'),
    )
    expect(signalGeth(full, 'SIGKILL')).toBe(true)
    await finalReceiptAt(full, await sendEthereumTransaction(validator, 0, 1))
    expect(await receiptAt(full, early)).toEqual(await receiptAt(validator, early))
  })

  test('has missed a fork: the verdict names the transaction whose gas differs', async context => {
    const config = '{ osakaTime: 9999999997, bpo1Time: 9999999998, bpo2Time: 9999999999 }'
    const cli = await upWith(context, `client: { files: { genesis.json: { config: ${config} } } }`)
    // Osaka raises the least price of the precompile for modular exponentiation from 200 to 500 (EIP-7883).
    const content = { to: `0x${'5'.padStart(40, '0')}`, gas: 30_000 }
    const drafts = [{ label: 7, type: 'transfer', from: 0, content }]
    const { reason, findings } = await expectVerdict(cli, 'failed', {
      steadyState: { within: '120s', samples: 2, finalizing: false },
      faults: [{ name: 'send', duration: '8s', transactions: { drafts } }],
      heal: { within: '5s' },
    })
    expect(reason).toMatch(/first disagree on block \d+: full-0 refused it, .* \(transfer, draft 7\), `gasUsed` is/)
    expect(reason).toContain('21200 on full-0')
    expect(findings.find(({ passed }) => passed === false)?.drafts).toEqual([7])
  })

  test('has other rules: status says which block it refused, and the node gives the judge no figures', async context => {
    const cli = await upWith(
      context,
      'joins: { height: 2 }, client: { files: { genesis.json: { gasLimit: "0x1000000" } } }',
    )
    await untilStatusSays(cli, /full-0.* geth refused block 1: its parent is not the genesis block/)
    const { host, http } = configOf(cli, 'full-0').listen
    expect((await fetch(`http://${host}:${http}/status`)).status).toBe(503)
  })
})
