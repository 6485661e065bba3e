import { expect, test } from 'vitest'
import type { Finding } from '../../api/results/verdict.ts'
import { statusLines } from '../../chaos/report/formats/status-lines.ts'
import { verdictSections } from './verdict-sections.ts'

test('reads the lines of a status, and puts the groups first that need attention', () => {
  const findings = [
    { id: 'fork', group: 'safety', title: 'No fork', value: 'none', passed: true, limit: 'no conflict' },
    { group: 'liveness', title: 'No crash', value: 'none', passed: true },
    { group: 'liveness', title: 'No halt', value: 'halted: at 9', passed: false, cause: 'promise', limit: '15 s' },
    { group: 'validity', title: 'Effect', value: 'none', passed: null, cause: 'no-effect' },
  ].map(finding => ({ ...finding, evidence: [] as readonly string[] })) as Finding[]
  const remarks = [{ id: 'state', text: 'state: no root' }] as const
  const sections = verdictSections(statusLines({ findings, remarks }))
  expect(sections.map(({ title, outcome }) => `${title} ${outcome}`)).toEqual([
    'Liveness failed',
    'Validity of the test unknown',
    'Safety passed',
    'Remarks remark',
  ])
  expect(sections[0]!.lines).toEqual([
    { outcome: 'passed', title: 'No crash', value: 'none' },
    { outcome: 'failed', title: 'No halt (broken promise)', value: 'halted: at 9 (limit: 15 s)' },
  ])
  expect(sections[3]!.lines).toEqual([{ outcome: 'remark', title: 'state: no root', value: '' }])
})
