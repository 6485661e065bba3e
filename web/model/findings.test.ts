import { expect, test } from 'vitest'
import { orderedFindings } from './findings.ts'

test.each([
  ['this machine', ['✔ One head: after 2 s', '○ Mesh: none', '▲ Conditions: overloaded: late', '✗ Depth: 9']],
  [
    'a cluster',
    [
      'passed: One head: after 2 s',
      'not measured: Mesh: none',
      'warning: Conditions: overloaded: late',
      'failed: Depth: 9',
    ],
  ],
])('orders the findings of %s by the attention that they need', (_, lines) =>
  expect(orderedFindings(lines)).toEqual([
    { outcome: 'failed', title: 'Depth', value: '9' },
    { outcome: 'warning', title: 'Conditions', value: 'overloaded: late' },
    { outcome: 'open', title: 'Mesh', value: 'none' },
    { outcome: 'passed', title: 'One head', value: 'after 2 s' },
  ]),
)
