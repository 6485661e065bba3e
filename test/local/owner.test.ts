// A testnet ends with the process that has started it, also when that one is killed. Stub nodes have no namespaces, like clients
// behind relays, so the kernel does not end them.
import { existsSync, mkdirSync, readdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { isAlive } from '../../local/state/process-identity.ts'
import { readRecord } from '../../local/state/record.ts'
import { type CommandLine, commandLine, experimentYaml, type Started, testnetYaml } from './command-line.ts'
import { eventually } from './testnet-folder.ts'

let cli: CommandLine
beforeEach(() => {
  cli = commandLine()
  cli.file('testnet.yaml', testnetYaml('one', { good: 2 }))
})
afterEach(() => cli.remove())

/** Pauses a node once the testnet runs, kills the owner, and waits until no process of the testnet is left. */
async function killOwner(owner: Started, folder: () => string): Promise<void> {
  const read = () => readRecord(folder())
  const { nodes, supervisor } = (await eventually(() => read()?.phase === 'running' && read(), owner.output))!
  const processes = [supervisor, ...nodes.map(node => node.process)]
  process.kill(-nodes[0]!.process!.pid, 'SIGSTOP')
  owner.child.kill('SIGKILL')
  await eventually(() => !processes.some(isAlive), read)
}

test('`chaos run --on` that is killed leaves no process and no file', async () => {
  const temporary = join(cli.home, '../temporary')
  mkdirSync(temporary)
  const file = cli.file('cut.yaml', experimentYaml('one', '{ name: cut, duration: 60s, partition: { shape: halves } }'))
  const run = cli.start(['chaos', 'run', file, '--on', 'testnet.yaml'], { TMPDIR: temporary })
  await killOwner(run, () => join(temporary, readdirSync(temporary)[0] ?? '', 'one'))
  expect(readdirSync(temporary)).toEqual([])
})

test('`up` in the foreground that is killed leaves only its data', async () => {
  const folder = join(cli.home, 'one')
  await killOwner(cli.start(['up', 'testnet.yaml']), () => folder)
  expect(readRecord(folder)?.phase).toBe('stopped')
})

test('a program that uses the library and is killed leaves nothing', async () => {
  const library = resolve(import.meta.dirname, '../../sdk/library/index.ts')
  const code = `await (await import(${JSON.stringify(library)})).start('testnet.yaml', { name: 'one' }); setInterval(() => {}, 1_000)`
  const folder = join(cli.home, 'one')
  await killOwner(cli.shell(`exec ${process.execPath} ${cli.file('test.mjs', code)}`), () => folder)
  await eventually(
    () => !existsSync(folder),
    () => readRecord(folder),
  )
})
