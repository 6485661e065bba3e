// An ordinary user's clients in the namespaces of their testnet: real packets under faults, and nothing left afterwards.

import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Link } from '../../api/control/link.ts'
import { crashesOf } from '../../api/observing/node-exit.ts'
import type { FaultStatus } from '../../api/observing/observation.ts'
import { readNodeStatus } from '../../api/observing/read-node.ts'
import { tryInNamespaces } from '../../local/network/support.ts'
import { identityOf } from '../../local/state/process-identity.ts'
import { type NodeRecord, readRecord, type TestnetRecord } from '../../local/state/record.ts'
import { askNetwork, controlNode } from '../../local/supervisor/control-client.ts'
import { repositoryRoot } from '../../tools/ci/test-files.ts'
import { experimentYaml } from '../local/command-line.ts'
import { findByArgument } from '../support/find-processes.ts'
import { linesOfFinding } from '../support/findings.ts'
import { until } from '../support/network.ts'
import { injectFaults } from './experiment.ts'
import { ordinaryUser, type UserCommandLine } from './ordinary-user.ts'
import { clientYaml, hasNamespaces, processesOf, settingsOf } from './testnet.ts'

const canRun = await hasNamespaces()
const WITHIN_MS = 60_000
const full = { tags: 'full' }

const udpYaml = (
  { checkout }: UserCommandLine,
  more = '',
  [a, b] = ['', ''],
): string => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: net }
spec:
  chain: { protocol: exec, blockInterval: 500ms, promises: { finality: none } }
  ${more}
  groups:
    - name: a
      role: miner
      ${a}
      client: &udp
        exec:
          command: [node, ${checkout}/test/fixtures/udp-chain.ts, '{name}', '{host}', '{port.p2p}', '{port.api}', '{peers}', '2']
          status: [curl, -sf, 'http://{host}:{port.api}/status/{from}']
          ports: { p2p: 9000/udp }
          startTimeout: 60s
    - { name: b, role: miner, client: *udp, ${b} }
`

let cli: UserCommandLine
const folder = (): string => join(cli.home, 'net')
const record = (): TestnetRecord => readRecord(folder())!
const nodes = () => record().nodes as [NodeRecord, NodeRecord]

/** Calls a route of the first node's client, from outside of the namespaces. */
async function ask<T>(...words: (string | number)[]): Promise<T> {
  const { host, client } = nodes()[0].address
  return (await (await fetch(`http://${host}:${client!.api}/${words.join('/')}`)).json()) as T
}
const ping = (count: number, bytes: number, withinMs = WITHIN_MS) =>
  ask<number[]>('ping', nodes()[1].inside!.host, count, bytes, withinMs)

const statusOf = async ({ address: { host, http } }: NodeRecord) =>
  readNodeStatus(await (await fetch(`http://${host}:${http}/status`)).text())

/** Puts a row on the link from the first node to the second. */
function put(link: Partial<Link>, endsAt = Date.now() + 10 * WITHIN_MS): Promise<void> {
  const [from, { name, peerId, inside }] = nodes()
  const peers = [{ name, peerId, host: inside!.host }]
  const row = { id: 'row', endsAt, classes: [{ direction: 'out' as const, link: { drop: false, ...link }, peers }] }
  return askNetwork(folder(), 'put', { node: from.name, row })
}
const begin = () => askNetwork(folder(), 'begin', { nodes: [] })
const end = (liftedAt?: number): Promise<FaultStatus> =>
  askNetwork(folder(), 'end', { node: nodes()[0].name, id: 'row', liftedAt })

async function under<T>(link: Partial<Link>, measure: () => Promise<T>): Promise<T> {
  await begin()
  await put(link)
  const measured = await measure()
  expect((await end()).failure).toBeUndefined()
  return measured
}

const childrenOf = (pid: number): number[] =>
  readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ').map(Number)

/** `unshare`, which holds the namespaces, the first process in them, and the network process. */
function holders(): number[] {
  const named = findByArgument(argument => argument === 'trellis-network').map(({ pid }) => pid)
  const unshare = childrenOf(record().supervisor!.pid).find(pid => named.includes(pid))!
  const [init] = childrenOf(unshare)
  return [unshare, init!, childrenOf(init!)[0]!]
}

const nothingLeft = (pids: readonly number[]) =>
  expect.poll(() => [...processesOf(cli.home), ...pids.filter(identityOf)], { timeout: WITHIN_MS }).toEqual([])

describe.skipIf(!canRun)('a program that talks over UDP and reports no peers', () => {
  beforeAll(async () => {
    cli = ordinaryUser()
    await cli.up(udpYaml(cli))
  })
  afterAll(() => cli.remove())

  test('runs as its user, and answers other programs of the machine over TCP and UDP', async () => {
    expect(await ask('user')).toBe(cli.uid)
    const { host, client } = nodes()[0].address
    const socket = createSocket('udp4')
    socket.send(Buffer.from([0, 7]), client!.p2p, host)
    expect((await once(socket, 'message'))[0]).toEqual(Buffer.from([0, 7]))
    socket.close()
    expect((await cli.run('check')).stdout).toMatch(/clients .* connect directly/)
  })

  test('is ready, and its peers are unknown instead of none', async () => {
    const [node] = nodes()
    expect(node.state).toBe('ready')
    const status = await statusOf(node)
    expect(status.peers).toBeUndefined()
    // The verdict compares it with the process that a fault has hit.
    expect(status.pid).toBe(node.process!.pid)
    const { stdout } = await cli.run('status', 'net')
    expect(stdout).toContain('the peers of a-0, b-0 are unknown')
  })

  test('gets no datagram across a cut, and gets them late under latency', async () => {
    expect(await under({ drop: true }, () => ping(20, 100, 1_000))).toEqual([])
    // The larger ones are fragmented.
    for (const bytes of [101, 4_000]) {
      const times = await under({ delayMs: 200 }, () => ping(20, bytes))
      expect(times).toHaveLength(20)
      expect(Math.min(...times)).toBeGreaterThanOrEqual(200)
    }
  })

  test('loses datagrams, and gets them no faster than the bandwidth', full, async () => {
    for (const link of [{ loss: 0.5 }, { corruption: 0.5 }]) {
      // Eight standard deviations.
      const { length } = await under(link, () => ping(400, 1_000, 5_000))
      expect(length).toBeGreaterThan(120)
      expect(length).toBeLessThan(280)
    }
    const times = await under({ rate: 100_000, delayMs: 100 }, () => ping(25, 1_000))
    expect(Math.max(...times)).toBeGreaterThan(300)
  })

  test('gets all bytes of a TCP stream through a delay with jitter', full, async () => {
    const [, other] = nodes()
    const reverse = async () => {
      const { host, client } = other.address
      return await (await fetch(`http://${host}:${client!.api}/download/${nodes()[0].inside!.host}/1000000`)).json()
    }
    expect(await under({ delayMs: 20, jitterMs: 1 }, reverse)).toBe(1_000_000)
  })

  test('rules that came late, or were renewed late, do not count as a fault', async () => {
    await begin()
    await expect(put({ drop: true }, Date.now() - 1)).rejects.toThrow(/would have ended|after their end/)
    expect((await end()).failure).toBeDefined()
    await begin()
    let endsAt = 0
    const putBriefly = (): Promise<boolean> => {
      endsAt = Date.now() + 2_000
      return put({ drop: true }, endsAt).then(
        () => true,
        () => false,
      )
    }
    await until('the rules are installed', WITHIN_MS, putBriefly)
    await until('the lease has ended', WITHIN_MS, async () => Date.now() > endsAt)
    await put({ drop: true })
    expect((await end()).failure).toMatch(/without its rules for/)
    // A lease may run out while the fault is being lifted.
    await begin()
    await until('the rules are installed', WITHIN_MS, putBriefly)
    await until('the lease has ended', WITHIN_MS, async () => Date.now() > endsAt)
    expect((await end(endsAt - 1)).failure).toBeUndefined()
  })

  test('small extensions of a lease add up, although not each reaches the kernel', full, async () => {
    await begin()
    const first = Date.now() + 5_000
    for (let ms = 0; ms <= 30_000; ms += 1_500) await put({ drop: true }, first + ms)
    await until('the first timeout has passed', WITHIN_MS, async () => Date.now() > first + 2_500)
    expect(await ping(1, 100, 1_000)).toEqual([])
    expect((await end()).failure).toBeUndefined()
  })

  test('the delay line counts what it drops', full, async ({ skip }) => {
    skip(!(await begin()).hasDelayLine, 'this kernel has netem')
    await put({ delayMs: 60_000 })
    await ping(1_500, 60_000, 0)
    expect((await end()).failure).toMatch(/the delay line was overloaded and dropped \d+ packets/)
  })

  test('refuses `injector: userspace` with the fix', async () => {
    const experiment = `${experimentYaml('net', '{ name: cut, duration: 5s, partition: { shape: halves } }')}  injector: userspace\n`
    const { code, stderr } = await cli.run('chaos', 'run', cli.file('userspace.yaml', experiment))
    expect(stderr).toContain('`chaos: { kernel: false }`')
    expect(code).toBe(3)
  })

  const halves = { name: 'cut', partition: { shape: 'halves' } }

  test('has the bytes counted that a partition blocks', full, async () => {
    const { effect } = await injectFaults(cli, { ...halves, duration: '4s' })
    expect(effect.value).toMatch(/^[\d.]+ (bytes|[kM]B) of traffic dropped, and nothing crossed the cut$/)
  })

  test('passes no run whose rules lapsed in the middle of the fault', full, async () => {
    const running = injectFaults(cli, { ...halves, duration: '20s' })
    const isCut = async () => (await ping(1, 100, 1_000)).length === 0
    await until('the cut begins', 2 * WITHIN_MS, isCut)
    const { pid } = JSON.parse(readFileSync(join(folder(), 'experiment.json'), 'utf8')) as { pid: number }
    process.kill(pid, 'SIGSTOP')
    await until('the lease ends', WITHIN_MS, async () => !(await isCut())).finally(() => process.kill(pid, 'SIGCONT'))
    const { effect } = await running
    expect(effect.passed).not.toBe(true)
    expect(linesOfFinding(effect)).toContain('the kernel was without its rules')
  })

  test('is restarted when it dies after a pause', full, async () => {
    const [{ name, process: before }] = nodes()
    await controlNode(folder(), name, 'pause')
    await controlNode(folder(), name, 'resume')
    process.kill(childrenOf(before!.pid)[0]!, 'SIGKILL')
    await expect.poll(() => nodes()[0], { timeout: WITHIN_MS }).toMatchObject({ state: 'ready', restarts: 1 })
    expect(crashesOf(nodes()[0])).toMatchObject([{ reason: expect.stringContaining('SIGKILL') }])
  })

  test('no process outlives a supervisor that is killed, not even a daemon or a paused node', async () => {
    const pids = holders()
    await ask('daemon')
    await expect
      .poll(() => findByArgument(argument => argument.startsWith(cli.home) && argument.endsWith('/daemon')))
      .toHaveLength(1)
    await controlNode(folder(), nodes()[1].name, 'pause', { until: Date.now() + 10 * WITHIN_MS })
    const { pid } = record().supervisor!
    pids.push(...childrenOf(pid))
    process.kill(pid, 'SIGKILL')
    await nothingLeft(pids)
  })
})

test.skipIf(!canRun)('a trial of namespaces that hangs is ended', async () => {
  await expect(tryInNamespaces(['sleep', '600'], 500)).rejects.toThrow('not done within 0.5 s')
})

describe.skipIf(!canRun)('a new testnet for each test', () => {
  beforeAll(() => {
    cli = ordinaryUser()
  })
  afterAll(() => cli.remove())

  test('with relays, `up` says that the client needs UDP, and nothing starts', async () => {
    const { code, stderr } = await cli.run('up', cli.file('relays.yaml', udpYaml(cli, 'chaos: { kernel: false }')))
    expect(stderr).toMatch(/group a needs UDP on its port p2p.*`chaos: { kernel: false }`; remove that line/s)
    expect(code).toBe(3)
    expect(existsSync(folder())).toBe(false)
  })

  test.each([0, 1, 2])('no process outlives holder %i of the namespaces', full, async index => {
    await cli.up(udpYaml(cli))
    const pids = [...holders(), record().supervisor!.pid]
    await ask('daemon')
    process.kill(pids[index]!, 'SIGKILL')
    await nothingLeft(pids)
    expect(record().phase).toBe('stopped')
    expect(readFileSync(join(folder(), 'supervisor.log'), 'utf8')).toContain('the network process of net is gone')
    await cli.run('down', 'net')
  })

  test('the peers of a program that reports none are its TCP connections', full, async () => {
    const settings = JSON.parse(settingsOf('exec').replaceAll(repositoryRoot, cli.checkout))
    const client = JSON.stringify({ ...settings, exec: { ...settings.exec, dials: 'once' } })
    await cli.up(clientYaml('exec', 'net', `    - { name: a, role: miner, count: 2, client: ${client} }`, {}))
    const peers = () => Promise.all(nodes().map(async node => (await statusOf(node)).peers))
    await expect.poll(peers, { timeout: WITHIN_MS }).toEqual([
      { inbound: 1, outbound: 0 },
      { inbound: 0, outbound: 1 },
    ])
    await cli.run('down', 'net')
  })

  test('`up` says how to do without namespaces when a client misses the network in them', full, async () => {
    const yaml = udpYaml(cli).replace(/command: .*/, 'command: [sh, -c, "echo no such host; exit 1"]')
    const { code, stderr } = await cli.run('up', cli.file('silent.yaml', yaml), '--detach')
    expect(stderr).toContain('`chaos: { kernel: false }` in the spec turns that off')
    expect(code).toBe(3)
    expect(processesOf(cli.home)).toEqual([])
  })

  test('regions delay the packets between them', full, async () => {
    const regions =
      'network: { regions: [{ name: east }, { name: west }], links: [{ from: east, to: west, delay: 150ms }] }'
    await cli.up(udpYaml(cli, regions, ['region: east', 'region: west']))
    expect(Math.min(...(await ping(5, 100)))).toBeGreaterThanOrEqual(300)
    expect(Math.min(...(await under({ delayMs: 100 }, () => ping(5, 100))))).toBeGreaterThanOrEqual(400)
    expect(Math.min(...(await ping(5, 100)))).toBeGreaterThanOrEqual(300)
    await cli.run('down', 'net')
  })
})
