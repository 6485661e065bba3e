// What other pods can and cannot call at real clients, started as their presets start them (docs/guides/kubernetes/platform.md).
// @module-tag full
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { $ } from 'zx'
import { closedToPods } from '../../api/client/methods.ts'
import { parseDocuments } from '../../api/parsing/parse.ts'
import type { ClientName } from '../../api/testnet/protocols.ts'
import { clients } from '../../clients/families/presets.ts'
import { renderFiles } from '../../clients/presets/files.ts'
import { createMethodFilter } from '../../clients/sidecar/network/method-filter.ts'
import { isListening } from '../../clients/sidecar/network/ports.ts'
import { goProgram } from '../../foundation/programs/go-tool.ts'
import { testnetKindIn } from '../../sdk/presets.ts'
import { sidecarConfigs } from '../../testnet/configs/sidecar-config.ts'
import { expand } from '../../testnet/expand.ts'
import { clientYaml, hasClient, settingsOf } from './testnet.ts'

const patiently = { interval: 500, timeout: 120_000 }
const CLOSED = 'is closed to applications'
const AUTH = 'trellis:a-password'
/** No testnet of another test has this address. */
const host = '127.0.0.44'
const listen = {
  host,
  p2p: 24_440,
  api: 24_441,
  websocket: 24_442,
  engine: 24_443,
  metrics: 24_444,
  grpc: 0,
  rest: 0,
  'evm-rpc': 0,
  'evm-websocket': 0,
}

/** Returns the commands, the files and the closed methods of a node of a preset that is code. */
async function launchOfCode(name: ClientName, home: string) {
  const key = { seed: '1'.repeat(64), publicKey: '1'.repeat(64) }
  const validators = [{ name: 'b', publicKey: '2'.repeat(64), weight: 1 }]
  const chain = {
    id: 'net',
    genesisTime: Date.UTC(2026, 0, 1),
    blockIntervalMs: 1_000,
    maxBlockBytes: 1_048_576,
    validators,
    loadKeys: [],
  }
  const client = clients[name]
  const node = { name: 'a', home, password: 'a-password', chain, keys: { network: key }, listen, peers: [] }
  const launch = client.launch(node)
  const built = await goProgram(client.program, client.module, console.log)
  const program = 'program' in built ? built.program : client.program
  const [command = [], ...prepare] = [launch.args, ...(launch.prepare ?? [])].map(args => [program, ...args])
  return { command, prepare, env: {}, files: renderFiles(launch.files), filter: { ...client, tls: launch.tls } }
}

/** Returns the same for the file of bitcoind. */
function launchOfBitcoind(home: string) {
  const client = { ...JSON.parse(settingsOf('bitcoind')), files: { 'bitcoin.conf': { rpcpassword: 'a-password' } } }
  const yaml = clientYaml('bitcoind', 'net', `    - ${JSON.stringify({ name: 'a', role: 'miner', client })}`)
  const expanded = expand(parseDocuments(yaml, 'net.yaml', [testnetKindIn('net.yaml')])[0]!.value)
  const addresses = new Map([
    ['a-0', { host, p2p: 1, http: 2, admin: 3, client: { p2p: listen.p2p, api: listen.api } }],
  ])
  return sidecarConfigs(expanded, { addresses, dataDirOf: () => home, commandOf: (_, words) => [...words] })[0]!.client
}

/** Starts the client, and returns the address of a filter before each of its ports. */
async function start(name: ClientName | 'bitcoind', args: readonly string[] = []) {
  const home = mkdtempSync(join(tmpdir(), 'trellis-closed-'))
  const launch = name === 'bitcoind' ? launchOfBitcoind(home) : await launchOfCode(name, home)
  for (const [path, text] of Object.entries(launch.files)) {
    mkdirSync(dirname(join(home, path)), { recursive: true })
    writeFileSync(join(home, path), text)
  }
  const options = { env: { ...process.env, ...launch.env, HOME: home }, stdio: 'ignore' } as const
  for (const [program = '', ...words] of launch.prepare) spawnSync(program, words, options)
  const child = spawn(launch.command[0]!, [...launch.command.slice(1), ...args], options)
  const ended = once(child, 'exit')
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await ended
    rmSync(home, { recursive: true, force: true })
  })
  return async (port: number): Promise<string> => {
    await expect.poll(() => isListening(host, port), patiently).toBe(true)
    const { tls: files, ...lists } = launch.filter!
    const tls = files && { certificate: join(home, files.certificate), key: join(home, files.key) }
    const filter = createMethodFilter({ ...lists, host, port, closedMethods: closedToPods(lists), tls, isInPod: true })
    await once(filter.listen({ host: '127.0.0.1', port: 0 }), 'listening')
    onTestFinished(() => void filter.close())
    return `127.0.0.1:${(filter.address() as AddressInfo).port}`
  }
}

const call = (method: string, version = '2.0'): string =>
  JSON.stringify({ jsonrpc: version, id: 1, method, params: [] })
const post = (url: string, body: string, ...more: string[]): Promise<string> =>
  $`curl -sk -H ${'content-type: application/json'} ${more} -d ${body} ${url}`.text()

async function overSocket(url: string, body: string): Promise<string> {
  const socket = new WebSocket(url, { rejectUnauthorized: false })
  await once(socket, 'open')
  socket.send(body)
  const [answer] = await once(socket, 'message')
  socket.terminate()
  return String(answer)
}

test.skipIf(!(await hasClient('geth')))('geth answers under any host name, except to closed methods', async () => {
  const modules = 'eth,testing,admin,debug,miner'
  const filter = await start('geth', ['--http.api', modules, '--ws.api', modules])
  const rpc = `http://${await filter(listen.api)}`
  const socket = `ws://${await filter(listen.websocket)}`
  expect(await post(rpc, call('eth_chainId'), '-H', 'host: net-rpc.lab.svc:8545')).toContain('"result":"0x1e61"')
  expect(await overSocket(socket, call('eth_chainId'))).toContain('"result":"0x1e61"')
  expect(await post(`http://${host}:${listen.api}`, call('admin_peers'))).toContain('"result"')
  for (const method of ['admin_peers', 'debug_setHead', 'miner_setExtra', 'testing_commitBlockV1']) {
    expect(await post(rpc, call(method))).toContain(CLOSED)
    expect(await overSocket(socket, call(method))).toContain(CLOSED)
  }
  expect(await post(rpc, call('admin_peers'), '-X', 'GET')).toContain(CLOSED)
})

for (const name of ['btcd', 'bitcoind'] as const)
  test.skipIf(!(await hasClient(name)))(
    `${name} needs its password, and cannot be stopped or made to mine`,
    async () => {
      const address = await (await start(name))(listen.api)
      const rpc = `${name === 'btcd' ? 'https' : 'http'}://${address}`
      const ask = (method: string) => post(rpc, call(method, '1.0'), '-u', AUTH)
      for (const method of [
        'stop',
        name === 'btcd' ? 'node' : 'disconnectnode',
        'addnode',
        'generate',
        'generatetoaddress',
        'invalidateblock',
      ])
        expect(await ask(method)).toContain(CLOSED)
      await expect.poll(() => ask('getblockcount'), patiently).toContain('"result":0')
      expect(await post(rpc, call('getblockcount'), '-w', '%{http_code}')).toMatch(/401$/)
      if (name === 'bitcoind') return
      expect(await overSocket(`wss://${AUTH}@${address}/ws`, call('getblockcount', '1.0'))).toContain('"result":0')
      expect(await overSocket(`wss://${AUTH}@${address}/ws`, call('stop', '1.0'))).toContain(CLOSED)
      await expect(overSocket(`wss://trellis:wrong@${address}/ws`, '')).rejects.toThrow('401')
    },
  )

test.skipIf(!(await hasClient('cometbft')))('CometBFT takes transactions, and has no unsafe routes', async () => {
  await start('cometbft')
  const rpc = `http://${host}:${listen.api}`
  await expect.poll(() => isListening(host, listen.api), patiently).toBe(true)
  expect(await $`curl -s ${`${rpc}/broadcast_tx_async?tx=%22name=value%22`}`.text()).toContain('"code":0')
  for (const method of ['dial_peers', 'dial_seeds', 'unsafe_flush_mempool'])
    expect(await post(rpc, call(method))).toContain('Method not found')
})
