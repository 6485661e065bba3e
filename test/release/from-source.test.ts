// An ordinary user installs Trellis with npm alone: from a git URL, and from the file that `npm pack` makes of a clone.
// @module-tag alone
import { cpSync, existsSync, globSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { $ } from 'zx'
import { expectResult } from '../support/overload.ts'
import { ordinaryUser, USER } from './ordinary-user.ts'

const MAX_COMMAND_MS = 600_000
const timeout = 2 * MAX_COMMAND_MS
const { version } = JSON.parse(readFileSync('package.json', 'utf8'))

// Only root can become another user.
describe.skipIf(process.platform !== 'linux' || process.getuid?.() !== 0)('without the checkout', () => {
  let home: string
  let source: string
  let user: ReturnType<typeof ordinaryUser>

  beforeAll(async () => {
    home = realpathSync(mkdtempSync(join(tmpdir(), 'trellis-from-source-')))
    source = join(home, 'source')
    const files = await $({ quiet: true })`git ls-files -z --cached --others --exclude-standard`
    for (const file of files.stdout.split('\0').filter(existsSync)) cpSync(file, join(source, file))
    const git = $({ cwd: source, quiet: true })
    await git`git init && git add . && git -c user.name=test -c user.email=test@example.org commit -m sources`
    await $`chown -R ${USER}:${USER} ${home}`
    user = ordinaryUser(home, MAX_COMMAND_MS)
  })
  afterAll(() => rmSync(home, { recursive: true, force: true }))

  async function expectWorkingPackage(): Promise<void> {
    expect(await user.run('trellis', '--version')).toBe(`${version}\n`)
    expect(realpathSync(user.packageFolder)).toBe(user.packageFolder)
    const has = (path: string) => existsSync(join(user.packageFolder, path))
    const needed = ['dist/types/sdk/library/index.d.ts', 'THIRD-PARTY-NOTICES', 'native/linux-x64/trellis-native']
    expect(needed.filter(has)).toEqual(needed)
    expect(['cli/main.ts', 'dist/operator.js', 'node_modules/libp2p', 'node_modules/vitest'].filter(has)).toEqual([])
    // The verdict tells a failure from a machine that was too busy, after which the test is repeated.
    const printed = await user.run('trellis', 'demo').catch(String)
    const verdict = globSync(join(home, '.local/state/trellis/.runs/*/verdict.json')).sort().at(-1)
    expect(verdict, printed).toBeDefined()
    expectResult(JSON.parse(readFileSync(verdict!, 'utf8')), 'passed')
    expect(printed).toContain('Passed')
  }

  test('the package from a git URL runs the demo', { timeout }, async () => {
    await user.run('npm', 'install', '--global', '--allow-git=all', `git+file://${source}`)
    await expectWorkingPackage()
  })

  test('the file of `npm pack` installs without a network, and runs the demo', { timeout, tags: 'full' }, async () => {
    const name = await user.run('npm', 'pack', '--silent', '--pack-destination', home, source)
    expect(name).toBe(`trellis-${version}.tgz\n`)
    await user.run('npm', 'install', '--global', '--offline', join(home, name.trim()))
    await expectWorkingPackage()
  })
})
