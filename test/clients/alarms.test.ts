// @module-tag full
// Alarms from real programs: the SDKs of Antithesis, the runtimes of Go and Rust, and the sanitizers of the C compiler.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { $ } from 'zx'
import type { ClientConfig } from '../../api/configs/sidecar-config.ts'
import { Alarms } from '../../clients/sidecar/alarms/alarms.ts'
import { ClientProcess } from '../../clients/sidecar/client-process.ts'
import { thisProcess } from '../../runtime/node-process.ts'
import { Events } from '../../runtime/observe/events.ts'
import { exampleOf } from '../guide-examples.ts'
import { commandLine } from '../local/command-line.ts'
import { assertingPrograms } from './asserting/programs.ts'
import { expectVerdict, faultOn, runExperiment, withoutWaiting } from './experiment.ts'
import { clientYaml, settingsOf } from './testnet.ts'

function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'trellis-alarms-'))
  onTestFinished(() => rmSync(path, { recursive: true }))
  return path
}

/** Runs the command as a client until it ends, and returns what its sidecar reports. */
async function run(command: readonly string[], settings = {}) {
  const dataDir = folder()
  const events = new Events()
  const ended = Promise.withResolvers<unknown>()
  const empty = { processes: [], env: {}, files: {}, initial: {}, keep: [], prepare: [], ports: {}, udp: [] }
  await new ClientProcess({
    node: { ...thisProcess, writeOutput() {} },
    config: { dataDir, client: { ...empty, command } as unknown as ClientConfig },
    alarms: new Alarms({ dataDir, settings, events, log: { warn() {} } }),
    onEnd: ended.resolve,
  }).start()
  await ended.promise
  const all = events.standing()
  return {
    alarms: all.filter(event => event.kind === 'alarm'),
    reached: Object.fromEntries(
      all.flatMap(event => (event.kind === 'assertion' ? [[event.message, event.isReached]] : [])),
    ),
  }
}

test('a pattern of the user raises an alarm, and one that is turned off does not', async () => {
  const lines = 'echo "==1==ERROR: AddressSanitizer: heap-use-after-free"; echo "block 7: checksum mismatch"'
  const namesOf = async (settings = {}) => (await run(['sh', '-c', lines], settings)).alarms.map(({ name }) => name)
  expect(await namesOf()).toEqual(['sanitizer'])
  expect(await namesOf(exampleOf('docs/guides/assertions.md').yaml().client.exec.alarms)).toEqual(['corruption'])
})

async function programOf(name: keyof typeof assertingPrograms, skip: (why: string) => never) {
  const found = await assertingPrograms[name]()
  return 'missing' in found ? skip(found.missing) : found.command
}

test.for([
  ['Go with cgo', 'main.go'],
  ['Go without cgo', 'main.go'],
  ['Python', 'asserting.py'],
  ['Rust', 'main.rs'],
] as const)('the assertions of the SDK for %s', async ([name, file], { skip }) => {
  const command = await programOf(name, skip)
  expect(await run(command)).toEqual({
    alarms: [],
    reached: { 'a block is full': true, 'a peer is banned': false, 'the node starts': true },
  })
  const place = expect.stringMatching(new RegExp(`^at .*${file}:[1-9]`))
  expect((await run([...command, 'violate'])).alarms.map(({ lines }) => lines)).toEqual([
    ['always "the balance is not negative"', 'details: {"balance":-3}', place],
    ['unreachable "the store is corrupt"', place],
  ])
})

test.for([
  ['Go with cgo', 'race', /^WARNING: DATA RACE \(main.go:\d+\)$/],
  ['Go without cgo', 'panic', /http: panic serving .*: no such block \(main.go:\d+\)$/],
  ['Rust', 'panic', /panicked at main.rs:.* no such block$/],
] as const)('%s reports a %s', async ([program, name, text], { skip }) => {
  const { alarms } = await run([...(await programOf(program, skip)), name])
  expect(alarms).toMatchObject([{ name, text: expect.stringMatching(text) }])
})

test.for([
  ['address', 'char *p = malloc(1); free(p); return *p;', /AddressSanitizer: heap-use-after-free .*\(bad.c:\d\)/],
  ['leak', 'for (int i = 0; i < 9; i++) malloc(64);', /LeakSanitizer: detected memory leaks \(bad.c:\d\)/],
  ['undefined', 'volatile int i = 2147483647; i += 1;', /bad.c:.*runtime error: signed integer overflow/],
] as const)('the sanitizer `%s` reports a defect', async ([sanitizer, body, text]) => {
  const source = `#include <stdlib.h>\nint main(void) { ${body} }`
  const cwd = folder()
  await $({ cwd, quiet: true, input: source })`cat > bad.c && cc -g -w -fsanitize=${sanitizer} bad.c -o bad`
  expect((await run([join(cwd, 'bad')])).alarms).toMatchObject([
    { name: 'sanitizer', text: expect.stringMatching(text) },
  ])
})

test('a run fails by an assertion that is violated on a full disk, and a later run knows it after a wipe', async ({
  skip,
}) => {
  const [program] = await programOf('Go without cgo', skip)
  const cli = commandLine()
  onTestFinished(cli.remove)
  const { exec } = JSON.parse(settingsOf('exec'))
  // Only once, although the example ends on a full disk and is started again.
  const onFullDisk = `while echo >> probe; do sleep 0.1; done; mkdir ${cli.folder}/once && ${program} violate panic`
  const script = `(${onFullDisk}) & ${program}; exec "$@"`
  const client = { exec: { ...exec, command: ['sh', '-c', script, 'sh', ...exec.command] } }
  await cli.up(clientYaml('exec', 'net', `    - { name: a, role: miner, client: ${JSON.stringify(client)} }`, {}))

  const faults = [faultOn('a-0', 'full', { disk: { full: true } })]
  const { finding, remarks, assertions } = await expectVerdict(cli, 'failed', { ...withoutWaiting, faults })
  expect(finding('alarms')).toMatchObject({
    value: expect.stringMatching(
      /^a-0 violated an assertion .*: always "the balance is not negative" \(main.go:\d+\)$/,
    ),
    figures: { alarms: 2 },
  })
  expect(remarks.map(({ text }) => text)).toContainEqual(expect.stringMatching(/no such block.*does not count/))
  expect(assertions).toHaveLength(3)

  expect(await cli.run('restart', 'net', 'a-0', '--wipe')).toMatchObject({ code: 0 })
  const later = await runExperiment(cli, { ...withoutWaiting, faults: [] })
  expect(later.record.events.filter(({ event }) => event.kind === 'alarm')).toHaveLength(3)
})
