import { expect, test } from 'vitest'
import type { ComparedRun, Result, SuiteResult } from '../../api/results/verdict.ts'
import { healthyRun } from '../../test/fixtures/chaos/recorded-runs.ts'
import { judge } from '../verdict/judge.ts'
import { compare, comparisonTable, shortNames } from './comparison.ts'
import { comparisonMarkdown } from './formats/comparison-markdown.ts'
import { comparisonJunit, runsJunit } from './formats/junit.ts'
import { comparisonHtml } from './html/comparison-page.ts'
import { comparisonText } from './terminal/comparison-text.ts'

/** Passes with a limit of 40 blocks, fails with 2, and is inconclusive without counters. */
function run(number: number, atMost: number, counted = true): ComparedRun {
  const record = healthyRun()
  const { experiment } = record
  record.experiment = {
    ...experiment,
    name: `sizes-${number}`,
    limits: [{ figure: 'reorgDepth', during: 'recovery', atMost }],
  }
  if (!counted) record.windows[0]!.counters = []
  return {
    values: { 'limits.reorgDepth.atMost': atMost, 'faults.cut.duration': '20s' },
    seconds: 60,
    verdict: judge(record),
  }
}
const about = { experiment: 'sizes', testnet: 'quick', combinations: 3 }
const all = compare(about, [run(1, 40), run(2, 2), run(3, 40, false)])

test.each<[string, number, ComparedRun[], Result]>([
  ['all passed', 2, [run(1, 40), run(2, 41)], 'passed'],
  ['one is inconclusive', 2, [run(1, 40), run(2, 40, false)], 'inconclusive'],
  ['one failed', 3, [run(1, 2), run(2, 40, false), run(3, 40)], 'failed'],
  ['one was not run', 3, [run(1, 40), run(2, 41)], 'inconclusive'],
  ['one failed and one was not run', 3, [run(1, 40), run(2, 2)], 'failed'],
])('the result is the worst: %s', (_name, combinations, runs, result) => {
  expect(compare({ ...about, combinations }, runs).result).toBe(result)
})

test('a row has the values, the result and the figures', () => {
  expect(comparisonTable(all)).toEqual([
    ['run', 'reorgDepth.atMost', 'duration', 'result', 'healed', 'reorg', 'block rate', 'lag'],
    ['1', '40', '20s', '✔ Passed', '850 ms', '5', '46 %', '5'],
    ['2', '2', '20s', '✘ Failed', '850 ms', '5', '46 %', '5'],
    ['3', '40', '20s', '○ Inconclusive', '850 ms', '5', '46 %', '5'],
  ])
})

test('a run that never began has no figures', () => {
  const verdict = { ...run(1, 40).verdict, result: 'inconclusive', findings: [], phases: [] } as const
  const [, row] = comparisonTable(compare(about, [{ values: {}, seconds: 0, verdict }]))
  expect(row).toEqual(['1', '○ Inconclusive', '-', '-', '-', '-'])
})

test.each([
  [
    ['faults.far.select.percent', 'faults.far.duration'],
    ['percent', 'duration'],
  ],
  [
    ['faults.far.duration', 'faults.near.duration', 'duration'],
    ['far.duration', 'near.duration', 'duration'],
  ],
  [
    ['testnet.groups.miner.count', 'faults.miner.count'],
    ['groups.miner.count', 'faults.miner.count'],
  ],
])('%j are shortened to %j', (fields, names) => expect(shortNames(fields)).toEqual(names))

test('the text has a reason below each run that did not pass, and keeps to the width', () => {
  const text = comparisonText(all, { color: false, width: 100 })
  expect(text).toMatch(/^run {2}reorgDepth.atMost {2}duration/)
  expect(text).toMatch(/\n2 .*✘ Failed.*\n {5}a limit was broken after the faults: deepest reorg: 5 blocks/)
  expect(text).toMatch(/\n✘ Failed: sizes on quick: 1 of 3 runs passed, 1 failed, 1 inconclusive\n$/)
  const narrow = comparisonText(all, { color: false, width: 60 })
  expect(narrow).toContain('run 1, reorgDepth.atMost 40, duration 20s, result ✔ Passed')
  for (const line of narrow.split('\n')) expect(line.length).toBeLessThanOrEqual(60)
  expect(comparisonText(compare(about, [run(1, 40)]), { color: false })).toContain('1 of 3 runs passed, 2 not run')
})

test('the page has the table and the findings of every run, and no external resources or scripts', () => {
  const strange: SuiteResult = { ...all, runs: [{ ...all.runs[0]!, values: { 'heal.samples': '<script>"&' } }] }
  const html = comparisonHtml(all) + comparisonHtml(strange)
  expect(html).not.toMatch(/https?:|\ssrc=|\shref=|\sstyle=|\son\w+=|@import|url\((?!#)|<script/)
  expect(html).toContain(`default-src 'none'`)
  const ids = [...comparisonHtml(all).matchAll(/ id="([^"]+)"/g)].map(([, id]) => id)
  expect(ids).toHaveLength(all.runs.reduce((sum, { verdict }) => sum + verdict.findings.length, 0))
  expect(new Set(ids).size).toBe(ids.length)
  expect(comparisonHtml(all).match(/<details open>/g)).toHaveLength(2)
})

test('JUnit has a suite for each run, and its values', () => {
  const junit = runsJunit(all.runs)
  const findings = all.runs[0]!.verdict.findings.length
  expect(junit).toContain(`<testsuites tests="${3 * (findings + 1)}" failures="1" errors="1" `)
  expect([...junit.matchAll(/<testsuite name="([^"]+)"/g)].map(([, name]) => name)).toEqual([
    'quick/sizes-1',
    'quick/sizes-2',
    'quick/sizes-3',
  ])
  expect(junit).toContain('<property name="limits.reorgDepth.atMost" value="2"/>')
})

test.each([
  ['the terminal', (suiteResult: SuiteResult) => comparisonText(suiteResult, { color: false })],
  ['Markdown', comparisonMarkdown],
  ['HTML', comparisonHtml],
  ['JUnit', comparisonJunit],
])('%s says why a run that has passed was repeated', (_name, textOf) => {
  const repeated = compare({ ...about, combinations: 1 }, [{ ...run(1, 40), repeatedAfter: 'the machine was late' }])
  expect(textOf(repeated)).toContain('repeated after: the machine was late')
})

test('the files name each experiment that did not fit, and JUnit counts it as skipped', () => {
  const unfit = [{ experiment: 'power-loss', reason: 'this machine forbids ptrace' }]
  const suite = compare({ ...about, combinations: 0, unfit }, [])
  expect(comparisonMarkdown(suite)).toContain('\n- power-loss: this machine forbids ptrace\n')
  expect(comparisonHtml(suite)).toContain('<td>power-loss</td><td>this machine forbids ptrace</td>')
  expect(comparisonJunit(suite)).toContain('<testsuites tests="1" failures="0" errors="0" skipped="1" ')
  expect(comparisonJunit(suite)).toContain(
    '<testcase classname="quick/power-loss" name="verdict" time="0"><skipped message="this machine forbids ptrace"/>',
  )
})

test('JUnit counts the runs that passed before --rerun as skipped', () => {
  const suite = compare({ ...about, combinations: 0, passedBefore: [{ experiment: 'halves', seed: 3 }] }, [])
  expect(comparisonJunit(suite)).toContain('<testsuites tests="1" failures="0" errors="0" skipped="1" ')
  expect(comparisonJunit(suite)).toContain(
    '<testcase classname="quick/halves/3" name="verdict" time="0"><skipped message="it passed before"/>',
  )
})

test('a shard without runs says why it has none', () => {
  const suite = compare({ ...about, combinations: 0, shard: { number: 4, of: 4, suite: 'a', suiteRuns: 3 } }, [])
  expect(comparisonMarkdown(suite)).toContain('nothing to run in shard 4/4, because the suite has only 3 runs')
})
