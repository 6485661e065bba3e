import { defineConfig } from 'vitest/config'
import { commonOptions } from '../../tools/ci/common-options.ts'
import { testTags } from '../../tools/ci/test-files.ts'
import { inOrder } from '../in-order.ts'

// Cases share the cluster, and run in phases. The quickstart installs the operator, and the one verdict has the machine to itself.
// The others mostly wait for pods and judge nothing, so they run side by side. Then one stops the store that all use, and the last one
// looks back at the whole run.
const first = ['quickstart', 'chaos-partition', 'attach', 'sites']
const last = ['store-outage', 'afterwards']

const files = (names: readonly string[]): string[] => names.map(name => `cases/${name}.test.ts`)
const order = [...first, ...last]

interface Phase {
  readonly name: string
  readonly include: string[]
  readonly exclude?: string[]
  readonly maxWorkers: number
}

const phases: readonly Phase[] = [
  { name: 'first', include: files(first), maxWorkers: 1 },
  { name: 'together', include: ['cases/*.test.ts'], exclude: files(order), maxWorkers: 3 },
  { name: 'last', include: files(last), maxWorkers: 1 },
]

/** main.ts gives the cases their cluster. */
export default defineConfig({
  test: {
    root: 'test/cluster',
    tags: testTags,
    sequence: { sequencer: inOrder(files(order)) },
    projects: phases.map((phase, index) => ({
      test: {
        ...commonOptions,
        ...phase,
        root: 'test/cluster',
        // Of order 0, what has one worker would run after all others.
        sequence: { groupOrder: index + 1 },
        testTimeout: 600_000,
        hookTimeout: 600_000,
      },
    })),
  },
})
