// Only `trellis down` deletes the data of a testnet, whatever ends `up`.
// @module-tag full
import { once } from 'node:events'
import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { isAlive } from '../../local/state/process-identity.ts'
import { readRecord, type TestnetRecord } from '../../local/state/record.ts'
import { recordFile } from '../../local/state/state-folder.ts'
import { findByArgument } from '../support/find-processes.ts'
import { callCommand } from './call-command.ts'
import { type CommandLine, commandLine, type Outcome, type Started, testnetYaml } from './command-line.ts'
import { eventually } from './testnet-folder.ts'

let cli: CommandLine
let folder: string
let precious: string
beforeEach(() => {
  cli = commandLine()
  folder = join(cli.home, 'one')
  precious = join(folder, 'nodes', 'good-0', 'data', 'precious')
})
afterEach(() => cli.remove())

const record = (): TestnetRecord | undefined => readRecord(folder)
const alive = (of: TestnetRecord | undefined): boolean => of?.nodes.some(node => isAlive(node.process)) === true
const runs = ({ output }: Started): boolean => output().stderr.includes('one runs')

/** Runs a testnet, stops it with its data, and returns its file. */
async function kept(): Promise<string> {
  const file = cli.file('a.yaml', testnetYaml('one', { good: 1 }))
  await cli.run('up', file, '--detach')
  writeFileSync(precious, 'blocks')
  await callCommand(cli, 'down', 'one', '--keep-data')
  expect(alive(record())).toBe(false)
  return file
}

/** Starts it once more. Nothing that the last `up` left behind may prevent that. */
async function goesOn(file: string): Promise<Outcome> {
  const next = await cli.run('up', file, '--detach')
  expect(next.stderr).toMatch(/one continues from the data in|testnet one is already (running|starting)/)
  expect(existsSync(precious)).toBe(true)
  return next
}

test.for<{ when: string; signal: NodeJS.Signals; flags: string[]; reached: (up: Started) => boolean }>([
  { when: 'as soon as it is there', signal: 'SIGKILL', flags: [], reached: () => record()?.phase === 'starting' },
  { when: 'while nodes start', signal: 'SIGINT', flags: ['--detach'], reached: () => alive(record()) },
  { when: 'when it runs', signal: 'SIGINT', flags: [], reached: runs },
])('`up $flags` that gets $signal $when keeps the data', async ({ signal, flags, reached }) => {
  const file = await kept()
  const up = cli.startAlone(['up', file, ...flags])
  await eventually(() => reached(up) || up.child.exitCode !== null, up.output)
  if (up.child.exitCode === null) process.kill(-up.child.pid!, signal)
  else expect([flags, up.child.exitCode], 'only a detached start ends by itself').toEqual([['--detach'], 0])
  const { stderr } = await up.ended
  expect(existsSync(precious), stderr).toBe(true)
  await goesOn(file)
})

test('a testnet gets other ports when another program has taken one of its ports', async () => {
  const file = await kept()
  const { host, http: port } = record()!.nodes[0]!.address
  const holder = createServer().listen({ host, port })
  await once(holder, 'listening')
  try {
    expect((await goesOn(file)).code).toBe(0)
  } finally {
    holder.close()
  }
})

test('a supervisor that gets SIGTERM keeps the data of a first run too', async () => {
  const file = cli.file('a.yaml', testnetYaml('one', { good: 2 }))
  await cli.run('up', file, '--detach')
  writeFileSync(precious, 'blocks')
  const { supervisor } = record()!
  process.kill(supervisor!.pid, 'SIGTERM')
  await eventually(() => !isAlive(supervisor), record)
  expect(record()?.phase).toBe('stopped')
  await goesOn(file)
})

test('right after the death of a supervisor, `up` waits for the end of its nodes and continues the testnet', async () => {
  const file = cli.file('a.yaml', testnetYaml('one', { good: 2, stubborn: 1 }))
  await cli.run('up', file, '--detach')
  writeFileSync(precious, 'blocks')
  await eventually(() => record()?.phase === 'running', record)
  const before = record()!
  process.kill(before.supervisor!.pid, 'SIGKILL')
  await eventually(() => !isAlive(before.supervisor), record)
  expect((await goesOn(file)).code).toBe(0)
  expect(alive(before)).toBe(false)
  // The guard of the dead supervisor must not take the new nodes for its own.
  await eventually(() => findByArgument(argument => argument === folder).length === 1, record)
  expect(record()?.nodes.map(node => [isAlive(node.process), node.restarts])).toEqual(Array(3).fill([true, 0]))
})

test('a damaged record is refused with advice that keeps the data', async () => {
  const file = await kept()
  writeFileSync(recordFile(folder), '{"version": 1, "na')
  const refused = await cli.run('up', file, '--detach')
  expect(refused.stderr).toContain('delete that file: `trellis up FILE` writes it again and keeps the data')
  expect(refused.code).toBe(3)
  rmSync(recordFile(folder))
  expect((await goesOn(file)).code).toBe(0)
})

test('nodes that are not ready in time: `up` fails, and says how to go on and how to delete the data', async () => {
  const file = cli.file('a.yaml', testnetYaml('one', { good: 1, unready: 1 }))
  const { code, stderr } = await cli.run('up', file, '--detach', '--timeout', '4')
  expect(stderr).toMatch(
    /one does not run, its data is kept: `trellis up .*a\.yaml --name one` starts it again with its data, `trellis down one` deletes it with its data/,
  )
  expect(code).toBe(3)
  expect(existsSync(join(folder, 'nodes', 'good-0', 'data', 'started'))).toBe(true)
})

test('a node that cannot run: the others do, and `up` names it with the command that starts it again', async () => {
  const file = cli.file('a.yaml', testnetYaml('one', { good: 1, refuse: 1 }))
  const { code, stderr } = await cli.run('up', file, '--detach')
  const advice = 'refuse-0 cannot run: port 7 is taken; `trellis restart one refuse-0` starts it again'
  expect(stderr).toContain(advice)
  expect(code).toBe(1)
  expect(await callCommand(cli, 'status', 'one')).toMatchObject({ code: 0, stderr: `${advice}\n` })
  expect(await callCommand(cli, 'restart', 'refuse-0')).toMatchObject({
    code: 3,
    stderr: expect.stringContaining(advice),
  })
  expect(await cli.run('restart', 'good-0')).toMatchObject({ code: 0, stdout: 'good-0 is ready again\n' })
  expect(record()?.nodes.map(({ name, restarts }) => [name, restarts])).toEqual([
    ['good-0', 1],
    ['refuse-0', 1],
  ])
})
