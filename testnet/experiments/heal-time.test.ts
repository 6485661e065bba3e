import { expect, test } from 'vitest'
import { testnetKind } from '../../api/check/testnet.ts'
import { parseDocuments } from '../../api/parsing/parse.ts'
import { experimentKind } from '../../chaos/experiment/document.ts'
import { limitAfterFaultsMs } from '../../chaos/model/run-length.ts'
import { testnetText } from '../../test/fixtures/api/testnet-cases.ts'
import { experimentOn } from './heal-time.ts'

const own = testnetText()
const cometbft = testnetText({ chain: { protocol: 'cometbft' }, groups: [{ name: 'v', role: 'miner', count: 4 }] })
const slow = testnetText({
  chain: { protocol: 'cometbft', promises: { healsWithin: '2m' } },
  groups: [{ name: 'v', role: 'miner', count: 4 }],
})

const rare = testnetText({
  chain: { protocol: 'cometbft', blockInterval: '12s' },
  groups: [{ name: 'v', role: 'miner', count: 4 }],
})

const unknown = (promises: object) =>
  testnetText({
    chain: { protocol: 'exec', blockInterval: '1s', promises },
    groups: [{ name: 'v', role: 'validator', count: 4, client: { exec: { command: ['node'], api: 'ethereum' } } }],
  })

const cut = (duration: string, at = '0s') => ({ name: `cut-${at}`, at, duration, partition: { shape: 'halves' } })
const held = (...faults: object[]) => ({ injector: 'userspace', faults })

test.each([
  ['our own chain', own, { faults: [cut('10m')] }, 30],
  ['CometBFT keeps its connections', cometbft, held(cut('30s')), 30],
  ['CometBFT dials again every few seconds', cometbft, held(cut('2m')), 58],
  ['CometBFT waits longer and longer', cometbft, held(cut('10m')), 30 + 28 + 729],
  ['a node that was down is dialled as rarely', cometbft, { faults: [{ name: 'a', duration: '10m', kill: {} }] }, 787],
  ['partitions without a gap count as one', cometbft, held(cut('30s', '30s'), cut('30s')), 58],
  ['partitions with a gap do not', cometbft, held(cut('30s'), cut('30s', '60s')), 30],
  ['dropped packets wait for a retransmission', cometbft, { faults: [cut('30s')] }, 30 + 30],
  ['also after heavy loss', cometbft, { faults: [{ name: 'a', duration: '40s', loss: { percent: '90%' } }] }, 30 + 40],
  ['which comes after two minutes at the latest', cometbft, { faults: [cut('10m')] }, 787 + 120],
  ['an unknown client may dial ever more rarely', unknown({ finality: 'none' }), { faults: [cut('40s')] }, 70 + 40],
  ['so may one with a leader', unknown({ finality: 'instant', blocks: 'leader' }), { faults: [cut('40s')] }, 70 + 40],
  // Polygon Edge connected again after 52 s, and the round that it was in then ended after 115 s.
  ['and one with BFT waits for a long round', unknown({ finality: 'instant' }), { faults: [cut('40s')] }, 110 + 40],
  ['a slow chain needs time for a block', rare, held(cut('30s')), 20 * 12],
  ['the chain says', slow, { faults: [cut('30s')] }, 120 + 30],
  ['the experiment says', cometbft, { faults: [cut('10m')], heal: { within: '40s' } }, 40],
])('time to heal: %s', (_, testnet, spec, seconds) => {
  expect(healOf(testnet, spec).withinMs).toBe(seconds * 1_000)
})

test('after a reorg, the limit follows from how long its cut lasted, and not from how long it might have', () => {
  const reorg = healOf(cometbft, { faults: [{ name: 'fork', reorg: { depth: 6 } }] })
  const afterCut = (seconds: number): number => healOf(cometbft, { faults: [cut(`${seconds}s`)] }).withinMs
  for (const seconds of [1, 15, 100, 300]) {
    expect(limitAfterFaultsMs(reorg, seconds * 1_000)).toBeGreaterThanOrEqual(afterCut(seconds))
    expect(limitAfterFaultsMs(reorg, seconds * 1_000)).toBeLessThanOrEqual(afterCut(Math.ceil(1.25 * seconds)))
  }
  expect([reorg.withinMs, limitAfterFaultsMs(reorg)]).toEqual([30_000, afterCut(300)])
})

test('a written limit follows the cut of a reorg only with `mayGrow`', () => {
  const faults = [{ name: 'fork', reorg: { depth: 6 } }]
  const grown = healOf(cometbft, { faults, heal: { within: '60s', mayGrow: true } })
  expect([limitAfterFaultsMs(grown, 1_000), limitAfterFaultsMs(grown) > 300_000]).toEqual([60_000, true])
  expect(limitAfterFaultsMs(healOf(cometbft, { faults, heal: { within: '60s' } }))).toBe(60_000)
})

test('the cut of twins has a known length, so its limit is fixed', () => {
  const { steps, withinMs } = healOf(cometbft, { faults: [{ name: 'both', duration: '60s', twins: {} }] })
  expect([steps, withinMs]).toEqual([undefined, healOf(cometbft, { faults: [cut('60s')] }).withinMs])
})

function healOf(testnet: string, spec: object) {
  const experiment = JSON.stringify({
    apiVersion: 'trellis.dev/v1alpha1',
    kind: 'ChaosExperiment',
    metadata: { name: 'cut' },
    spec: { testnet: 'demo', ...spec },
  })
  const { value } = parseDocuments(experiment, 'cut.yaml', [experimentKind])[0]!
  return experimentOn(value, parseDocuments(testnet, 'net.yaml', [testnetKind])[0]!.value).heal
}
