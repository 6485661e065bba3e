// Runs Vitest itself on small files, and counts its report as the tiers do.
// @module-tag gate
import { execFile } from 'node:child_process'
import { mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { OVERLOADED_RUN } from './repeats.ts'
import type { TestReport } from './reporter.ts'
import { summarizeTally, type TallyRules, tallyReport } from './tally.ts'

const overloaded = `throw new Error('${OVERLOADED_RUN}: late')`
const files = {
  overload: `let tries = 0; test('one', () => { if (++tries < 2) ${overloaded} })`,
  'overload-twice': `let tries = 0; test('one', () => { if (++tries < 3) ${overloaded} })`,
  flaky: `let tries = 0; test('one', () => expect(++tries).toBe(2))`,
  mixed: `test('good', () => {})
    test('bad', () => expect(1, 'one is not two').toBe(2))
    test('long', () => expect('late', 'line\\n'.repeat(99)).toBe('early'))
    test.skip('skipped', () => {})`,
  setup: `describe('a network', () => {
      beforeAll(() => { throw new Error('no port') })
      test('grows', () => {})
    })`,
  broken: `throw new Error('no such thing')`,
  skip: `test('good', () => {}); describe('a group', () => test.skip('one', () => {}))`,
  'skip-if': `describe.skipIf(true)('a group', () => test('one', () => {}))`,
  'skip-inside': `test('one', ({ skip }) => skip('needs root'))`,
  todo: `test.todo('one')`,
  only: `test.only('one', () => {}); test('other', () => {})`,
  fails: `test.fails('one', () => expect(1).toBe(2))`,
  retry: `let tries = 0; test('one', { retry: 1 }, () => expect(++tries).toBe(2))`,
  tagged: `test('good', () => {}); test('slow', { tags: 'full' }, () => {})`,
  'all-tagged': `test('slow', { tags: 'full' }, () => {})`,
}
let report: TestReport

beforeAll(async () => {
  const directory = await mkdtemp(join(tmpdir(), 'trellis-test-report-'))
  try {
    await symlink(join(process.cwd(), 'node_modules'), join(directory, 'node_modules'))
    const config = `import { retryOnOverload as retry } from '${join(import.meta.dirname, 'repeats.ts')}'
      export default { test: { tags: [{ name: 'full' }], retry, setupFiles: ['${join(import.meta.dirname, 'measure.setup.ts')}'], isolate: false, maxWorkers: 1 } }`
    await writeFile(join(directory, 'vitest.config.mjs'), config)
    for (const [name, text] of Object.entries(files))
      await writeFile(
        join(directory, `${name}.test.ts`),
        `import { beforeAll, describe, expect, test } from 'vitest'\n${text}`,
      )
    const vitest = join(process.cwd(), 'node_modules/vitest/vitest.mjs')
    const target = join(directory, 'report.json')
    const env = { ...process.env, TRELLIS_TEST_REPORT: target }
    const options = [`--reporter=${join(import.meta.dirname, 'reporter.ts')}`, '--tagsFilter=!full', '--allowOnly']
    await new Promise(done => execFile(process.execPath, [vitest, 'run', ...options], { cwd: directory, env }, done))
    report = JSON.parse(await readFile(target, 'utf8')) as TestReport
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
})

function tallyOf(names: readonly string[], rules: Partial<TallyRules> = {}) {
  const expected = names.map(name => `${name}.test.ts`)
  const chosen = { ...report, files: report.files.filter(({ path }) => expected.includes(path)) }
  return tallyReport(chosen, { expected, tier: 'gate', allowed: [], ...rules })
}

test('names what failed and what could not be set up', () => {
  const tally = tallyOf(['mixed', 'setup', 'broken'])
  expect(summarizeTally(tally)).toMatch(/\n1 passed, 4 failed$/)
  expect(tally.skips).toEqual([])
  expect(tally.failures.toSorted()).toEqual([
    expect.stringMatching(/^failed: broken\.test\.ts\n.*no such thing/),
    expect.stringMatching(/^failed: mixed\.test\.ts: bad\n.*one is not two/),
    expect.stringMatching(/^failed: mixed\.test\.ts: long\n([^\n]*line\n){10} +…\n.*'late' to be 'early'/s),
    expect.stringMatching(/^failed: setup\.test\.ts: a network\n.*no port/),
  ])
})

test.each([
  ['skip', /skipped 1 of its tests.*\n +a group > one$/],
  ['skip-if', /skipped 1 of its tests.*\n +a group > one$/],
  ['skip-inside', /skipped 1 of its tests.*\n +one \(needs root\)$/],
  ['todo', /skipped 1 of its tests/],
  ['only', /skipped 1 of its tests.*\n +other$/],
  ['fails', /marked as failing/],
  ['retry', /passed on a retry/],
  ['overload-twice', /overloaded machine/],
  ['flaky', /expected 1 to be 2/],
  ['all-tagged', /ran no test/],
  ['absent', /did not run/],
])('fails the file %s', (name, failure) => {
  expect(tallyOf([name]).failures).toEqual([expect.stringMatching(failure)])
})

test('repeats a test or a setup once after an overloaded run, and names and counts these', () => {
  expect(
    summarizeTally(tallyOf(['overload']))
      .split('\n')
      .toSorted(),
  ).toEqual([
    '1 passed, 0 failed',
    'live runs repeated because the machine was overloaded: 1',
    `repeated: overload.test.ts: one: ${OVERLOADED_RUN}: late`,
  ])
})

test('does not count the tests of an earlier step as skipped', () => {
  expect(tallyOf(['skip'], { after: 'everyday' })).toMatchObject({ passed: 1, failures: [], skips: [] })
  expect(tallyOf(['tagged'], { tier: 'full', after: 'everyday' }).failures).toEqual([expect.stringMatching(/slow$/)])
})

test('has the times of each file that ran', () => {
  const { times } = report.files.find(({ path }) => path === 'mixed.test.ts')!
  expect(Math.min(times!.cpu, times!.wall)).toBeGreaterThan(0)
})

test('lets only the listed test skip, and gives its reason', () => {
  const allowed = [{ path: 'skip.test.ts', name: 'a group > one', reason: 'it takes a day' }]
  expect(summarizeTally(tallyOf(['skip'], { allowed }))).toBe(
    'skipped: skip.test.ts: a group > one: it takes a day\n1 passed, 0 failed, 1 skipped',
  )
  expect(tallyOf(['skip-if'], { allowed }).failures).toHaveLength(1)
})

test('does not count the tests of the full tier in the gate, and demands them in the full tier', () => {
  expect(tallyOf(['tagged'])).toEqual({ passed: 1, failures: [], skips: [], repeats: [] })
  expect(tallyOf(['tagged'], { tier: 'full' }).failures).toEqual([expect.stringMatching(/skipped 1 .*\n +slow$/)])
})
