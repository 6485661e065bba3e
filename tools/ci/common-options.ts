// The options and the environment that all Vitest projects share, including those that run in a cluster.
import { join } from 'node:path'
import type { ProjectConfig } from 'vitest/node'
import { cacheFolder } from '../../foundation/programs/cache-folder.ts'
import { retryOnOverload } from './repeats.ts'
import { repositoryRoot, testTags } from './test-files.ts'

// Vitest's workers, and the processes that tests start, use the same cache of compiled code as bin/trellis.
process.env.NODE_COMPILE_CACHE ??= join(cacheFolder(), 'compiled')
// Otherwise each geth spends its first six seconds of CPU time on tables that only blobs need.
process.env.GETH_CRYPTO_KZG_LAZY ??= 'true'
// Every run leaves a folder behind. If a test sets no TRELLIS_HOME, its folders must not end up among the user's own.
process.env.XDG_STATE_HOME = join(repositoryRoot, 'node_modules/.cache/state')
delete process.env.TRELLIS_RUNS
delete process.env.TRELLIS_FAILURE_DATA
// Tests compare what programs print, and Node prints a warning if both FORCE_COLOR and the tests' NO_COLOR are set.
delete process.env.FORCE_COLOR

export const commonOptions = {
  pool: 'forks',
  tags: testTags,
  retry: retryOnOverload,
  setupFiles: ['tools/ci/measure.setup.ts', 'test/property-seed.ts'].map(path => join(repositoryRoot, path)),
  // Vite transforms only the test files and their setup, and Node itself loads all other TypeScript. Otherwise Vite
  // would transform each module again in every run, and turn each use of an import into the call of a getter.
  server: { deps: { external: [/(?<!\.test|\.setup|property-seed)\.ts$/] } },
  execArgv: ['--min-semi-space-size=32'],
} satisfies ProjectConfig
