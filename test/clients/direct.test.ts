// Real clients with direct connections: their own transports and discovery under the kernel's faults.
// @module-tag full
// @module-tag judging
// @module-tag long
import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { Verdict } from '../../api/verdict.ts'
import { goClients } from '../../clients/presets/index.ts'
import { builtProgram } from '../../foundation/cache-folder.ts'
import { type NodeRecord, readRecord } from '../../local/record.ts'
import { findInPath } from '../../sdk/shell-line.ts'
import { type CommandLine, commandLine, experimentYaml } from '../local/command-line.ts'
import { ordinaryUser } from './ordinary-user.ts'
import { clientYaml, hasClient, hasNamespaces, NEWEST_COMETBFT, settingsOf, skipped } from './testnet.ts'

const canRun = await hasNamespaces()
const newest =
  builtProgram('cometbft', NEWEST_COMETBFT) ?? skipped(`libp2p needs \`trellis fetch cometbft ${NEWEST_COMETBFT}\``)
const [hasCometbft, hasGeth] = [await hasClient('cometbft'), await hasClient('geth')]
const patiently = { timeout: 180_000, interval: 500 }

const programOf = (name: 'cometbft' | 'geth'): string =>
  findInPath(name, process.env) ?? builtProgram(name, goClients[name].module.version)!

/** An ordinary user, who has the program as `./client`. */
function userWith(program: string): CommandLine {
  const cli = ordinaryUser()
  onTestFinished(() => cli.remove())
  copyFileSync(program, join(cli.folder, 'client'))
  return cli
}

const nodesOf = (cli: CommandLine): NodeRecord[] => readRecord(join(cli.home, 'net'))!.nodes

async function expectPass(cli: CommandLine, ...faults: string[]): Promise<Verdict> {
  const experiment = `${experimentYaml('net', faults.join('\n    - '))}  heal: { within: 3m }\n`
  const run = await cli.run('chaos', 'run', cli.file('experiment.yaml', experiment), '-o', 'json')
  expect(run.code, run.stdout + run.stderr).toBe(0)
  const verdict = JSON.parse(run.stdout) as Verdict
  expect(verdict.fidelity).toBe('kernel')
  return verdict
}

const halves = '{ name: cut, duration: 10s, partition: { shape: halves } }'
const linkFaults = [
  halves,
  '{ name: slow, at: 25s, duration: 10s, latency: { delay: 150ms } }',
  '{ name: lossy, at: 37s, duration: 8s, loss: { percent: 10% } }',
  '{ name: narrow, at: 47s, duration: 8s, bandwidth: { rate: 64kbit/s } }',
]

describe.skipIf(!canRun)('for an ordinary user', () => {
  test.skipIf(!hasCometbft)('CometBFT validators find each other through a seed, and heal', async () => {
    const cli = userWith(programOf('cometbft'))
    const groups = `    - { name: validator, role: miner, count: 2, client: &own { command: ./client } }
    - { name: seed, role: bootstrap, client: *own }`
    await cli.up(clientYaml('cometbft', 'net', groups, {}))
    const { host, http, client } = nodesOf(cli)[0]!.address
    const get = async (port: number | undefined, path: string) => (await fetch(`http://${host}:${port}${path}`)).text()
    await expect.poll(() => get(http, '/v1/peers'), patiently).toContain('validator-1')
    expect(await get(client!.metrics, '/metrics')).toContain('cometbft_p2p_peers')
    const socket = new WebSocket(`ws://${host}:${client!.api}/websocket`)
    socket.onopen = () => socket.send('{"jsonrpc":"2.0","id":1,"method":"status"}')
    expect(await new Promise(resolve => socket.addEventListener('message', ({ data }) => resolve(data)))).toContain(
      'validator-0',
    )
    socket.close()
    await expectPass(
      cli,
      '{ name: cut, duration: 10s, select: { names: [validator-0] }, partition: { shape: isolate } }\n  limits: [{ figure: finality, during: cut, is: stalls }]',
    )
  })

  test.skipIf(!newest)('CometBFT over libp2p and QUIC heals after every kind of fault on links', async () => {
    const cli = userWith(newest as string)
    const client = '{ command: ./client, files: { config/config.toml: { p2p: { libp2p: { enabled: true } } } } }'
    await cli.up(
      clientYaml('cometbft', 'net', `    - { name: validator, role: miner, count: 3, client: ${client} }`, {}),
    )
    const { host, http } = nodesOf(cli)[0]!.address
    await expect
      .poll(async () => (await fetch(`http://${host}:${http}/v1/peers`)).text(), patiently)
      .toContain('validator-2')
    expect((await cli.run('logs', 'net', 'validator-0', '--tail', '1000')).stdout).toContain('Using libp2p transport')
    await expectPass(cli, ...linkFaults)
  })

  test.skipIf(!hasGeth)('geths find each other through a boot node, and heal', async () => {
    const cli = userWith(programOf('geth'))
    const groups = `    - { name: validator, role: miner, count: 2, client: &own { command: ./client, args: [--http.api, 'eth,net,web3,txpool,testing,admin'] } }
    - { name: boot, role: bootstrap, client: *own }`
    await cli.up(clientYaml('geth', 'net', groups, {}))
    const [first, second] = nodesOf(cli)
    const peers = async (): Promise<string> => {
      const body = '{"jsonrpc":"2.0","id":1,"method":"admin_peers"}'
      const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body }
      return await (await fetch(`http://${first!.address.host}:${first!.address.client!.api}`, request)).text()
    }
    await expect.poll(peers, patiently).toContain(`"remoteAddress":"${second!.inside!.host}:`)
    await expectPass(cli, halves)
  })
})

for (const client of ['btcd', 'bitcoind'] as const)
  test.skipIf(!canRun || !(await hasClient(client)))(`${client} heals after a partition and a wipe`, async () => {
    const cli = commandLine()
    onTestFinished(() => cli.remove())
    const groups = `    - { name: miner, role: miner, count: 3, client: ${settingsOf(client)} }`
    await cli.up(clientYaml(client, 'net', groups, {}))
    await expectPass(
      cli,
      halves,
      '{ name: end, at: 30s, duration: 3s, select: { names: [miner-1] }, kill: { wipe: true } }',
    )
  })

test.skipIf(!canRun || !hasCometbft)(
  'where namespaces are forbidden, the commands say so and relays inject the faults',
  async () => {
    const cli = commandLine()
    onTestFinished(() => cli.remove())
    const file = cli.file(
      'two.yaml',
      clientYaml('cometbft', 'net', '    - { name: validator, role: miner, count: 2 }', {}),
    )
    // As in a container.
    const confined = (command: string) =>
      cli.shell(`unshare --map-root-user setpriv --bounding-set -sys_admin trellis ${command}`).ended
    expect((await confined('check')).stdout).toMatch(/clients .* connect through TCP relays.*--privileged/s)
    const up = await confined(`up ${file} --detach`)
    expect(up.stderr).toMatch(/clients connect through relays, because namespaces cannot be set up.*--privileged/)
    expect(up.code).toBe(0)
    const refused = await cli.run(
      'chaos',
      'run',
      cli.file('kernel.yaml', `${experimentYaml('net', halves)}  injector: kernel\n`),
    )
    expect(refused.stderr).toMatch(/`injector: kernel` is not possible: namespaces cannot be set up/)
    expect(refused.code).toBe(3)
    const run = await cli.run('chaos', 'run', cli.file('auto.yaml', experimentYaml('net', halves)), '-o', 'json')
    expect(JSON.parse(run.stdout), run.stderr).toMatchObject({ result: 'passed', fidelity: 'userspace' })
  },
)
