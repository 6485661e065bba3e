// Real clients with direct connections: their own transports and discovery, and what happens without namespaces.
// @module-tag full
// @module-tag judging
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { PeerStatus } from '../../api/observing/observation.ts'
import { builtProgram } from '../../foundation/programs/cache-folder.ts'
import { readRecord } from '../../local/state/record.ts'
import { applicationPorts } from '../../testnet/network/filter-ports.ts'
import { type CommandLine, commandLine } from '../local/command-line.ts'
import { getJson, patiently, sidecarUrl } from './application.ts'
import { expectVerdict, experimentFile } from './experiment.ts'
import { ordinaryUser } from './ordinary-user.ts'
import { clientYaml, copyProgram, hasClient, hasNamespaces, NEWEST_COMETBFT, skipped } from './testnet.ts'

const canRun = await hasNamespaces()
const newest =
  builtProgram('cometbft', NEWEST_COMETBFT) ?? skipped(`libp2p needs \`trellis fetch cometbft ${NEWEST_COMETBFT}\``)
const hasCometbft = await hasClient('cometbft')
const hasGeth = await hasClient('geth')

function forThisTest(cli: CommandLine): CommandLine {
  onTestFinished(() => cli.remove())
  return cli
}

async function peersOf(cli: CommandLine, node: string): Promise<string[]> {
  const { peers } = await getJson<{ peers: PeerStatus[] }>(`${sidecarUrl(cli, node)}/v1/peers`)
  return peers.map(({ name }) => name).sort()
}

describe.skipIf(!canRun)('for an ordinary user', () => {
  test.skipIf(!hasCometbft)('CometBFT validators find each other through a seed', async () => {
    const cli = forThisTest(ordinaryUser())
    const groups = `    - { name: validator, role: miner, count: 2, client: &own { command: ${copyProgram(cli, 'cometbft')} } }
    - { name: seed, role: bootstrap, client: *own }`
    await cli.up(clientYaml('cometbft', 'net', groups, {}))
    await expect.poll(() => peersOf(cli, 'validator-0'), patiently).toContain('validator-1')
  })

  test.skipIf(!newest)('CometBFT commits blocks over libp2p and QUIC', async () => {
    const cli = forThisTest(ordinaryUser())
    const command = copyProgram(cli, 'cometbft', NEWEST_COMETBFT)
    const client = `{ command: ${command}, files: { config/config.toml: { p2p: { libp2p: { enabled: true } } } } }`
    await cli.up(clientYaml('cometbft', 'net', `    - { name: a, role: miner, count: 2, client: ${client} }`, {}))
    await expect.poll(() => peersOf(cli, 'a-0'), patiently).toEqual(['a-1'])
    const height = async () => (await getJson(`${sidecarUrl(cli, 'a-0')}/status`)).head.height
    await expect.poll(height, patiently).toBeGreaterThan(1)
    expect((await cli.run('logs', 'net', 'a-0', '--tail', '1000')).stdout).toContain('Using libp2p transport')
  })

  test.skipIf(!hasGeth)('geths find each other through a boot node', async () => {
    const cli = forThisTest(ordinaryUser())
    const client = `{ command: ${copyProgram(cli, 'geth')}, args: [--http.api, 'eth,net,web3,txpool,testing,admin'] }`
    const groups = `    - { name: validator, role: miner, count: 2, client: &own ${client} }
    - { name: boot, role: bootstrap, client: *own }`
    await cli.up(clientYaml('geth', 'net', groups, {}))
    const [first, second] = readRecord(join(cli.home, 'net'))!.nodes
    const peers = async (): Promise<string> => {
      const body = '{"jsonrpc":"2.0","id":1,"method":"admin_peers"}'
      const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body }
      return await (
        await fetch(`http://${first!.address.host}:${applicationPorts(first!.address.client).api}`, request)
      ).text()
    }
    await expect.poll(peers, patiently).toContain(`"remoteAddress":"${second!.inside!.host}:`)
  })
})

test.skipIf(!hasCometbft)('validators talk only to their sentries', async () => {
  const cli = forThisTest(commandLine())
  const example = readFileSync(join(import.meta.dirname, '../../examples/clients/cometbft-sentries.yaml'), 'utf8')
  await cli.up(example.replace('name: sentries', 'name: net'))
  await expect.poll(() => peersOf(cli, 'east-sentry-0'), patiently).toEqual(['east-0', 'east-1', 'west-sentry-0'])
  await expect.poll(() => peersOf(cli, 'east-0'), patiently).toEqual(['east-sentry-0'])
})

test.skipIf(!canRun || !hasCometbft)(
  'where namespaces are forbidden, the commands say so and relays inject the faults, also without empty blocks',
  async () => {
    const cli = forThisTest(commandLine())
    // The chain then grows only because the runner sends transactions.
    const client = '{ files: { config/config.toml: { consensus: { create_empty_blocks: false } } } }'
    const groups = `    - { name: validator, role: miner, count: 2, client: ${client} }`
    const file = cli.file('two.yaml', clientYaml('cometbft', 'net', groups, {}))
    // As in a container.
    const confined = (command: string) =>
      cli.shell(`unshare --map-root-user setpriv --bounding-set -sys_admin trellis ${command}`).ended
    expect((await confined('check')).stdout).toMatch(/clients .* connect through TCP relays.*--privileged/s)
    const up = await confined(`up ${file} --detach`)
    expect(up.stderr).toMatch(/clients connect through relays, because namespaces cannot be set up.*--privileged/)
    expect(up.code).toBe(0)
    const faults = [{ name: 'cut', duration: '5s', partition: { shape: 'halves' } }]
    const refused = await cli.run('chaos', 'run', experimentFile(cli, { faults, injector: 'kernel' }))
    expect(refused.stderr).toMatch(/`injector: kernel` is not possible: namespaces cannot be set up/)
    expect(refused.code).toBe(3)
    expect((await expectVerdict(cli, 'passed', { faults, heal: { within: '60s' } })).fidelity).toBe('userspace')
  },
)
