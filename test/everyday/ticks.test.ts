// Properties of the verdicts of all stored records: a tick rests on something, and no summary contradicts its figures.
// @module-tag full

import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { h } from 'preact'
import { renderToString } from 'preact-render-to-string'
import { expect, test } from 'vitest'
import type { FindingId, Verdict } from '../../api/results/verdict.ts'
import { compile } from '../../chaos/faults/compile.ts'
import { historyOf } from '../../chaos/faults/history-of.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { verdictJunit } from '../../chaos/report/formats/junit.ts'
import { FindingsSection } from '../../chaos/report/html/sections/findings.ts'
import { foreseeGaps } from '../../chaos/verdict/foresight.ts'
import { gapNames } from '../../chaos/verdict/gaps.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { plural } from '../../foundation/text/format.ts'
import { expectOneScreen } from '../support/one-screen.ts'

const folder = join(import.meta.dirname, '..')
/** The figures that a title which begins with "No" denies. */
const harms = ['conflicts', 'withoutQuorum', 'lostBlocks', 'lost', 'changed', 'crashes', 'alarms']

function expectConsistent(verdict: Verdict): void {
  const { result, reason, findings, gaps = [], remarks, cause } = verdict
  const screen = expectOneScreen(verdict).replace(/\s+/g, ' ')
  const reports = [verdictJunit(verdict, 1), renderToString(h(FindingsSection, { verdict }))]
  for (const { id, group, title, checked, figures } of findings.filter(({ passed }) => passed)) {
    expect(checked?.count, id).toBeGreaterThan(0)
    const basis = plural(checked!.count, checked!.unit)
    for (const report of reports) expect(report).toContain(`(${basis} checked`)
    if (result === 'passed' && group !== 'validity') expect(screen).toContain(`${title.slice(1)} (${basis}`)
    if (!title.startsWith('No ')) continue
    expect(
      harms.filter(name => figures[name]),
      title,
    ).toEqual([])
    expect(
      remarks.filter(remark => remark.id === id && / lost \d/.test(remark.text)),
      title,
    ).toEqual([])
  }
  for (const { id, status } of gaps) {
    expect(findings.find(finding => finding.id === id)?.passed ?? null, id).toBeNull()
    if (status === 'blocking') expect(result).not.toBe('passed')
  }
  expect(reason).not.toMatch(/\b0 of \d+ validators/)
  const loss = findings.find(({ id, passed }) => id === 'durability' && passed === false)
  if (loss && cause?.finding === 'fork') expect(findings[0]!.at).toBeLessThanOrEqual(loss.causedAt ?? loss.at!)
}

/** Returns the gaps that the runner would have named before the first fault. */
function foreseenIn(record: RunRecord): string[] {
  const { experiment, testnet } = record
  const { injecting } = historyOf(record)
  const samples = record.samples.filter(({ at }) => at < injecting)
  const events = record.events.filter(({ event }) => event.at < injecting)
  const run = { experiment, testnet, compiled: compile(experiment, testnet.nodes) }
  return foreseeGaps(run, historyOf({ ...record, samples, events, windows: [] })).map(({ id }) => id)
}

/** Removes all that these checks read. */
const blinded: readonly FindingId[] = ['fork', 'state', 'history', 'transactions', 'finalizing', 'validators']
function blind(record: RunRecord): RunRecord {
  for (const { status } of record.samples)
    if (status) Object.assign(status, { state: undefined, startedWith: undefined, finalized: { hash: '', height: 0 } })
  const events = record.events.filter(({ event }) => event.kind !== 'finalized')
  for (const { event } of events) if (event.kind === 'block') Object.assign(event, { producer: '', from: 'peer' })
  return { ...record, events, history: [], operations: [] }
}

test.each(globSync('*/records/**/*.json.gz', { cwd: folder, exclude: ['**/beacon-answers.*'] }))(
  'the verdict on %s says only what its record shows',
  file => {
    const record = parseRunRecord(gunzipSync(readFileSync(join(folder, file))).toString('utf8'))
    const verdict = judge(record)
    expectConsistent(verdict)
    expect(gapNames(verdict.gaps ?? [], 'blocking')).toEqual(expect.arrayContaining(foreseenIn(record)))
    if (verdict.result !== 'passed') return
    const blindRecord = blind(record)
    const without = judge(blindRecord)
    const hasProducerGap = without.gaps?.some(({ reason, status }) => status === 'blocking' && /producer/.test(reason))
    expect(foreseenIn(blindRecord).includes('validators')).toBe(hasProducerGap ?? false)
    expectConsistent(without)
    expect(without.findings.filter(({ id, passed }) => passed && blinded.includes(id as FindingId))).toEqual([])
  },
)
