// Services beside a chain, through relays and in the namespaces of an ordinary user. chaos/verdict/services has the cases of the judge.
// @module-tag full

import { expect, onTestFinished, test } from 'vitest'
import { repositoryRoot } from '../../tools/ci/test-files.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import { expectVerdict, faultOn, injectFaults } from './experiment.ts'
import { ordinaryUser } from './ordinary-user.ts'
import { clientYaml, copyProgram, hasClient, hasNamespaces } from './testnet.ts'

const follower = (name: string, ...args: string[]) => ({
  name,
  uses: 'miner-0',
  command: ['node', `${repositoryRoot}/test/fixtures/follower.mjs`, '{host}', '{port.api}', ...args],
  env: { CHAIN: '{TRELLIS_CHAIN_ID}' },
  ports: { api: 8000 },
  progress: { get: '/head', height: 'height', hash: 'hash' },
  compare: {
    service: { get: '/blocks', value: '$[height <= $height].hash' },
    // The pages are short, so that every run needs several.
    node: {
      get: '/status',
      value: '([0..$floor($height / 10)].$get("/v1/blocks?limit=10&from=" & $ * 10).blocks)[height <= $height].hash',
    },
  },
})

test('a service that keeps dead blocks fails a reorg, and a sound one passes only if it had one', async () => {
  const cli = commandLine(realNodes)
  onTestFinished(() => cli.remove())
  const spec = {
    chain: { blockInterval: '600ms', promises: { acceptGaps: ['service-elsewhere'] } },
    network: { stack: 'websocket', topology: { shape: 'full' } },
    groups: [{ name: 'miner', role: 'miner', count: 2 }],
    services: [follower('sound'), follower('careless', 'careless'), { ...follower('elsewhere'), uses: 'miner-1' }],
  }
  await cli.up(JSON.stringify({ apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'net' }, spec }))
  const { stdout: variables } = await cli.run('env')
  const [, address] = /TRELLIS_ACCOUNT_0_ADDRESS=(\w+)/.exec(variables)!
  expect(variables).toMatch(/TRELLIS_SOUND_API_URL=http:\S+:\d+/)
  expect((await cli.run('logs', 'sound')).stdout).toContain(`paying from ${address} on net`)
  expect((await cli.run('status')).stdout).toMatch(/ 2\/2 .*Service sound +ready/s)

  const { findings, gaps, record } = await expectVerdict(cli, 'failed', {
    steadyState: { finalizing: false },
    faults: [
      { name: 'fork', select: { names: ['miner-0'] }, reorg: { depth: 3 } },
      faultOn('sound', 'cut', { when: { after: 'fork' }, duration: '5s', partition: { shape: 'isolate' } }),
      faultOn('sound', 'kill', { when: { after: 'fork', delay: '2s' }, duration: '1s', kill: {} }),
      faultOn('careless', 'slow', { latency: { delay: '50ms' } }),
    ],
    heal: { within: '12s' },
  })
  const finding = (wanted: string) => findings.find(({ id }) => id === wanted)!
  expect(finding('service-sound').passed, finding('service-sound').value).toBe(true)
  expect(findings.filter(({ passed }) => passed === false).map(({ id }) => id)).toEqual(['service-careless'])
  expect(finding('service-careless').value).toMatch(/still differed from that of miner-0 .*: only the service has "/)
  expect(finding('service-sound')).toMatchObject({ passed: true, value: expect.stringContaining('its data agreed') })
  expect(gaps).toContainEqual(expect.objectContaining({ id: 'service-elsewhere', status: 'accepted' }))
  expect(finding('effect')).toMatchObject({ passed: true })
  // The relay delays both directions, because the node does not shape its endpoints.
  const slow = record.windows.find(({ fault }) => fault === 'slow')!.counters.find(({ node }) => node === 'careless')!
  expect(slow.links.map(({ direction }) => direction).sort()).toEqual(['in', 'out'])
  expect(new Set(record.samples.map(({ node }) => node))).toEqual(new Set(['miner-0', 'miner-1']))
})

const canRun = (await hasNamespaces()) && (await hasClient('cometbft'))

test.skipIf(!canRun)(
  'faults of links, processes and hosts hit a service in the namespaces of an ordinary user',
  async () => {
    const cli = ordinaryUser()
    onTestFinished(() => cli.remove())
    const poll = 'while sleep 0.1; do curl -sfm 1 {TRELLIS_RPC_URL}/status -o new && mv new status; done'
    const service = {
      name: 'poller',
      uses: ['node-0'],
      command: ['sh', '-c', poll],
      progress: {
        command: ['cat', 'status'],
        height: 'result.sync_info.latest_block_height',
        hash: 'result.sync_info.latest_block_hash',
      },
    }
    const group = `    - { name: node, role: validator, client: { command: ${copyProgram(cli, 'cometbft')} } }`
    await cli.up(`${clientYaml('cometbft', 'net', group, {})}  services: ${JSON.stringify([service])}\n`)
    const { effect, record } = await injectFaults(
      cli,
      faultOn('poller', 'slow', { duration: '2s', latency: { delay: '50ms' } }),
      faultOn('poller', 'disk', { duration: '2s', disk: { delay: '5ms' } }),
      faultOn('poller', 'clock', { duration: '3s', clock: { ahead: '20s' } }),
      { name: 'cut', at: '3s', duration: '3s', partition: { shape: 'groups', groups: [['poller'], ['node-0']] } },
      faultOn('poller', 'again', { at: '7s', duration: '1s', restart: {} }),
    )
    expect(record.injector).toBe('kernel')
    expect(effect, effect.evidence.join('\n')).toMatchObject({ passed: true })
    expect(record.services!.readings[0]!.progress!.height).toBeGreaterThan(0)
  },
)
