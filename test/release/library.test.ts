// The released package in an empty project: the examples of the docs and the docstrings compile and pass.
// @module-tag judging
// @module-tag full
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { JsonTestResults } from 'vitest/node'
import { $, type Shell } from 'zx'
import * as library from '../../sdk/library/index.ts'
import * as vitestEntry from '../../sdk/library/vitest.ts'
import { OVERLOADED_RUN } from '../../tools/ci/repeats.ts'
import { writeCachedPackage } from '../../tools/package.ts'
import { exampleOf } from '../guide-examples.ts'
import { experimentYaml, testnetYaml } from '../local/command-line.ts'

const project = mkdtempSync(join(tmpdir(), 'trellis-project-'))
const read = (path: string): string => readFileSync(path, 'utf8')
const write = (path: string, text: string): void => writeFileSync(join(project, path), text)

const docstringExamples = globSync('sdk/library/*.ts')
  .sort()
  .flatMap(file => [
    ...read(file).matchAll(/@example\n(.*?)\n *\*\/\n *(?:export )?(?:async function |class )?(\w+)/gs),
  ])
  .map(([, code, name]) => ({ name: name!, code: code!.replace(/^ *\* ?/gm, '') }))
const pageExamples = ['README.md', ...globSync('docs/**/*.md', { exclude: ['docs/adr', 'docs/node_modules'] })].flatMap(
  page =>
    [...read(page).matchAll(/```[jt]s\n(\/\/ (\S+\.test\.m?[jt]s)\n.*?)```/gs)].map(([, code, file]) => ({
      file: file!,
      code: code!,
    })),
)
let run: Shell

beforeAll(async () => {
  const { version, devDependencies } = JSON.parse(read('package.json'))
  const PATH = process.env
    .PATH!.split(delimiter)
    .filter(folder => !folder.includes('node_modules'))
    .join(delimiter)
  const own = Object.entries(process.env).filter(([name]) => !/^(VITEST|NODE_(?!EXTRA))/.test(name))
  const env = { ...Object.fromEntries(own), PATH, NO_COLOR: '1', TRELLIS_HOME: join(project, 'state') }
  run = $({ cwd: project, env, quiet: true, stdio: ['ignore', 'pipe', 'pipe'] })
  const archive = join(project, `trellis-${version}.tgz`)
  await writeCachedPackage(archive)
  write('package.json', '{ "type": "module" }')
  const tools = ['vitest', 'typescript', '@types/node'].map(name => `${name}@${devDependencies[name]}`)
  await run`npm install --ignore-scripts --no-audit ${archive} ${tools}`
  await run`node_modules/.bin/trellis fetch cometbft`

  const testnet = testnetYaml('small', { miner: 4 }, '{ blockInterval: 250ms, finality: { checkpointInterval: 4 } }')
  // The cheapest stack. install.test.ts starts the default one from the package.
  write('testnet.yaml', testnet.replace('network: {', 'network: { stack: websocket,'))
  write('experiment.yaml', experimentYaml('small', '{ name: cut, duration: 4s, partition: { shape: halves } }'))
  for (const { file, code } of pageExamples) write(file, code)
  const tests = docstringExamples.map(
    ({ name, code }) => `test('${name}', { timeout: 300_000 }, async context => {\n${code}\n})`,
  )
  write(
    'docstrings.test.ts',
    `import assert from 'node:assert/strict'
import { setTimeout } from 'node:timers/promises'
import { ${Object.keys(library)} } from 'trellis'
import { ${Object.keys(vitestEntry)} } from 'trellis/vitest'
import { expect, test } from 'vitest'
${tests.join('\n')}`,
  )
}, 900_000)
afterAll(() => rmSync(project, { recursive: true, force: true }))

test('every export has an example', () => {
  const exported = [...Object.keys(library), ...Object.keys(vitestEntry), 'toPass']
  expect(docstringExamples.map(({ name }) => name).sort()).toEqual(exported.sort())
})

test('the examples compile, and mistakes do not', async () => {
  write(
    'mistakes.ts',
    `import { type Chaos, type RunRecord, start } from 'trellis'
// @ts-expect-error
await start({ metadata: { name: 'a' }, spec: { groups: [{ name: 'a', role: 'minor' }] } })
// @ts-expect-error
export const inject = (chaos: Chaos) => chaos.inject({ partition: { shape: 'thirds' } })
// @ts-expect-error
export const height = (record: RunRecord): string => record.samples[0]!.round`,
  )
  const compilerOptions = {
    strict: true,
    noEmit: true,
    module: 'nodenext',
    target: 'es2022',
    lib: ['esnext'],
    types: ['node'],
    skipLibCheck: true,
  }
  write('tsconfig.json', JSON.stringify({ compilerOptions, include: ['*.ts'] }))
  expect((await run({ nothrow: true })`node_modules/.bin/tsc -p .`).text()).toBe('')
  expect(read(join(project, 'node_modules/trellis/dist/types/sdk/library/spec.d.ts'))).toContain('Default: ')
})

/** Repeats the test if each failure is the verdict of an overloaded machine. The examples print their verdicts as text only. */
function expectNoFailure(failures: readonly string[]): void {
  const isOverloaded = (text: string): boolean => /Inconclusive: .*To do +run it again on a quieter machine/s.test(text)
  if (failures.length > 0 && failures.every(isOverloaded)) throw new Error(`${OVERLOADED_RUN}: ${failures[0]}`)
  expect(failures).toEqual([])
}

test('they pass in Vitest, and leave no testnet', { timeout: 900_000 }, async () => {
  expect(pageExamples.map(({ code }) => code.trim())).toContain(exampleOf('docs/guides/library.md').text)
  const files = [...pageExamples.map(({ file }) => file).filter(file => file.endsWith('.ts')), 'docstrings.test.ts']
  rmSync(join(project, 'out'), { recursive: true, force: true })
  const options = ['--maxWorkers', '2', '--reporter', 'json', '--outputFile', 'report.json']
  const ended = await run({ nothrow: true })`${process.execPath} node_modules/vitest/vitest.mjs run ${options} ${files}`
  const { testResults, numPassedTests } = JSON.parse(read(join(project, 'report.json'))) as JsonTestResults
  expectNoFailure(testResults.flatMap(file => file.assertionResults.flatMap(each => each.failureMessages ?? [])))
  expect([ended.exitCode, numPassedTests], ended.text()).toEqual([0, files.length - 1 + docstringExamples.length])
  expect(globSync('state/*', { cwd: project })).toEqual([])
})

test('they pass in node:test, and the library prints nothing', async () => {
  // The dots do not say why a test failed.
  const reporters = Object.entries({ dot: 'stdout', tap: 'report.tap' }).flatMap(([name, to]) => [
    `--test-reporter=${name}`,
    `--test-reporter-destination=${to}`,
  ])
  const { ok, stdout, stderr } = await run({ nothrow: true })`${process.execPath} ${reporters} halves.test.mjs`
  expectNoFailure(ok ? [] : [read(join(project, 'report.tap')) + stderr])
  expect({ stdout: stdout.trim(), stderr }).toEqual({ stdout: '.', stderr: '' })
})
