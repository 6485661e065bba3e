// What `client.exec` can say beyond one command: a setup, several processes, ports, keys, and changes to a preset.
import { createECDH } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test as base, expect } from 'vitest'
import type { PeerStatus } from '../../api/observation.ts'
import type { Verdict } from '../../api/verdict.ts'
import { readRecord } from '../../local/record.ts'
import { nodeDataFolder, nodeLogFile } from '../../local/state-folder.ts'
import { type CommandLine, commandLine, experimentYaml } from '../local/command-line.ts'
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
  expect(log()).toMatch(/^\[signer\] signing$/m)
  expect(await cli.run('down', 'any')).toMatchObject({ code: 0 })
  expect(processesOf(cli.home)).toEqual([])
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
  [{ watch: sh('read height; echo no state >&2; exit 3'), startTimeout: '2s' }, 'ended with exit code 3: no state'],
  [{ watch: sh('cat > /dev/null'), startTimeout: '12s' }, 'it must flush its output'],
] as const)('`up` names what is wrong with %j, and leaves nothing', { tags: 'full' }, async ([exec, says], { cli }) => {
  const { code, stderr } = await cli.run('up', cli.file('bad.yaml', miners(1, exec)), '--detach')
  expect(stderr).toContain(says)
  expect(code).toBe(3)
  expect(processesOf(cli.home)).toEqual([])
  expect(existsSync(join(cli.home, 'any'))).toBe(false)
})

test.concurrent('a client may take longer than usual to start', { tags: 'full' }, async ({ cli }) => {
  const { command } = JSON.parse(settingsOf('exec')).exec
  await cli.up(miners(1, { command: [...sh('sleep 35; exec "$@"'), 'sh', ...command], startTimeout: '2m' }))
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

test.skipIf(!hasCometbft)(
  'validators behind sentries heal after a sentry was killed',
  { tags: 'full' },
  async ({ cli }) => {
    await cli.up(readFileSync(join(import.meta.dirname, '../../examples/clients/cometbft-sentries.yaml'), 'utf8'))
    const { nodes } = readRecord(join(cli.home, 'sentries'))!
    const peersOf = async (node: string): Promise<string[]> => {
      const { host, http } = nodes.find(({ name }) => name === node)!.address
      const { peers } = (await (await fetch(`http://${host}:${http}/v1/peers`)).json()) as { peers: PeerStatus[] }
      return peers.map(({ name }) => name).sort()
    }
    await expect
      .poll(() => peersOf('east-sentry-0'), { timeout: 60_000 })
      .toEqual(['east-0', 'east-1', 'west-sentry-0'])
    await expect.poll(() => peersOf('east-0'), { timeout: 60_000 }).toEqual(['east-sentry-0'])
    const kill = '{ name: kill, duration: 8s, select: { groups: [east-sentry] }, kill: {} }'
    const run = await cli.run(
      'chaos',
      'run',
      cli.file(
        'kill.yaml',
        `${experimentYaml('sentries', kill)}  limits: [{ figure: finality, during: kill, is: stalls }]\n`,
      ),
      '-o',
      'json',
    )
    expect(run.stdout, run.stderr).not.toBe('')
    const { result, reason } = JSON.parse(run.stdout) as Verdict
    expect(result, reason).toBe('passed')
  },
)
