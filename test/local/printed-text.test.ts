// What the command prints: foreign text stays text, and each command in a message works when it is pasted.
// @module-tag untimed
import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { $ } from 'zx'
import { TrellisError } from '../../sdk/library/error.ts'
import { formatActionOutputs, formatActionSummary, formatActionWarning } from '../../tools/action/step.ts'
import { repository } from '../readme-commands.ts'
import { expectHarmless, HOSTILE_TEXT } from '../support/hostile-text.ts'
import { commandLine, experimentYaml, testnetYaml } from './command-line.ts'
import { stub } from './testnet-folder.ts'

const LAUNCHER = join(repository, 'bin/trellis')

/** Returns a shell in a folder with an awkward name. `trellis` is not in its PATH. */
function awkwardShell() {
  const cli = commandLine()
  onTestFinished(cli.remove)
  const cwd = join(cli.folder, "my dir's (é)")
  mkdirSync(cwd)
  const env = { TRELLIS_HOME: cli.home, TRELLIS_NODE_PROGRAM: stub, TRELLIS_NODEJS: process.execPath }
  const shell = $({
    cwd,
    env: { ...env, PATH: '/usr/bin:/bin:/usr/sbin' },
    stdio: ['ignore', 'pipe', 'pipe'],
    quiet: true,
    nothrow: true,
  })
  return {
    write: (name: string, text: string) => writeFileSync(join(cwd, name), text),
    trellis: (...args: string[]) => shell`${LAUNCHER} ${args}`,
    /** Runs the first group of the pattern, as it was printed. */
    paste: (printed: string, pattern: RegExp) => {
      expect(printed).toMatch(pattern)
      return shell`sh -c ${pattern.exec(printed)![1]}`
    },
  }
}

test('the last words of a client that does not start are harmless', async () => {
  const { write, trellis } = awkwardShell()
  write('words', HOSTILE_TEXT)
  write('client.sh', 'cat "$(dirname "$0")/words"; exit 1')
  write(
    'net.yaml',
    `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: loud }
spec:
  chain: { protocol: exec, blockInterval: 1s }
  groups: [{ name: miner, role: miner, client: { exec: { command: [sh, ./client.sh], status: ['false'] } } }]`,
  )
  const { exitCode, stdall } = await trellis('up', 'net.yaml', '--detach')
  expect(exitCode).toBe(3)
  expect(stdall).toContain('begin bold')
  expectHarmless(stdall)
})

test('the name of a file in an error is harmless', async () => {
  const { stderr } = await awkwardShell().trellis('plan', HOSTILE_TEXT.replace('\0', ''))
  expect(stderr).toContain('begin bold')
  expectHarmless(stderr)
})

test("the library's errors, and the Action's summary, outputs and warnings are harmless", () => {
  expectHarmless(new TrellisError('refused', HOSTILE_TEXT).message)
  expectHarmless(
    formatActionSummary({ result: 'error', sentence: HOSTILE_TEXT, details: [HOSTILE_TEXT] }, HOSTILE_TEXT),
  )
  const outputs = formatActionOutputs({ sentence: `${HOSTILE_TEXT}\nresult=passed` })
  expectHarmless(outputs)
  expect(outputs).toMatch(/^sentence=.*\n$/)
  expect(formatActionWarning('a\n::error::b%0A')).toBe('::warning::a ::error::b%250A')
})

test('the command writes to its streams in one file', () => {
  const sources = globSync('cli/**/*.ts', { cwd: repository, exclude: ['**/*.test.ts'] })
  const writes = /\bconsole\.\w+\(|\bstd(out|err)\.write\(/
  expect(sources.filter(file => writes.test(readFileSync(join(repository, file), 'utf8')))).toEqual(['cli/terminal.ts'])
})

test('the advice to start a testnet again can be pasted', async () => {
  const { write, trellis, paste } = awkwardShell()
  write('net [1].yaml', testnetYaml('one', { good: 1 }))
  await trellis('up', 'net [1].yaml', '--name', 'other', '--detach')
  await trellis('down', 'other', '--keep-data')
  const refused = await trellis('restart', 'other', 'good-0')
  const started = paste(refused.stderr.replace('--name other`', '--name other --detach`'), /`(\S+ up .*?)`/)
  expect((await started).stderr).toContain('other runs')
  expect((await paste((await started).stderr, /`(\S+ down .*?)`/)).stdout).toContain('other is down')
})

test('the steps after `init` can be pasted', async () => {
  const { trellis, paste } = awkwardShell()
  const { stdout } = await trellis('init', './-a "b"')
  const plan = stdout.replace(/ up (.*) --detach/, ' plan $1')
  expect(await paste(plan, /^ +(\S+ plan .*)$/m)).toMatchObject({ exitCode: 0 })
})

test('the commands that repeat a seed and show a whole verdict can be pasted', { tags: 'full' }, async () => {
  const { write, trellis, paste } = awkwardShell()
  write('my net.yaml', testnetYaml('one', { miner: 2 }, '{ blockInterval: 500ms }'))
  write('-cut (1).yaml', experimentYaml('one', '{ name: a, duration: 2s, partition: { shape: halves } }'))
  const all = await trellis('chaos', 'run', '--simulated', '--on', 'my net.yaml', '--seeds', '2', '--', '-cut (1).yaml')
  const one = await paste(all.stderr, /`(\S+ chaos run .*?)`/)
  expect(one.stdout).toMatch(/Run +cut on one/)
  expect((await paste(one.stdout, /^Details +(.*)$/m)).stdout).toContain('Validity of the test')
})
