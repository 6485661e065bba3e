// @module-tag full
// Pulls, files, the toolkit image, and the agent with real packets, in Docker or in rootless Podman.
// The rows of SECURITY.md about containers are tests of this file.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, writeFileSync } from 'node:fs'
import { type AddressInfo, connect } from 'node:net'
import { text } from 'node:stream/consumers'
import type Dockerode from 'dockerode'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { $ } from 'zx'
import type { Link } from '../../api/control/link.ts'
import { EngineAgent } from '../../local/containers/agent.ts'
import { containerExec } from '../../local/containers/attached/exec.ts'
import type { Engine } from '../../local/containers/engine.ts'
import { putFiles } from '../../local/containers/files.ts'
import { NODE_OF_CONTAINER_LABEL, ofOwner, ownedLabels, removeOwned } from '../../local/containers/labels.ts'
import { ensureImage, followImageJob } from '../../local/containers/pull.ts'
import { toolkitImage } from '../../local/containers/toolkit.ts'
import type { NodeRecord } from '../../local/state/record.ts'
import { registryAccount } from '../support/registries.ts'
import { chosenEngine, enginePrograms, startEngine, type TestEngine } from './engines.ts'
import { makeImage, testImage } from './images.ts'

const programs = await enginePrograms()
if ('missing' in programs) console.warn(`skipped: ${programs.missing}`)
const timeout = 300_000
const Image = 'localhost/shell:1'
const later = () => Date.now() + timeout
const eventually = <T>(read: () => T) => expect.poll(read, { timeout: 60_000, interval: 500 })

const kind = chosenEngine
let own: TestEngine
let engine: Engine

beforeAll(async () => {
  own = await startEngine(kind)
  engine = own.engine
  // The notes of the ledger go there.
  vi.stubEnv('TRELLIS_HOME', own.shared)
}, timeout)
afterAll(() => own?.stop().finally(vi.unstubAllEnvs), timeout)

describe.skipIf('missing' in programs)(kind, { timeout }, () => {
  const run = (...words: string[]) => $({ env: engine.env, quiet: true, nothrow: true })`${words}`.text()

  test('`trellis check` names the engine', async () => {
    expect(await run('bin/trellis', 'check')).toMatch(kind === 'docker' ? /ok +Docker \d/ : /ok +rootless Podman \d/)
  })

  test("pulls with the user's login, and again only if the policy says so", async () => {
    const { address } = await own.startRegistry()
    const name = `${address}/team/chain:1`
    const make = (release: string) => makeImage(engine, name, { base: 'alpine', scripts: { release } })
    const image = engine.docker.getImage(await make('published'))
    await followImageJob(await image.push({ authconfig: { ...registryAccount, serveraddress: address } }))
    await image.remove()
    await expect(ensureImage(engine, name)).rejects.toMatchObject({
      message: expect.stringMatching(/chain:1 cannot be pulled: .*auth/),
      fix: expect.stringContaining(`${kind} login ${address}`),
    })

    const auths = { [address]: { auth: btoa(`${registryAccount.username}:${registryAccount.password}`) } }
    writeFileSync(`${own.env.DOCKER_CONFIG}/config.json`, JSON.stringify({ auths }))
    await expect(ensureImage(engine, name, 'Never')).rejects.toThrow('is Never')
    await expect(ensureImage(engine, `${name}0`)).rejects.toThrow('manifest unknown')
    const lines: string[] = []
    const { Id, digest } = await ensureImage(engine, name, 'IfNotPresent', line => lines.push(line))
    expect(lines[0]).toBe(`pulling ${name}`)
    if (kind === 'docker') expect(lines[1]).toMatch(/: \d+ of \d+ MB$/)
    expect(await ensureImage(engine, `${address}/team/chain@${digest}`, 'Always')).toMatchObject({ Id, digest })

    await make('built here')
    expect((await ensureImage(engine, name)).digest).not.toBe(digest)
    expect((await ensureImage(engine, name, 'Always')).digest).toBe(digest)
  })

  test('copies files into a volume, and removes only what has the label', async () => {
    const { docker } = engine
    const Image = await testImage(engine, 'busybox')
    const Labels = ownedLabels('ours', 'test')
    await docker.createVolume({ Name: 'theirs', Labels: ownedLabels('theirs', 'test') })
    await docker.createVolume({ Name: 'ours', Labels })
    await docker.createNetwork({ Name: 'ours', Labels })
    const HostConfig = { Binds: ['ours:/data'], NetworkMode: 'ours' }
    const container = await docker.createContainer({ Image, Labels, HostConfig, Cmd: ['sleep', '1000'] })
    const path = `keys/${'long'.repeat(40)}`
    await putFiles(engine, container.id, '/data', [{ path, content: 'käy', uid: 1000, mode: 0o600 }])
    await container.start()
    expect(await run('docker', 'exec', container.id, 'stat', '-c', '%u %a', `/data/${path}`)).toBe('1000 600\n')
    expect(await run('docker', 'exec', container.id, 'cat', `/data/${path}`)).toBe('käy')

    await container.pause()
    await removeOwned(engine, ofOwner('ours'))
    expect(await docker.listContainers({ all: true })).toEqual([])
    expect((await docker.listVolumes()).Volumes).toMatchObject([{ Name: 'theirs' }])
    expect((await docker.listNetworks()).map(({ Name }) => Name)).not.toContain('ours')
  })

  test("leaves a container of the user that has a node's labels from its image", async () => {
    const { docker } = engine
    const Labels = { ...ownedLabels('committed', 'test'), [NODE_OF_CONTAINER_LABEL]: 'node' }
    const node = await docker.createContainer({ Image: await testImage(engine, 'busybox'), Labels })
    await node.commit({ repo: 'localhost/committed', tag: '1' })
    const theirs = await docker.createContainer({ Image: 'localhost/committed:1' })
    await removeOwned(engine, ofOwner('committed'))
    expect(await docker.listContainers({ all: true })).toMatchObject([{ Id: theirs.id, Labels }])
    await theirs.remove()
  })

  test('makes the toolkit once, and any user can run its programs', async () => {
    const image = await toolkitImage(engine)
    expect(await toolkitImage(engine, line => expect.unreachable(line))).toBe(image)
    const script = `child_process.execFileSync('/usr/sbin/nft', ['-v']) + ''`
    const options = ['--rm', '--network', 'none', '--user', '1234']
    expect(await run('docker', 'run', ...options, image, '/opt/trellis/node', '-p', script)).toMatch(/^nftables v/)
    await expect(toolkitImage({ ...engine, architecture: 's390x' })).rejects.toThrow(
      /needs its images trellis-node:.* not Linux on s390x/,
    )
  })
})

describe.skipIf('missing' in programs)(`the agent in ${kind}`, { timeout }, () => {
  let docker: Dockerode
  let agent: EngineAgent
  let a: Dockerode.Container
  let b: Dockerode.Container

  const startAgent = (owner: string, engine: Engine = own.engine, onLost = console.error) =>
    EngineAgent.start(engine, { owner, testnet: owner, onLost })
  const addresses = (net: number, host: number) => ({
    IPAMConfig: { IPv4Address: `10.7.${net}.${host}`, ...(net === 6 && { IPv6Address: `fd07::${host}` }) },
  })
  const join = ({ id }: Dockerode.Container, net: number, host: number) =>
    docker.getNetwork(`net${net}`).connect({ Container: id, EndpointConfig: addresses(net, host) })
  async function startNode(name: string, settings: Dockerode.HostConfig, host?: number) {
    const container = await docker.createContainer({
      Image,
      ExposedPorts: settings.PortBindings && { '23/tcp': {} },
      HostConfig: { NetworkMode: 'net1', CapAdd: ['NET_ADMIN', 'NET_RAW'], ...settings },
      ...(host && { NetworkingConfig: { EndpointsConfig: { net1: addresses(1, host) } } }),
    })
    if (host) await join(container, 2, host)
    await container.start()
    await agent.track(name, container.id)
    return container
  }
  /** Runs a script in the node, through a tunnel. */
  const sh = async (node: string, script: string) =>
    text((await vi.waitFor(() => agent.connect(node, 23), 30_000)).end(`${script}\n`))
  const pingMs = async (host: string) => Number(/time=([\d.]+)/.exec(await sh('a', `ping -c1 -W1 ${host}`))?.[1])
  const leftIn = async (node: string) => (await sh(node, 'nft list tables; ip link')).match(/trellis\S*|htb/g) ?? []
  const statusOf = async (container: Dockerode.Container) => (await container.inspect()).State.Status
  const inventory = async () =>
    [
      ...(await docker.listContainers({ all: true })).flatMap(({ Id, State, Command }) =>
        Command.includes('monitor') ? [] : `${Id} ${State}`,
      ),
      ...[...(await docker.listNetworks()), ...((await docker.listVolumes()).Volumes ?? [])].map(({ Name }) => Name),
    ].sort()
  function put(node: string, peer: string, link: Link, { through = agent, endsAt = later() } = {}) {
    const directions = link.drop ? (['in', 'out'] as const) : (['out'] as const)
    const classes = directions.map(direction => ({ direction, link, peers: [{ name: peer, host: '', peerId: peer }] }))
    return through.links.put({ node, row: { id: 'f', endsAt, classes } })
  }
  const end = (node: string) => agent.links.end({ node, id: 'f' })
  const begin = (...nodes: string[]) => agent.links.begin({ nodes })

  beforeAll(async () => {
    docker = own.engine.docker
    const scripts = { serve: '#!/bin/sh\ntrap exit TERM\nnc -ll -p 23 -e sh &\nsleep 9999 &\nwait\n' }
    await makeImage(own.engine, Image, {
      base: 'debian',
      programs: { nft: '/usr/sbin/nft' },
      scripts,
      changes: ['CMD ["/serve"]'],
    })
    for (const net of [1, 2, 6]) {
      const Config = [{ Subnet: `10.7.${net}.0/24` }, ...(net === 6 ? [{ Subnet: 'fd07::/64' }] : [])]
      await docker.createNetwork({
        Name: `net${net}`,
        Internal: net > 1,
        EnableIPv6: net === 6,
        IPAM: { Driver: 'default', Config },
      })
    }
    agent = await startAgent('main')
    a = await startNode('a', {}, 11)
    b = await startNode(
      'b',
      { RestartPolicy: { Name: 'always' }, PortBindings: { '23/tcp': [{ HostPort: '2323' }] } },
      12,
    )
  }, timeout)
  afterAll(() => agent?.close(), timeout)

  test("reaches ports on loopback and on the container's address, and resets what is refused", async () => {
    await sh('a', 'echo hello >/tmp/index.html; httpd -h /tmp -p 127.0.0.1:80; httpd -h /tmp -p 10.7.2.11:81')
    expect(await agent.listeningPorts('a')).toEqual([23, 80, 81])
    const forwarded = async (port: number) =>
      ((await agent.forward('a', port, { host: '127.0.0.1', port: 0 })).address() as AddressInfo).port
    for (const port of [80, 81])
      expect(await (await fetch(`http://127.0.0.1:${await forwarded(port)}`)).text()).toBe('hello\n')
    await expect(text(connect(await forwarded(82), '127.0.0.1'))).rejects.toThrow('ECONNRESET')
    const long = 'x'.repeat(3_000_000)
    expect(await text(connect(await forwarded(23), '127.0.0.1').end(`echo -n ${long}\n`))).toHaveLength(long.length)
  })

  test('runs a command in a container, and kills its processes at the timeout', async () => {
    const exec = containerExec(a)
    const result = await exec(['sh', '-c', 'cat; echo "$A"; echo no >&2; exit 3'], { env: { A: 'a b' } })
    expect(result).toEqual({ exit: { code: 3, signal: null }, stdout: 'a b\n', stderr: 'no\n' })
    const late = await exec(['sh', '-c', 'sleep 4321 & echo begun; wait'], { timeoutMs: 5_000 })
    expect(late).toEqual({ stdout: 'begun\n', stderr: '' })
    await eventually(() => sh('a', 'cat /proc/[0-9]*/cmdline')).not.toContain('4321')
  })

  test("a fault covers all networks of a container, and leaves nothing in it, also if the engine's clock differs", async () => {
    const now = Date.now
    const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() - 7_200_000)
    onTestFinished(() => clock.mockRestore())
    await begin('a')
    await put('a', 'b', { drop: false, delayMs: 200, rate: 1_000_000 })
    for (const host of ['10.7.1.12', '10.7.2.12']) expect(await pingMs(host)).toBeGreaterThanOrEqual(200)
    expect(await leftIn('a')).toEqual(expect.arrayContaining(['trellis', 'htb']))
    expect(await end('a')).not.toHaveProperty('failure')
    await Promise.all([join(a, 6, 11), join(b, 6, 12)])
    await eventually(() => pingMs('fd07::12')).not.toBeNaN()
    await begin('a')
    await put('a', 'b', { drop: true })
    expect(await Promise.all(['10.7.1.12', '10.7.2.12', 'fd07::12'].map(pingMs))).toEqual([NaN, NaN, NaN])
    expect(await pingMs('10.7.1.1')).not.toBeNaN()
    // The kernel of b may send packets of its own after it has joined the IPv6 network.
    const sent = (await end('a')).links.filter(({ direction }) => direction === 'out')
    expect(sent).toMatchObject([{ peer: 'b', heldBytes: 84 + 84 + 104 }])
    await eventually(() => leftIn('a')).toEqual([])
    for (const { id } of [a, b]) await docker.getNetwork('net6').disconnect({ Container: id })
  })

  test('a container that starts again gets its rules again, and a cut that was open meanwhile fails', async () => {
    await begin('a', 'b')
    await Promise.all([put('a', 'b', { drop: true }), put('b', 'a', { drop: true })])
    await pingMs('10.7.1.12')
    await a.restart()
    await eventually(() => leftIn('a')).toContain('trellis')
    const covered = await end('a')
    expect([covered.failure, covered.links[0]?.heldBytes]).toEqual([undefined, 84])
    await a.kill().then(() => a.remove({ force: true }))
    a = await startNode('a', {}, 13)
    expect(await pingMs('10.7.1.12')).toBeNaN()
    expect((await end('b')).failure).toMatch(/container of a started again/)
  })

  test('a cut fails if the peers talk through a published port', async () => {
    await sh('a', '(sleep 999 | nc 10.7.1.1 2323) </dev/null >/dev/null 2>&1 &')
    await eventually(() => sh('a', 'netstat -tn')).toContain(':2323')
    await begin('b')
    await put('b', 'a', { drop: true })
    expect((await end('b')).failure).toMatch(/a reaches b through the published port 2323/)
  })

  test("refuses rules in the host's network and in a shared one, and the kill of a container with --rm", async () => {
    const guest = await startNode('guest', { NetworkMode: `container:${a.id}`, AutoRemove: true })
    await expect(begin('a')).rejects.toThrow('shares its network with guest')
    await expect(put('b', 'guest', { drop: true })).rejects.toThrow('uses the network of another container')
    await expect(agent.hold(guest.id, 'kill', later())).rejects.toThrow('without --rm')
    await expect(agent.hold(a.id, 'kill', later())).rejects.toThrow('would lose it')
    await guest.kill()
    const onHost = await docker.createContainer({ Image, HostConfig: { NetworkMode: 'host' } })
    await onHost.start()
    // A rootless agent cannot even enter that network, which would end the agent of the other tests.
    const other = await startAgent('host')
    onTestFinished(() => other.close())
    await expect(other.track('c', onHost.id).then(() => other.links.begin({ nodes: ['c'] }))).rejects.toThrow(
      "uses the network of the engine's host",
    )
  })

  test('a hold outlasts the restart policy, ends with its lease, and changes no setting', async () => {
    const { HostConfig } = await b.inspect()
    await agent.hold(b.id, 'kill', later())
    await agent.hold(a.id, 'pause', later())
    expect(await statusOf(a)).toBe('paused')
    await agent.hold(a.id, 'pause', Date.now() + 2_000)
    await eventually(() => statusOf(a)).toBe('running')
    await expect(agent.connect('b', 23)).rejects.toThrow('refuses')
    expect((await b.inspect()).State).toMatchObject({ Running: false, ExitCode: 137 })
    expect([await agent.release(a.id), await agent.release(b.id)]).toEqual([false, true])
    expect(await sh('b', 'echo back')).toBe('back\n')
    expect((await b.inspect()).HostConfig).toEqual(HostConfig)
  })

  test('a container that the user has stopped stays stopped', async () => {
    await b.stop()
    await expect(agent.hold(b.id, 'halt', later())).rejects.toThrow(/is (exited|stopped)/)
    await agent.release(b.id)
    expect(await statusOf(b)).not.toBe('running')
    await b.start()
  })

  test("refuses holds without the engine's socket, and still links regions", async () => {
    const blind = await startAgent('blind', { ...own.engine, socket: kind === 'docker' ? '/dev/null' : '/missing' })
    onTestFinished(() => blind.close())
    await expect(blind.hold(a.id, 'pause', later())).rejects.toThrow('TRELLIS_ENGINE_SOCKET')
    await Promise.all([blind.track('a', a.id), blind.track('b', b.id)])
    const nodes = ['a', 'b'].map(name => ({ name, region: name, peerId: name }) as NodeRecord)
    await blind.linkRegions({ nodes, regionLinks: [{ from: 'a', to: 'b', link: { drop: false, delayMs: 200 } }] })
    expect(await pingMs('10.7.1.12')).toBeGreaterThanOrEqual(200)
    await blind.close()
    expect(await leftIn('a')).toEqual([])
  })

  test.each(['during faults', 'before its agent starts'])('nothing stays when Trellis is killed %s', async when => {
    const before = await inventory()
    const args = ['test/fixtures/engine-supervisor.ts', ...(when === 'during faults' ? [Image, a.id, b.id] : [])]
    const env = { ...process.env, ...own.env }
    expect(await once(spawn(process.execPath, args, { env, stdio: 'inherit' }), 'exit')).toEqual([null, 'SIGKILL'])
    await eventually(inventory).toEqual(before)
    expect(await leftIn('a')).toEqual([])
  })

  /** Lets a stand-in for Trellis pause `a` and kill `b`, and then kills both it and its agent. */
  async function killBoth(): Promise<void> {
    const args = ['test/fixtures/engine-supervisor.ts', Image, a.id, b.id, 'SIGSTOP']
    const child = spawn(process.execPath, args, { env: { ...process.env, ...own.env }, stdio: ['ignore', 'pipe', 2] })
    await once(child.stdout!, 'data')
    const [found] = await docker.listContainers({ filters: { name: ['trellis-agent-net'] } })
    await docker.getContainer(found!.Id).kill()
    child.kill('SIGKILL')
    await once(child, 'exit')
    expect((await Promise.all([a, b].map(statusOf))).join()).toMatch(/paused,(exited|stopped)/)
  }
  const nextCommand = () => $({ quiet: true, nothrow: true })`bin/trellis status`
  const notes = () => readdirSync(own.shared).filter(name => name.startsWith('.trellis-note'))

  test('the next command cleans up when both Trellis and the agent are killed', async () => {
    await nextCommand()
    const before = [await inventory(), notes()]
    await killBoth()
    await nextCommand()
    expect([await inventory(), notes()]).toEqual(before)
  })

  test('the next command leaves alone what the user has paused or stopped since', async () => {
    await killBoth()
    await a.unpause().then(() => a.pause())
    await b.start().then(() => b.kill())
    await b.wait()
    await nextCommand()
    expect((await Promise.all([a, b].map(statusOf))).join()).toMatch(/paused,(exited|stopped)/)
    expect((await inventory()).join()).not.toContain('trellis-hold')
    await Promise.all([a.unpause(), b.start()])
  })

  test('nothing stays when the agent is killed', async () => {
    const before = await inventory()
    const lost = Promise.withResolvers<string>()
    const doomed = await startAgent('doomed', own.engine, lost.resolve)
    await Promise.all([doomed.track('a', a.id), doomed.track('b', b.id)])
    await doomed.links.begin({ nodes: ['a'] })
    await put('a', 'b', { drop: false, delayMs: 100, loss: 1 }, { through: doomed })
    await doomed.hold(b.id, 'halt', later())
    const [found] = await docker.listContainers({ filters: { name: ['trellis-agent-doomed'] } })
    await docker.getContainer(found!.Id).kill()
    expect(await lost.promise).toMatch(/agent of Trellis .* is gone/)
    await doomed.close()
    await eventually(inventory).toEqual(before)
    expect(await leftIn('a')).toEqual([])
  })
})
