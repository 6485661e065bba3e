import { describe, expect, test } from 'vitest'
import type { ClientStart } from '../../../api/observing/observation.ts'
import {
  all,
  anotherFault,
  ends,
  finding,
  judgeWith,
  type RecordChange,
  reporting,
  standsStillUntil,
  withEvent,
} from '../../../test/fixtures/chaos/record-changes.ts'
import type { RunRecord } from '../../journal/record.ts'
import type { Disagreement } from '../../model/chain/disagreement.ts'
import type { RunNode } from '../../model/testnet-facts.ts'

/** All nodes show block 36 at 46.5 s. */
const HEIGHT = 36
const FAILED_AT = 47_000

const givesUp = (node: string) =>
  withEvent(node, { kind: 'alarm', at: FAILED_AT, name: 'panic', text: 'consensus failure', lines: [] })
const side = (nodes: string, fields = {}) => ({ nodes: [...nodes], root: 'same', ...fields })

const disagree =
  (fields: Partial<Disagreement> = {}): RecordChange =>
  run => {
    const sides = [side('acd'), side('b', { root: 'other' })]
    const transactions = ['AA', 'BB', 'CC']
    run.disagreement = {
      height: HEIGHT,
      at: 55_000,
      isFirst: true,
      hasResults: true,
      sides,
      transactions,
      stores: [],
      ...fields,
    }
  }

/** Draft 1 is in the block before, 2 and 3 in that block, 4 in the next one, and 5 and 6 in none. */
const generates =
  (node = 'a'): RecordChange =>
  run => {
    const outcomes: NonNullable<RunRecord['draftResults']> = [
      { label: 1, id: '0x99', result: 'succeeded', height: HEIGHT - 1 },
      { label: 2, id: '0xaa', result: 'succeeded', height: HEIGHT },
      { label: 3, id: '0xbb', result: 'failed', height: HEIGHT },
      { label: 4, id: '0xdd', result: 'succeeded', height: HEIGHT + 1 },
      { label: 5, id: '0xee', result: 'sent' },
      { label: 6, id: '0xff', result: 'sent' },
    ]
    const times = [44_000, 45_000, 45_000, 46_000, 46_500, 90_000]
    run.generator = { node, types: [] }
    run.draftResults = outcomes
    run.drafts = outcomes.map(({ label }, index) => ({
      fault: 'generate',
      at: times[index] ?? 0,
      draft: { label, type: 'shop.MsgBuy', content: {} },
    }))
  }

const explanation = (...changes: RecordChange[]) => judgeWith(givesUp('b'), ...changes).reason.split('failure; ')[1]
const inResult = (transaction: string, first: string | undefined, second: string) =>
  disagree({ transaction, field: '`data`', sides: [side('acd', { value: first }), side('b', { value: second })] })

test.each<[string, RecordChange, string, number[]]>([
  [
    'a generated transaction',
    inResult('BB', '5', '6'),
    'first disagree on block 36: in the result of transaction BB (shop.MsgBuy, draft 3), `data` is 5 on a, c, d but 6 on b;',
    [3],
  ],
  ['a transfer', inResult('CC', undefined, ''), 'transaction CC, `data` is absent on a, c, d but empty on b;', [2, 3]],
  [
    'the end of a long value',
    inResult('AA', `${'0'.repeat(99)}5`, `${'0'.repeat(99)}6`),
    'is …0000000000005 on a, c, d but …0000000000006 on b;',
    [2],
  ],
  [
    'a store',
    disagree({ stores: ['bank'] }),
    "block 36: no transaction's result differs, and the state root differs in the store `bank`;",
    [2, 3],
  ],
  [
    'a refused block',
    disagree({ hasResults: false, isFirst: false, sides: [side('acd'), side('b', { isRefused: true })] }),
    'disagree on block 36, if not earlier: b refused it, and the results of its transactions could not be compared;',
    [2, 3],
  ],
])('the verdict names %s, and the suspects', (_, change, text, drafts) => {
  expect(explanation(generates(), change)).toContain(text)
  expect(finding('alarms', givesUp('b'), generates(), change).drafts).toEqual(drafts)
})

describe('how the odd node differed', () => {
  const starts = (nodes: string, at: number, fields: Partial<ClientStart> = {}) =>
    all(
      ...[...nodes].map(node =>
        withEvent(node, { kind: 'start', at, launchedAt: at, data: 'kept', heldMs: 0, ranOut: false, ...fields }),
      ),
    )
  const have =
    (nodes: string, fields: Partial<RunNode>): RecordChange =>
    run => {
      const changed = run.testnet.nodes.map(node => (nodes.includes(node.name) ? { ...node, ...fields } : node))
      run.testnet = { ...run.testnet, nodes: changed }
    }
  const wiped = { data: 'wiped' } as const
  const ahead = { kind: 'clock', offsetMs: 10_000 } as const
  const NOTHING = 'Trellis knows of nothing that sets b apart from a, c, d'
  const unlike = (phrase: string) => `unlike the others, b ${phrase}`

  test.each<[string, ...RecordChange[]]>([
    [NOTHING],
    [unlike('had been restarted 4.9 s after the first fault began'), starts('b', 25_000)],
    [unlike('had been restarted last, 9.9 s after the first fault began'), starts('a', 25_000), starts('b', 30_000)],
    [NOTHING, starts('b', 25_000), starts('a', 30_000)],
    [NOTHING, starts('b', 50_000)],
    [unlike('had not been restarted'), starts('acd', 25_000)],
    [unlike('had synced from the genesis'), starts('b', 22_000), starts('b', 25_000, wiped)],
    [unlike('had synced from a snapshot'), starts('b', 25_000, { ...wiped, trusted: { hash: 'm9', height: 9 } })],
    [NOTHING, starts('ab', 25_000, wiped)],
    [unlike("served the generator's queries and simulations"), generates('b')],
    [unlike('had the wrong clock of the fault `fault-1`'), anotherFault(ahead, ['b'], 40_000, 50_000)],
    [NOTHING, anotherFault(ahead, ['b'], 25_000, 30_000)],
    [unlike('ran the version 2.0'), reporting(0, Infinity, ['b'], { version: '2.0' })],
    [unlike('ran the release `next`'), have('b', { release: 'next' })],
    [
      unlike('had `time zone: Asia/Kathmandu` and had the settings of the group `odd`'),
      have('a', { differences: { cores: '1' } }),
      have('b', { group: 'odd', differences: { 'time zone': 'Asia/Kathmandu', cores: '1' } }),
    ],
    [
      'unlike the others, b, d had `time zone: East` or `time zone: West`',
      have('b', { differences: { 'time zone': 'East' } }),
      have('d', { differences: { 'time zone': 'West' } }),
      disagree({ sides: [side('ac'), side('b', { root: 'other' }), side('d', { root: 'third' })] }),
    ],
    [unlike('had the default for `cache`'), have('acd', { differences: { cache: 'small' } })],
    [
      'unlike a, c, b, d had `cores: 1`; unlike b, d, a, c had the default for `cores`',
      have('bd', { differences: { cores: '1' } }),
      disagree({ sides: [side('ac'), side('bd', { root: 'other' })] }),
    ],
    [
      'they have 4 different results, as with the order of a map, a clock or chance',
      starts('b', 25_000),
      disagree({ sides: [...'abcd'].map(node => side(node, { root: node })) }),
    ],
  ])('%s (%#)', (text, ...changes) => {
    expect(explanation(disagree(), ...changes)?.replace(/^[^;]*; /, '')).toBe(text)
  })
})

test('a disagreement decides nothing, and does not explain the crash of a node that agreed', () => {
  expect(judgeWith(disagree()).result).toBe('passed')
  const { reason, findings } = judgeWith(disagree(), ends(['c'], 30_000), givesUp('b'))
  expect(reason).toMatch(/^c crashed [^;]*$/)
  expect(findings.find(({ id }) => id === 'alarms')?.evidence).toEqual([
    expect.stringMatching(/^the nodes first disagree on block 36/),
    'block 36 on a, c, d: the state root is same',
    'block 36 on b: the state root is other',
  ])
})

test('without a disagreement, the suspects are the drafts for the block that was never finished', () => {
  const stuck = reporting(46_500, Infinity, ['b'], { head: { hash: 'm36', height: HEIGHT }, recent: ['m36'] })
  expect(finding('alarms', generates(), stuck, givesUp('b')).drafts).toEqual([4, 5])
  expect(finding('halt', generates(), standsStillUntil(120_000))).toMatchObject({ passed: false, drafts: [5] })
})
