// tools/setup.mjs with the real npm, in a small project whose registry is in this process.
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { cpSync, existsSync, mkdirSync, mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createSync } from 'tar'
import { expect, test } from 'vitest'
import { $ } from 'zx'

const FILES = [
  '.npmrc',
  'tools/setup.mjs',
  'foundation/try-lock.ts',
  'tools/install-plan.ts',
  'tools/progress-lines.ts',
]
const version = '1.0.0'
const manifest = {
  dependencies: { small: version, ink: version },
  devDependencies: { esbuild: version },
}

function pack(folder: string, name: string): Buffer {
  const cwd = join(folder, name)
  const file = join(folder, `${name}.tgz`)
  mkdirSync(join(cwd, 'package'), { recursive: true })
  writeFileSync(join(cwd, 'package/package.json'), JSON.stringify({ name, version }))
  createSync({ cwd, file, gzip: true }, ['package'])
  return readFileSync(file)
}

test('installs what the demo needs, and then the rest once, also from archives at unusual addresses', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'trellis-setup-'))
  const cwd = join(folder.path, 'clone')
  const modules = join(folder.path, 'clone/node_modules')
  const names = Object.values(manifest).flatMap(group => Object.keys(group))
  const archives = new Map(names.map(name => [name, pack(folder.path, name)]))
  const integrityOf = (name: string) => `sha512-${hash('sha512', archives.get(name)!, 'base64')}`
  const entryOf = (name: string) => ({ version, integrity: integrityOf(name) })
  const packages = { '': manifest, ...Object.fromEntries(names.map(name => [`node_modules/${name}`, entryOf(name)])) }
  for (const file of FILES) cpSync(file, join(cwd, file))
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ type: 'module', ...manifest }))
  writeFileSync(join(cwd, 'package-lock.json'), JSON.stringify({ lockfileVersion: 3, packages }))

  const requests: string[] = []
  const addressOf = (name: string) => (name === 'ink' ? '/ink/unusual.tgz' : `/${name}/-/${name}-${version}.tgz`)
  await using server = createServer(({ url = '' }, response) => {
    requests.push(url)
    const name = url.split('/')[1]!
    if (url === addressOf(name)) return response.end(archives.get(name))
    if (url !== `/${name}` || !archives.has(name)) return response.writeHead(404).end()
    const dist = { tarball: registry + addressOf(name), integrity: integrityOf(name) }
    return response.end(JSON.stringify({ name, versions: { [version]: { name, version, dist } } }))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const registry = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const env = { PATH: process.env.PATH, HOME: folder.path, npm_config_registry: registry }
  const run = $({ cwd, env, quiet: true })
  const setUp = async (...args: string[]) => (await run`${process.execPath} tools/setup.mjs ${args}`).stderr
  const installed = () => readdirSync(modules).filter(name => !name.startsWith('.'))

  // A setup that was killed has left its lock. No process has this pid.
  mkdirSync(join(modules, '.setup/lock'), { recursive: true })
  writeFileSync(join(modules, '.setup/lock', `${2 ** 30}lock`), '')
  expect(await setUp('--demo')).not.toContain('trying again')
  expect(installed()).toEqual(['esbuild', 'small'])
  // npm asks for no list of versions, and so not for a newer npm either.
  expect(new Set(requests)).toEqual(new Set(installed().map(addressOf)))

  // A running demo reads from this folder.
  const inUse = join(modules, 'small/in-use')
  writeFileSync(inUse, '')
  const printed = (await Promise.all([setUp(), setUp()])).join('')
  expect(printed.match(/installing the rest/g), printed).toHaveLength(1)
  expect(printed).toContain('trying again')
  expect(installed()).toEqual(['esbuild', 'ink', 'small'])
  expect(existsSync(inUse)).toBe(true)

  // An installation that fails leaves the installed packages alone.
  const other = { ...entryOf('esbuild'), integrity: `sha512-${hash('sha512', 'other', 'base64')}` }
  writeFileSync(
    join(cwd, 'package-lock.json'),
    JSON.stringify({ lockfileVersion: 3, packages: { ...packages, 'node_modules/esbuild': other } }),
  )
  await expect(setUp('--demo')).rejects.toThrow('EINTEGRITY')
  expect(existsSync(inUse)).toBe(true)
})
