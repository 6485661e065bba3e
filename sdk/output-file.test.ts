import { execFileSync, spawn } from 'node:child_process'
import {
  chmodSync,
  closeSync,
  linkSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { gunzipSync, gzipSync } from 'node:zlib'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { stringify } from 'yaml'
import { compare } from '../chaos/report/comparison.ts'
import { comparisonMarkdown } from '../chaos/report/formats/comparison-markdown.ts'
import { verdictJson } from '../chaos/report/formats/json.ts'
import { comparisonJunit, verdictJunit } from '../chaos/report/formats/junit.ts'
import { comparisonHtml } from '../chaos/report/html/comparison-page.ts'
import { verdictHtml } from '../chaos/report/html/page.ts'
import { judge } from '../chaos/verdict/judge.ts'
import { healthyRun } from '../test/fixtures/chaos/recorded-runs.ts'
import { temporaryRoot } from '../test/local/testnet-folder.ts'
import { checkOutputs, numberedFile, type Output, writeOutput } from './output-file.ts'
import { type OutputKind, outputKinds } from './output-kinds.ts'
import { readRun, textsOfRun } from './recorded-run.ts'

let temporary: ReturnType<typeof temporaryRoot>
let file: string
beforeEach(() => {
  temporary = temporaryRoot()
  file = join(temporary.root, 'out')
})
afterEach(() => {
  vi.unstubAllEnvs()
  temporary.remove()
})

const record = healthyRun()
const recordText = [...textsOfRun(record)].join('')
const verdict = judge(record)
const about = { experiment: 'cut', testnet: 'net', combinations: 1 }
const suite = compare(about, [{ values: {}, seconds: 1, verdict }])
const experiment = stringify({ apiVersion: 'trellis.dev/v1alpha1', kind: 'ChaosExperiment', metadata: { name: 'a' } })
const output = (kind: OutputKind, path = file): Output => ({ option: `--${kind}`, kind, file: path })
const acceptedKinds = () =>
  (Object.keys(outputKinds) as OutputKind[]).filter(kind => {
    try {
      checkOutputs([output(kind)])
      return true
    } catch {
      return false
    }
  })

test.each<[OutputKind, string | Uint8Array]>([
  ['record', recordText],
  ['record', gzipSync(recordText)],
  ['report', verdictHtml(record, verdict)],
  ['report', comparisonHtml(suite)],
  ['report', verdictHtml(record, verdict).replace('><head>', '>\n<head>')],
  ['result', verdictJson(verdict)],
  ['result', verdictJson(suite)],
  ['junit', verdictJunit(verdict, 1)],
  ['junit', comparisonJunit(compare({ ...about, combinations: 0 }, []))],
  ['summary', comparisonMarkdown(suite)],
  ['summary', comparisonMarkdown(compare(about, []))],
  ['coverage', 'TN:before_faults\nSF:main.go\n'],
  ['experiment', experiment],
])('an earlier %s is replaced only by its like (%#)', (kind, content) => {
  writeFileSync(file, content)
  expect(acceptedKinds()).toEqual([kind])
})

test.each([
  'my notes',
  '<!doctype html>\n<html lang="en"><head><title>Mine</title>',
  '<?xml version="1.0"?>\n<testsuites tests="1"><testsuite><testcase classname="a" name="adds"/></testsuite></testsuites>',
  'TN:\nSF:main.go\n',
  '{"name":"mine","version":"1.0.0"}',
  '{"version":1,"experiment":"my training run"}',
  '{"line":12,"kind":"warning"}',
  '### Trellis: my notes on it\n',
  `# Cuts the chain.\n${experiment}`,
])("no output replaces the user's %j", content => {
  writeFileSync(file, content)
  expect(acceptedKinds()).toEqual([])
  expect(() => writeOutput(output('report'), 'new')).toThrow('--report would overwrite')
  expect(readFileSync(file, 'utf8')).toBe(content)
})

test('an empty file takes any output, and the check creates no file', () => {
  expect(acceptedKinds()).toEqual(Object.keys(outputKinds))
  expect(readdirSync(temporary.root)).toEqual([])
  writeFileSync(file, '')
  expect(acceptedKinds()).toEqual(Object.keys(outputKinds))
})

test.each([linkSync, symlinkSync])('an input is not overwritten through a link (%#)', link => {
  writeFileSync(file, recordText)
  link(file, `${file}-link`)
  expect(() => checkOutputs([output('record', `${file}-link`)], [file])).toThrow('which is an input')
})

test('two options cannot name one file, even if it is still to be created, but they can name one device', () => {
  symlinkSync('out', `${file}-link`)
  expect(() => checkOutputs([output('junit'), output('report', `${file}-link`)])).toThrow('--junit and --report both')
  checkOutputs([output('junit', '/dev/null'), output('report', '/dev/null')])
})

test('a write that ends early leaves the earlier output', () => {
  writeFileSync(file, recordText)
  function* half() {
    yield '{'
    expect(readFileSync(file, 'utf8')).toBe(recordText)
    throw new Error('full')
  }
  expect(() => writeOutput(output('record'), half())).toThrow('cannot be written: full')
  expect([readdirSync(temporary.root), readFileSync(file, 'utf8')]).toEqual([['out'], recordText])
})

test('a replaced output keeps its permissions and the link to it', () => {
  writeFileSync(file, recordText)
  chmodSync(file, 0o660)
  symlinkSync(file, `${file}-link`)
  writeOutput(output('record', `${file}-link`), 'new')
  expect([readFileSync(file, 'utf8'), statSync(file).mode & 0o777]).toEqual(['new', 0o660])
  expect(lstatSync(`${file}-link`).isSymbolicLink()).toBe(true)
})

test('the reader of a named pipe gets the output, and no early end from the check', async () => {
  execFileSync('mkfifo', [file])
  const read = text(spawn('cat', [file]).stdout)
  checkOutputs([output('junit')])
  writeOutput(output('junit'), 'all of it')
  expect(await read).toBe('all of it')
})

test("an open descriptor and a job's summary are appended to", () => {
  writeFileSync(file, 'mine ')
  const opened = openSync(file, 'a')
  writeOutput(output('junit', `/dev/fd/${opened}`), 'first ')
  closeSync(opened)
  vi.stubEnv('GITHUB_STEP_SUMMARY', file)
  checkOutputs([output('summary')])
  writeOutput(output('summary'), 'second')
  expect(readFileSync(file, 'utf8')).toBe('mine first second')
})

test('numbers the file of a run before its endings, but not a device', () => {
  const files = ['out/run.json', 'run.json.gz', 'run', '/dev/null'].map(name => numberedFile(name, 3))
  expect(files).toEqual(['out/run-3.json', 'run-3.json.gz', 'run-3', '/dev/null'])
})

test('a record whose name ends with .gz is compressed, and is read under any name', () => {
  writeOutput(output('record', `${file}.gz`), textsOfRun(record))
  expect(gunzipSync(readFileSync(`${file}.gz`)).toString()).toBe(recordText)
  linkSync(`${file}.gz`, file)
  expect(readRun(file)).toEqual(record)
})

test.each([recordText, gzipSync(recordText)])(
  'a record is read from a pipe that begins with one byte (%#)',
  content => {
    writeFileSync(`${file}-source`, content)
    execFileSync('mkfifo', [file])
    spawn('sh', ['-c', '(head -c 1 "$0-source"; sleep 0.2; tail -c +2 "$0-source") > "$0"', file])
    expect(readRun(file)).toEqual(record)
  },
)

test.each<[string | Uint8Array, string]>([
  ['', 'is empty'],
  ['my notes', 'is not the record of a run'],
  [experiment, 'is a ChaosExperiment, not the record of a run'],
  [verdictJson(verdict), 'is the verdict of a run, not'],
  [gzipSync(verdictJson(verdict)), 'is the verdict of a run, not'],
  [verdictHtml(record, verdict), 'is an HTML report of Trellis, not'],
  [Uint8Array.of(0x7f, 0, 0x1b, 0xff), 'is binary data, not'],
  [gzipSync(recordText).subarray(0, -100), 'cannot be unpacked: unexpected end of file'],
])('a file that is no record is named as what it is (%#)', (content, message) => {
  writeFileSync(file, content)
  expect(() => readRun(file)).toThrow(`${file} ${message}`)
})
