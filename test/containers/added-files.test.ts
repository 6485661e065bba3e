// @module-tag full
// What a node has written outside its volumes, through changes of its image and failures of the engine.
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import Dockerode from 'dockerode'
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { $ } from 'zx'
import { keepAddedFiles, retireContainer, returnAddedFiles } from '../../local/containers/kept-data.ts'
import { NODE_OF_CONTAINER_LABEL, ownedLabels } from '../../local/containers/labels.ts'
import { chosenEngine, enginePrograms, startEngine, type TestEngine } from './engines.ts'
import { makeImage } from './images.ts'

const programs = await enginePrograms()
if ('missing' in programs) console.warn(`skipped: ${programs.missing}`)

describe.skipIf('missing' in programs)(`the added files of a node in ${chosenEngine}`, () => {
  let own: TestEngine
  let testnet: Parameters<typeof retireContainer>[0]

  /** Replaces the node's container as a site does. */
  async function replace(release: string): Promise<Dockerode.Container> {
    await retireContainer(testnet, 'node')
    const container = await own.engine.docker.createContainer({
      Image: `localhost/${release}:1`,
      Cmd: ['sleep', '1000'],
      Labels: { ...testnet.labels, [NODE_OF_CONTAINER_LABEL]: 'node' },
      HostConfig: { NetworkMode: 'none' },
    })
    await returnAddedFiles(testnet, 'node')
    await container.start()
    return container
  }
  const sh = ({ id }: Dockerode.Container, script: string) =>
    $({ env: own.engine.env })`docker exec ${id} sh -ec ${script}`.text()

  beforeAll(async () => {
    own = await startEngine(chosenEngine)
    const scriptsOf = (release: string) => ({ 'app/client': `${release}\n`, 'app/state': 'empty\n' })
    await makeImage(own.engine, 'localhost/old:1', {
      base: 'alpine',
      scripts: scriptsOf('old'),
      folders: { 'srv/a': 0 },
    })
    await makeImage(own.engine, 'localhost/new:1', {
      base: 'alpine',
      scripts: scriptsOf('new'),
      changes: ['VOLUME /db'],
    })
  })
  beforeEach(() => {
    const labels = ownedLabels(crypto.randomUUID(), 'net')
    testnet = { engine: own.engine, labels, folder: mkdtempSync(join(own.shared, 'net-')) }
  })
  afterAll(() => own?.stop())

  test("go with it to another image and back, but the image's own files do not", async () => {
    const write = 'echo 1 >/app/state; echo 2 >/srv/a/file; mkdir /db; echo 3 >/db/a; touch /db/gone; chown -R 7 /app'
    await sh(await replace('old'), write)
    const read = 'echo $(cat /app/client /app/state /srv/a/file /db/*) $(ls /db)'
    expect(await sh(await replace('new'), `${read}; echo 4 >/db/b; rm /db/gone`)).toBe('new 1 2 3 a gone\n')
    expect(await sh(await replace('old'), read)).toBe('old 1 2 3 4 a b\n')
    expect((await own.engine.docker.listVolumes()).Volumes ?? []).toEqual([])
  })

  test.each([
    ['read the old container', Dockerode.Container.prototype, 'getArchive'],
    ['remove the old container', Dockerode.Container.prototype, 'remove'],
    ['create the new container', Dockerode.prototype, 'createContainer'],
    ['fill the new container', Dockerode.Container.prototype, 'putArchive'],
  ])('stay if the engine fails to %s', async (_, prototype, call) => {
    await sh(await replace('old'), 'echo 1 >/a; echo 2 >/b')
    const failing = vi
      .spyOn(prototype as Dockerode.Container, call as 'remove')
      .mockRejectedValueOnce(new Error('full'))
    onTestFinished(() => failing.mockRestore())
    await expect(replace('new')).rejects.toThrow('full')
    // A stop at this moment must not take a half-filled container for the node's.
    await keepAddedFiles(testnet)
    expect(await sh(await replace('new'), 'cat /a /b')).toBe('1\n2\n')
  })
})
