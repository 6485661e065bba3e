// The stored runs of sound and planted chains, as journals that stop at many moments.
// @module-tag full
import { deepStrictEqual } from 'node:assert'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { historyOf } from '../../chaos/faults/history-of.ts'
import { Observations } from '../../chaos/history/observations.ts'
import { RecordFold } from '../../chaos/journal/fold.ts'
import { cutOff, parseJournal } from '../../chaos/journal/lines.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { failedFindings, judge } from '../../chaos/verdict/judge.ts'
import { entriesOf, linesOf } from '../support/journal-of-record.ts'

const folder = join(import.meta.dirname, '..')
/** A journal is cut at so many even steps, and around each change of a phase or a fault. */
const CUTS = 20

test.each(globSync('{mutants,clients}/records/**/*.json.gz', { cwd: folder, exclude: ['**/beacon-answers.*'] }))(
  '%s',
  { timeout: 120_000 },
  file => {
    const whole = parseRunRecord(gunzipSync(readFileSync(join(folder, file))).toString())
    const verdict = judge(whole)
    const all = entriesOf(whole)
    expect(judge(parseJournal(linesOf(all).join('')))).toEqual(verdict)

    const fold = new RecordFold(all[0]!)
    const { record } = fold
    const known = new Observations(record.testnet, record)
    const entries = all.slice(1, -1)
    for (const [index, entry] of entries.entries()) {
      fold.apply(entry)
      if (entry.kind === 'round') known.readAll()
      const isEdge = [entry, entries[index + 1]].some(it => it && ['phase', 'window', 'evidence'].includes(it.kind))
      if (index % Math.ceil(entries.length / CUTS) !== 0 && !(isEdge && verdict.result !== 'failed')) continue
      const { result, reason, findings } = judge(cutOff(record))
      const where = `after entry ${index} of ${entries.length}: ${reason}`
      expect(verdict.result === 'failed' ? ['failed', 'inconclusive'] : ['inconclusive'], where).toContain(result)
      expect(
        findings.filter(({ cause }) => cause === 'internal-error'),
        where,
      ).toEqual([])
      if (verdict.result === 'passed')
        expect(findings.find(({ id }) => id === 'effect')?.value, where).not.toContain('had no effect')
    }
    const proofs = failedFindings(verdict).flatMap(({ id, cause }) => (cause === 'proof' ? id : []))
    expect(failedFindings(judge(cutOff(record))).map(({ id }) => id)).toEqual(expect.arrayContaining(proofs))

    const extended = historyOf(record, undefined, known)
    const built = historyOf(record)
    for (const part of ['rounds', 'blocks', 'eras', 'newcomers', 'finalChain'] as const)
      deepStrictEqual(extended[part], built[part])
  },
)
