// Testnets through the command: started, seen, crashed, interrupted, taken down.
// @module-tag full
import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { isAlive } from '../../local/state/process-identity.ts'
import { readRecord, type TestnetRecord } from '../../local/state/record.ts'
import { findByArgument } from '../support/find-processes.ts'
import { callCommand } from './call-command.ts'
import { type CommandLine, commandLine, experimentYaml, testnetYaml } from './command-line.ts'
import { eventually } from './testnet-folder.ts'

let cli: CommandLine
beforeEach(() => {
  cli = commandLine()
})
afterEach(() => cli.remove())

const record = (name: string): TestnetRecord | undefined => readRecord(join(cli.home, name))
const alive = (of: TestnetRecord | undefined): number => of?.nodes.filter(node => isAlive(node.process)).length ?? 0
const folders = (): string[] => readdirSync(cli.home).filter(name => !name.startsWith('.'))

test('detached: up, status, nodes, logs and down work; two testnets use different addresses', async () => {
  const file = cli.file('a.yaml', testnetYaml('one', { good: 2 }))
  const first = await cli.run('up', file, '--detach')
  expect(first).toMatchObject({ code: 0, stdout: expect.stringMatching(/^NAME .*\ngood-0 .*● ready.*\ngood-1 /) })
  expect(first.stderr).toContain('`trellis down one` deletes it with its data')

  // With one testnet its name may be left out.
  const rows = JSON.parse((await callCommand(cli, 'nodes', '-o', 'json')).stdout)
  expect(rows).toMatchObject([{ name: 'good-0', state: 'ready', inbound: 2, outbound: 3 }, { name: 'good-1' }])
  expect((await callCommand(cli, 'logs', 'good-1')).stdout).toMatch(/^\d\d:\d\d:\d\d\.\d{3} INFO listening/m)
  expect((await callCommand(cli, 'nodes', '-o', 'name')).stdout).toBe('good-0\ngood-1\n')
  expect((await callCommand(cli, 'status', '-o', 'name')).stdout).toBe('one\n')

  expect((await cli.run('up', file, '-d', '--name', 'two')).code).toBe(0)
  expect((await callCommand(cli, 'logs', 'good-1')).stderr).toMatch(/one, two each have a node good-1.*`one good-1`/s)
  const hosts = ['one', 'two'].flatMap(
    name => record(name)?.nodes.map(node => `${node.address.host}:${node.address.http}`) ?? [],
  )
  expect(new Set(hosts).size).toBe(4)
  const status = JSON.parse((await callCommand(cli, 'status', '-o', 'json')).stdout)
  expect(status).toMatchObject([
    { name: 'one', state: 'running', ready: 2 },
    { name: 'two', state: 'running', ready: 2 },
  ])
  expect(await callCommand(cli, 'nodes')).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('2 testnets: one, two; give the name of one'),
  })

  const before = record('one')
  expect(await cli.run('down', 'one')).toMatchObject({ code: 0, stdout: 'one is down\n' })
  expect(alive(before)).toBe(0)
  expect(folders()).toEqual(['two'])
})

test('a testnet in the foreground stops in order when the reader of its output closes the pipe', async () => {
  const up = cli.shell(`trellis up ${cli.file('a.yaml', testnetYaml('one', { good: 2 }))} | true`)
  await eventually(() => record('one') !== undefined || up.child.exitCode !== null, up.output)
  expect((await up.ended).stderr).toContain('one is down')
  expect(record('one')?.phase).toBe('stopped')
})

test('status shows the conditions and different heads, and --watch ends when its reader closes the pipe', async () => {
  await cli.run('up', cli.file('a.yaml', testnetYaml('one', { good: 2 })), '-d')
  const whole = await cli.run('status', 'one')
  expect(whole.stdout).toMatch(
    /● Provisioned .*\n● Connected .*\n● Converged +one head, height \d+\n● Finalizing .*\n● Ready /,
  )
  // `head` has gone long before the next poll has something to print.
  expect(await cli.shell('set -o pipefail; trellis nodes --watch | head -1').ended).toMatchObject({
    code: 0,
    stderr: '',
    stdout: expect.stringMatching(/^NAME .*\n$/),
  })
  await cli.run('up', cli.file('b.yaml', testnetYaml('cut', { good: 2, split: 1 })), '-d')
  const cut = await cli.run('status', 'cut')
  // The higher head comes first, and the heights grow while the nodes are asked.
  expect(cut.stdout).toMatch(/▲ Converged +2 heads: (2 nodes at \d+, 1 node|1 node at \d+, 2 nodes) at \d+/)
  expect(cut.stdout).toMatch(/head b\w+ at \d+.*: 1 \(split-0\)/)
})

test('foreground: runs until Ctrl-C, starts a crashed node again, leaves its data and nothing that runs', async () => {
  const up = cli.start(['up', cli.file('a.yaml', testnetYaml('one', { good: 2 }))])
  await eventually(() => up.output().stderr.includes('one runs until Ctrl-C'), up.output)
  const before = record('one')
  process.kill(before?.nodes[0]?.process?.pid ?? 0, 'SIGKILL')
  await eventually(() => up.output().stderr.includes('good-0 is ready again'), up.output)
  expect(up.output().stderr).toContain('good-0 restarts: ended by SIGKILL')
  const after = await eventually(
    () => record('one')?.nodes[0]?.restarts === 1 && record('one'),
    () => record('one'),
  )
  up.child.kill('SIGTERM')
  expect(await up.ended).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/one is down, its data is kept: `trellis up .*`trellis down one` deletes it/),
  })
  expect(alive(after || undefined)).toBe(0)
  expect(record('one')?.phase).toBe('stopped')
})

test.for([[], ['--detach']])('interrupted while nodes are not ready (%s): exit code 130, nothing left', async flags => {
  const up = cli.start(['up', cli.file('a.yaml', testnetYaml('one', { unready: 2 })), ...flags])
  const before = await eventually(
    () => alive(record('one')) === 2 && record('one'),
    () => [up.output(), record('one')],
  )
  await eventually(() => up.output().stderr.includes('0/2 nodes ready, waiting for unready-0, unready-1'), up.output)
  up.child.kill('SIGTERM')
  const { code, stdout } = await up.ended
  expect({ code, stdout }).toEqual({ code: 130, stdout: '' })
  expect(alive(before || undefined)).toBe(0)
  expect(folders()).toEqual([])
})

test('interrupted before the detached supervisor listens: exit code 130, nothing left', async () => {
  const up = cli.start(['up', cli.file('a.yaml', testnetYaml('one', { unready: 2 })), '--detach'])
  await eventually(() => record('one') !== undefined, up.output)
  up.child.kill('SIGTERM')
  const { code, stderr } = await up.ended
  expect(code, stderr).toBe(130)
  expect(folders()).toEqual([])
})

test('a killed supervisor: status says what to do, and down ends the nodes that its guard has not ended', async () => {
  const file = cli.file('a.yaml', testnetYaml('one', { good: 2, stubborn: 1 }))
  await cli.run('up', file, '-d')
  const before = await eventually(
    () => record('one')?.phase === 'running' && record('one'),
    () => record('one'),
  )
  for (const { pid } of findByArgument(argument => argument === join(cli.home, 'one'))) process.kill(pid, 'SIGKILL')
  process.kill(before ? (before.supervisor?.pid ?? 0) : 0, 'SIGKILL')
  await eventually(
    () => before && !isAlive(before.supervisor),
    () => before,
  )
  expect(alive(before || undefined)).toBe(3)

  expect(await callCommand(cli, 'status')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/one +dead/),
    stderr: expect.stringMatching(
      /the supervisor of one is gone; `trellis up .*a\.yaml --name one` starts it again with its data, `trellis down one` deletes/,
    ),
  })
  expect(await callCommand(cli, 'down')).toMatchObject({
    code: 0,
    stdout: 'one is down (ended node processes without a supervisor: 3)\n',
  })
  expect(alive(before || undefined)).toBe(0)
  expect(folders()).toEqual([])
})

test('the state is readable by its owner only, and plan prints no keys', async () => {
  const file = cli.file('a.yaml', testnetYaml('one', { good: 1 }))
  const plan = await callCommand(cli, 'plan', file, '-o', 'json')
  expect(existsSync(cli.home)).toBe(false)
  await cli.run('up', file, '-d')
  const config = JSON.parse(readFileSync(join(cli.home, 'one', 'nodes', 'good-0', 'config.json'), 'utf8'))
  expect(JSON.parse(plan.stdout).nodes[0]).toMatchObject({ name: 'good-0', role: 'miner', host: config.listen.host })
  expect(plan.stdout).not.toContain(config.keys.network)
  expect(plan.stdout).not.toContain(config.keys.validator)
})

test.for(['interrupted', 'failed'])('demo that is %s: nothing left', async way => {
  const temporary = join(cli.home, '../temporary')
  mkdirSync(temporary)
  const group = way === 'failed' ? 'refuse' : 'unready'
  const testnet = cli.file('a.yaml', testnetYaml('one', { [group]: 2 }))
  const experiment = cli.file(
    'c.yaml',
    experimentYaml('one', '{ name: cut, duration: 2s, partition: { shape: halves } }'),
  )
  const demo = cli.start(['demo', '--testnet', testnet, '--experiment', experiment], {
    TMPDIR: temporary,
  })
  const [folder] = await eventually(() => readdirSync(temporary).length > 0 && readdirSync(temporary), demo.output)
  let before: TestnetRecord | undefined
  if (way === 'interrupted') {
    const read = (): TestnetRecord | undefined => readRecord(join(temporary, folder!, 'one'))
    await eventually(
      () => alive(read()) === 2,
      () => [demo.output(), read()],
    )
    before = read()
    demo.child.kill('SIGTERM')
  }
  expect((await demo.ended).code).toBe(way === 'failed' ? 3 : 130)
  expect(alive(before)).toBe(0)
  expect(readdirSync(temporary)).toEqual([])
})

test('the demo reaches its verdict from source, with only the packages that `npm run demo` installs', async () => {
  // The stack and the experiment decide what is loaded on demand, so they are those of the demo.
  const [stack] = /stack: \w+/.exec(readFileSync('examples/quickstart.yaml', 'utf8'))!
  const spec = `{ chain: { blockInterval: 200ms, finality: { checkpointInterval: 2 } }, network: { ${stack}, topology: { shape: full } }, groups: [{ name: miner, role: miner, count: 2 }] }`
  const testnet = cli.file(
    'a.yaml',
    `{ apiVersion: trellis.dev/v1alpha1, kind: Testnet, metadata: { name: one }, spec: ${spec} }`,
  )
  const experiment = cli.file(
    'c.yaml',
    readFileSync('examples/partition-halves.yaml', 'utf8').replace('duration: 20s', 'duration: 2s'),
  )
  const [hook, main] = ['demo-packages.ts', '../../cli/main.ts'].map(path => join(import.meta.dirname, path))
  const line = `${process.execPath} ${main} demo --testnet ${testnet} --experiment ${experiment}`
  const { stdout, stderr } = await cli.shell(`NODE_OPTIONS=--import=${hook} TRELLIS_NODE_PROGRAM= ${line}`).ended
  expect(stdout, stderr).toMatch(/^Faults +halves: .*^Report /ms)
  expect(stdout + stderr).not.toContain('leaves out of the demo')
})

test('a ttl ends a testnet in the foreground and in the background, and nothing is left', async () => {
  const file = cli.file('a.yaml', `${testnetYaml('brief', { good: 1 })}  ttl: 8s\n`)
  expect((await cli.run('up', file, '--detach', '--name', 'behind')).code).toBe(0)
  const before = record('behind')
  expect(await cli.run('up', file)).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('brief is down: its ttl has expired'),
  })
  await eventually(() => folders().length === 0, folders)
  expect(alive(before)).toBe(0)
})
