import { expect, test } from 'vitest'
import { healthyRun } from '../../../test/fixtures/chaos/recorded-runs.ts'
import type { RunRecord } from '../../journal/record.ts'
import { PreflightFailed, silenceText, withPayers } from './preflight.ts'

const silent = (name: string) => ({ name, url: `http://${name}:80`, reason: 'connect ECONNREFUSED' })

test.each([
  [['a'], 'a: http://a:80 does not answer: connect ECONNREFUSED; see its log'],
  [['a', 'b', 'c'], 'a, b, c do not answer; a at http://a:80: connect ECONNREFUSED; see their logs'],
])('nodes that do not answer are listed in one sentence: %j', (names, text) =>
  expect(silenceText(names.map(silent))).toBe(text),
)

function chainPaidBy(name: string, ...payers: string[]): RunRecord {
  const run = healthyRun()
  const workload = { rate: 5, queries: [], skipped: 0, unchecked: 0, lookups: { due: 0, made: 0 }, payers }
  return { ...run, testnet: { ...run.testnet, name }, workload }
}
const SPENT = 'before it refused the run, Trellis spent from 0xf39f, for the workload'

test.each([
  ['nothing if the run has not spent', [chainPaidBy('hub')], []],
  ['the account that has paid', [chainPaidBy('hub', '0xf39f')], [SPENT]],
  [
    'the account with its chain if there are several',
    [chainPaidBy('hub'), chainPaidBy('zone', '0xf39f')],
    [`${SPENT} (zone)`],
  ],
])('after its problems, a refusal names %s', (_, records, spent) => {
  expect(withPayers(new PreflightFailed(['a gap']), records).problems).toEqual(['a gap', ...spent])
})
