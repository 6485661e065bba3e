import { stripVTControlCharacters } from 'node:util'
import { expect, test } from 'vitest'
import { reorgsUpTo } from '../../test/fixtures/chaos/record-changes.ts'
import { healthyRun } from '../../test/fixtures/chaos/recorded-runs.ts'
import { withoutSimilar } from '../history/wording.ts'
import type { RunRecord } from '../journal/record.ts'
import { parseRunRecord } from '../journal/record-file.ts'
import { judge } from '../verdict/judge.ts'
import { runJson, verdictJson } from './formats/json.ts'
import { verdictJunit } from './formats/junit.ts'
import { verdictText } from './terminal/text.ts'

const judged = (change: (run: RunRecord) => void = () => {}) => {
  const run = healthyRun()
  change(run)
  return judge(run)
}
const failing = () => judged(reorgsUpTo(0))
const stateless = () =>
  judged(run => {
    for (const { status } of run.samples) delete status?.state
  })
const open = () =>
  judged(run => {
    run.windows[0]!.counters = []
  })

test('the whole text has the findings by group, the cause of those that did not pass, and the remarks', () => {
  const all = { color: false, verbose: true }
  const text = verdictText(failing(), all)
  expect(text.split('\n\n')[0]!.match(/^[A-Z].*/gm)).toEqual([
    'Safety',
    'Durability',
    'Liveness',
    'Your limits and checks',
    'Validity of the test',
    'Remarks',
  ])
  expect(text).toMatch(
    /✔ Healed +all nodes were on one chain .*\n +limit: one head on all nodes within 10\.0 s.*\n +- /,
  )
  expect(text).toMatch(/✘ Your limits +FAILED \(broken promise\): .*5 blocks/)
  expect(verdictText(stateless(), all)).toContain('\n- `state` is not tested: the clients reported no')
  expect(text).toContain(`(fidelity: userspace)\n\n${verdictText(failing(), { color: false })}`)
  expect(verdictText(open(), all)).toMatch(/○ The faults took effect +unknown \(no proof of an effect\): /)
})

test('the reason names a check of the user, and one of the failures that are alike', () => {
  const own = { id: 'own-1', group: 'limits', title: 'balances', value: 'does not hold', limit: '' } as const
  const failed = { ...own, passed: false, cause: 'promise', figures: {}, evidence: [] } as const
  expect(judge(healthyRun(), [failed]).reason).toBe('balances: does not hold')
  const crashes = ['m-0 crashed 5 ms after the last fault', 'm-1 crashed 1.2 s after the first fault began']
  const texts = [...crashes.map(text => `${text} (12:00:41 UTC)`), 'm-1 hung']
  expect(withoutSimilar(texts)).toEqual([texts[0], texts[2]])
})

test('colour adds escape codes and nothing else, and lines keep to the width', () => {
  const colored = verdictText(failing(), { color: true })
  const plain = verdictText(failing(), { color: false })
  expect(colored).not.toBe(plain)
  expect(stripVTControlCharacters(colored)).toBe(plain)
  for (const width of [60, 80, 120]) {
    const text = verdictText(failing(), { color: false, width })
    for (const line of text.split('\n')) expect(line.length).toBeLessThanOrEqual(width)
  }
})

test('JSON reads back', () => {
  expect(JSON.parse(verdictJson(failing()))).toEqual({ version: 2, writtenBy: {}, ...failing() })
  expect(parseRunRecord(runJson(healthyRun()))).toEqual(healthyRun())
})

test('JUnit: failures, skips, and an error for an inconclusive run', () => {
  const junit = verdictJunit(failing(), 61.5)
  const tests = failing().findings.length + 1
  expect(junit).toContain(`<testsuites tests="${tests}" failures="1" errors="0" skipped="0" time="61.500">`)
  expect(junit).toContain(`<system-out>${failing().reason}`)
  expect(junit).toContain(`name="limits" time="0"><failure type="limits" message="${failing().reason}">`)
  expect(junit).toContain('<property name="finding" value="limits"/><property name="cause" value="promise"/>')
  expect(verdictJunit(stateless(), 1)).toMatch(/name="verdict" time="1.000"><system-out>[^<]*`state` is not tested/)
  expect(verdictJunit(open(), 1)).toContain('errors="1" skipped="1"')
  expect(verdictJunit(open(), 1)).toMatch(/<error message="[^"]*no node reported its link counters"\/>/)
})

test('JUnit escapes all text from nodes', () => {
  const verdict = judged(run => {
    run.windows[0]!.failures = [{ node: 'a', message: '<"&\u0000\n\ud800>' }]
  })
  const junit = verdictJunit(verdict, 1)
  expect(junit).not.toContain('\u0000')
  expect(junit.match(/<testcase /g)).toHaveLength(verdict.findings.length + 1)
  expect(junit).not.toContain('<"&')
})
