import { expect, test } from 'vitest'
import { type FindingId, findingIds, type Verdict } from '../../../api/results/verdict.ts'
import { judgeWith, type RecordChange } from '../../../test/fixtures/chaos/record-changes.ts'
import { combineVerdicts } from '../../verdict/chains/combine.ts'
import { compare } from '../comparison.ts'
import { verdictText } from '../terminal/text.ts'
import { comparisonHtml } from './comparison-page.ts'

/** Returns the markup of a cell in the table of checks, for a suite of this one run. */
function cellOf(id: FindingId, verdict: Verdict): string | undefined {
  const about = { experiment: 'cut', testnet: 'quick', combinations: 1 }
  const [, table = ''] = comparisonHtml(compare(about, [{ values: {}, seconds: 1, verdict }])).split('class="checks"')
  const [_label, ...cells] = table.matchAll(/<td>(.*?)<\/td>/g).map(([, cell]) => cell)
  return cells[findingIds.indexOf(id)]
}

const withoutStates: RecordChange = ({ samples }) => {
  for (const { status } of samples) delete status?.state
}
const healthy = judgeWith()
const stateless = judgeWith(withoutStates)
const oneOfTwoStateless = combineVerdicts(healthy.testnet, [healthy, { ...stateless, testnet: 'other' }], {
  findings: [],
  gaps: [],
})
const withAbsentNode = { ...healthy, untestedNodes: [{ node: 'e', text: 'e was not tested' }] }

test('a check that has passed has a tick, and one that had nothing to check has an empty cell', () => {
  expect(cellOf('state', healthy)).toMatch(/>✔<\/span>$/)
  expect(cellOf('attack', healthy)).toBe('')
})

test.each<[string, FindingId, string, string, Verdict]>([
  ['a rule', 'state', '–', 'the clients reported no state root', stateless],
  ['a rule on one of two chains', 'state', '(✔)', 'on other, the clients reported no', oneOfTwoStateless],
  ['a node', 'healed', '(✔)', 'e, which would join only after this run', withAbsentNode],
])('%s that the text lists as not tested gives `%s` the mark %s', (_, id, mark, reason, verdict) => {
  const [, untested] = verdictText(verdict, { color: false, width: 200 }).split('\nNot tested')
  expect(untested).toContain(reason)
  expect(cellOf(id, verdict)).toContain(`>${mark}</span>`)
  expect(cellOf(id, verdict)).toContain(`Not tested: ${reason}`)
})
