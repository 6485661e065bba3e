// The sidecars of a testnet in one process: each node still ends, pauses and crashes alone.
// @module-tag full

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { getPriority } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { crashesOf } from '../../api/observing/node-exit.ts'
import { readNodeStatus } from '../../api/observing/read-node.ts'
import { threadStates } from '../../foundation/process/freeze.ts'
import { processTree } from '../../foundation/process/process-usage.ts'
import { findNativeTracer } from '../../foundation/programs/native-program.ts'
import { type NodeRecord, readRecord, type TestnetRecord } from '../../local/state/record.ts'
import { askRecord, controlNode } from '../../local/supervisor/control-client.ts'
import { repositoryRoot } from '../../tools/ci/test-files.ts'
import { commandLine } from '../local/command-line.ts'
import { ordinaryUser, type UserCommandLine } from './ordinary-user.ts'
import { clientYaml, hasNamespaces, processesOf, settingsOf, skipped } from './testnet.ts'

const tracer = findNativeTracer()
const canRun = (await hasNamespaces()) && ('program' in tracer || skipped(tracer.problem))
const soon = { timeout: 60_000 }

const testnetOf = (client: string, count = 3): string =>
  clientYaml('exec', 'net', `    - { name: a, role: miner, count: ${count}, client: ${client} }`, {})

function commandOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ')
  } catch {
    // A status command has ended.
    return ''
  }
}
const below = (root: number, words: RegExp): number[] => processTree([root]).filter(pid => words.test(commandOf(pid)))
function sidecarsOf({ supervisor }: TestnetRecord): number[] {
  const found = below(supervisor!.pid, /^\S*node .*sidecar(\.js|\/main\.ts)/)
  // Between fork and exec, a status command looks like the sidecar that starts it.
  return found.filter(pid => !found.some(other => other !== pid && processTree([other]).includes(pid)))
}

const statusOf = async ({ address: { host, http } }: NodeRecord, signal = AbortSignal.timeout(soon.timeout)) =>
  readNodeStatus(await (await fetch(`http://${host}:${http}/status`, { signal })).text())

describe.skipIf(!canRun)('three nodes of an ordinary user', () => {
  let cli: UserCommandLine
  const folder = (): string => join(cli.home, 'net')
  const record = (): TestnetRecord => readRecord(folder())!
  const node = (index: number): NodeRecord => record().nodes[index]!
  const isReady = (index: number) => expect.poll(() => node(index).state, soon).toBe('ready')
  beforeAll(async () => {
    cli = ordinaryUser()
    await cli.up(testnetOf(settingsOf('exec').replaceAll(repositoryRoot, cli.checkout)))
  })
  afterAll(() => cli.remove())

  test('have one process for their sidecars, and each its own pid and log', async () => {
    expect(sidecarsOf(record())).toHaveLength(1)
    for (const each of record().nodes) {
      expect((await statusOf(each)).pid).toBe(each.process!.pid)
      const log = readFileSync(join(folder(), 'nodes', each.name, 'node.log'), 'utf8')
      expect(new Set(log.match(/"node":"[^"]*"/g))).toEqual(new Set([`"node":"${each.name}"`]))
    }
  })

  test('a paused node does not answer until it is resumed, and the others do', async () => {
    await controlNode(folder(), 'a-0', 'pause')
    const waiting = statusOf(node(0))
    await expect(statusOf(node(0), AbortSignal.timeout(1_000))).rejects.toThrow('timeout')
    expect((await statusOf(node(1))).name).toBe('a-1')
    await controlNode(folder(), 'a-0', 'resume')
    // After a long pause it says that its client has been silent.
    await waiting.catch(error => expect(error.name).not.toBe('TimeoutError'))
    await isReady(0)
  })

  test('a node reports late timers when its observer got no CPU time', async () => {
    const [shared] = sidecarsOf(record())
    process.kill(shared!, 'SIGSTOP')
    await delay(2_500)
    process.kill(shared!, 'SIGCONT')
    await expect.poll(async () => (await statusOf(node(2))).lagMs, soon).toBeGreaterThan(1_900)
  })

  test('a killed node does not answer, and twenty kills leave no descriptor behind', async () => {
    const [shared] = sidecarsOf(record())
    const descriptors = (): number => readdirSync(`/proc/${shared}/fd`).length
    const before = descriptors()
    for (let count = 0; count < 20; count++) {
      await controlNode(folder(), 'a-0', 'kill')
      await expect(statusOf(node(0))).rejects.toThrow('fetch failed')
      await controlNode(folder(), 'a-0', 'revive')
      // The others hit it somewhere in its start.
      if (count % 5 === 4) await isReady(0)
    }
    await expect.poll(descriptors, soon).toBeLessThan(before + 5)
    expect(sidecarsOf(record())).toEqual([shared])
    expect(record().nodes.flatMap(crashesOf)).toEqual([])
  })

  test('a client that crashes ends its own node, which says how', async () => {
    const client = below(node(1).process!.pid, /chain\./).at(-1)!
    process.kill(client, 'SIGUSR2')
    await expect.poll(() => node(1), soon).toMatchObject({ state: 'ready', restarts: 1 })
    expect(node(1).exits).toMatchObject([{ code: null, reason: expect.stringContaining('was ended by SIGUSR2') }])
    expect(node(2).restarts).toBe(0)
    const ended = /^[\d:.]{12} a-1 .*a-1 was ended by SIGUSR2/m
    expect((await cli.run('logs', '--since', '10m', '--source', 'trellis')).stdout).toMatch(ended)
    expect((await cli.run('logs', '--since', '10m')).stdout).not.toMatch(ended)
  })

  test('the testnet ends with that process, and no client is blamed', async () => {
    process.kill(sidecarsOf(record())[0]!, 'SIGKILL')
    await expect.poll(() => record().phase, soon).toBe('stopped')
    await expect.poll(() => processesOf(cli.home), soon).toEqual([])
    expect(readFileSync(join(folder(), 'supervisor.log'), 'utf8')).toContain(
      'the process of the sidecars was ended by SIGKILL',
    )
    expect((await cli.run('status')).stderr).toContain('has stopped: the process of the sidecars was ended by SIGKILL')
    expect(crashesOf(node(2))).toEqual([])
  })
})

// These wait for most of their time.
describe.skipIf(!canRun).concurrent('a new testnet for each test', () => {
  const silent = `status: [echo, '{"height":0,"blocks":[]}']`

  test('an error in the sidecar of one node ends only that node, and is marked as ours', async ({
    expect,
    onTestFinished,
  }) => {
    const cli = commandLine()
    onTestFinished(() => cli.remove())
    await cli.up(testnetOf(`{ exec: { command: [sleep, '600'], ${silent} } }, resources: { limits: { cpu: 500m } }`, 2))
    const nodes = async () => (await askRecord(join(cli.home, 'net'))).nodes
    process.kill(below((await nodes())[0]!.process!.pid, /trellis-cpu|throttle-child/)[0]!, 'SIGKILL')
    await expect.poll(nodes, soon).toMatchObject([{ state: 'ready', exits: [{ isDefect: true }] }, { restarts: 0 }])
  })

  test('a client gets its folder, its environment and no input, and its last words are the reason', async () => {
    const cli = commandLine()
    const script = 'echo "error: $(basename $PWD) $WORDS [$(cat)] [$TRELLIS_NATIVE_FD$MALLOC_ARENA_MAX]" >&2; exit 7'
    const client = `{ env: { WORDS: 'a=b c' }, exec: { prepare: [[sh, -c, '${script}']], command: [sleep, '600'], ${silent} } }`
    const { stderr } = await cli.run('up', cli.file('net.yaml', testnetOf(client, 1)), '--detach').finally(cli.remove)
    expect(stderr).toContain('ended with exit code 7: error: data a=b c [] []')
  })

  test('six nodes on one core have a lower priority than their sidecars', async ({ expect }) => {
    const cli = ordinaryUser()
    try {
      const file = cli.file('net.yaml', testnetOf(`{ exec: { command: [sleep, '600'], ${silent} } }`, 6))
      expect(await cli.shell(`taskset -c 0 trellis up ${file} --detach`).ended).toMatchObject({ code: 0 })
      const record = readRecord(join(cli.home, 'net'))!
      const usual = getPriority(sidecarsOf(record)[0])
      const clients = below(record.supervisor!.pid, /^\S*sleep 600/)
      expect(clients.map(pid => getPriority(pid))).toEqual(Array(6).fill(Math.min(19, usual + 4)))
      // Not every kernel shares CPU time between sessions.
      for (const session of clients.map(pid => `/proc/${pid}/autogroup`).filter(existsSync))
        await expect.poll(() => readFileSync(session, 'utf8'), soon).toMatch(/ nice 4$/m)
    } finally {
      await cli.remove()
    }
  })

  const noTracer = { TRELLIS_NATIVE_PROGRAM: 'no-such-program' }
  test.for([
    ['in namespaces without the tracer', noTracer, true],
    ['with relays', {}, false],
    ['with relays and without the tracer', noTracer, false],
  ] as const)('%s, a client is paused and killed, and its sidecar lives on', async ([, env, hasKernel], { expect }) => {
    const cli = commandLine(env)
    try {
      const yaml = testnetOf(`{ exec: { command: [sleep, '600'], ${silent} } }`, 2)
      await cli.up(hasKernel ? yaml : yaml.replace(/chaos: .*/, 'chaos: { kernel: false }'))
      const folder = join(cli.home, 'net')
      const record = await askRecord(folder)
      const node = record.nodes[0]!
      const sidecars = sidecarsOf(record)
      expect([node.inside !== undefined, sidecars.length]).toEqual([hasKernel, 1])
      const { pid, startedAt } = await statusOf(node)
      expect(pid).toBe(node.process!.pid)
      const clientStates = () =>
        below(sidecars[0]!, /^\S*sleep 600/)
          .flatMap(threadStates)
          .sort()
      expect(await controlNode(folder, 'a-0', 'pause')).toEqual({ pid })
      expect(clientStates()).toEqual(['S', 'T'])
      expect(await controlNode(folder, 'a-0', 'kill')).toEqual({ pid })
      expect(clientStates()).toEqual(['S'])
      await expect(statusOf(node)).rejects.toThrow('fetch failed')
      await controlNode(folder, 'a-0', 'revive')
      await expect.poll(async () => (await statusOf(node)).startedAt, soon).toBeGreaterThan(startedAt)
      expect((await statusOf(node)).pid).not.toBe(pid)
      expect(sidecarsOf(record)).toEqual(sidecars)
    } finally {
      await cli.remove()
    }
  })
})
