// What an application gets from a testnet (docs/applications.md), with real clients.
import { once } from 'node:events'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { secp256k1 } from '@noble/curves/secp256k1.js'
import { createBase58check } from '@scure/base'
import { address, crypto, opcodes, script, Transaction } from 'bitcoinjs-lib'
import { test as base, describe, expect } from 'vitest'
import { WebSocket } from 'ws'
import { $ } from 'zx'
import type { ApplicationAccount, Endpoints } from '../../api/access.ts'
import type { ClientName } from '../../api/protocols.ts'
import { controlNode } from '../../local/control-client.ts'
import { readRecord } from '../../local/record.ts'
import { nodeDataFolder, targetsFile } from '../../local/state-folder.ts'
import { type CommandLine, commandLine, experimentYaml } from '../local/command-line.ts'
import { prometheusPrograms } from '../observability/debian-prometheus.ts'
import { Prometheus } from '../observability/prometheus.ts'
import { clientYaml, hasClient, processesOf, settingsOf } from './testnet.ts'

const programs = await prometheusPrograms()
const hasCometbft = await hasClient('cometbft')
const patiently = { interval: 500, timeout: 120_000 }

const test = base.extend<{ cli: CommandLine }>({
  cli: async ({ task: _ }, use) => {
    const cli = commandLine()
    await use(cli)
    await cli.remove()
  },
})

/** One node with the name `a-0`, in a namespace where the machine allows it. */
const single = (client: ClientName | 'exec', settings = settingsOf(client), more = ''): string =>
  clientYaml(client, 'net', `    - { name: a, role: miner, client: ${settings} }`, {}) + more

interface Env {
  readonly chainId: string
  readonly endpoints: Endpoints
  readonly accounts: readonly ApplicationAccount[]
}
const envOf = async (cli: CommandLine): Promise<Env> => JSON.parse((await cli.run('env', '-o', 'json')).stdout)

/** The count of a series of the load in the metrics of a node. */
async function counted({ trellis }: Endpoints, label: string): Promise<number> {
  const text = await (await fetch(`${trellis}/metrics`)).text()
  return Number(new RegExp(`^trellis_node_\\w*transactions\\w+\\{.*${label}.*\\} (\\d+)`, 'm').exec(text)?.[1] ?? 0)
}
const expectLoad = (endpoints: Endpoints, count: number) =>
  expect.poll(() => counted(endpoints, 'result="succeeded"'), patiently).toBeGreaterThanOrEqual(count)

test.skipIf(!hasCometbft || 'missing' in programs)(
  'CometBFT gives its endpoints, takes load, shows Prometheus its metrics, and says when it stops working',
  async ({ cli }) => {
    if ('missing' in programs) return
    const chainId = `it's $(exit) "ours"`
    const client = JSON.stringify({ files: { 'config/genesis.json': { chain_id: chainId } } })
    const up = await cli.run('up', cli.file('net.yaml', single('cometbft', client, '  load: { rate: 50 }\n')), '-d')
    const { endpoints } = await envOf(cli)
    for (const text of [chainId, ...Object.values(endpoints)]) expect(up.stderr).toContain(text)
    expect(JSON.parse((await cli.run('nodes', '-o', 'json')).stdout)).toMatchObject([{ chainId, endpoints }])
    expect((await cli.run('nodes', '-o', 'wide')).stdout).toContain(endpoints.websocket)
    const line = 'eval "$(trellis env)"; echo "$TRELLIS_CHAIN_ID"; curl -s "$TRELLIS_A_0_RPC_URL/health"'
    const { stdout } = await cli.shell(line).ended
    expect(stdout).toBe(`${chainId}\n{"jsonrpc":"2.0","id":-1,"result":{}}`)
    const socket = new WebSocket(endpoints.websocket!)
    await once(socket, 'open')
    socket.terminate()

    await expectLoad(endpoints, 100)
    const folder = join(cli.home, 'net')
    const prometheus = await Prometheus.start({ program: programs.prometheus, targets: [targetsFile(folder)] })
    try {
      const query = 'cometbft_consensus_total_txs{testnet="net", node="a-0", component="client"} >= 100'
      await expect.poll(() => prometheus.query(query), patiently).toHaveLength(1)
    } finally {
      await prometheus.stop()
    }

    // A validator that cannot record what it has signed stops its consensus, and its process lives on.
    const signed = join(nodeDataFolder(folder, 'a-0'), 'data/priv_validator_state.json')
    await expect
      .poll(() => {
        rmSync(signed, { force: true })
        return mkdirSync(signed, { recursive: true })
      })
      .toBe(signed)
    const status = async (): Promise<string> => (await cli.run('status', 'net')).stdout
    await expect.poll(status, patiently).toMatch(/not working: a-0; consensus failure: .*priv_validator_state/)
    expect(JSON.parse((await cli.run('nodes', '-o', 'json')).stdout)).toMatchObject([{ state: 'unable' }])
    const answers = ['readyz', 'healthz', 'status'].map(
      async path => (await fetch(`${endpoints.trellis}/${path}`)).status,
    )
    expect(await Promise.all(answers)).toEqual([503, 200, 200])
  },
)

for (const [client, chainId] of [['btcd', 'simnet'] as const, ['bitcoind', 'regtest'] as const])
  test.skipIf(!(await hasClient(client)))(
    `${client} has coins for applications, and its load continues after a restart`,
    { tags: 'full' },
    async ({ cli }) => {
      await cli.up(single(client, settingsOf(client), '  load: { rate: 20, accounts: 4 }\n'))
      const env = await envOf(cli)
      expect(env.chainId).toBe(chainId)
      const call = async (method: string, ...params: unknown[]) => {
        const body = JSON.stringify({ jsonrpc: '1.0', id: 1, method, params })
        const { result, error } = await $`curl -sk ${env.endpoints.rpc} -d ${body}`.json()
        expect(error).toBeNull()
        return result
      }
      const account = env.accounts.at(-1)!
      expect(await call('validateaddress', account.address)).toMatchObject({ isvalid: true })
      const id = await call('sendrawtransaction', spending(account))
      await expect.poll(() => call('getrawtransaction', id, 1), patiently).toHaveProperty('blockhash')
      await expectLoad(env.endpoints, 40)

      expect(await cli.run('restart', 'a-0')).toMatchObject({ code: 0 })
      await expectLoad(env.endpoints, 40)
      expect(await counted(env.endpoints, 'outcome="known"')).toBe(0)
    },
  )

/** A signed transaction that returns the coin of the account to it, in hex. */
function spending({ address: own, privateKey, outpoint = '' }: ApplicationAccount): string {
  const key = createBase58check(crypto.sha256).decode(privateKey).slice(1, 33)
  const { OP_DUP, OP_HASH160, OP_EQUALVERIFY, OP_CHECKSIG } = opcodes
  const lock = script.compile([OP_DUP!, OP_HASH160!, address.fromBase58Check(own).hash, OP_EQUALVERIFY!, OP_CHECKSIG!])
  const [id = '', output] = outpoint.split(':')
  const transaction = new Transaction()
  transaction.addInput(Buffer.from(id, 'hex').reverse(), Number(output))
  transaction.addOutput(lock, 99_990_000n)
  const hash = transaction.hashForSignature(0, lock, Transaction.SIGHASH_ALL)
  const signature = script.signature.encode(secp256k1.sign(hash, key, { prehash: false }), Transaction.SIGHASH_ALL)
  transaction.setInputScript(0, script.compile([signature, secp256k1.getPublicKey(key)]))
  return transaction.toHex()
}

describe('any program', { tags: 'full' }, () => {
  const example = (changes: object): string => {
    const { exec } = JSON.parse(settingsOf('exec'))
    return JSON.stringify({ exec: { ...exec, ...changes } })
  }

  test('takes load, and only the ports at which it listens are published', async ({ cli }) => {
    const accounts = [{ address: 'alice', privateKey: 'secret' }]
    const client = example({
      ports: { grpc: 9_090 },
      endpoints: { blocks: 'http://{host}:{port.api}/blocks' },
      accounts,
    })
    await cli.up(single('exec', client, '  load: { rate: 2 }\n'))
    const env = await envOf(cli)
    expect(Object.keys(env.endpoints)).toEqual(['rpc', 'blocks', 'trellis'])
    expect(env).toMatchObject({ chainId: 'net', accounts, endpoints: { blocks: `${env.endpoints.rpc}/blocks` } })
    expect((await cli.run('env')).stderr).toContain('nothing listens at the port `grpc` of a-0')
    await expectLoad(env.endpoints, 3)
  })

  test('that reports a problem from its start ends `up` with it', async ({ cli }) => {
    const status = ['echo', JSON.stringify({ height: 0, blocks: [], problem: 'no licence' })]
    const yaml = single('exec', JSON.stringify({ exec: { command: ['sleep', '1000'], status } }))
    const { code, stderr } = await cli.run('up', cli.file('net.yaml', yaml), '-d', '--timeout', '600')
    expect(stderr).toContain('no node of net can run; a-0: no licence')
    expect([code, processesOf(cli.home)]).toEqual([3, []])
  })

  test('that follows its chain but reports a problem passes no run, and is ready again without it', async ({ cli }) => {
    const { watch } = JSON.parse(settingsOf('exec')).exec
    const addProblem = `"$@" | while read -r line; do
      if [ -e broken ]; then echo "$line" | sed 's/^./&"problem":"out of order",/'; else echo "$line"; fi
    done`
    await cli.up(single('exec', example({ watch: ['sh', '-c', addProblem, 'sh', ...watch] })))
    const folder = join(cli.home, 'net')
    const state = () => readRecord(folder)!.nodes[0]!.state
    const pause = experimentYaml('net', '{ name: pause, duration: 5s, select: { names: [a-0] }, pause: {} }')
    const run = cli.start(['chaos', 'run', cli.file('pause.yaml', pause), '-o', 'json'])
    await expect.poll(state, { ...patiently, interval: 50 }).toBe('paused')
    const broken = join(nodeDataFolder(folder, 'a-0'), 'broken')
    writeFileSync(broken, '')
    const { stdout } = await run.ended
    expect(stdout).toContain('out of order')
    expect(JSON.parse(stdout).result).not.toBe('passed')
    await expect.poll(state, patiently).toBe('unable')
    rmSync(broken)
    await expect.poll(state, patiently).toBe('ready')
  })

  test('avoids a port that is taken at the start, and names one that is taken later', async ({ cli }) => {
    await using before = createServer().listen({ host: '0.0.0.0', port: 21_451 })
    await once(before, 'listening')
    // Without a namespace, in which no other program could take a port.
    const group = `    - { name: a, role: miner, client: ${example({ ports: { api: 21_451 } })} }`
    await cli.up(clientYaml('exec', 'net', group))
    const { endpoints } = await envOf(cli)
    const { hostname: host, port } = new URL(endpoints.rpc!)
    expect(port).not.toBe('21451')
    expect((await fetch(`${endpoints.rpc}/blocks?from=0`)).ok).toBe(true)

    await controlNode(join(cli.home, 'net'), 'a-0', 'kill')
    await using later = createServer()
    const listens = () => once(later.listen({ host, port: Number(port) }), 'listening').then(Boolean, () => false)
    await expect.poll(listens, patiently).toBe(true)
    const { code, stderr } = await cli.run('restart', 'a-0')
    expect(stderr).toContain(
      `cannot have its port \`api\`: another program listens on ${host}:${port}; end that program`,
    )
    expect(code).not.toBe(0)
  })
})
