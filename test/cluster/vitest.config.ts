import { defineConfig } from 'vitest/config'
import { commonOptions } from '../../tools/ci/common-options.ts'
import { testTags } from '../../tools/ci/test-files.ts'
import { inOrder } from '../in-order.ts'

// Cases share the cluster, and run in phases. Within a phase they start in the order of its list, so the long ones come first.
/** These install or change the operator, and their verdicts need the machine to themselves. */
const alone = ['quickstart', 'chaos-partition', 'attach', 'sites', 'chain-life', 'one-verdict']
/** These mostly wait for pods. Every case that no list names runs beside them. */
const together = ['clients', 'inside-nodes', 'results', 'faults']
/** One case stops the store of results for a minute. The others run no experiment, so they do not miss it. */
const withoutStore = ['life', 'images', 'store-outage', 'platform', 'causes', 'registry']
/** This case checks what the whole run has left behind. */
const last = ['afterwards']

const files = (names: readonly string[]): string[] => names.map(name => `cases/${name}.test.ts`)
const order = [...alone, ...together, ...withoutStore, ...last]

interface Phase {
  readonly name: string
  readonly include: string[]
  readonly exclude?: string[]
  readonly maxWorkers: number
}

const phases: readonly Phase[] = [
  { name: 'first', include: files(alone), maxWorkers: 1 },
  {
    name: 'together',
    include: ['cases/*.test.ts'],
    exclude: files([...alone, ...withoutStore, ...last]),
    maxWorkers: 3,
  },
  { name: 'without-store', include: files(withoutStore), maxWorkers: 4 },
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
        // The order starts at 1, because Vitest runs a project with the order 0 and one worker after all others.
        sequence: { groupOrder: index + 1 },
        testTimeout: 600_000,
        hookTimeout: 600_000,
      },
    })),
  },
})
