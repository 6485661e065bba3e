// Runs of examples/clients/*-halves.yaml, recorded with the real clients in network namespaces.

import { globSync, readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { historyOf } from '../../chaos/faults/history-of.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { judge, openFindings } from '../../chaos/verdict/judge.ts'
import { Chance } from '../../foundation/math/chance.ts'
import { damage } from '../adversary/corrupt.ts'
import { expectOneScreen } from '../support/one-screen.ts'

const recordOf = (name: string) =>
  parseRunRecord(gunzipSync(readFileSync(new URL(`records/${name}.json.gz`, import.meta.url))).toString('utf8'))

test.each([
  [
    'cometbft-halves',
    expect.stringMatching(/^the chain stood still at height \d+, and resumed 18.3 s after the last fault$/),
  ],
  ['lodestar-halves', 'all nodes were on one chain 6.4 s after the last fault'],
  ['btcd-halves', 'all nodes were on one chain 3.8 s after the last fault'],
])('the recorded run %s passes', (name, reason) => {
  const verdict = judge(recordOf(name))
  expectOneScreen(verdict)
  expect(verdict).toMatchObject({ result: 'passed', fidelity: 'kernel', reason })
})

// `crashes`: a kill, a wipe, a power loss and a restart in turn. bitcoind is Litecoin Core with -nosettings.
test.each(['etcd-preset-halves', 'monero-halves', 'bitcoind-crashes'])(
  'the recorded run %s of a preset in a file passes',
  name => expect(judge(recordOf(name))).toMatchObject({ result: 'passed', fidelity: 'kernel' }),
)

test('a pass says that bitcoind promised nothing about its crashes', () =>
  expect(judge(recordOf('bitcoind-crashes')).reason).toMatch(/; not promised: durability$/))

test('a power loss whose tracer came late has not tested durability', () =>
  expect(judge(recordOf('monero-crashes')).cause).toEqual({ finding: 'durability', kind: 'untested' }))

test('a rename without a sync of its folder loses the newest final block, and the summary says so once', () => {
  const verdict = judge(recordOf('rename-not-synced'))
  expect(verdict.result).toBe('failed')
  expect(verdict.reason).toMatch(/^rpc-0 came back .* 18 instead of 19.*no fsync of the folder/)
  expect(expectOneScreen(verdict).match(/rpc-0 came back/g)).toHaveLength(1)
})

test('a leader that loses an unrelated file does not hide that its followers never sync', () =>
  expect(judge(recordOf('followers-never-sync')).cause).toEqual({ finding: 'durability', kind: 'untested' }))

test('a read from a block that overloaded sidecars showed only seconds later is right', () => {
  const { findings } = judge(recordOf('cometbft-late-sidecars'))
  expect(findings.find(({ id }) => id === 'reads')).toMatchObject({ passed: true, checked: { count: 772 } })
})

// A sample of `npm run bench -- verdicts`, recorded while both cores were busy. A former judge failed these two, and ended their runs early.
const cutShort = ['btcd.restart-all', 'litecoin.one-link']
const tooLate = ['etcd.pause-half', 'monero.back-without-data']
const sample = globSync('*.json.gz', { cwd: new URL('records/sound', import.meta.url) }).map(file =>
  file.replace('.json.gz', ''),
)

test('the sample of sound runs has all seven clients', () =>
  expect(new Set(sample.map(name => name.split('.')[0])).size).toBe(7))

test.each(sample)('the sound run %s does not fail', name => {
  const verdict = judge(recordOf(`sound/${name}`))
  expectOneScreen(verdict)
  expect(verdict.result, verdict.reason).toBe([...cutShort, ...tooLate].includes(name) ? 'inconclusive' : 'passed')
})

test('a devnet that has lost one of two validators is observed on, and fails at once only where a quorum is promised', () => {
  const record = recordOf('beacon-half-gone')
  expect(judge(record)).toMatchObject({ result: 'inconclusive', cause: { finding: 'finalizing', kind: 'too-short' } })
  expect(openFindings(historyOf(record))).toEqual(['finalizing'])
  record.testnet.finality = 'checkpoints'
  Object.assign(record.experiment.steadyState, { finalizing: true })
  expect(judge(record)).toMatchObject({ result: 'failed', reason: expect.stringContaining('lack the quorum') })
})

test('the standstill of CometBFT in a partition does not fail a run that ends soon after it', () => {
  const record = recordOf('cometbft-halves')
  damage(record, 'ends soon after the heal', new Chance('any'))
  expect(judge(record)).toMatchObject({ result: 'inconclusive' })
})

test.each([
  ['skips every fifth height', 'heights-with-gaps'],
  ['gets a new leader, and names no producer in some blocks', 'new-leader'],
  ['gives a block the time of its template', 'template-times'],
  ['has hashes in base64, wide gaps, no times and no declared interval', 'base64-measured'],
])('a sound chain that %s passes', (_, name) => {
  const { result, reason } = judge(recordOf(name))
  expect(result, reason).toBe('passed')
})

test('two of three members of etcd may finalize, but only because their quorum is a majority', () => {
  const record = recordOf('etcd-halves')
  expect(judge(record).result).toBe('passed')
  record.testnet.quorum = { numerator: 2, denominator: 3 }
  expect(judge(record)).toMatchObject({ result: 'failed', reason: expect.stringContaining('only 200 of 300') })
})

test('the record holds the interval that was measured, and the block rate counts blocks and not heights', () => {
  const record = recordOf('base64-measured')
  expect(record.testnet.blockIntervalMs / 1_500).toBeCloseTo(1, 0.6)
  expect(judge(record).phases.at(-1)?.blockRate).toBeCloseTo(1, 0.4)
})

test('a wiped node that reaches its halt and ends between two samples leaves no gap', () => {
  const record = recordOf('wipe-after-upgrade')
  const { halts } = historyOf(record)
  for (const sample of record.samples) {
    const halt = halts.find(({ node, from, to }) => node === sample.node && from <= sample.at && sample.at <= to)
    const hasStartedAgain = halt && (sample.status?.startedAt ?? 0) > halt.from
    // Only the wiped node is seen to start again before its upgrade, and it is not seen at the halt before that.
    if (halt && hasStartedAgain === (halt.fault === 'v2')) sample.status = null
  }
  expect(judge(record)).toMatchObject({ result: 'passed', reason: expect.stringContaining('on one chain') })
})
