import { execFile } from 'node:child_process'
import { mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { TestReport } from './test-report.ts'

const files = {
  'mixed.test.ts': `import { expect, test } from 'vitest'
    test('good', () => {})
    test('bad', () => expect(1, 'one is not two').toBe(2))
    test('long', () => expect('late', 'line\\n'.repeat(99)).toBe('early'))
    test.skip('skipped', () => {})`,
  'setup.test.ts': `import { beforeAll, describe, test } from 'vitest'
    describe('a network', () => {
      beforeAll(() => { throw new Error('no port') })
      test('grows', () => {})
    })`,
  'broken.test.ts': `throw new Error('no such thing')`,
}

test('names what failed and what could not be set up', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'trellis-test-report-'))
  try {
    await symlink(join(process.cwd(), 'node_modules'), join(directory, 'node_modules'))
    for (const [name, text] of Object.entries(files)) await writeFile(join(directory, name), text)
    const vitest = join(process.cwd(), 'node_modules/vitest/vitest.mjs')
    const target = join(directory, 'report.json')
    const env = { ...process.env, TRELLIS_TEST_REPORT: target }
    const reporter = join(import.meta.dirname, 'test-report.ts')
    await new Promise(done =>
      execFile(process.execPath, [vitest, 'run', `--reporter=${reporter}`], { cwd: directory, env }, done),
    )
    const { failures, ...count } = JSON.parse(await readFile(target, 'utf8')) as TestReport
    expect(count).toEqual({ passed: 1, failed: 4, skipped: 2 })
    expect(failures.toSorted()).toEqual([
      expect.stringMatching(/^failed: broken\.test\.ts\n.*no such thing/),
      expect.stringMatching(/^failed: mixed\.test\.ts: bad\n.*one is not two/),
      expect.stringMatching(/^failed: mixed\.test\.ts: long\n([^\n]*line\n){10} +…\n.*'late' to be 'early'/s),
      expect.stringMatching(/^failed: setup\.test\.ts: a network\n.*no port/),
    ])
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
})
