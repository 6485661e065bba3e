// Commands and supervisors are killed with SIGKILL. The next command leaves nothing of them, and harms nothing of the
// user. TRELLIS_CAMPAIGN=full runs more rounds, and TRELLIS_SEED draws other moments.
import { spawn } from 'node:child_process'
import { existsSync, globSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest'
import { seededRng } from '../../foundation/math/random.ts'
import { isAlive, refOf, signalProcess } from '../../local/state/process-identity.ts'
import { readRecord } from '../../local/state/record.ts'
import { isFull } from '../support/campaign.ts'
import { findByArgument } from '../support/find-processes.ts'
import { type CommandLine, commandLine, experimentYaml, realNodes, type Started, testnetYaml } from './command-line.ts'
import { eventually } from './testnet-folder.ts'

const ROUNDS = isFull ? 20 : 2
const SEED = process.env.TRELLIS_SEED ?? 'killed'

let cli: CommandLine
let temporary = ''
let folder = ''
beforeEach(() => {
  const env: NodeJS.ProcessEnv = { ...realNodes }
  cli = commandLine(env)
  temporary = env.TMPDIR = resolve(cli.home, '../temporary')
  folder = join(cli.home, 'net')
  for (const path of [join(cli.home, 'project'), join(temporary, 'trellis-own-0123456789ab')]) {
    mkdirSync(path, { recursive: true })
    writeFileSync(join(path, 'main.go'), 'package main')
  }
  // Without namespaces, the kernel does not end the nodes.
  cli.file(
    'testnet.yaml',
    `${testnetYaml('net', { miner: 2 }, '{ blockInterval: 300ms }')}  chaos: { kernel: false }\n`,
  )
  cli.file('cut.yaml', experimentYaml('net', '{ name: cut, duration: 60s, partition: { shape: halves } }'))
})
afterEach(() => cli.remove())

const everything = () => [
  globSync(['**', '.*'], { cwd: cli.home, exclude: ['.runs'] }),
  globSync('**', { cwd: temporary }),
  readdirSync(cli.folder).filter(name => name !== 'saved.tgz'),
]
const processes = () =>
  findByArgument(argument => [cli.home, temporary].some(root => argument.includes(root)) && !argument.endsWith('#mine'))
const commandsOf = (refs: { pid: number }[]) => refs.map(({ pid }) => readFileSync(`/proc/${pid}/cmdline`, 'utf8'))
const noProcessIsLeft = () =>
  eventually(
    () => processes().length === 0,
    () => commandsOf(processes()),
    60_000,
  )
const supervisorIn = (root: string) =>
  globSync('**/net/testnet.json', { cwd: root }).map(path => readRecord(resolve(root, path, '..'))?.supervisor ?? null)

/** Starts a process of the user that names a node's folder in its arguments and its variables. */
function startBystander(cwd: string) {
  const node = join(folder, 'nodes/a-0/')
  const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1e3)', `${node}node.log#mine`], {
    cwd,
    env: { LAST_TRELLIS_NODE_FOLDER: node },
    stdio: 'ignore',
  })
  onTestFinished(() => void child.kill())
  return refOf(child.pid!)!
}

/** Kills the command at a random moment after it has written its first note, and with it perhaps its supervisor. */
async function killSoon(command: Started, afterMs: number, withSupervisor: boolean) {
  const { child } = command
  const hasNote = () => readdirSync(cli.home).some(name => name.startsWith(`.trellis-note-${child.pid}-`))
  await eventually(() => hasNote() || child.exitCode !== null, command.output, 60_000)
  await Promise.race([delay(afterMs), command.ended])
  child.kill('SIGKILL')
  await command.ended
  if (withSupervisor) for (const ref of [cli.home, temporary].flatMap(supervisorIn)) signalProcess(ref, 'SIGKILL')
}

test.for([
  { words: 'up testnet.yaml --detach', withinMs: 2_500, mayKeepData: true },
  { words: 'save net saved.tgz', withinMs: 2_000, mayKeepData: true },
  { words: 'chaos run cut.yaml --on testnet.yaml', withinMs: 6_000, mayKeepData: false },
])('`$words` is killed at random moments', { timeout: 360_000 * ROUNDS }, async ({ words, withinMs, mayKeepData }) => {
  const bystander = startBystander(cli.home)
  const before = everything()
  const random = seededRng(`${SEED} ${words}`)
  for (let round = 0; round < ROUNDS; round++) {
    // Most is created at the beginning, so early moments are likelier.
    const afterMs = random() ** 2 * withinMs
    const withSupervisor = round % 2 === 0
    const moment = `seed ${SEED}, round ${round}, ${Math.round(afterMs)} ms`
    if (words.startsWith('save')) expect((await cli.run('up', 'testnet.yaml', '--detach')).code).toBe(0)
    await killSoon(cli.start(words.split(' ')), afterMs, withSupervisor)
    if (withSupervisor) await noProcessIsLeft()

    const status = await cli.run('status', '-o', 'name')
    expect([status.code, status.stderr.includes('warning')], `${moment}: ${status.stderr}`).toEqual([0, false])
    expect(mayKeepData ? ['', 'net\n'] : [''], moment).toContain(status.stdout)
    if (status.stdout) {
      const drafts = readdirSync(folder).filter(name => /\.trellis-[0-9a-f]/.test(name))
      const isHalfPrepared = existsSync(join(folder, 'unused')) && !isAlive(readRecord(folder)?.supervisor ?? null)
      expect([drafts, isHalfPrepared], moment).toEqual([[], false])
      expect((await cli.run('down', 'net')).code, moment).toBe(0)
    }
    await noProcessIsLeft()
    expect([everything(), isAlive(bystander)], moment).toEqual([before, true])
    rmSync(join(cli.folder, 'saved.tgz'), { force: true })
  }
})

test("all that a start script has begun ends with the supervisor and the sidecars, but no process of the user's", async () => {
  const idle = (name: string) => `${process.execPath} -e 'setInterval(() => {}, 1e3)' "$PWD/${name}"`
  cli.file(
    'start.sh',
    `setsid ${idle('daemon')} &\n(${idle('orphan')} &)\necho '{"height":0,"hash":"a","blocks":[]}' >status.json\n${idle('client')}\n`,
  )
  await cli.up(`apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: net }
spec:
  chain: { protocol: exec, promises: { blocks: slots, finality: none } }
  chaos: { kernel: false }
  groups:
    - name: a
      role: validator
      client: { exec: { command: [sh, ./start.sh, '{host}', '{port.p2p}', '{peers}'], status: [cat, status.json] } }
`)
  const bystander = startBystander(join(folder, 'nodes/a-0'))
  const sidecars = findByArgument(argument => argument === join(folder, 'nodes'))
  await eventually(
    () => commandsOf(processes()).filter(line => /\/(daemon|orphan|client)\0/.test(line)).length === 3,
    () => commandsOf(processes()),
  )
  expect(sidecars).toHaveLength(1)
  // Neither may get the time to clean up after the other.
  const doomed = [...supervisorIn(cli.home), ...sidecars]
  for (const signal of ['SIGSTOP', 'SIGKILL'] as const) for (const ref of doomed) signalProcess(ref, signal)
  await noProcessIsLeft()
  expect((await cli.run('status')).stderr).toContain('the supervisor of net is gone')
  expect((await cli.run('down', 'net')).code).toBe(0)
  expect([isAlive(bystander), readdirSync(cli.home)]).toEqual([true, ['project']])
})

test('a run and `status` say so when the process of the sidecars was killed', { tags: 'full' }, async () => {
  const example = (name: string) => resolve(import.meta.dirname, '../../examples/tutorial', name)
  expect((await cli.run('up', example('testnet.yaml'), '--name', 'net', '--detach')).code).toBe(0)
  const run = cli.start(['chaos', 'run', 'cut.yaml', '-o', 'json'])
  await eventually(() => run.output().stderr.includes('steady state'), run.output, 60_000)
  for (const ref of findByArgument(argument => argument === join(folder, 'nodes'))) signalProcess(ref, 'SIGKILL')
  const reason = 'net has stopped: the process of the sidecars was ended by SIGKILL'
  expect(JSON.parse((await run.ended).stdout)).toMatchObject({
    result: 'inconclusive',
    reason: expect.stringContaining(reason),
  })
  expect((await cli.run('status')).stderr).toContain(reason)
})
