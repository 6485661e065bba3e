// @module-tag full
// @module-tag judging
// A Compose project in real Docker, from its start to its removal. The tests share it, in this order.
import { appendFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { $ } from 'zx'
import type { Verdict } from '../../api/results/verdict.ts'
import { putFiles, readSmallFile } from '../../local/containers/files.ts'
import { readRecord } from '../../local/state/record.ts'
import { nodeLogFile } from '../../local/state/state-folder.ts'
import { type CommandLine, commandLine, experimentYaml } from '../local/command-line.ts'
import { enginePrograms, startEngine, type TestEngine } from './engines.ts'
import { makeImage, testImage, withVolumes } from './images.ts'
import { cometBlock, FILL_MEMORY, startIn } from './nodes.ts'

const programs = await enginePrograms()
if ('missing' in programs) console.warn(`skipped: ${programs.missing}`)

const soon = { timeout: 60_000 }

describe.skipIf('missing' in programs)('a Compose project', () => {
  let own: TestEngine
  let cli: CommandLine
  let project = ''
  let before = {}
  let image = ''
  const nodeOf = (name: string) => readRecord(join(cli.home, 'net'))!.nodes.find(node => node.name === name)!
  const containerOf = (name: string) => own.engine.docker.getContainer(nodeOf(name).container!.id)
  const up = (...flags: string[]) => cli.run('up', '-d', join(project, 'testnet.yaml'), ...flags)

  async function verdictOf(...faults: string[]): Promise<Verdict> {
    const file = cli.file('run.yaml', experimentYaml('net', faults.join('\n    - ')))
    const { stdout, stderr } = await cli.run('chaos', 'run', file, '-o', 'json')
    expect(stdout, stderr).toContain('"result"')
    return JSON.parse(stdout)
  }

  /** Returns all that belongs to the user. */
  async function inventory() {
    const { docker } = own.engine
    return {
      files: await $`tar --sort=name -C ${project} -c . | sha256sum`.text(),
      volume: await docker
        .getContainer('second')
        .getArchive({ path: '/v' })
        .then(it => Array.fromAsync(it))
        .then(it => it.join('')),
      containers: (await docker.listContainers({ all: true })).map(({ Id }) => Id),
      networks: (await docker.listNetworks()).map(({ Name }) => Name).sort(),
      volumes: (await docker.listVolumes()).Volumes.map(({ Name }) => Name),
    }
  }

  beforeAll(async () => {
    own = await startEngine()
    cli = commandLine(own.env)
    project = join(own.shared, 'project')
    cpSync(join(import.meta.dirname, '../fixtures/compose'), project, { recursive: true })
    writeFileSync(join(project, 'note'), 'mine\n')
    writeFileSync(join(project, '.env'), 'WORD=it\n')
    await $`install -d -o 1000 -m 700 ${project}/build`
    await testImage(own.engine, 'cometbft-alpine')
    // A node of this release could not start if the volume hid its data.
    image = await withVolumes(own.engine, await testImage(own.engine, 'cometbft-empty'), ['/cometbft/node0/data'])
    const releases = { next: { image }, sideBySide: true, downgrade: true }
    appendFileSync(join(project, 'testnet.yaml'), `  releases: ${JSON.stringify(releases)}\n`)
    const Image = await testImage(own.engine, 'busybox')
    await own.engine.docker.createContainer({ name: 'second', Image, HostConfig: { Binds: ['theirs:/v'] } })
    await putFiles(own.engine, 'second', '/v', [{ path: 'file', content: 'mine\n' }])
    before = await inventory()
  })
  afterAll(() => cli?.remove().finally(own.stop))

  test('is refused with all its problems, and with a file that corrects them', async () => {
    const plan = (...files: string[]) => {
      const testnet = readFileSync(join(project, 'testnet.yaml'), 'utf8').replace('compose.yaml', files.join(', '))
      return cli.run('plan', cli.file('unfit.yaml', testnet))
    }
    const unfit = join(project, 'unfit.yaml')
    const { stderr } = await plan(unfit)
    expect(stderr).toContain('has 13 problems')
    const corrected = await plan(unfit, cli.file('fix.yaml', stderr.slice(stderr.indexOf('    services:'))))
    expect(corrected.code, stderr + corrected.stderr).toBe(0)
  })

  test('starts, with a task that nobody waits for', async () => {
    const { code, stderr } = await up()
    expect(code, stderr).toBe(0)
    await expect.poll(() => nodeOf('task').state).toBe('finished')
    expect(readFileSync(nodeLogFile(join(cli.home, 'net'), 'task'), 'utf8')).toContain('it costs $5')
  })

  test('hides a config and a key of its setup service in the logs, but not the address of that key', async () => {
    expect((await cli.run('logs', 'task')).stdout).toContain('it (redacted)')
    const path = '/cometbft/node0/config/priv_validator_key.json'
    const { address, priv_key } = JSON.parse(await readSmallFile(own.engine, containerOf('node-0').id, path))
    appendFileSync(nodeLogFile(join(cli.home, 'net'), 'task'), `${address} signs with ${priv_key.value}\n`)
    expect((await cli.run('logs', 'task')).stdout).toContain(`${address} signs with (redacted)`)
  })

  test('refuses a second copy with the same fixed addresses', async () => {
    expect((await up('--name', 'two')).stderr).toContain('has the fixed addresses of the project (192.168.168.0/24)')
  })

  test('goes on from its height, from a saved file and then from kept data', async () => {
    const { docker } = own.engine
    const succeeds = async (...args: string[]) => {
      const { code, stderr } = await cli.run(...args)
      expect(code, stderr).toBe(0)
    }
    await expect.poll(() => cometBlock(nodeOf('node-0'), 2), soon).toBeDefined()
    const saved = await cometBlock(nodeOf('node-0'))
    await succeeds('save', 'net', 'net.tgz')
    await succeeds('down', 'net')
    expect(await inventory()).toEqual(before)
    await succeeds('up', '-d', '--from', 'net.tgz')
    expect(await cometBlock(nodeOf('node-0'), saved.height)).toEqual(saved)
    const { height } = await cometBlock(nodeOf('node-0'))
    await expect.poll(() => cometBlock(nodeOf('node-0'), height + 1), soon).toBeDefined()

    const kept = await cometBlock(nodeOf('node-0'))
    await succeeds('down', 'net', '--keep-data')
    expect(await docker.listContainers()).toEqual([])
    await succeeds('up', '-d', join(project, 'testnet.yaml'))
    expect(await cometBlock(nodeOf('node-0'), kept.height)).toEqual(kept)
    // Each start of the database adds a line to a copy of the user's file, and to one outside all volumes.
    // Its hook has run only before the first.
    const files = $({ env: own.engine.env })`docker exec ${containerOf('db').id} cat note /starts`
    expect(await files.text()).toBe(`mine\nhook\n${'more\n'.repeat(2 * 3)}`)
    expect(nodeOf('task').state).toBe('finished')
    expect((await cli.run('logs', 'task')).stdout).not.toMatch(/it (costs|\(redacted\))/)
  })

  test('passes a power loss in a shared folder, the end of a database that a node needs, and two changes of release', async () => {
    const { result, reason, images, releases } = await verdictOf(
      '{ name: power, duration: 1s, powerLoss: {}, select: { names: [node-0] } }',
      '{ name: db, when: { after: power, event: restarted, delay: 3s }, duration: 3s, kill: {}, select: { names: [db] } }',
      '{ name: swap, when: { after: power, event: restarted, delay: 10s }, replace: { release: next }, select: { names: [node-0] } }',
      '{ name: back, stage: 2, replace: { release: previous }, select: { names: [node-0] } }',
    )
    expect(result, reason).toBe('passed')
    expect(nodeOf('node-1').exits).toContainEqual(expect.objectContaining({ signal: 'SIGKILL' }))
    const { Id: digest } = await own.engine.docker.getImage(image).inspect()
    expect(images).toContainEqual({ image, digest, users: ['node-0'] })
    expect(releases).toMatchObject([{ nodes: ['node-0'], programs: 'different' }])
    expect((await containerOf('node-0').inspect()).Image).not.toBe(digest)
  })

  test('fails for a node that runs out of memory, and for a crash that a restart policy would hide', async () => {
    const verdict = verdictOf('{ name: hang, duration: 3s, pause: {}, select: { names: [node-1] } }')
    await expect.poll(() => nodeOf('node-1').state, soon).toBe('paused')
    await startIn(containerOf('node-0'), FILL_MEMORY)
    await startIn(containerOf('db'), 'kill -9 $(pidof httpd)')
    const { result, findings } = await verdict
    const finding = (wanted: string) => findings.find(({ id }) => id === wanted)
    expect(result).toBe('failed')
    expect(finding('crash')).toMatchObject({
      passed: false,
      cause: 'proof',
      value: expect.stringContaining('ran out of memory under its limit of 300Mi'),
    })
    expect(finding('service-db')?.value).toContain('db crashed')
  })

  test("leaves only its data after SIGKILL, and has changed nothing of the user's", async () => {
    process.kill(readRecord(join(cli.home, 'net'))!.supervisor!.pid, 'SIGKILL')
    await expect.poll(inventory, { ...soon, interval: 500 }).toEqual({ ...before, volumes: expect.anything() })
    await cli.run('down', 'net')
    expect(await inventory()).toEqual(before)
  })

  test('cuts the link between two chains of one project, checks their bridge, and leaves nothing', async () => {
    const fixtures = join(import.meta.dirname, '../fixtures')
    await makeImage(own.engine, 'localhost/deposits:1', {
      base: 'debian',
      programs: { node: process.execPath },
      files: { 'chain.mjs': join(fixtures, 'deposit-chain.mjs') },
    })
    const file = cli.file('link.yaml', experimentYaml('net', '{ name: cut, duration: 2s, link: { to: base } }'))
    const { stdout, stderr } = await cli.run(
      'chaos',
      'run',
      file,
      '--on',
      join(fixtures, 'compose-chains/testnets.yaml'),
      '-o',
      'json',
    )
    expect(stdout, stderr).toMatch(/were held back on the link to base/)
    const { result, reason, fidelity }: Verdict = JSON.parse(stdout)
    expect([result, fidelity], reason).toEqual(['passed', 'kernel'])
    expect(reason).toContain('from base to net arrived once')
    expect(await inventory()).toEqual(before)
  })
})
