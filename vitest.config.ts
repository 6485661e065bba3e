import { join } from 'node:path'
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config'
import { cacheFolder } from './foundation/cache-folder.ts'
import { inOrder } from './test/in-order.ts'
import SlowestFiles from './test/slowest-files.ts'
import { retryOnOverload } from './tools/ci/repeats.ts'
import { findTestFiles, type TestProjectName, testTags } from './tools/ci/test-files.ts'

// As bin/trellis has it, for the processes that tests start themselves.
process.env.NODE_COMPILE_CACHE ??= join(cacheFolder(), 'compiled')
// Tests compare what programs print, and Node warns when this meets their NO_COLOR.
delete process.env.FORCE_COLOR

const limits = (ms: number) => ({ testTimeout: ms, hookTimeout: ms })
const apiServer = ['test/cluster/api-tier.setup.ts']

// A project begins when the one before it has ended. test/README.md says which file belongs to which.
const projects: Record<Exclude<TestProjectName, 'cluster'>, TestProjectInlineConfiguration['test']> = {
  // Files share their modules: to load these anew for each file takes as long as the tests. Many wait for connections.
  unit: { maxWorkers: 3, isolate: false, ...limits(120_000) },
  everyday: { maxWorkers: 2, globalSetup: apiServer },
  // They wait for most of their time, as do those of the next project.
  api: { maxWorkers: 4, globalSetup: apiServer },
  process: { maxWorkers: 3 },
  kernel: { maxWorkers: 1, globalSetup: ['test/agent/tools.setup.ts'] },
  judging: { maxWorkers: 3 },
  alone: { maxWorkers: 1 },
  untimed: { maxWorkers: 2, ...limits(900_000) },
}
const files = findTestFiles()

export default defineConfig({
  test: {
    reporters: ['default', new SlowestFiles()],
    sequence: { sequencer: inOrder(files.filter(({ tags }) => tags.includes('long')).map(({ path }) => path)) },
    tags: testTags,
    projects: Object.entries(projects).map(([name, own], groupOrder) => ({
      test: {
        name,
        include: files.filter(({ project }) => project === name).map(({ path }) => path),
        pool: 'forks',
        tags: testTags,
        setupFiles: ['test/property-seed.ts'],
        sequence: { groupOrder },
        retry: retryOnOverload,
        // The default of 1 s would test the speed of the machine.
        expect: { poll: { timeout: 30_000 } },
        ...limits(360_000),
        ...own,
      },
    })),
  },
})
