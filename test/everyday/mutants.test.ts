// Judges the recorded runs of test/mutants again: each planted bug fails by its finding, and the sound chains pass.

import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { parseRunRecord } from '../../chaos/record.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { bugs } from '../mutants/bugs.ts'
import { styles } from '../mutants/planting.ts'

const folder = join(import.meta.dirname, '../mutants/records')
const recordOf = (file: string) => parseRunRecord(gunzipSync(readFileSync(join(folder, file))).toString('utf8'))

test.each(Object.entries(bugs))('the planted bug %s fails its run', (name, { caught: [experiment, id] }) => {
  const { result, reason, findings } = judge(recordOf(`${name}.${experiment}.json.gz`))
  expect(result, reason).toBe('failed')
  expect(findings.flatMap(finding => (finding.passed === false ? [finding.id] : []))).toContain(id)
})

test.each([
  ['bans-for-its-clock', 'pause-half'],
  ['tight-import-timeout', 'pause-half'],
  ['accuses-another', 'halves'],
  ['accuses-another', 'kill-all'],
])('the planted bug %s passes the older experiment %s', (name, experiment) => {
  const { result, reason } = judge(recordOf(`${name}.${experiment}.json.gz`))
  expect(result, reason).toBe('passed')
})

test.each(styles)('the sound chain with %s passes runs that begin before its first block', style => {
  const files = globSync(`sound-${style}*`, { cwd: folder })
  expect(files).not.toEqual([])
  for (const file of files) {
    const record = recordOf(file)
    const { result, reason } = judge(record)
    expect(record.samples[0]?.status?.head.height, file).toBe(0)
    expect(result, `${file}: ${reason}`).toBe('passed')
  }
})
