import { globSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { copyFile } from 'node:fs/promises'
import { join, relative } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { LogLine } from '../api/observing/log-line.ts'
import { RUNNER_LOST } from '../chaos/journal/lines.ts'
import type { RunRecord } from '../chaos/journal/record.ts'
import { startRecording } from '../chaos/runner/recorder.ts'
import { healthyRun } from '../test/fixtures/chaos/recorded-runs.ts'
import { temporaryRoot } from '../test/local/testnet-folder.ts'
import { readExperiment, readTestnet } from './documents.ts'
import type { Recording, RunDriver, RunRequest } from './driver.ts'
import { describeFailure } from './failure.ts'
import { concludeRun, run, verdictWithoutRecord } from './run.ts'
import { readRunFolder } from './run-folder/files.ts'

const examples = join(import.meta.dirname, '../examples')
const tutorial = join(examples, 'tutorial')
const request: RunRequest = {
  testnet: readTestnet(join(tutorial, 'testnet.yaml'), undefined),
  experiment: readExperiment(join(tutorial, 'experiment.yaml')).value,
}
const logs: LogLine[] = [
  { at: 1_000, node: 'b', source: 'client', text: 'lost a' },
  { at: 2_000, node: 'a', source: 'trellis', text: 'stopped' },
]
const cause = { finding: 'healed', kind: 'promise' } as const
const failed = verdictWithoutRecord(request.experiment, { result: 'failed', reason: 'two heads', cause })

let temporary: ReturnType<typeof temporaryRoot>
let lines: string[]
const progress = { update: () => {}, line: (text: string) => void lines.push(text) }
const conclude = (recording: Partial<Recording>, more: Partial<RunRequest> = {}, root = temporary.root) =>
  concludeRun(
    root,
    { ...request, ...more },
    { record: healthyRun(), logs: async () => logs, ...recording } as Recording,
    progress,
  )
beforeEach(() => {
  lines = []
  temporary = temporaryRoot()
})
afterEach(() => temporary.remove())

test('a pass leaves a folder without logs, and gets them when a later check fails it', async () => {
  const { folder, verdict, revise } = await conclude({})
  expect(verdict.result).toBe('passed')
  const files = ['experiment.yaml', 'report.html', 'run.json', 'testnet.yaml', 'verdict.json', 'verdict.txt']
  expect(readdirSync(folder!).sort()).toEqual(['.trellis-files.json', ...files])
  expect(await revise({ ...verdict, result: 'failed' })).toMatchObject({ folder })
  expect(readRunFolder(folder!)).toMatchObject({ verdict: { result: 'failed' }, record: healthyRun(), logs })
  expect(readFileSync(join(folder!, 'logs/b.log'), 'utf8')).toBe('1970-01-01T00:00:01.000Z client lost a\n')
})

test('the journal is in the folder while the run goes on, without secrets, and stays if the runner throws', async () => {
  const token = 'the-token-of-the-testnet'
  const record: RunDriver['record'] = async ({ openJournal }) => {
    startRecording(healthyRun(), Date.now, openJournal!({ secrets: [token] })).note(`refused ${token}`)
    throw new Error('a defect')
  }
  const driver = { runsFolder: temporary.root, record } as RunDriver
  await expect(run(driver, request, progress, new AbortController().signal)).rejects.toThrow('a defect')
  const left = readRunFolder(join(temporary.root, readdirSync(temporary.root)[0]!))
  expect(left.record).toMatchObject({ notes: ['refused (redacted)'], aborted: RUNNER_LOST })
})

test('a record that passes does not override a failure that the operator has reported', async () => {
  const { verdict } = await conclude({ reported: failed })
  expect(verdict).toMatchObject({ result: 'failed', reason: 'two heads', cause })
  expect(lines).toEqual(['the status says Failed, but the record was judged passed; the worse result counts'])
})

test('one of many runs that needs no folder writes nothing, and does not read its logs', async () => {
  await conclude({ reported: failed, logs: () => Promise.reject(new Error('read')) }, { needsFolder: () => false })
  expect(readdirSync(temporary.root)).toEqual([])
  expect(lines).toHaveLength(1)
})

test('when the judge throws, the error names a folder with the record and the logs', async () => {
  const record = { ...healthyRun(), windows: null } as unknown as RunRecord
  const error = await conclude({ record }, { needsFolder: () => false }).catch(error => error)
  const { code, problems } = describeFailure(error)
  const [, folder] = /its record is in (\S+);/.exec(problems[0]!)!
  expect(code).toBe('internal')
  expect(JSON.parse(readFileSync(join(folder!, 'run.json'), 'utf8')).samples).toEqual(record.samples)
  expect(readdirSync(join(folder!, 'logs'))).toEqual(['a.log', 'b.log'])
})

test('files that cannot be written cost neither the verdict nor the logs', async () => {
  const file = join(temporary.root, 'file')
  writeFileSync(file, '')
  const result = await conclude({ reported: failed }, { recordFile: join(file, 'run.json') }, join(file, 'runs'))
  expect(result).toMatchObject({ verdict: { result: 'failed' }, logs })
  expect(result.folder).toBeUndefined()
  expect(lines.join('\n')).toMatch(
    /folder of the run cannot be written: .*TRELLIS_RUNS.*\nthe record cannot be written/,
  )
})

test('logs that cannot be read cost neither the verdict nor the folder', async () => {
  const { folder } = await conclude({ reported: failed, logs: () => Promise.reject(new Error('forbidden')) })
  expect(readRunFolder(folder!).verdict?.result).toBe('failed')
  expect(lines).toContain('the logs of the nodes cannot be read: forbidden')
})

test('a failure keeps first the data, then the logs and then the threads, and its folder only names the data', async () => {
  const steps: string[] = []
  const step =
    <T>(name: string, result: T) =>
    async () => {
      steps.push(name)
      return result
    }
  const dataFile = join(temporary.root, 'data.tgz')
  writeFileSync(dataFile, '')
  const token = 'the-token-of-the-testnet'
  const recording = {
    secrets: [token],
    saveData: step('data', dataFile),
    logs: step('logs', logs),
    threads: step('threads', [{ node: 'hub/a', text: `in ${token}` }]),
  }
  const { folder = '', verdict, revise } = await conclude(recording)
  expect(steps).toEqual([])
  await revise({ ...verdict, result: 'failed' })
  await revise({ ...verdict, result: 'failed' })
  expect(steps).toEqual(['data', 'logs', 'threads'])
  expect(readRunFolder(folder)).toMatchObject({ dataFile, threads: [{ node: 'hub/a', text: 'in (redacted)' }] })
  rmSync(dataFile)
  expect(readRunFolder(folder).dataFile).toBeUndefined()
})

test('data that cannot be saved cost neither the verdict nor the threads', async () => {
  const threads = [{ node: 'a', text: 'stuck' }]
  const saveData = () => copyFile(join(temporary.root, 'gone'), join(temporary.root, 'copy')).then(() => 'copy')
  const { folder = '' } = await conclude({ reported: failed, saveData, threads: async () => threads })
  expect(readRunFolder(folder)).toMatchObject({ verdict: { result: 'failed' }, threads })
  expect(lines.at(-1)).toMatch(/^the data of the nodes were not saved: ENOENT/)
})

test('the paths in the files of a folder lead to the same programs', async () => {
  const { folder } = await conclude({ testnetFolder: tutorial })
  expect(readFileSync(join(folder!, 'testnet.yaml'), 'utf8')).toContain(join(tutorial, 'client.mjs'))
})

test('with an image, the files of a folder still name the scripts that the containers get', async () => {
  const spec = { ...request.testnet.spec, image: 'chain:1', scripts: [{ path: './lib.mjs', text: '' }] }
  const { folder } = await conclude({ testnetFolder: tutorial }, { testnet: { ...request.testnet, spec } })
  const { groups, scripts } = readTestnet(join(folder!, 'testnet.yaml'), undefined).spec
  const home = relative(folder!, tutorial)
  expect(groups[0]!.client!.exec!.command).toContain(`${home}/client.mjs`)
  expect(scripts).toEqual([{ path: `${home}/lib.mjs`, text: '' }])
})

test('the files of a folder are read as those that were run, for every example', { tags: 'gate' }, async () => {
  const files = globSync('{,clients/,chaos/,commands/}*.yaml', { cwd: examples }).map(file => join(examples, file))
  const ofKind = (kind: string) => files.filter(file => readFileSync(file, 'utf8').includes(`\nkind: ${kind}\n`))
  const requests = [
    ...ofKind('Testnet').map(file => ({ ...request, testnet: readTestnet(file, undefined) })),
    ...ofKind('ChaosExperiment').map(file => ({ ...request, experiment: readExperiment(file).value })),
  ]
  expect(requests.length).toBeGreaterThan(50)
  const reported = { ...failed, fidelity: 'simulated' } as const
  for (const each of requests) {
    const { folder } = await conclude({ record: undefined, reported }, each)
    expect(readTestnet(join(folder!, 'testnet.yaml'), undefined)).toEqual(each.testnet)
    expect(readExperiment(join(folder!, 'experiment.yaml')).value).toEqual(each.experiment)
  }
})
