// @module-tag full
// @module-tag judging
// A testnet of images in real Docker, from its start to its removal. The tests share it, in this order.
import { cpSync, existsSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { DATA_DIR } from '../../api/cluster/pod-layout.ts'
import { crashesOf } from '../../api/observing/node-exit.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import { isDisturbance } from '../../chaos/history/nodes/interruptions.ts'
import { readSmallFile } from '../../local/containers/files.ts'
import { readRecord } from '../../local/state/record.ts'
import { exampleOf } from '../guide-examples.ts'
import { type CommandLine, commandLine, experimentYaml } from '../local/command-line.ts'
import { enginePrograms, startEngine, type TestEngine } from './engines.ts'
import { testImage, withVolumes } from './images.ts'
import { cometBlock, FILL_MEMORY, startIn } from './nodes.ts'

const programs = await enginePrograms()
if ('missing' in programs) console.warn(`skipped: ${programs.missing}`)

function testnetOf(first: string, second: string): string {
  const { spec, ...header } = exampleOf('docs/guides/containers.md').yaml()
  const groups = [
    { ...spec.groups[0], name: 'alpine', count: 1, image: first, resources: { limits: { memory: '300Mi' } } },
    { ...spec.groups[1], name: 'empty', count: 1, image: second },
  ]
  return JSON.stringify({
    ...header,
    metadata: { name: 'net' },
    spec: { ...spec, groups, chain: { ...spec.chain, blockInterval: '500ms' }, chaos: { watchWrites: true } },
  })
}

const soon = { timeout: 60_000 }

describe.skipIf('missing' in programs)('a testnet of images', () => {
  let own: TestEngine
  let cli: CommandLine
  let alpine = ''
  let empty = ''
  const record = () => readRecord(join(cli.home, 'net'))!
  const firstOf = (testnet = 'net') => readRecord(join(cli.home, testnet))!.nodes[0]!
  const containerOf = (index: number) => own.engine.docker.getContainer(record().nodes[index]!.container!.id)
  const runOf = (...faults: string[]) => [
    'chaos',
    'run',
    cli.file('run.yaml', experimentYaml('net', faults.join('\n    - '))),
    '-o',
    'json',
  ]
  beforeAll(async () => {
    own = await startEngine()
    cli = commandLine(own.env)
    alpine = await testImage(own.engine, 'cometbft-alpine')
    empty = await testImage(own.engine, 'cometbft-empty')
    await cli.up(testnetOf(alpine, empty))
  })
  afterAll(() => cli?.remove().finally(own.stop))

  test('does not start if one image is missing', async () => {
    const { stderr } = await cli.run('up', cli.file('bad.yaml', testnetOf(alpine, 'localhost/none:1')), '--name', 'bad')
    expect(stderr).toContain('the image localhost/none:1 cannot be pulled')
  })

  test('passes a power loss, and another image during a partition, which neither hides nor loses files', async () => {
    const other = await withVolumes(own.engine, empty, [`${DATA_DIR}/data`])
    // The other image lacks this folder.
    await startIn(containerOf(0), 'echo mine >/home/chain/note')
    const { stdout, stderr } = await cli.run(
      ...runOf(
        '{ name: outage, duration: 1s, powerLoss: {}, select: { names: [empty-0] } }',
        '{ name: cut, at: 5s, duration: 7s, partition: { shape: halves } }',
        // Its user has a name, which the other image does not know.
        `{ name: swap, at: 6s, replace: { image: '${other}' }, select: { names: [alpine-0] } }`,
      ),
    )
    const { result, reason, images }: Verdict = JSON.parse(stdout || '{}')
    expect(result, reason ?? stderr).toBe('passed')
    const { Id: digest } = await own.engine.docker.getImage(other).inspect()
    expect(images).toContainEqual({ image: other, digest, users: ['alpine-0'] })
    expect(await readSmallFile(own.engine, containerOf(0).id, '/home/chain/note')).toBe('mine\n')
    expect((await containerOf(0).inspect()).Config.Image).toBe(alpine)
  })

  test("has somebody's kill of a container on its record as an interruption, and a kill for memory as a crash", async () => {
    const disturbances = () => record().nodes.flatMap(({ interruptions = [] }) => interruptions.filter(isDisturbance))
    await containerOf(1).kill()
    await startIn(containerOf(0), FILL_MEMORY)
    await expect
      .poll(() => record().nodes.flatMap(crashesOf), soon)
      .toMatchObject([{ reason: 'ran out of memory under its limit of 300Mi' }])
    await expect.poll(disturbances, soon).toMatchObject([{ node: 'empty-0', by: 'Docker', to: expect.any(Number) }])
    await expect.poll(() => record().nodes.map(({ state }) => state), soon).toEqual(['ready', 'ready'])
  })

  test('goes on from its height: from kept data with its addresses, and beside that from a saved file', async () => {
    const block = await cometBlock(firstOf())
    const host = firstOf().container?.host
    const saved = await cli.run('save', 'net', 'net.tgz')
    expect(saved.code, saved.stderr).toBe(0)
    await cli.run('down', 'net', '--keep-data')
    expect(await own.engine.docker.listContainers({ all: true })).toEqual([])
    await cli.up(testnetOf(alpine, empty))
    expect(firstOf().container?.host).toBe(host)
    const { code, stderr } = await cli.run('up', '-d', '--from', 'net.tgz', '--name', 'copy')
    expect(code, stderr).toBe(0)
    expect(stderr).toContain('are in use, so the nodes get others')
    for (const node of [firstOf(), firstOf('copy')]) {
      expect(await cometBlock(node, block.height)).toEqual(block)
      const { height } = await cometBlock(node)
      await expect.poll(() => cometBlock(node, height + 2), soon).toBeDefined()
    }
    await cli.run('down', 'copy')
  })

  test('is not harmed by a testnet of the same name in another state root, or by a copy of its own', async () => {
    const { docker } = own.engine
    await cli.run('down', 'net', '--keep-data')
    const volumes = async () => (await docker.listVolumes()).Volumes.map(({ Name }) => Name).sort()
    const before = await volumes()
    const other = commandLine(own.env)
    onTestFinished(other.remove)
    cpSync(cli.home, other.home, { recursive: true })
    await expect(other.up(testnetOf(alpine, empty))).rejects.toThrow(`is a copy of ${join(cli.home, 'net')}`)
    expect(await other.run('down', 'net')).toMatchObject({ code: 0 })
    expect(await volumes()).toEqual(before)

    await cli.up(testnetOf(alpine, empty))
    const running = await volumes()
    await other.up(testnetOf(alpine, empty))
    expect(await other.run('down', 'net')).toMatchObject({ code: 0 })
    expect(await volumes()).toEqual(running)
    expect(record().nodes.map(({ state }) => state)).toEqual(['ready', 'ready'])
  })

  test('keeps nothing of a start from a saved file that `down --keep-data` interrupts', async () => {
    const { docker } = own.engine
    const filters = { label: ['trellis.dev/testnet=copy'] }
    const volumes = async () => (await docker.listVolumes({ filters })).Volumes ?? []
    const up = cli.start(['up', '-d', '--from', 'net.tgz', '--name', 'copy'])
    await expect.poll(async () => (await volumes()).length, soon).toBeGreaterThan(1)
    await cli.run('down', 'copy', '--keep-data')
    expect((await up.ended).code).not.toBe(0)
    expect([await volumes(), await docker.listContainers({ all: true, filters })]).toEqual([[], []])
    expect(existsSync(join(cli.home, 'copy'))).toBe(false)
  })

  test('is removed completely after its supervisor was killed', async () => {
    const { docker } = own.engine
    process.kill(record().supervisor!.pid, 'SIGKILL')
    expect(await cli.run('down', 'net')).toMatchObject({ code: 0 })
    expect(await docker.listContainers({ all: true })).toEqual([])
    expect((await docker.listVolumes()).Volumes ?? []).toEqual([])
    expect(await docker.listNetworks({ filters: { type: ['custom'] } })).toEqual([])
  })

  test('fails a client that does not sync at a path of its image, and names the file of one that writes elsewhere', async () => {
    await testImage(own.engine, 'chain-debian')
    const run = runOf('{ name: outage, duration: 1s, powerLoss: {}, select: { groups: [careless, astray] } }')
    const { stdout, stderr } = await cli.run(...run, '--on', join(import.meta.dirname, '../fixtures/data-paths.yaml'))
    expect(JSON.parse(stdout || '{}').result, stderr).toBe('failed')
    expect(stdout).toContain('/data/chain.json')
    expect(stdout).toContain('astray-0 wrote to /tmp/chain.json')
  })
})
