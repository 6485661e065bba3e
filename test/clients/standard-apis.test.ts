// Real clients without their presets: the file has only a command, `api` and `produce`.
// @module-tag full
// @module-tag judging
import { test as base, expect } from 'vitest'
import { developerAccounts } from '../../clients/ethereum/preset/ethereum.ts'
import { type CommandLine, commandLine } from '../local/command-line.ts'
import { envOf, getJson, patiently, sidecarUrl } from './application.ts'
import { expectVerdict } from './experiment.ts'
import { copyProgram, hasClient, settingsOf } from './testnet.ts'

const test = base.extend<{ cli: CommandLine }>({
  cli: async ({ task: _ }, use) => {
    const cli = commandLine()
    await use(cli)
    await cli.remove()
  },
})

const testnet = (blockInterval: string, client: object, count = 1): string =>
  JSON.stringify({
    apiVersion: 'trellis.dev/v1alpha1',
    kind: 'Testnet',
    metadata: { name: 'net' },
    spec: {
      chain: { protocol: 'exec', blockInterval },
      chaos: { kernel: false },
      groups: [{ name: 'node', role: 'miner', count, client }],
    },
  })

async function sendCanary(cli: CommandLine): Promise<{ status: number; id?: string; error?: { message: string } }> {
  const answer = await fetch(`${sidecarUrl(cli, 'node-0')}/v1/transactions`, {
    method: 'POST',
    headers: { 'content-type': 'application/octet-stream' },
    body: `trellis-${Date.now()}-0`,
  })
  return { status: answer.status, ...((await answer.json()) as object) }
}

async function expectInclusion(cli: CommandLine): Promise<void> {
  const url = sidecarUrl(cli, 'node-0')
  await expect.poll(async () => (await getJson(`${url}/status`)).head.height, patiently).toBeGreaterThan(0)
  const sent = await sendCanary(cli)
  expect(sent).toMatchObject({ status: 202 })
  const find = () => getJson<{ state: string; height: number }>(`${url}/v1/transactions/${sent.id}`)
  await expect.poll(find, patiently).toMatchObject({ state: 'included' })
  const { height } = await find()
  await expect.poll(() => getJson(`${url}/v1/blocks/${height}`), patiently).toMatchObject({ transactions: [sent.id] })
}

test.skipIf(!(await hasClient('geth')))(
  'api: ethereum sends from an account of the file once it can pay',
  async ({ cli }) => {
    const { address, privateKey } = developerAccounts()[0]!
    const http = ['--http', '--http.addr={host}', '--http.port={port.api}', '--http.api=eth', '--ipcdisable']
    const command = [copyProgram(cli, 'geth'), '--dev', '--dev.period=1', ...http]
    await cli.up(testnet('1s', { exec: { command, api: 'ethereum', accounts: [{ address, privateKey }] } }))
    expect(await sendCanary(cli)).toMatchObject({
      status: 501,
      error: { message: expect.stringContaining('cannot pay') },
    })

    const { endpoints, chainId } = await envOf(cli)
    expect(chainId).toBe('1337')
    const call = async (method: string, ...params: unknown[]) => {
      const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params })
      const answer = await fetch(endpoints.rpc!, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body,
      })
      return ((await answer.json()) as { result: string[] }).result
    }
    await call('eth_sendTransaction', {
      from: (await call('eth_accounts'))[0],
      to: address,
      value: '0xde0b6b3a7640000',
    })
    await expect.poll(() => call('eth_getBalance', address, 'latest'), patiently).not.toBe('0x0')
    await expectInclusion(cli)
  },
)

test.skipIf(!(await hasClient('cometbft')))('api: cometbft reads a node with keys of its own', async ({ cli }) => {
  const program = copyProgram(cli, 'cometbft')
  const listen = ['--rpc.laddr=tcp://{host}:{port.api}', '--p2p.laddr=tcp://{host}:{port.p2p}']
  const command = [program, 'start', '--home={home}', '--proxy_app=kvstore', ...listen]
  await cli.up(testnet('1s', { exec: { prepare: [[program, 'init', '--home={home}']], command, api: 'cometbft' } }))
  await expectInclusion(cli)
  const status = await getJson(`${sidecarUrl(cli, 'node-0')}/status`)
  expect([status.finalized.height, status.validators]).toEqual([status.head.height, undefined])
})

test.skipIf(!(await hasClient('bitcoind')))(
  'api: bitcoin with produce allows a reorg, and says that no wallet pays',
  async ({ cli }) => {
    const { command: program = 'bitcoind', env, args = [] } = JSON.parse(settingsOf('bitcoind'))
    const command = [
      ...[
        program,
        '-regtest',
        '-datadir={home}',
        '-bind={host}:{port.p2p}',
        '-addnode={peer}',
        '-whitelist=127.0.0.0/8',
      ],
      ...['-rpcbind={host}', '-rpcport={port.api}', '-rpcallowip=0.0.0.0/0', '-rpcuser=u', '-rpcpassword=p', ...args],
    ]
    const api = { standard: 'bitcoin', url: 'http://u:p@{host}:{port.api}' }
    const produce = { rpc: 'generatetodescriptor', params: [1, 'raw(6a28{mark})'] }
    await cli.up(testnet('500ms', { env, exec: { command, api, produce } }, 2))
    const faults = [{ name: 'fork', select: { names: ['node-1'] }, reorg: { depth: 2 } }]
    const { finding, passed, gaps, record } = await expectVerdict(cli, 'passed', { faults, heal: { within: '60s' } })
    expect(finding('effect').value).toContain('node-1 gave up 2 blocks')
    expect(passed.transactions).toBeUndefined()
    expect(gaps?.find(({ id }) => id === 'transactions')?.reason).toContain("fund the node's wallet")
    const makers = record.events.flatMap(({ node, event }) =>
      event.kind === 'block' && event.from === 'self' ? node : [],
    )
    expect(new Set(makers)).toEqual(new Set(['node-0', 'node-1']))
  },
)
