// Follows the failed run of docs/guides/run-failed.md and docs/guides/automation.md, and compares it with what those pages show.
// @module-tag untimed
import { existsSync, readFileSync, symlinkSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { SearchReport } from '../../api/results/search.ts'
import { exitCodes, type Verdict } from '../../api/results/verdict.ts'
import type { ExperimentRow } from '../../sdk/model/experiment-rows.ts'
import { exampleOf } from '../guide-examples.ts'
import { commandLine, type Outcome } from '../local/command-line.ts'
import { repository } from '../readme-commands.ts'

const read = (path: string): string => readFileSync(join(repository, path), 'utf8')
const automationPage = read('docs/guides/automation.md')
const runFailedPage = read('docs/guides/run-failed.md')
const cli = commandLine({ TRELLIS_RUNS: 'runs' })

/** Returns the first block of this language that contains the text. */
function blockOf(page: string, language: string, text: string): string {
  const blocks = page.matchAll(new RegExp(`\`\`\`${language}\n(.*?)\`\`\``, 'gs'))
  const block = blocks.map(([, content = '']) => content).find(content => content.includes(text))
  if (block === undefined) throw new Error(`the page has no ${language} block with ${text}`)
  return block
}

/** Hashes, times and heights change with the code of the node, so only the type of each shown value is compared. */
function shapeOf(shown: unknown): unknown {
  if (Array.isArray(shown)) return expect.arrayContaining(shown.map(shapeOf))
  if (typeof shown === 'object' && shown !== null)
    return expect.objectContaining(Object.fromEntries(Object.entries(shown).map(([key, each]) => [key, shapeOf(each)])))
  return expect.any(Object(shown).constructor)
}

let failure: Outcome
beforeAll(async () => {
  symlinkSync(join(repository, 'examples'), join(cli.folder, 'examples'))
  failure = await cli.shell(exampleOf('docs/guides/automation.md').text).ended
})
afterAll(() => cli.remove())

test('the example fails with the JSON that the page shows', () => {
  expect(failure.code, failure.stderr).toBe(exitCodes.failed)
  const shown = JSON.parse(blockOf(automationPage, 'json', '"findings"')) as Verdict
  const verdict = JSON.parse(cli.read('verdict.json')) as Verdict
  expect(verdict).toEqual(shapeOf(shown))
  expect(verdict).toMatchObject({ result: shown.result, cause: shown.cause })
})

test('stderr and the list of runs name its folder, which has the logs of the nodes of its finding', async () => {
  const [{ folder = '' } = {}] = JSON.parse((await cli.run('chaos', 'list', '-o', 'json')).stdout) as ExperimentRow[]
  const [, printed = ''] = /^results: (.+)$/m.exec(failure.stderr) ?? []
  expect(resolve(cli.folder, printed)).toBe(folder)
  const { findings, cause } = JSON.parse(readFileSync(join(folder, 'verdict.json'), 'utf8')) as Verdict
  const { nodes = [] } = findings.find(({ id }) => id === cause?.finding) ?? {}
  expect(nodes).not.toEqual([])
  const files = ['journal.jsonl', 'report.html', ...nodes.map(node => `logs/${node}.log`)]
  expect(files.filter(file => !existsSync(join(folder, file)))).toEqual([])
  expect(readFileSync(join(folder, 'journal.jsonl'), 'utf8')).toMatch(/"event":\{"at":\d+,"kind":"finalized"/)
})

test('`judge` exits with the result, `report` with 0, and a wrong file with 3 and no JSON', async () => {
  expect((await cli.run('chaos', 'judge')).code).toBe(1)
  expect((await cli.run('chaos', 'report')).code).toBe(0)
  expect(await cli.run('chaos', 'run', 'nothing.yaml', '-o', 'json')).toMatchObject({ code: 3, stdout: '' })
})

test('the steps of the guide on failed runs show the cause of the same run, and it passes with the fix', async () => {
  expect(exampleOf('docs/guides/automation.md').text).toContain(exampleOf('docs/guides/run-failed.md').text)
  const follow = (text: string) => cli.shell(blockOf(runFailedPage, 'sh', text)).ended
  expect((await follow('grep')).stdout).toMatch(/voted .*justified .*finalized /s)
  expect((await follow('trellis plan')).stdout).toContain(blockOf(runFailedPage, 'text', 'keeps finalizing'))
  expect((await follow('fixed.yaml')).code).toBe(exitCodes.passed)
})

test('its find has the fields and the files that the page names', { tags: 'full' }, async () => {
  expect((await cli.shell(blockOf(automationPage, 'sh', 'trellis shrink')).ended).code).toBe(exitCodes.failed)
  const [find] = (JSON.parse(cli.read('search.json')) as SearchReport).finds
  const shown = JSON.parse(blockOf(automationPage, 'json', '"isShrunk"'))
  expect(find).toEqual(shapeOf(shown))
  expect(find).toMatchObject({ folder: shown.folder, command: shown.command })
  const files = ['summary.md', 'original', 'journal.jsonl', 'report.html']
  expect(files.filter(file => !existsSync(join(cli.folder, shown.folder, file)))).toEqual([])
})
