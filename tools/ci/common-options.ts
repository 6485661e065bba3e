// What all projects of Vitest have in common, also those in a cluster.
import { join } from 'node:path'
import type { ProjectConfig } from 'vitest/node'
import { cacheFolder } from '../../foundation/programs/cache-folder.ts'
import { retryOnOverload } from './repeats.ts'
import { repositoryRoot, testTags } from './test-files.ts'

// As bin/trellis has it, for the workers and for the processes that tests start themselves.
process.env.NODE_COMPILE_CACHE ??= join(cacheFolder(), 'compiled')
// Otherwise each geth spends its first six seconds of CPU time on tables that only blobs need.
process.env.GETH_CRYPTO_KZG_LAZY ??= 'true'
// Every run leaves a folder. Those of a test without its own TRELLIS_HOME must not land among the user's.
process.env.XDG_STATE_HOME = join(repositoryRoot, 'node_modules/.cache/state')
delete process.env.TRELLIS_RUNS
delete process.env.TRELLIS_FAILURE_DATA
// Tests compare what programs print, and Node warns when this meets their NO_COLOR.
delete process.env.FORCE_COLOR

export const commonOptions = {
  pool: 'forks',
  tags: testTags,
  retry: retryOnOverload,
  setupFiles: ['tools/ci/measure.setup.ts', 'test/property-seed.ts'].map(path => join(repositoryRoot, path)),
  // Node loads all TypeScript but the test files itself. Vite would transform each module again in every run, and turn each
  // use of an import into the call of a getter.
  server: { deps: { external: [/(?<!\.test|\.setup|property-seed)\.ts$/] } },
  execArgv: ['--min-semi-space-size=32'],
} satisfies ProjectConfig
