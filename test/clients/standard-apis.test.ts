// Real clients without their presets: the file has only a command, `api` and `produce`.
// @module-tag full
// @module-tag judging

import { join } from 'node:path'
import { test as base, expect } from 'vitest'
import type { OperationOf } from '../../api/workload/operations.ts'
import type { SentTransaction } from '../../api/workload/wallet.ts'
import { remoteWallet } from '../../chaos/target/remote-wallet.ts'
import { developerAccounts } from '../../clients/ethereum/preset/ethereum.ts'
import { readRecord } from '../../local/state/record.ts'
import { localEndpoints } from '../../local/target-nodes.ts'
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

const testnet = (blockInterval: string, client: object, count = 1, chaos: object = { kernel: false }): string =>
  JSON.stringify({
    apiVersion: 'trellis.dev/v1alpha1',
    kind: 'Testnet',
    metadata: { name: 'net' },
    spec: {
      chain: { protocol: 'exec', blockInterval },
      chaos,
      groups: [{ name: 'node', role: 'miner', count, client }],
    },
  })

function walletOf(cli: CommandLine) {
  const folder = join(cli.home, 'net')
  return remoteWallet(localEndpoints(folder, readRecord(folder)!)[0]!)
}

async function expectInclusion(cli: CommandLine): Promise<void> {
  const url = sidecarUrl(cli, 'node-0')
  const wallet = walletOf(cli)
  await expect.poll(async () => (await getJson(`${url}/status`)).head.height, patiently).toBeGreaterThan(0)
  await expect.poll(() => wallet.prepare!({}), patiently).toMatchObject({ state: 'ready' })
  const [sent] = await wallet.send({ run: 'a', payloadBytes: 0, orders: [{ serial: 1, account: 0 }] })
  expect(sent).toMatchObject({ outcome: 'ok' })
  const id = (sent as SentTransaction).id!
  const find = async () => (await wallet.query([{ kind: 'lookup', id }]))[0] as OperationOf<'lookup'>
  await expect.poll(find, patiently).toMatchObject({ found: 'block', succeeded: true })
  const { height } = await find()
  await expect.poll(() => getJson(`${url}/v1/blocks/${height}`), patiently).toMatchObject({ transactions: [id] })
}

test.skipIf(!(await hasClient('geth')))(
  'api: ethereum sends from an account of the setup once it can pay, and takes single fields from a mapping',
  async ({ cli }) => {
    const { address, privateKey } = developerAccounts()[0]!
    const http = ['--http', '--http.addr={host}', '--http.port={port.api}', '--http.api=eth', '--ipcdisable']
    const command = [copyProgram(cli, 'geth'), '--dev', '--dev.period=1', ...http]
    const identities = { nodes: { 'node-0': { validator: 'sealer' } }, accounts: [{ address, privateKey }] }
    const setup = [['sh', '-c', `echo '${JSON.stringify(identities)}' > trellis-identities.json`]]
    const head = { stateRoot: 'stateRoot', finalized: '$height - 1' }
    const api = { standard: 'ethereum', head, block: { producer: "'sealer'", transactions: 'transactions' } }
    await cli.up(testnet('1s', { exec: { command, api, setup } }))
    expect(await walletOf(cli).prepare!({})).toEqual({ state: 'unable', reason: expect.stringContaining('cannot pay') })

    const { endpoints, chainId, accounts } = await envOf(cli)
    expect([chainId, accounts]).toEqual(['1337', identities.accounts])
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
    const spared = await walletOf(cli).prepare!({ sparesUser: true })
    expect(spared).toEqual({ state: 'unable', reason: expect.stringContaining(`lets it spend from ${address}`) })
    await expectInclusion(cli)
    await expect
      .poll(async () => {
        const { head, finalized, state } = await getJson(`${sidecarUrl(cli, 'node-0')}/status`)
        return [head.height - finalized.height, head.producer.length, state?.root.length]
      }, patiently)
      .toEqual([1, 64, 66])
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
      program,
      '-regtest',
      '-datadir={home}',
      '-bind={host}:{port.p2p}',
      '-addnode={peer}',
      '-whitelist=127.0.0.0/8',
      '-rpcbind={host}',
      '-rpcport={port.api}',
      '-rpcallowip=0.0.0.0/0',
      ...args,
    ]
    const api = { standard: 'bitcoin', cookieFile: 'regtest/.cookie' }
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

    // It writes another cookie at each start.
    await cli.run('restart', 'net', 'node-0')
    await expect.poll(() => getJson(`${sidecarUrl(cli, 'node-0')}/status`), patiently).toHaveProperty('head')
  },
)

test.skipIf(!(await hasClient('cometbft')))(
  'judges the validators of `cometbft testnet`, over TLS on loopback',
  async ({ cli }) => {
    const program = copyProgram(cli, 'cometbft')
    const certify = 'openssl req -x509 -newkey ed25519 -nodes -subj /CN=node -keyout key.pem -out cert.pem'
    const command = [
      program,
      'start',
      '--home=node{index}',
      '--proxy_app=kvstore',
      '--p2p.persistent_peers={peers}',
      '--rpc.laddr=tcp://127.0.0.1:{port.api}',
      '--p2p.laddr=tcp://{host}:{port.p2p}',
    ]
    const env = { CMT_RPC_TLS_CERT_FILE: '{home}/cert.pem', CMT_RPC_TLS_KEY_FILE: '{home}/key.pem' }
    const api = { standard: 'cometbft', url: 'https://localhost:{port.api}', tls: { ca: 'cert.pem' } }
    const setup = [[program, 'testnet', '--v=2', '--o=.'], certify.split(' ')]
    await cli.up(testnet('1s', { env, exec: { setup, command, api, peer: '{id}@{host}:{port}' } }, 2, {}))
    const { passed } = await expectVerdict(cli, 'passed', {
      faults: [{ name: 'down', duration: '1s', select: { names: ['node-0'] }, kill: {} }],
      checks: [{ name: 'peers', node: 'node-0', request: { rpc: 'net_info', expect: "n_peers = '1'" } }],
    })
    expect(passed.validators).toBe(true)
  },
)
