// @module-tag full
// @module-tag judging
// A testnet of images in real Docker, from its start to its removal. The tests share it, in this order.
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Verdict } from '../../api/verdict.ts'
import { readRecord } from '../../local/record.ts'
import { exampleOf } from '../guide-examples.ts'
import { type CommandLine, commandLine, experimentYaml } from '../local/command-line.ts'
import { enginePrograms, startEngine, type TestEngine } from './engines.ts'
import { testImage } from './images.ts'

const programs = await enginePrograms()
if ('missing' in programs) console.warn(`skipped: ${programs.missing}`)

function testnetOf(first: string, second: string): string {
  const { spec, ...header } = exampleOf('docs/guides/containers.md').yaml()
  const groups = [
    { ...spec.groups[0], name: 'alpine', count: 1, image: first },
    { ...spec.groups[1], name: 'empty', count: 1, image: second },
  ]
  return JSON.stringify({
    ...header,
    metadata: { name: 'net' },
    spec: { ...spec, groups, chaos: { watchWrites: true } },
  })
}

describe.skipIf('missing' in programs)('a testnet of images', () => {
  let own: TestEngine
  let cli: CommandLine
  let alpine = ''
  let empty = ''
  const record = () => readRecord(join(cli.home, 'net'))!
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

  test('passes a power loss, and another image during a partition', async () => {
    const { stdout, stderr } = await cli.run(
      ...runOf(
        '{ name: outage, duration: 1s, powerLoss: {}, select: { names: [empty-0] } }',
        '{ name: cut, at: 6s, duration: 10s, partition: { shape: halves } }',
        // Its user has a name, which the other image does not know.
        `{ name: swap, at: 8s, replace: { image: '${empty}' }, select: { names: [alpine-0] } }`,
      ),
    )
    const { result, reason, images }: Verdict = JSON.parse(stdout || '{}')
    expect(result, reason ?? stderr).toBe('passed')
    const { Id: digest } = await own.engine.docker.getImage(empty).inspect()
    expect(images).toContainEqual({ image: empty, digest, users: ['alpine-0', 'empty-0'] })
    expect((await containerOf(0).inspect()).Config.Image).toBe(alpine)
  })

  test("does not charge somebody's kill of a container to the chain", async () => {
    const run = cli.start(runOf('{ name: hang, duration: 5s, pause: {}, select: { names: [empty-0] } }'))
    await expect.poll(() => record().nodes[1]!.state).toBe('paused')
    await containerOf(0).kill()
    const reason = expect.stringContaining('Docker interrupted alpine-0')
    expect(JSON.parse((await run.ended).stdout)).toMatchObject({ result: 'inconclusive', reason })
    await expect.poll(() => record().nodes[0]!.state).toBe('ready')
  })

  test('resumes with its chain and its addresses', async () => {
    const read = async () => {
      const { address, container } = record().nodes[0]!
      const answer = await fetch(`http://${address.host}:${address.client!.api}/block?height=3`)
      return [container!.host, /"hash":"(\w+)"/.exec(await answer.text())![1]]
    }
    const before = await read()
    await cli.run('down', 'net', '--keep-data')
    expect(await own.engine.docker.listContainers({ all: true })).toEqual([])
    await cli.up(testnetOf(alpine, empty))
    expect(await read()).toEqual(before)
  })

  test('is removed completely after its supervisor was killed', async () => {
    const { docker } = own.engine
    process.kill(record().supervisor!.pid, 'SIGKILL')
    expect(await cli.run('down', 'net')).toMatchObject({ code: 0 })
    expect(await docker.listContainers({ all: true })).toEqual([])
    expect((await docker.listVolumes()).Volumes ?? []).toEqual([])
    expect(await docker.listNetworks({ filters: { type: ['custom'] } })).toEqual([])
  })
})
