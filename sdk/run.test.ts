import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { RunRecord } from '../chaos/record.ts'
import { healthyRun } from '../test/fixtures/chaos/recorded-runs.ts'
import { temporaryRoot } from '../test/local/testnet-folder.ts'
import { describeFailure } from './failure.ts'
import { storeAndJudge, verdictWithoutRecord } from './run.ts'

let folder: ReturnType<typeof temporaryRoot>
let lines: string[]
const progress = { update: () => {}, line: (text: string) => void lines.push(text) }
beforeEach(() => {
  lines = []
  folder = temporaryRoot()
  vi.stubEnv('TMPDIR', folder.root)
})
afterEach(() => {
  vi.unstubAllEnvs()
  folder.remove()
})

test.each(['run.json', 'missing/run.json', undefined])(
  'when the judge throws, the error names the stored record (asked for: %s)',
  name => {
    const record = { ...healthyRun(), windows: null } as unknown as RunRecord
    const judged = vi.fn(storeAndJudge)
    expect(() => judged({ record }, name && join(folder.root, name), progress)).toThrow()
    const { code, problems } = describeFailure(judged.mock.results[0]!.value)
    const [, file] = /its record is in (\S+);/.exec(problems[0]!)!
    expect(code).toBe('internal')
    expect(file === join(folder.root, 'run.json')).toBe(name === 'run.json')
    expect(JSON.parse(readFileSync(file!, 'utf8')).samples).toEqual(record.samples)
  },
)

test('a run that is judged leaves no temporary file', () => {
  expect(storeAndJudge({ record: healthyRun() }, undefined, progress).verdict.result).toBe('passed')
  expect(readdirSync(folder.root)).toEqual([])
})

test('a record that cannot be written to its file stays in a temporary one', () => {
  storeAndJudge({ record: healthyRun() }, join(folder.root, 'missing/run.json'), progress)
  expect(lines.at(-1)).toBe(`the record is in ${join(folder.root, readdirSync(folder.root)[0]!)} instead`)
})

test('a record that passes does not override a failure that the operator has reported', () => {
  const about = { metadata: { name: 'cut' }, spec: { testnet: 'net' } }
  const cause = { finding: 'healed', kind: 'promise' } as const
  const reported = verdictWithoutRecord(about, { result: 'failed', reason: 'two heads', cause })
  const { verdict } = storeAndJudge({ record: healthyRun(), reported }, undefined, progress)
  expect(verdict).toMatchObject({ result: 'failed', reason: 'two heads', cause })
  expect(lines).toEqual(['the status says Failed, but the record was judged passed; the worse result counts'])
})
