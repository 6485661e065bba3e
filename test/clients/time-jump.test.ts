// Jumps of the time on real clients. process/native-clock.test.ts tests the tracer itself.
// @module-tag full
// @module-tag judging
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import type { NodeStatus } from '../../api/observing/observation.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { type CommandLine, commandLine } from '../local/command-line.ts'
import { envOf, getJson, patiently, sidecarUrl } from './application.ts'
import { exampled, testnetYaml } from './cosmos.ts'
import { expectVerdict, faultOn, injectFaults } from './experiment.ts'
import { hasClient } from './testnet.ts'

const DAY_MS = 86_400_000
const program = await exampled()

const statusOf = (cli: CommandLine, node: string) => getJson<NodeStatus>(`${sidecarUrl(cli, node)}/status`)
const daysAhead = (time = 0): number => Math.round((time - Date.now()) / DAY_MS)
const outputOf = ({ commands }: RunRecord, fault: string) => commands?.find(({ name }) => name === fault)?.output

describe.skipIf(!(await hasClient('cometbft')))('a testnet of CometBFT', () => {
  const cli = commandLine()
  const testnet = (...groups: object[]): string =>
    JSON.stringify({
      apiVersion: 'trellis.dev/v1alpha1',
      kind: 'Testnet',
      metadata: { name: 'net' },
      spec: {
        chain: { protocol: 'cometbft', blockInterval: '1s', calendar: { reward: { every: '24h' } } },
        groups: [{ name: 'a', role: 'validator' }, { name: 'full', role: 'full', count: 2 }, ...groups],
      },
    })
  const late = { name: 'late', role: 'full', joins: { height: 1_000_000 } }
  beforeAll(() => cli.up(testnet(late)))
  afterAll(() => cli.remove())

  /** Returns how many days the node's own clock is ahead, by the header `Date` of its client. */
  async function daysAheadAt(node: string): Promise<number> {
    const { endpoints } = JSON.parse((await cli.run('env', 'net', '--node', node, '-o', 'json')).stdout)
    return daysAhead(Date.parse((await fetch(`${endpoints.rpc}/health`)).headers.get('date') ?? ''))
  }

  test('jumps with the nodes that are down or paused, and a skew and a command count from the new time', async () => {
    // An overloaded machine repeats the test.
    const days = (await daysAheadAt('a-0')) + 21
    const after = { after: 'jump', delay: '4s' }
    const { record, finding } = await expectVerdict(cli, 'passed', {
      faults: [
        faultOn('full-0', 'down', { kill: { wipe: true } }),
        faultOn('full-1', 'frozen', { pause: {} }),
        { name: 'jump', at: '500ms', timeJump: { by: '21d' } },
        faultOn('a-0', 'skew', { when: after, clock: { ahead: '2s' } }),
        faultOn('full-1', 'date', { when: after, duration: '1s', restart: { run: [['date', '+%s']] } }),
      ],
    })
    expect(finding('effect').value).toMatch(/all clocks jumped 21d ahead, and block \d+ has the time/)
    expect(daysAhead(1_000 * Number(outputOf(record, 'date')?.match(/\d{10}/)))).toBe(days)
    expect(await Promise.all(['a-0', 'full-0', 'full-1'].map(daysAheadAt))).toEqual([days, days, days])
    // What Trellis shows stays in true time.
    const { head, now } = await statusOf(cli, 'a-0')
    expect([daysAhead(head.timestamp), daysAhead(now)].map(Math.abs)).toEqual([0, 0])
  })

  test('jumps again in a later run, to a boundary at which another fault then aims', async () => {
    const { record } = await injectFaults(
      cli,
      { name: 'jump', timeJump: { to: 'reward' } },
      faultOn('full-0', 'crash', { when: { after: 'jump', boundary: 'reward', blocks: -1 }, duration: '1s', kill: {} }),
    )
    const aheadMs = record.timeJumps?.reduce((sum, { byMs }) => sum + byMs, 0) ?? 0
    const crashedAt = (record.windows.at(-1)?.injectedAt ?? 0) + aheadMs
    expect(record.timeJumps?.length).toBeGreaterThan(1)
    expect(Math.abs(crashedAt - Math.round(crashedAt / DAY_MS) * DAY_MS)).toBeLessThan(5_000)
  })

  test.for([
    ['its own data', ['down', 'net', '--keep-data'], []],
    ['a saved file', ['down', 'net'], ['--from', 'net.tgz']],
  ] as const)('keeps its time when it starts from %s, also on a new node', async ([how, down, from]) => {
    const before = await daysAheadAt('a-0')
    if (how === 'a saved file') expect(await cli.run('save', 'net', 'net.tgz')).toMatchObject({ code: 0 })
    await cli.run(...down)
    const group = from.length > 0 ? 'newer' : 'new'
    const file = cli.file('grown.yaml', testnet({ name: group, role: 'full' }))
    expect(await cli.run('up', file, '--detach', ...from)).toMatchObject({ code: 0 })
    expect(await Promise.all(['a-0', `${group}-0`].map(daysAheadAt))).toEqual([before, before])
  })
})

test.skipIf(!program)('an unbonding of a Cosmos SDK chain ends', async () => {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  const cosmos = { genesis: { app_state: { staking: { params: { unbonding_time: '1814400s' } } } } }
  const chain = { blockInterval: '500ms', cosmos, calendar: { unbonding: { lasts: '21d' } } }
  await cli.up(testnetYaml('net', { chain, groups: [{ name: 'validator', role: 'validator', count: 2 }] }))
  const { chainId, parameters, endpoints } = await envOf(cli)
  const keys = `--home ${parameters.nodeHome} --keyring-backend test`
  const show = async (flags: string) =>
    (await cli.shell(`${program} keys show validator-0 -a ${flags} ${keys}`).ended).stdout.trim()
  const validator = await show('--bech val')
  const send = `--from validator-0 --chain-id ${chainId} --node ${endpoints.rpc} --gas 400000 --yes`
  // `up` can return before the first block, and until then the application refuses to look up an account.
  await expect.poll(async () => (await statusOf(cli, 'validator-0')).head.height, patiently).toBeGreaterThan(1)
  const unbond = `${program} tx staking unbond ${validator} 1000${parameters.denom} ${keys} ${send} -o json`
  const { stdout, stderr } = await cli.shell(unbond).ended
  expect(stdout, stderr).toContain('"code":0')
  const query = `${endpoints.rest}/cosmos/staking/v1beta1/validators/${validator}/unbonding_delegations`
  const waiting = async () => (await getJson<{ unbonding_responses: unknown[] }>(query)).unbonding_responses
  await expect.poll(waiting, patiently).toHaveLength(1)

  await expectVerdict(cli, 'passed', {
    faults: [
      { name: 'jump', timeJump: { to: 'unbonding' } },
      faultOn('validator-1', 'crash', { when: { after: 'jump' }, duration: '1s', kill: {} }),
    ],
  })
  expect(await waiting()).toEqual([])
})
