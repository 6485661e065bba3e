// @module-tag full
// Pulls, files, the toolkit image and the removal of what we own, in real Docker and in rootless Podman.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { $ } from 'zx'
import type { Engine } from '../../local/containers/engine.ts'
import { getFiles, putFiles } from '../../local/containers/files.ts'
import { ownedLabels, removeOwned } from '../../local/containers/labels.ts'
import { ensureImage, followImageJob } from '../../local/containers/pull.ts'
import { toolkitImage } from '../../local/containers/toolkit.ts'
import { registryAccount } from '../support/registries.ts'
import { chosenEngine, enginePrograms, startEngine, type TestEngine } from './engines.ts'
import { makeImage, testImage } from './images.ts'

const programs = await enginePrograms()
if ('missing' in programs) console.warn(`skipped: ${programs.missing}`)
const timeout = 300_000

describe.skipIf('missing' in programs).each([chosenEngine])('%s', { timeout }, kind => {
  let own: TestEngine
  let engine: Engine
  const run = (...words: string[]) => $({ env: engine.env, quiet: true, nothrow: true })`${words}`.text()
  beforeAll(async () => {
    own = await startEngine(kind)
    engine = own.engine
  }, timeout)
  afterAll(() => own?.stop(), timeout)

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
    writeFileSync(join(own.env.DOCKER_CONFIG, 'config.json'), JSON.stringify({ auths }))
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

  test('copies files into and out of a volume, and removes only what has the label', async () => {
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
    await getFiles(engine, container.id, '/data', own.shared)
    expect(readFileSync(join(own.shared, path), 'utf8')).toBe('käy')

    await container.pause()
    await removeOwned(engine, 'ours')
    expect(await docker.listContainers({ all: true })).toEqual([])
    expect((await docker.listVolumes()).Volumes).toMatchObject([{ Name: 'theirs' }])
    expect((await docker.listNetworks()).map(({ Name }) => Name)).not.toContain('ours')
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
