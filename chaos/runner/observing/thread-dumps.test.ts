import { expect, test } from 'vitest'
import type { Finding } from '../../../api/results/verdict.ts'
import { nodesToDump, withoutValues } from './thread-dumps.ts'

const nodes = ['a', 'b', 'c']
const finding = (id: Finding['id'], passed: boolean | null, ...named: string[]) =>
  ({ id, passed, nodes: named }) as unknown as Finding
const verdictOf = (...findings: [Finding, ...Finding[]]) => ({
  findings,
  cause: { finding: findings[0].id, kind: 'promise' as const },
})

test.each([
  ['a hang gets all nodes, the stuck one first', verdictOf(finding('responsive', false, 'c')), ['c', 'a', 'b']],
  ['a halt after a fork gets them too', verdictOf(finding('fork', false), finding('halt', false)), nodes],
  ['a node that cannot be asked is left out', verdictOf(finding('healed', false, 'attached')), nodes],
  ['a fork alone gets none', verdictOf(finding('fork', false, 'a'), finding('halt', true)), []],
  ['a doubt gets none', verdictOf(finding('halt', null)), []],
  ['a halt after a crash gets none', verdictOf(finding('crash', false, 'a'), finding('halt', false)), []],
])('%s', (_name, verdict, dumped) => {
  expect(nodesToDump(verdict, nodes)).toEqual(dumped)
})

test('of many nodes twelve are asked', () => {
  const many = Array.from({ length: 100 }, (_, index) => `v-${index}`)
  expect(nodesToDump(verdictOf(finding('responsive', false, 'v-99')), many)).toEqual(['v-99', ...many.slice(0, 11)])
})

test('a dump keeps the functions and their places, and none of the values', () => {
  const places = '\t/src/sign.go:47 +0x7f\n\tat Chain.apply(Chain.java:12)\n'
  const dump = `main.(*Signer).Sign(0xc0004ce090, {0x26, 0x7e, ...}, _, 0xc48?)\n${places}rax    0xca\nr8     0x0\n`
  expect(withoutValues(dump)).toBe(`main.(*Signer).Sign(...)\n${places}`)
})
