import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { build } from 'esbuild'
import { expect, onTestFinished, test } from 'vitest'
import { stubs } from './stubs.ts'

async function bundleWith(names: Record<string, string>): Promise<string> {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'trellis-stubs-')))
  onTestFinished(() => rmSync(root, { recursive: true }))
  mkdirSync(join(root, 'other'))
  writeFileSync(join(root, 'main.ts'), "import { clock } from './clock.ts'; console.log(clock)")
  writeFileSync(join(root, 'clock.ts'), "export const clock = 'real'")
  writeFileSync(join(root, 'other/clock.ts'), "export const clock = 'virtual'")
  const options = { entryPoints: ['main.ts'], bundle: true, write: false, logLevel: 'silent' as const }
  const { outputFiles } = await build({ ...options, absWorkingDir: root, plugins: [stubs('other', names)] })
  return outputFiles![0]!.text
}

test('replaces a module', async () => {
  expect(await bundleWith({ 'clock.ts': 'clock' })).toContain('virtual')
})

test('fails the build when a stub matches no module', async () => {
  await expect(bundleWith({ 'clock.ts': 'clock', 'moved/clock.ts': 'clock' })).rejects.toThrow(
    'the stub other/clock.ts replaces nothing, because no module imports moved/clock.ts',
  )
})
