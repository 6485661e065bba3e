import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config'
import { inOrder } from './test/in-order.ts'
import { commonOptions } from './tools/ci/common-options.ts'
import { findTestFiles, type TestProjectName, testTags } from './tools/ci/test-files.ts'

const limits = (ms: number) => ({ testTimeout: ms, hookTimeout: ms })
const apiTier = { globalSetup: ['test/cluster/api-tier.setup.ts'] }

interface Phase {
  readonly maxWorkers: number
  readonly projects: Partial<Record<TestProjectName, TestProjectInlineConfiguration['test']>>
}

// A phase begins when the one before it has ended. test/README.md says which file belongs to which project.
const phases: readonly Phase[] = [
  {
    maxWorkers: 3,
    projects: {
      everyday: {},
      // Files share their modules: to load these anew for each file takes as long as the tests.
      unit: { isolate: false, ...limits(120_000) },
    },
  },
  // These wait for most of their time.
  { maxWorkers: 4, projects: { api: apiTier, process: {} } },
  { maxWorkers: 3, projects: { kernel: { globalSetup: ['test/agent/tools.setup.ts'] } } },
  { maxWorkers: 3, projects: { judging: {} } },
  { maxWorkers: 1, projects: { alone: {} } },
  // A tier gives these only idle time, so their deadlines allow for all that runs beside them.
  { maxWorkers: 2, projects: { untimed: { ...limits(900_000), expect: { poll: { timeout: 300_000 } } } } },
  // Each of these needs about ten minutes of CPU time.
  { maxWorkers: 2, projects: { emulated: { ...apiTier, ...limits(3_600_000) } } },
]
const files = findTestFiles()

/** Vitest starts large files first. These are small but slow, and a phase would end with one of them on an idle machine. */
const slowFiles = [
  'clients/guide-programs',
  'clients/preset-files',
  'sites/processes',
  'sites/image',
  'sites/compose',
  'process/simulated-examples',
  'adversary/more-seeds',
].map(name => `test/${name}.test.ts`)

export default defineConfig({
  test: {
    sequence: { sequencer: inOrder(slowFiles) },
    tags: testTags,
    projects: phases.flatMap(({ maxWorkers, projects }, groupOrder) =>
      Object.entries(projects).map(([name, own]) => ({
        test: {
          ...commonOptions,
          name,
          include: files.filter(({ project }) => project === name).map(({ path }) => path),
          maxWorkers,
          sequence: { groupOrder },
          // The default of 1 s would test the speed of the machine.
          expect: { poll: { timeout: 30_000 } },
          ...limits(360_000),
          ...own,
        },
      })),
    ),
  },
})
