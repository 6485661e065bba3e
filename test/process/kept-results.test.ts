// What the command keeps when it is killed, and what it refuses to overwrite or delete.
// @module-tag untimed
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { markFolder } from '../../sdk/run-folder/mark.ts'
import { createRunFolder, pastRuns } from '../../sdk/run-folder/store.ts'
import { commandLine, experimentYaml } from '../local/command-line.ts'

const TESTNET = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: small }
spec:
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  network: { stack: websocket, topology: { shape: full } }
  groups: [{ name: miner, role: miner, count: 2 }]
`
const SIMULATED = ['--on', 'testnet.yaml', '--simulated']
const WAIT = { timeout: 120_000 }

let cli: ReturnType<typeof commandLine>
let runs: string
beforeEach(() => {
  cli = commandLine({ TRELLIS_RUNS: 'runs' })
  runs = join(cli.folder, 'runs')
  mkdirSync(join(cli.folder, 'suite'))
  cli.file('testnet.yaml', TESTNET)
})
afterEach(() => cli.remove())

function writeExperiment(name: string, duration: string): string {
  const text = experimentYaml('small', `{ name: cut, duration: ${duration}, partition: { shape: halves } }`)
  cli.file(`suite/${name}.yaml`, text.replace(/(?<=metadata:\s+(\{ )?name: )[\w-]+/, name))
  return `suite/${name}.yaml`
}

const jsonOf = async (...args: string[]) => JSON.parse((await cli.run(...args, '-o', 'json')).stdout)

test('a killed suite keeps its finished runs, and the run that was cut off is listed and judged', async () => {
  writeExperiment('a', '3s')
  writeExperiment('b', '2h')
  const suite = ['chaos', 'run', 'suite', ...SIMULATED, '--jobs', '1', '--shard', '1/1']
  const { child, ended } = cli.start([...suite, '--report-json', 'shard.json'])
  await expect.poll(() => pastRuns(runs).length, WAIT).toBe(2)
  expect(pastRuns(runs)[0]?.isKilled).toBe(false)
  child.kill('SIGKILL')
  await ended

  expect(await jsonOf('chaos', 'list')).toMatchObject([{ phase: 'Killed', testnet: 'small' }, { phase: 'Passed' }])
  expect(await jsonOf('chaos', 'judge', 'b')).toMatchObject({ experiment: 'b', result: 'inconclusive' })
  // This is what a kill leaves that comes before the first entry is whole.
  writeFileSync(join(pastRuns(runs)[0]!.folder, 'journal.jsonl'), '{"line":1,"ki')
  expect(await cli.run('chaos', 'report')).toMatchObject({ code: 0, stdout: expect.stringContaining('ended before') })

  expect((await cli.run('chaos', 'merge', 'shard.json')).stdout).toContain('1 of 2 runs passed, 1 not run')
  writeExperiment('b', '3s')
  expect(await jsonOf(...suite, '--rerun')).toMatchObject({
    result: 'passed',
    passedBefore: [{ experiment: 'a' }],
    runs: [{ values: { experiment: 'b' } }],
  })
})

test.each([
  [['--record', 'testnet.yaml'], '--record would overwrite testnet.yaml, which is an input'],
  [['--junit', 'out', '--summary', './out'], '--junit and --summary both name ./out'],
  [['--report', 'notes.html'], '--report would overwrite notes.html, which is an HTML page'],
])('%j is refused before the run', async (options, message) => {
  cli.file('notes.html', '<html>mine')
  const refused = await cli.run('chaos', 'run', writeExperiment('a', '3s'), ...SIMULATED, ...options)
  expect(refused).toMatchObject({ code: 3, stderr: expect.stringContaining(message) })
  expect([cli.read('testnet.yaml'), cli.read('notes.html'), existsSync(runs)]).toEqual([TESTNET, '<html>mine', false])
})

test('a run writes to its own output, replaces its earlier record, and says which old run it deletes', async () => {
  for (let number = 1; number <= 49; number++) {
    const folder = createRunFolder(runs, 'old', number * 1_000)
    const verdict = { experiment: 'old', testnet: 'small', result: 'passed', reason: '', findings: [] }
    writeFileSync(join(folder, 'experiment.yaml'), '')
    writeFileSync(join(folder, 'verdict.json'), JSON.stringify(verdict))
    markFolder(folder, ['experiment.yaml', 'verdict.json'])
  }
  const args = [
    'chaos',
    'run',
    writeExperiment('a', '3s'),
    ...SIMULATED,
    '--record',
    'run.gz',
    '--junit',
    '/dev/stdout',
  ]
  const first = await cli.run(...args)
  expect(first.stdout).toMatch(/^<\?xml.*<\/testsuites>\n.*Passed/s)
  expect(first.stderr).not.toContain('deleted')
  expect((await cli.run(...args)).stderr).toContain('deleted 1 old passed run in runs')
  expect(readdirSync(runs)).toHaveLength(50)
  expect(await cli.run('chaos', 'judge', 'run.gz')).toMatchObject({ code: 0 })
})
