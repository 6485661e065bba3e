// What `client.exec` can say beyond one command: a setup, several processes, ports, keys, and changes to a preset.
import { createECDH } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { test as base, describe, expect } from 'vitest'
import { readRecord } from '../../local/state/record.ts'
import { nodeDataFolder, nodeLogFile } from '../../local/state/state-folder.ts'
import { controlNode } from '../../local/supervisor/control-client.ts'
import { type CommandLine, commandLine } from '../local/command-line.ts'
import { envOf, expectLoad, patiently } from './application.ts'
import { experimentFile, faultOn, withoutWaiting } from './experiment.ts'
import { clientYaml, hasClient, processesOf, settingsOf } from './testnet.ts'

const hasCometbft = await hasClient('cometbft')
const test = base.extend<{ cli: CommandLine }>({
  cli: async ({ task: _ }, use) => {
    const cli = commandLine()
    await use(cli)
    await cli.remove()
  },
})

/** The example's chain with these fields of `exec` and of `client`. */
function miners(count: number, exec: object, client: object = {}): string {
  const settings = { ...client, exec: { ...JSON.parse(settingsOf('exec')).exec, ...exec } }
  return clientYaml(
    'exec',
    'any',
    `    - { name: miner, role: miner, count: ${count}, client: ${JSON.stringify(settings)} }`,
  )
}
const sh = (script: string): string[] => ['sh', '-c', script]
const fileOf = (cli: CommandLine, node: string, path: string): string =>
  readFileSync(join(nodeDataFolder(join(cli.home, 'any'), node), path), 'utf8')

test('a setup runs once for all nodes, and the processes of a node start in order and end together', async ({
  cli,
}) => {
  const runs = join(cli.folder, 'runs')
  const signer = cli.file(
    'signer.cjs',
    `const [host, port] = process.argv.slice(2)
setTimeout(() => require('node:net').createServer(socket => socket.end()).listen(port, host, () => {
  require('node:fs').writeFileSync('signer.pid', String(process.pid))
  console.log('signing')
}), 500)`,
  )
  const exec = {
    setup: [
      sh(
        `echo >> ${runs}; cp {nodes} nodes.json; echo "{\\"pid\\": $$, \\"supply\\": 123456789012345678901}" > made.json`,
      ),
    ],
    ports: { signer: 9_100 },
    processes: [
      { name: 'signer', command: ['node', `./${signer}`, '{host}', '{port.signer}'], listens: 'signer' },
      {
        name: 'second',
        command: sh('test -e signer.pid && echo "{peers}" > peers && exec sleep 1000'),
        peer: '{id.enode}',
      },
    ],
  }
  await cli.up(miners(2, exec, { files: { 'made.json': { moniker: '{name}' }, key: '{key.secp256k1}' } }))

  const made = fileOf(cli, 'miner-1', 'made.json')
  expect(made).toContain('"supply": 123456789012345678901')
  expect(made.replace('miner-1', 'miner-0')).toBe(fileOf(cli, 'miner-0', 'made.json'))
  const key = createECDH('secp256k1')
  key.setPrivateKey(fileOf(cli, 'miner-0', 'key'), 'hex')
  expect(fileOf(cli, 'miner-1', 'peers').trim()).toBe(key.getPublicKey('hex').slice(2))
  expect(JSON.parse(fileOf(cli, 'miner-1', 'nodes.json'))[0]).toMatchObject({
    name: 'miner-0',
    'id.secp256k1': key.getPublicKey('hex', 'compressed'),
  })

  expect(await cli.run('restart', 'any', 'miner-1', '--wipe')).toMatchObject({ code: 0 })
  expect(fileOf(cli, 'miner-1', 'made.json')).toBe(made)
  expect(cli.read('runs')).toBe('\n')

  process.kill(Number(fileOf(cli, 'miner-0', 'signer.pid')), 'SIGKILL')
  const log = (): string => readFileSync(nodeLogFile(join(cli.home, 'any'), 'miner-0'), 'utf8')
  await expect.poll(log, { timeout: 30_000 }).toContain('exec process signer was ended by SIGKILL')
  expect(log()).toMatch(/Z client \[signer\] signing$/m)
  expect(await cli.run('down', 'any')).toMatchObject({ code: 0 })
  expect(processesOf(cli.home)).toEqual([])
})

// The longest of the concurrent tests come first.
test.concurrent('a client may take longer than usual to start', { tags: 'full' }, async ({ cli }) => {
  const { command } = JSON.parse(settingsOf('exec')).exec
  await cli.up(miners(1, { command: [...sh('sleep 35; exec "$@"'), 'sh', ...command], startTimeout: '2m' }))
})

test.concurrent('a run waits for a starting node as long as its start timeout', { tags: 'full' }, async ({ cli }) => {
  const { command } = JSON.parse(settingsOf('exec')).exec
  const slowAgain = [...sh('[ -e started ] && sleep 30; touch started; exec "$@"'), 'sh']
  await cli.up(miners(2, { command: [...slowAgain, ...command], startTimeout: '2m' }))
  process.kill(readRecord(join(cli.home, 'any'))!.nodes[1]!.process!.pid, 'SIGKILL')
  const faults = [{ name: 'cut', duration: '3s', partition: { shape: 'halves' } }]
  const file = experimentFile(cli, { testnet: 'any', faults, heal: withoutWaiting.heal })
  const { stdout, stderr } = await cli.run('chaos', 'run', file, '-v')
  expect(stdout, stderr).toContain('The faults took effect')
})

test.concurrent.for([
  [
    { setup: [sh('echo no such module >&2; exit 2')] },
    'ended with exit code 2: no such module; correct `client.exec.setup`',
  ],
  [{ setup: [sh('sh -c "sleep 600; : {home}"; :')], startTimeout: '1s' }, 'did not end within 1 s; raise'],
  [
    { prepare: [sh('(sleep 600; : {home}) & echo no genesis >&2; exit 5')], startTimeout: '20s' },
    'exit code 5: no genesis',
  ],
  [{ prepare: [sh('sleep 600; : {home}')], startTimeout: '2s' }, 'did not end within 2 s; raise'],
  [
    { processes: [{ name: 'signer', command: ['sleep', '600'], listens: 'api' }], startTimeout: '2s' },
    'process signer did not listen on',
  ],
  [{ watch: sh('cat > /dev/null'), startTimeout: '12s' }, 'it must flush its output'],
] as const)('`up` names what is wrong with %j, and leaves nothing', { tags: 'full' }, async ([exec, says], { cli }) => {
  const { code, stderr } = await cli.run('up', cli.file('bad.yaml', miners(1, exec)), '--detach')
  expect(stderr).toContain(says)
  expect(code).toBe(3)
  expect(processesOf(cli.home)).toEqual([])
  expect(existsSync(join(cli.home, 'any'))).toBe(false)
})

test.skipIf(!hasCometbft)(
  'a preset takes a setup, a port and a command of the file',
  { tags: 'full' },
  async ({ cli }) => {
    const client = {
      exec: {
        setup: [['cometbft', 'init', '--home', '{home}'], sh('rm -r data config/*key.json config/genesis.json')],
        command: [
          'cometbft',
          'start',
          '--home',
          '{home}',
          '--proxy_app',
          'kvstore',
          '--rpc.laddr',
          'tcp://{host}:{port.api}',
        ],
        ports: { api: 27_000 },
      },
      files: { 'config/config.toml': { moniker: 'mine-{index}', p2p: { laddr: 'tcp://{host}:{port.p2p}' } } },
    }
    await cli.up(clientYaml('cometbft', 'any', `    - { name: one, role: miner, client: ${JSON.stringify(client)} }`))
    const { address } = readRecord(join(cli.home, 'any'))!.nodes[0]!
    expect(address.client!.api! % 1_000).toBe(0)
    const answer = await fetch(`http://${address.host}:${address.client!.api}/status`)
    expect(await answer.json()).toMatchObject({ result: { node_info: { moniker: 'mine-0' } } })
  },
)

describe('one node', { tags: 'full' }, () => {
  /** The node has the name `a-0`, and a namespace where the machine allows it. */
  const single = (settings: string, more = ''): string =>
    clientYaml('exec', 'net', `    - { name: a, role: miner, client: ${settings} }`, {}) + more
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
    await cli.up(single(client, '  load: { rate: 2 }\n'))
    const env = await envOf(cli)
    expect(Object.keys(env.endpoints)).toEqual(['rpc', 'blocks', 'trellis'])
    expect(env).toMatchObject({ chainId: 'net', accounts, endpoints: { blocks: `${env.endpoints.rpc}/blocks` } })
    expect((await cli.run('env')).stderr).toContain('nothing listens at the port `grpc` of a-0')
    await expectLoad(env.endpoints.trellis!, 3)
  })

  test.concurrent('that reports a problem from its start ends `up` with it', async ({ cli }) => {
    const status = ['echo', JSON.stringify({ height: 0, blocks: [], problem: 'no licence' })]
    const yaml = single(JSON.stringify({ exec: { command: ['sleep', '1000'], status } }))
    const { code, stderr } = await cli.run('up', cli.file('net.yaml', yaml), '-d', '--timeout', '600')
    expect(stderr).toContain('a-0 cannot run: no licence')
    expect([code, processesOf(cli.home)]).toEqual([3, []])
  })

  test.concurrent('that follows its chain but reports a problem passes no run, and is ready again without it', async ({
    cli,
    expect,
  }) => {
    const { watch } = JSON.parse(settingsOf('exec')).exec
    const addProblem = `"$@" | while read -r line; do
      if [ -e broken ]; then echo "$line" | sed 's/^./&"problem":"out of order",/'; else echo "$line"; fi
    done`
    const testnet = single(example({ watch: ['sh', '-c', addProblem, 'sh', ...watch] }))
    // A run that is in doubt goes on for 128 block intervals.
    await cli.up(testnet.replace('blockInterval: 500ms', 'blockInterval: 250ms'))
    const folder = join(cli.home, 'net')
    const state = () => readRecord(folder)!.nodes[0]!.state
    const file = experimentFile(cli, { faults: [faultOn('a-0', 'pause', { pause: {} })], heal: { within: '10s' } })
    const run = cli.start(['chaos', 'run', file, '-o', 'json'])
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

  test.concurrent('avoids a port that is taken at the start, and names one that is taken later', async ({
    cli,
    expect,
  }) => {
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
