import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { builtProgram, cacheFolder } from './cache-folder.ts'

test.each([
  { version: 'v1.0.0', folder: 'tools-chaind-v1.0.0-go1.27.5', isFound: true },
  { version: 'v1.0.0', folder: 'tools-chaind-v1.0.0-devel go1.24-a2fa5433', isFound: true },
  { version: 'v1.0.0-rc1', folder: 'tools-chaind-v1.0.0-rc1-go1.27.5', isFound: true },
  { version: 'v1.0.0', folder: 'tools-chaind-v1.0.0-rc1-go1.27.5', isFound: false },
  { version: 'v1.0.0', folder: 'tools-chaind-v1.0.0-go1.27.5.partial-7', isFound: false },
])('$folder counts as a build of $version: $isFound', ({ version, folder, isFound }) => {
  const home = mkdtempSync(join(tmpdir(), 'trellis-cache-'))
  vi.stubEnv('XDG_CACHE_HOME', home)
  onTestFinished(() => {
    vi.unstubAllEnvs()
    rmSync(home, { recursive: true })
  })
  mkdirSync(join(cacheFolder(), folder), { recursive: true })
  expect(builtProgram('chaind', version)).toBe(isFound ? join(cacheFolder(), folder, 'chaind') : undefined)
})
