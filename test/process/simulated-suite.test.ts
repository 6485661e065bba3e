// Shards, their merge, and the options that run less of a suite. test/process/matrix.test.ts runs real testnets side by side.
// @module-tag untimed
import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { parse } from 'yaml'
import type { SuiteResult } from '../../api/results/verdict.ts'
import { exampleOf } from '../guide-examples.ts'
import { commandLine, experimentYaml } from '../local/command-line.ts'

const cli = commandLine({ TRELLIS_RUNS: 'runs' })
const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: small }
spec:
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  network: { stack: websocket, topology: { shape: full } }
  groups: [{ name: miner, role: miner, count: 2 }]
`
const IMPOSSIBLE = '  limits: [{ figure: reorgDepth, during: recovery, atLeast: 100 }]\n'

function writeExperiment(name: string, seconds: number, more = ''): void {
  const text = experimentYaml('small', `{ name: cut, duration: ${seconds}s, partition: { shape: halves } }`)
  cli.file(`suite/${name}.yaml`, text.replace(/(?<=metadata:\s+(\{ )?name: )[\w-]+/, name) + more)
}

const [guideCommand = ''] = exampleOf('docs/guides/suites.md').commands({
  ' all ': ' suite ',
  'examples/clients/cometbft.yaml': 'testnet.yaml --simulated',
})
const runSuite = (options: string) => cli.shell(`${guideCommand} ${options}`).ended
const resultIn = (text: string) => JSON.parse(text) as SuiteResult
const namesIn = ({ runs }: SuiteResult) => runs.map(({ values }) => values.experiment)

beforeAll(async () => {
  mkdirSync(join(cli.folder, 'suite'))
  cli.file('testnet.yaml', testnet)
  writeExperiment('a', 3)
  writeExperiment('b', 4, IMPOSSIBLE)
  writeExperiment('c', 9)
  const gitlab = parse(readFileSync(resolve(import.meta.dirname, '../../examples/gitlab-ci-shards.yml'), 'utf8'))
  const shard = `${gitlab.shard.script[0].replace(' all ', ' suite ')} --simulated`
  for (const number of [1, 2]) await cli.shell(`CI_NODE_INDEX=${number} CI_NODE_TOTAL=2; ${shard}`).ended
  await cli.shell(`${gitlab.suite.script[0]} --report-json all.json --summary all.md`).ended
}, 600_000)
afterAll(() => cli.remove())

test('the shards share the runs by their length, and their merge has all in their order', () => {
  expect([1, 2].map(number => namesIn(resultIn(cli.read(`shard-${number}.json`))))).toEqual([['c'], ['a', 'b']])
  const all = resultIn(cli.read('all.json'))
  expect([all.result, ...namesIn(all)]).toEqual(['failed', 'a', 'b', 'c'])
  expect(cli.read('junit.xml').match(/<testsuite /g)).toHaveLength(3)
  expect(cli.read('all.md')).toMatch(/2 of 3 runs passed, 1 failed\n\n.*\n.*\n\| 2 \| b \| ✘ Failed .*reorg/)
})

test('the page links the report of each run, and shows which checks each has tested', () => {
  const page = cli.read('report.html')
  const links = [...page.matchAll(/href="([^"]+)"/g)].map(([, path = '']) => path)
  expect(links.map(path => existsSync(join(cli.folder, path)))).toEqual([true, true, true])
  expect(page.split('class="checks"')[1]).toMatch(/<td>b<\/td>((?!<\/tr>).)*✘/)
})

test('a merge does not pass without a shard, and says so in JUnit too', async () => {
  const { code, stdout, stderr } = await cli.run('chaos', 'merge', 'shard-1.json', '--junit', 'part.xml')
  expect([code, stderr]).toEqual([2, 'missing shards: 2\n'])
  expect(stdout).toContain('1 of 3 runs passed, 2 not run')
  expect(cli.read('part.xml')).toMatch(/<testsuites [^>]*errors="1"/)
})

test.each([
  [['shard-1.json', 'shard-1.json'], /are the same shard/],
  [['all.json'], /is not the result of a shard/],
  [['testnet.yaml'], /testnet.yaml is a Testnet, not the result of a suite/],
  [['shard-1.json', 'other.json'], /shards of different suites/],
])('a merge of %j is refused', async (files, message) => {
  cli.file('other.json', cli.read('shard-2.json').replace(/"suite": "/, '$&0'))
  expect(await cli.run('chaos', 'merge', ...files)).toMatchObject({ code: 3, stderr: expect.stringMatching(message) })
})

test('neither a merge nor --rerun takes the result of another testnet of the same name', async () => {
  const other = ['chaos', 'run', 'suite', '--on', cli.file('three.yaml', testnet.replace('count: 2', 'count: 3'))]
  expect(await cli.run(...other, '--simulated', '--rerun')).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('from these files'),
  })
  await cli.run(...other, '--simulated', '--shard', '1/2', '--report-json', 'three-1.json')
  expect(await cli.run('chaos', 'merge', 'three-1.json', 'shard-2.json')).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('shards of different suites'),
  })
})

test('the first failure can end a suite, and the next one runs only what did not pass', async () => {
  const first = await runSuite('--fail-fast --jobs 1')
  expect(first.stdout).toContain('1 of 3 runs passed, 1 failed, 1 not run')
  const [, page = ''] = /^report of all runs: (.*)$/m.exec(first.stderr) ?? []
  expect(namesIn(resultIn(readFileSync(resolve(cli.folder, dirname(page), 'result.json'), 'utf8')))).toEqual(['a', 'b'])
  writeExperiment('b', 4)
  const second = resultIn((await runSuite('-o json --rerun')).stdout)
  expect([second.result, ...namesIn(second)]).toEqual(['passed', 'b', 'c'])
  const third = await runSuite('--rerun')
  expect(third.code).toBe(0)
  expect(third.stdout).toMatch(/^\S+ Passed: .*nothing to run again, because 3 runs passed before/)
})
