// A release is installed by an ordinary user, on a machine without the repository.
import { execFile } from 'node:child_process'
import { chownSync, copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { findDeadLinks } from '../../tools/lint/markdown-links.ts'
import { writeRelease } from '../../tools/release.ts'
import { exampleOf } from '../guide-examples.ts'
import { testnetYaml } from '../local/command-line.ts'
import { ordinaryUser, USER } from './ordinary-user.ts'

const MAX_COMMAND_MS = 90_000
const execute = promisify(execFile)
const folders: string[] = []
let release: string

function temporaryFolder(name: string): string {
  const folder = mkdtempSync(join(tmpdir(), `trellis-${name}-`))
  folders.push(folder)
  return folder
}

async function makeRelease(): Promise<string> {
  const folder = temporaryFolder('release')
  await writeRelease(folder, { images: false })
  return folder
}

beforeAll(async () => {
  release = await makeRelease()
})
afterAll(() => {
  for (const folder of folders) rmSync(folder, { recursive: true, force: true })
})

test('the same sources give the same files, and sha256sum accepts their sums', { tags: 'full' }, async () => {
  const sums = (folder: string) => readFileSync(join(folder, 'SHA256SUMS'), 'utf8')
  expect(sums(await makeRelease())).toBe(sums(release))
  await execute('sha256sum', ['--check', '--strict', 'SHA256SUMS'], { cwd: release })
})

const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { version: string }

/** Unpacks an archive of the release, and returns the folder that its files are in. */
async function unpackArchive(name: string): Promise<string> {
  const folder = temporaryFolder('unpacked')
  await execute('tar', ['-xzf', join(release, `${name}-${version}.tgz`), '-C', folder, '--strip-components=1'])
  return folder
}

test.each(['trellis', 'trellis-chart', 'trellis-testnet-chart'])(
  'every relative link in the archive %s leads to a file of it',
  async name => {
    const folder = await unpackArchive(name)
    expect(readFileSync(join(folder, 'README.md'), 'utf8')).toMatch(/\]\((docs\/|values\.yaml)/)
    expect(findDeadLinks(folder)).toEqual([])
  },
)

test('the package has the licences of what its programs, its page, its tracer and its WebAssembly contain', async () => {
  const folder = await unpackArchive('trellis')
  const notices = readFileSync(join(folder, 'THIRD-PARTY-NOTICES'), 'utf8')
  for (const name of ['commander', 'libp2p', '@libp2p/webrtc', 'preact', 'ed25519-zebra', 'musl'])
    expect(notices).toMatch(new RegExp(`^${name} \\d\\S+ \\(.+\\)$`, 'm'))
  expect(notices).toContain(readFileSync('node_modules/preact/LICENSE', 'utf8').trim())
  expect(existsSync(join(folder, 'dist/operator.js'))).toBe(false)
})

/** Files of `USER` wherever every user may write, except below `home`. */
async function filesOutside(home: string): Promise<string[]> {
  const shared = [...new Set([tmpdir(), '/tmp', '/var/tmp', '/dev/shm', '/run'])].filter(existsSync)
  const options = ['-xdev', '-path', home, '-prune', '-o', '-uid', String(USER), '-print']
  // Checkouts in these folders have many files, and belong to others.
  options.push('-o', '-name', 'node_modules', '-prune')
  const found = await execute('find', [...shared, ...options], { env: { ...process.env, LC_ALL: 'C' } }).catch(
    (error: Error & { stdout: string; stderr: string }) => {
      // Other tests delete their folders meanwhile.
      if (/^(.*No such file or directory\n)+$/.test(error.stderr)) return error
      throw error
    },
  )
  return found.stdout.split('\n').sort()
}

test('the package installs without a network, runs a testnet and writes below HOME only', {
  timeout: 5 * MAX_COMMAND_MS,
}, async ({ skip }) => {
  if (process.platform !== 'linux' || process.getuid?.() !== 0)
    return skip('needs root on Linux to become another user')
  const home = temporaryFolder('home')
  chownSync(home, USER, USER)
  const { run, packageFolder } = ordinaryUser(home, MAX_COMMAND_MS)
  const problem = await run('npm', 'ping').then(
    () => undefined,
    (error: Error) => error.message,
  )
  if (problem !== undefined) return skip(`an ordinary user cannot reach the npm registry: ${problem}`)
  const before = await filesOutside(home)

  const archive = join(home, `trellis-${version}.tgz`)
  copyFileSync(join(release, `trellis-${version}.tgz`), archive)
  await run('npm', 'install', '--global', '--offline', archive)
  expect(await run('trellis', '--version')).toBe(`${version}\n`)
  for (const path of [
    'native/linux-x64/trellis-native',
    'native/linux-arm64/trellis-native',
    'dist/signature-worker.js',
    'dist/trellis-page.css',
    'dist/trellis-page-light.js',
    'examples/quickstart.yaml',
    'examples/chaos',
    'schemas/testnet.json',
    'charts/trellis/templates/crds/testnets.yaml',
    'charts/testnet/Chart.yaml',
  ])
    expect(existsSync(join(packageFolder, path)), path).toBe(true)
  const etcd = join(packageFolder, 'examples/clients/etcd.yaml')
  expect(await run('trellis', 'plan', etcd, '--resolved')).toContain('--initial-cluster={members}')

  const file = join(home, 'testnet.yaml')
  writeFileSync(file, testnetYaml('installed', { miner: 3 }, '{ blockInterval: 1s }'))
  // Our own nodes, and another program behind sidecars.
  for (const [name, path] of Object.entries({
    installed: file,
    exec: join(packageFolder, exampleOf('docs/guides/own-client.md').quotedFile()),
  })) {
    await run('trellis', 'up', path, '--detach')
    try {
      expect(JSON.parse(await run('trellis', 'status', '-o', 'json'))).toMatchObject([{ name }])
    } finally {
      await run('trellis', 'down', name)
    }
  }
  expect(JSON.parse(await run('trellis', 'status', '-o', 'json'))).toEqual([])

  // WebRTC is not installed, and the command that the error names installs it.
  expect(existsSync(join(packageFolder, 'node_modules/node-datachannel'))).toBe(false)
  const openWithWebrtc = () =>
    run('trellis', 'open', '--transport', 'webrtc').catch((error: { stderr: string }) => error.stderr)
  const refusal = await openWithWebrtc()
  expect(refusal).toContain('--transport webrtc needs the optional package node-datachannel')
  await run('sh', '-c', /`(npm install --global .*)`/.exec(refusal)![1]!)
  expect(await openWithWebrtc()).toContain('no testnet runs')
  await run('node', join(packageFolder, 'dist/node-webrtc.js'))

  expect(await filesOutside(home)).toEqual(before)
})
