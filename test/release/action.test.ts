// Runs the steps of the GitHub Action, with simulated testnets. install-cli.test.ts runs the command that installs it.
// @module-tag full
// @module-tag untimed
import { chmodSync, cpSync, existsSync, globSync, readFileSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { exampleOf } from '../guide-examples.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'
import { repository } from '../readme-commands.ts'
import { readWorkflowSteps, runWorkflowStep } from '../support/workflow-steps.ts'

const stepOf = (name: string) => readWorkflowSteps('action.yml').find(({ id }) => id === name)!
const action = parse(readFileSync(join(repository, 'action.yml'), 'utf8'))
const testnet = 'testnet.yaml'
const cheapTestnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: explore }
spec:
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  network: { stack: websocket, topology: { shape: full } }
  groups: [{ name: miner, role: miner, count: 2 }]
`

const experimentWith = (limits: string): string => `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: cut }
spec:
  testnet: explore
  faults: [{ name: halves, duration: 5s, partition: { shape: halves } }]
  limits: ${limits}
`
/** A shell would create the file `injected`. */
const SOUND = '-a "sound" $(touch injected).yaml'

async function runAction(inputs: Readonly<Record<string, string>>) {
  const cli = commandLine()
  onTestFinished(cli.remove)
  cli.file(SOUND, experimentWith('[]'))
  cli.file('strict.yaml', experimentWith('[{ figure: reorgDepth, during: recovery, atMost: 0 }]'))
  cli.file(testnet, cheapTestnet)
  cli.file('experiment.yaml', experimentWith('[{ figure: reorgDepth, during: recovery, atLeast: 100 }]'))
  const { exitCode, stdout, stderr } = await runWorkflowStep(stepOf('run'), {
    cwd: cli.folder,
    values: Object.fromEntries(Object.entries(inputs).map(([name, value]) => [`inputs.${name}`, value])),
    env: {
      ...realNodes,
      PATH: [join(repository, 'bin'), process.env.PATH].join(delimiter),
      TRELLIS_HOME: cli.home,
      TRELLIS_NODEJS: process.execPath,
      RUNNER_TEMP: cli.folder,
      GITHUB_ACTION_PATH: repository,
      GITHUB_STEP_SUMMARY: cli.file('summary.md', ''),
      GITHUB_OUTPUT: cli.file('outputs', ''),
    },
  })
  const outputs = Object.fromEntries([...cli.read('outputs').matchAll(/^(\w+)=(.*)$/gm)].map(match => match.slice(1)))
  expect(Object.keys(outputs), stderr).toEqual(Object.keys(action.outputs))
  expect(existsSync(join(cli.folder, 'injected'))).toBe(false)
  const found = (pattern: string) => globSync(pattern, { cwd: outputs.folder })
  return { exitCode, log: stdout + stderr, outputs, summary: cli.read('summary.md'), found }
}

test.each([
  ['v20.19.0', true],
  ['v26.0.0', false],
])('a job with Node %s keeps its PATH, and Trellis gets Node 26', async (version, lacksNode) => {
  const cli = commandLine()
  onTestFinished(cli.remove)
  // The job's Node is a shim, as that of a version manager.
  const shim = `#!/bin/sh\n[ "$1" = --version ] && echo ${version} || exec ${process.execPath} "$@"\n`
  chmodSync(join(cli.folder, cli.file('node', shim)), 0o755)
  const jobPath = [cli.folder, process.env.PATH].join(delimiter)
  const files = Object.fromEntries(['OUTPUT', 'ENV', 'PATH'].map(name => [`GITHUB_${name}`, cli.file(name, '')]))
  const runStep = (id: string, PATH: string) =>
    runWorkflowStep(stepOf(id), {
      cwd: cli.folder,
      env: { ...files, PATH },
      values: { 'steps.job.outputs.path': jobPath },
    })
  await runStep('job', jobPath)
  expect(cli.read('OUTPUT')).toBe(`path=${jobPath}\n${lacksNode ? 'lacks-node=true\n' : ''}`)
  // actions/setup-node puts the folder of its Node first.
  await runStep('node', lacksNode ? [dirname(process.execPath), jobPath].join(delimiter) : jobPath)
  expect(cli.read('ENV')).toBe(`TRELLIS_NODEJS=${process.execPath}\n`)
  expect(cli.read('PATH')).toBe(lacksNode ? `${jobPath}\n` : '')
})

test('a pass has its sentence in the summary, a report and JUnit', async () => {
  const { exitCode, log, outputs, summary, found } = await runAction({
    testnet,
    experiment: SOUND,
    options: '--simulated',
  })
  expect({ exitCode, result: outputs.result }, log).toEqual({ exitCode: 0, result: 'passed' })
  expect(outputs.sentence).toMatch(/^all nodes were on one chain/)
  expect(summary).toContain(`**✔ Passed:** ${outputs.sentence}\n`)
  expect(found('report.html')).toHaveLength(1)
  expect(readFileSync(outputs.junit, 'utf8')).not.toContain('<failure')
})

test('a failure fails the step, and leaves the logs of the nodes', async () => {
  const inputs = { ...exampleOf('docs/guides/ci.md').yaml().at(-1).with, options: '--simulated' }
  const { exitCode, log, outputs, summary, found } = await runAction(inputs)
  expect({ exitCode, result: outputs.result }, log).toEqual({ exitCode: 1, result: 'failed' })
  expect(summary).toMatch(/\*\*✘ Failed:\*\* .*reorg/)
  expect(found('runs/*/logs/miner-0.log')).toHaveLength(1)
  expect(readFileSync(outputs.junit, 'utf8')).toContain('<failure')
})

test('several runs have a table', async () => {
  const { log, summary } = await runAction({
    testnet,
    experiment: 'experiment.yaml',
    options: '--simulated\n--seeds 1',
  })
  expect(summary, log).toMatch(/\*\*✘ Failed:\*\* 0 of 1 run passed, 1 failed\n\n\| run .*\n.*\n\| 1 .*reorg/)
})

test('the artifacts of shards are merged, and the page links the reports in them', async () => {
  const { root: merge, remove } = temporaryRoot()
  onTestFinished(remove)
  for (const number of [1, 2]) {
    const options = `--simulated --seeds 2 --shard ${number}/2`
    const { outputs } = await runAction({ testnet, experiment: 'experiment.yaml', options })
    cpSync(outputs.folder, join(merge, `shard-${number}`), { recursive: true })
  }
  const { exitCode, log, outputs, summary, found } = await runAction({ merge })
  expect([exitCode, summary], log).toEqual([1, expect.stringContaining('0 of 2 runs passed, 2 failed')])
  const links = readFileSync(join(outputs.folder, 'report.html'), 'utf8').matchAll(/href="([^"]+)"/g)
  expect([...links].flatMap(([, path = '']) => found(path))).toHaveLength(2)
})

test('a search names its finds', async () => {
  const options = '--simulated --as-written --faults partition --limits strict.yaml --seed 1 --finds 1 --jobs 1'
  const { exitCode, log, outputs, summary, found } = await runAction({ testnet, search: '5m', options })
  expect({ exitCode, result: outputs.result }, log).toEqual({ exitCode: 1, result: 'failed' })
  const [, folder] = /^- (found\/.+?): .*reorg/m.exec(summary) ?? []
  expect(found(`${folder}/report.html`), summary).toHaveLength(1)
})

test.each([
  [{ testnet }, 'set one of the inputs'],
  [{ search: '1m' }, 'a search needs the input'],
  [{ experiment: 'absent.yaml' }, 'absent.yaml'],
])('the inputs %o are an error, whose reason is in the summary', async (inputs, reason) => {
  const { exitCode, outputs, summary } = await runAction(inputs)
  expect({ exitCode, ...outputs }).toMatchObject({ exitCode: 3, result: 'error', junit: '' })
  expect(summary).toMatch(new RegExp(`No run:.*${reason}`))
})
