// Four CometBFT nodes that a plain script has started (examples/attach), and the verdicts on them.
// @module-tag full

import { once } from 'node:events'
import { cpSync } from 'node:fs'
import { request } from 'node:http'
import { createServer as createHttpsServer } from 'node:https'
import type { AddressInfo, Server } from 'node:net'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { parse } from 'yaml'
import type { Verdict } from '../../api/results/verdict.ts'
import { cometbft } from '../../clients/cometbft/preset/cometbft.ts'
import { builtProgram } from '../../foundation/programs/cache-folder.ts'
import { commandLine } from '../local/command-line.ts'
import { expectResult } from '../support/overload.ts'
import { cutCommands, relayPeers } from './peer-relays.ts'
import { hasClient } from './testnet.ts'

const canRun = await hasClient('cometbft')
const host = `127.250.${(process.pid >> 8) % 256}.${1 + (process.pid % 250)}`
const PASSWORD = 's3cret-of-the-proxy'
const PATH_KEY = '9aa3d95b3bc440fa88ea12eaa4456161'
const soon = { timeout: 60_000, interval: 250 }

describe.skipIf(!canRun)('nodes that already run', { timeout: 300_000 }, () => {
  const cli = commandLine({
    PATH: `${dirname(builtProgram('cometbft', cometbft.module.version) ?? '.')}:${process.env.PATH}`,
    NETWORK_HOST: host,
    NETWORK_DATA: 'data',
  })
  const servers: Server[] = []
  let closeRelays: (() => void) | undefined
  let example: { spec: { groups: [{ nodes: { name: string; url: string }[]; commands: object }] } }

  async function shell(line: string): Promise<string> {
    const { code, stdout, stderr } = await cli.shell(`PATH='${cli.env.PATH}'; ${line}`).ended
    expect(code, stderr).toBe(0)
    return stdout
  }

  async function listen(server: Server): Promise<number> {
    servers.push(server)
    await once(server.listen(0, host), 'listening')
    return (server.address() as AddressInfo).port
  }

  /** Returns the URL of a proxy for node0, which needs TLS, a path and a password. */
  async function startProxy(): Promise<string> {
    const subject = `-subj /CN=proxy -addext subjectAltName=IP:${host}`
    await shell(`openssl req -x509 -newkey rsa:2048 -nodes ${subject} -keyout key.pem -out cert.pem`)
    cli.env.NODE_EXTRA_CA_CERTS = join(cli.folder, 'cert.pem')
    const proxy = createHttpsServer({ key: cli.read('key.pem'), cert: cli.read('cert.pem') }, (asked, answer) => {
      const isAllowed =
        asked.url === `/${PATH_KEY}` && asked.headers.authorization === `Basic ${btoa(`me:${PASSWORD}`)}`
      if (!isAllowed) return void answer.writeHead(401).end()
      const sent = request(`http://${host}:26607`, { method: 'POST' }, reply => reply.pipe(answer))
      asked.pipe(sent.on('error', () => answer.end('Bad Gateway')))
    })
    return `https://me:${PASSWORD}@${host}:${await listen(proxy)}/${PATH_KEY}`
  }

  const testnetWith = (group: object, spec: object = {}): string =>
    cli.file(
      'net.yaml',
      JSON.stringify({
        ...example,
        spec: { ...example.spec, ...spec, groups: [{ ...example.spec.groups[0], ...group }] },
      }),
    )
  const experiment = (...faults: object[]): string =>
    cli.file('run.yaml', JSON.stringify({ ...parse(cli.read('watch.yaml')), spec: { testnet: 'attached', faults } }))
  const onNode3 = { name: 'hit', duration: '8s', select: { names: ['node3'] } }
  const unmeasured = ({ gaps = [] }: Verdict) => gaps.map(({ id }) => id)
  const answers = (number: number): Promise<boolean> =>
    fetch(`http://${host}:266${number}7/health`, { signal: AbortSignal.timeout(2_000) }).then(Boolean, () => false)

  async function verdictOn(file: string, group: object = {}, spec: object = {}): Promise<Verdict> {
    const { stdout, stderr } = await cli.run('chaos', 'run', file, '--on', testnetWith(group, spec), '-o', 'json')
    expect(stdout, stderr).not.toBe('')
    return JSON.parse(stdout)
  }

  beforeAll(async () => {
    cpSync(join(import.meta.dirname, '../../examples/attach'), cli.folder, { recursive: true })
    await shell('./network.sh init')
    example = parse(cli.read('cometbft.yaml').replaceAll('127.0.0.1', host))
    const { nodes } = example.spec.groups[0]
    closeRelays = await relayPeers(join(cli.folder, 'data'), cli.folder, host)
    nodes[0]!.url = await startProxy()
    await shell('./network.sh up')
    for (const number of [0, 1, 2, 3]) await vi.waitUntil(() => answers(number), soon)
  }, 120_000)
  afterAll(async () => {
    await shell('./network.sh down')
    closeRelays?.()
    for (const server of servers) server.close()
    await cli.remove()
  })

  test('are shown under their own identities, and run on after `down`', async () => {
    await cli.up(cli.read(testnetWith({})))
    const peerId = (await shell('cometbft show-node-id --home data/node1')).trim()
    const rows = JSON.parse((await cli.run('nodes', '-o', 'json')).stdout)
    expect(rows[1]).toMatchObject({ name: 'node1', state: 'ready', peerId, endpoints: { rpc: `http://${host}:26617` } })
    for (const args of [
      ['logs', 'node1'],
      ['restart', 'node1'],
      ['explore', 'net.yaml'],
    ])
      expect((await cli.run(...args)).stderr).toContain('attached: Trellis cannot')
    expect((await cli.run('up', '-d', 'net.yaml')).stderr).toContain('detaches, and deletes no node')
    expect((await cli.run('down')).stdout).toContain('is detached')
    expect(await answers(1)).toBe(true)
  })

  test('are refused where two URLs lead to one of them', async () => {
    const nodes = [...example.spec.groups[0].nodes, { name: 'again', url: `http://${host}:26607` }]
    const { stderr } = await cli.run('up', '-d', testnetWith({ nodes }))
    expect(stderr).toContain('node0 and again both report the id')
  })

  test('pass where only a part is listed, and get no transaction unless the file asks', async () => {
    const group = { nodes: example.spec.groups[0].nodes.slice(0, 2) }
    const verdict = await verdictOn(experiment({ ...onNode3, select: { names: ['node1'] }, pause: {} }), group, {
      load: undefined,
    })
    expectResult(verdict, 'passed')
    expect(unmeasured(verdict)).toEqual(expect.arrayContaining(['transactions', 'crash']))
    expect(verdict.findings.find(({ id }) => id === 'validators')?.checked).toEqual({ count: 2, unit: 'validator' })
    expect(JSON.stringify(verdict.remarks)).toContain('2 validators that the file does not list')
    const found = await (await fetch(`http://${host}:26617/tx_search?query="tx.height>0"`)).json()
    expect(found).toMatchObject({ result: { total_count: '0' } })
  })

  test('survive the faults of their commands, and leave no credentials in the folder of the run', async () => {
    const verdict = await verdictOn('faults.yaml')
    expectResult(verdict, 'passed')
    expect(verdict.findings.map(({ id }) => id)).toEqual(expect.arrayContaining(['transactions', 'validators']))
    expect(verdict.reason).toContain('accepted as untested: durability')
    const grep = (text: string) =>
      shell(`grep -rlE '${text}' '${dirname(cli.home)}' --exclude=net.yaml --exclude-dir=files || true`)
    expect(await grep('https://me:')).not.toBe('')
    expect(await grep(`${PASSWORD}|${PATH_KEY}`)).toBe('')
  })

  test('survive a partition, and have their durability tested when all are killed', async () => {
    const alone = { ...onNode3, duration: '14s', partition: { shape: 'isolate' } }
    const outage = { name: 'outage', stage: 2, duration: '3s', select: { groups: ['validators'] }, kill: {} }
    const verdict = await verdictOn(experiment(alone, outage), {
      commands: { ...example.spec.groups[0].commands, ...cutCommands },
    })
    expectResult(verdict, 'passed')
    expect(verdict.findings).toContainEqual(expect.objectContaining({ id: 'durability', passed: true }))
  })

  test('get no pass from commands that do nothing', async () => {
    const commands = Object.fromEntries(['kill', 'start', 'pause', 'resume', 'cut', 'heal'].map(it => [it, ['true']]))
    const file = experiment(
      { ...onNode3, name: 'cut', partition: { shape: 'isolate' } },
      { ...onNode3, name: 'kill', select: { names: ['node1'] }, kill: {} },
      { ...onNode3, name: 'pause', select: { names: ['node2'] }, pause: {} },
    )
    const { result, findings } = await verdictOn(file, { commands })
    expect(result).toBe('inconclusive')
    for (const text of ['`kill`: the node still answers', '`pause`: the node still answers', 'across the cut'])
      expect(JSON.stringify(findings.find(({ id }) => id === 'effect'))).toContain(text)
  })

  test('are not failed for a plain step that stops them', async () => {
    const line = './network.sh kill node2; sleep 12; ./network.sh start node2'
    const verdict = await verdictOn(experiment({ name: 'step', run: { command: ['sh', '-c', line] } }))
    expect(verdict).toMatchObject({ result: 'inconclusive', reason: expect.stringContaining('`commands`') })
    expect(await answers(2)).toBe(true)
  })

  test.each([
    ['SIGINT', 'pause'],
    ['SIGKILL', 'kill'],
  ] as const)('come back when the runner gets %s during a %s', async (signal, kind) => {
    const file = experiment({ ...onNode3, duration: '10m', [kind]: {} })
    const { child, ended } = cli.startAlone(['chaos', 'run', file, '--on', testnetWith({})])
    await expect.poll(() => answers(3), { ...soon, timeout: 120_000 }).toBe(false)
    process.kill(-child.pid!, signal)
    await ended
    await expect.poll(() => answers(3), soon).toBe(true)
  })

  test('fail with a planted fork', async () => {
    const verdict = await verdictOn('fork.yaml')
    expectResult(verdict, 'failed')
    expect(verdict.cause).toEqual({ finding: 'fork', kind: 'proof' })
  })
})
