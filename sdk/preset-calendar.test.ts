// The calendar of a preset, from the text of a file to the settings that its nodes get.
import { expect, test } from 'vitest'
import { API_VERSION } from '../api/parsing/metadata.ts'
import type { Testnet } from '../api/testnet/testnet.ts'
import { parseResources } from '../chaos/experiment/resources.ts'
import { entryText, isAwaited } from '../chaos/model/calendar/calendar.ts'
import { expand } from '../testnet/expand.ts'
import { testnetKindIn } from './presets.ts'

function expanded(chain: object, ...groups: object[]) {
  const all = (groups.length > 0 ? groups : [{}]).map((own, at) => ({ name: 'ab'[at], role: 'validator', ...own }))
  const text = JSON.stringify({
    apiVersion: API_VERSION,
    kind: 'Testnet',
    metadata: { name: 'net' },
    spec: { chain, groups: all },
  })
  const [document] = parseResources(text, 'net.yaml', testnetKindIn('net.yaml'))
  const { calendar = [], nodes, ...rest } = expand(document?.value as Testnet)
  return { ...rest, calendar, entries: calendar.map(entryText), settings: nodes.map(({ client }) => client?.settings) }
}

const cosmos = { protocol: 'cosmos' }
const geth = { execution: 'geth' }
const short = { periods: 'short' }
const slashing = (params: object) => ({ ...cosmos, cosmos: { genesis: { app_state: { slashing: { params } } } } })
const inApp = (fields: object | string) => ({ client: { files: { 'config/app.toml': fields } } })
const GENESIS_SECONDS = Date.UTC(2026, 0) / 1_000

test.each<[string, object, object, string]>([
  ['Cosmos', cosmos, { sync: 'snapshot' }, 'snapshot every 20 blocks'],
  ['CometBFT', { protocol: 'cometbft' }, { sync: 'snapshot' }, 'snapshot every 100 blocks'],
  ['btcd', { protocol: 'bitcoin' }, {}, 'coinbase-maturity lasts 100 blocks'],
  ['bitcoind', {}, { client: 'bitcoind' }, 'halving every 150 blocks'],
  ['Monero', {}, { client: 'monero', count: 2 }, 'coinbase-maturity lasts 60 blocks'],
])('%s has a calendar by default, for which no run waits', (_, chain, group, entry) => {
  const { entries, calendar } = expanded(chain, group)
  expect(entries).toContain(entry)
  expect(calendar.filter(isAwaited)).toEqual([])
})

test('an entry configures a Cosmos chain, and overrides its short period', () => {
  const calendar = { unbonding: { lasts: '1m30s' }, snapshot: { every: 15 } }
  const {
    cosmos: family,
    settings,
    entries,
    firstSnapshotHeight,
  } = expanded({ ...cosmos, ...short, calendar }, { sync: 'snapshot' })
  expect(family?.genesis?.app_state).toEqual({
    staking: { params: { unbonding_time: '90s' } },
    slashing: { params: { signed_blocks_window: '12', downtime_jail_duration: '60s' } },
  })
  expect(settings[0]?.files['config/app.toml']).toMatchObject({
    'state-sync': { 'snapshot-interval': 15 },
    'pruning-interval': '10',
  })
  expect(firstSnapshotHeight).toBe(15)
  expect(entries).toEqual(expect.arrayContaining(['snapshot every 15 blocks', 'signing-window lasts 12 blocks']))
})

test('a setting becomes an entry, and overrides its short period', () => {
  const chain = { ...slashing({ signed_blocks_window: '10', min_signed_per_window: '0.9' }), ...short }
  const { entries, promises, settings } = expanded(chain, {}, inApp({ 'min-retain-blocks': 30, pruning: 'everything' }))
  expect(entries).toEqual(expect.arrayContaining(['signing-window lasts 10 blocks', 'pruning every 10 blocks']))
  expect(entries.join()).not.toMatch(/snapshot|retained-blocks/)
  expect(promises.toleratedDowntime).toBe('10%')
  expect(settings[0]?.files['config/app.toml']).toBeUndefined()
})

test.each([
  ['an export', { ...cosmos, cosmos: { genesisFile: './export.json' } }, {}],
  ['a setup of its own', cosmos, { client: { exec: { setup: [['./edit-genesis']] } } }],
])('a chain with %s has no periods that Trellis cannot know', (_, chain, group) => {
  expect(expanded(chain, group).entries).toEqual([])
})

test('the calendar has the blocks that are retained only if all nodes prune, and then the most', () => {
  const keeping = (blocks: number) => inApp({ 'min-retain-blocks': blocks })
  expect(expanded(cosmos, keeping(30), keeping(50)).entries).toContain('retained-blocks lasts 50 blocks')
  expect(expanded(cosmos, keeping(30), keeping(0)).entries.join()).not.toContain('retained-blocks')
})

test('a fork of geth puts off the later ones too', () => {
  const configOf = (chain: object) => expanded({ ...geth, ...chain }).settings[0]?.files['genesis.json']
  const later = (seconds: number) => ({ osakaTime: seconds, bpo1Time: seconds, bpo2Time: seconds })
  expect(configOf({})).toBeUndefined()
  expect(configOf(short)).toEqual({ config: { pragueTime: GENESIS_SECONDS + 48, ...later(GENESIS_SECONDS + 64) } })
  expect(configOf({ calendar: { osaka: { at: '2030-01-01T00:00:00Z' } } })).toEqual({
    config: later(Date.UTC(2030, 0) / 1_000),
  })
})

test('a preset file takes its short periods from the calendar', () => {
  const { entries, settings } = expanded({ ...short, calendar: { compaction: { lasts: '1m' } } }, { client: 'etcd' })
  expect(entries).toEqual(['snapshot lasts 20 blocks', 'compaction lasts 60s'])
  expect(settings[0]?.args).toEqual([
    '--snapshot-count=20',
    '--auto-compaction-mode=periodic',
    '--auto-compaction-retention=60s',
  ])
})

const ownClient = (exec: object) => ({ client: { exec: { command: ['mine'], status: ['status'], ...exec } } })

test('any client can take its periods from the calendar', () => {
  const own = ownClient({ command: ['mine', '--epoch', '{calendar.epoch}'], setup: [['make', '{calendar.my-fork}']] })
  const calendar = { epoch: { every: 50, at: 1 }, 'my-fork': { at: '1970-01-02T00:00:00Z' } }
  expect(expanded({ protocol: 'exec', calendar }, own).settings[0]?.exec).toMatchObject({
    command: ['mine', '--epoch', '50'],
    setup: [['make', '86400']],
  })
})

test.each<[object, object, RegExp]>([
  [
    { ...slashing({ signed_blocks_window: '10' }), calendar: { 'signing-window': { lasts: 20 } } },
    {},
    /is 20, but this file also sets `signed_blocks_window` to 10/,
  ],
  [
    { ...cosmos, calendar: { snapshot: { every: 5 } } },
    { client: { args: ['--state-sync.snapshot-interval=7'] } },
    /sets `snapshot-interval` to 7/,
  ],
  [{ ...cosmos, calendar: { pruning: { every: 10 } } }, inApp('log_level = "info"'), /replaces config\/app.toml/],
  [{ ...cosmos, calendar: { pruning: { every: 5 } } }, {}, /write at least 10/],
  [{ ...cosmos, calendar: { unbonding: { lasts: 30 } } }, {}, /write a duration/],
  [{ ...cosmos, calendar: { unbonding: { every: '1m' } } }, {}, /by `lasts` alone/],
  [{ protocol: 'bitcoin', calendar: { halving: { every: 150 } } }, {}, /is fixed at 210000/],
  [{ ...geth, ...short, calendar: { osaka: { at: 20 } } }, {}, /must come after `prague`, which is at 48/],
  [short, { client: 'bitcoind' }, /has no short periods/],
  [short, {}, /has no short periods/],
  [
    short,
    { client: { preset: 'etcd', args: ['--snapshot-count', '5'] } },
    /write the value in `chain.calendar.snapshot`/,
  ],
  [{ protocol: 'exec' }, ownClient({ command: ['mine', '{calendar.epoch}'] }), /calendar.epoch/],
  [{ protocol: 'exec', calendar: { 'signing-window': { lasts: '1m' } } }, ownClient({}), /write a number of blocks/],
])('refuses %j with %j', (chain, group, message) => {
  expect(() => expanded(chain, group)).toThrow(message)
})
