// The images by themselves, before anything runs in a cluster: what is in them.
// @module-tag full
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { nodeEnvironment, nodeFlags } from '../../../testnet/program.ts'
import { buildImage, type ImageName, imageNames } from '../../../tools/images.ts'
import { type ImageContents, unpackImage } from '../image-root.ts'

const root = process.getuid?.() === 0 && process.platform === 'linux'
if (!root) console.error('tests of the images are skipped: they are built and unpacked as root, on Linux')

interface Expectation {
  /** Files beside Node, its libraries and the program. */
  readonly files: readonly string[]
  readonly libraries: number
  readonly user: string
}
const plain: Expectation = { files: [], libraries: 11, user: '65532:65532' }
/** The agent needs the tools that write rules, and the kernel takes those from root only. */
const agent: Expectation = {
  files: [
    // Left by the builder, which runs the tools once.
    '/etc/hostname',
    '/etc/hosts',
    '/etc/resolv.conf',
    ...['ip', 'nft', 'nsenter', 'tc', 'unshare'].map(tool => `/usr/sbin/${tool}`),
  ],
  // Two of them are those of SELinux, which nsenter loads.
  libraries: 27,
  user: '0:0',
}
const expected: Readonly<Record<ImageName, Expectation>> = { node: plain, operator: plain, agent }

/** A pull of it over 100 Mbit/s takes five seconds; who makes it larger should know. */
const MAX_COMPRESSED_BYTES = 60 * 2 ** 20

describe.skipIf(!root)('the image', () => {
  let folder: string
  const contents = {} as Record<ImageName, ImageContents>
  const bytes = {} as Record<ImageName, number>

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'trellis-images-'))
    for (const name of imageNames) {
      const built = await buildImage(name, { log: line => console.error(line) })
      contents[name] = await unpackImage(built.archive, join(folder, name))
      bytes[name] = built.bytes
    }
  })
  afterAll(() => rm(folder, { recursive: true, force: true }))

  describe.each(imageNames)('of the %s', name => {
    test('holds Node, the libraries it loads and the program: no shell, no package manager', () => {
      // Tables of distributions that tc reads are no programs.
      const programs = contents[name].files.filter(file => !file.startsWith('/app/') && !file.endsWith('.dist'))
      const libraries = programs.filter(file => /\.so(\.\d+)*$/.test(file))
      expect(programs.filter(file => !libraries.includes(file)).toSorted()).toEqual(
        ['/etc/group', '/etc/nsswitch.conf', '/etc/passwd', '/usr/local/bin/node', ...expected[name].files].toSorted(),
      )
      expect(libraries.length).toBeLessThanOrEqual(expected[name].libraries)
      // LevelDB and libsodium, for this platform only.
      expect(contents[name].files.filter(file => file.endsWith('.node')).length).toBe(
        { node: 2, operator: 0, agent: 0 }[name],
      )
      expect(bytes[name]).toBeLessThan(MAX_COMPRESSED_BYTES)
    })

    test('has the licences of Node, of its bundles and of its Debian packages', async () => {
      const notices = await readFile(join(contents[name].root, 'app/THIRD-PARTY-NOTICES'), 'utf8')
      for (const title of ['Node.js', 'zod', 'libc6', 'libstdc++6']) expect(notices).toContain(`\n${title} `)
      expect(notices.includes('\nnftables ')).toBe(name === 'agent')
    })

    test('runs as a numbered user, and says what it is', () => {
      const { config } = contents[name]
      expect(config.User).toBe(expected[name].user)
      expect(config.Labels).toMatchObject({
        'org.opencontainers.image.title': `trellis-${name}`,
        'org.opencontainers.image.version': expect.stringMatching(/^\d+\.\d+\.\d+$/),
        'org.opencontainers.image.licenses': 'Apache-2.0',
      })
    })
  })

  test('of the node is the same bytes when it is built again', async () => {
    const again = await buildImage('node', { tag: `again-${process.pid}` })
    onTestFinished(() => rm(again.archive, { force: true }))
    const { digests } = await unpackImage(again.archive, join(folder, 'again'))
    expect(digests).toEqual(contents.node.digests)
  })

  test('of the node has the flags of node processes anywhere', () => {
    expect(contents.node.config.Entrypoint.slice(1, -1)).toEqual(nodeFlags)
    expect(contents.node.config.Env).toEqual(
      expect.arrayContaining(Object.entries(nodeEnvironment({})).map(([name, value]) => `${name}=${value}`)),
    )
  })

  test('of both share the layer of Node', () => {
    expect(contents.node.digests[1]).toBe(contents.operator.digests[1])
  })
})
