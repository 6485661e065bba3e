// Collects the files of the images as the Dockerfile does, with the pinned Node and this machine as the base.
import { existsSync, lstatSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { $ } from 'zx'
import { writePinnedNode } from '../../tools/images/pinned-node.ts'
import { describeDebianFiles } from '../../tools/notices/system.ts'

/**
 * Creates a folder with links to Debian's own C++ libraries. This machine may prefer those of a newer compiler, which
 * belong to no Debian package.
 */
async function linkDebianLibraries(folder: string): Promise<void> {
  mkdirSync(folder)
  for (const path of await $`dpkg-query --listfiles libstdc++6 libgcc-s1 libatomic1`.lines()) {
    const name = /^(lib.+\.so\.\d+)[.\d]*$/.exec(basename(path))?.[1]
    if (name && lstatSync(path).isFile()) symlinkSync(path, join(folder, name))
  }
}

describe.skipIf(!existsSync('/etc/debian_version'))('on Debian', () => {
  let folder: string
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'trellis-image-files-'))
    await writePinnedNode(process.arch, join(folder, 'base'))
    const env = { ...process.env, LD_LIBRARY_PATH: join(folder, 'base/lib') }
    await linkDebianLibraries(env.LD_LIBRARY_PATH)
    await $({ quiet: true, env })`${join(folder, 'base/bin/node')} ${'tools/images/image-files.ts'} . ${folder}`
  })
  afterAll(() => rmSync(folder, { recursive: true }))
  const readNotices = (image: string): string => readFileSync(join(folder, image, 'THIRD-PARTY-NOTICES'), 'utf8')

  test.each([
    ['node', ['libp2p', 'ed25519-zebra', 'classic-level', 'abstract-level', 'LevelDB', 'libsodium'], ['ink']],
    ['operator', ['@kubernetes/client-node'], ['LevelDB']],
    ['agent/app', ['zod'], ['libp2p']],
  ])('the notices in %s list what that image contains', (image, present, absent) => {
    const notices = readNotices(image)
    const listed = (name: string): boolean =>
      notices
        .split('\n\n')[1]!
        .split('\n')
        .some(line => line.startsWith(`${name} `))
    expect([...present, 'Node.js', 'libc6', 'libstdc++6', 'libgcc-s1'].filter(name => !listed(name))).toEqual([])
    expect(absent.filter(listed)).toEqual([])
  })

  test('a Debian package has its version, its source and the licences that its copyright file refers to', async () => {
    const version = (await $`dpkg-query --show libc6`).stdout.split(/\s/)[1]
    const notices = readNotices('operator')
    expect(notices).toContain(`source: apt-get source glibc=${version}\n`)
    expect(notices).toContain(`libc6 ${version}: LGPL-2.1\n`)
    expect(notices).toContain('GNU LESSER GENERAL PUBLIC LICENSE')
  })

  test('a file of no Debian package is refused', () => {
    expect(() => describeDebianFiles(['LICENSE'])).toThrow('no Debian package of the base has it')
  })
})
