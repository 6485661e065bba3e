import { defineConfig } from 'vitest/config'
import { retryOnOverload } from '../../tools/ci/repeats.ts'
import { testTags } from '../../tools/ci/test-files.ts'
import { inOrder } from '../in-order.ts'

// Cases share the cluster, and most of their time is waiting. They run in phases: what everything else relies on; what can
// go on side by side; what kills the operator; what takes machines, the operator or the definitions away, and at the very
// end what looks back at the whole run. Whole testnets that are judged by how they heal have the machine to themselves.
// `scrape` also runs alone: with so few samples, one conflict from another case would raise an alert.
const first = [
  ...['quickstart', 'scrape', 'clients', 'library'],
  ...['chaos-partition', 'chaos-command', 'cosmos', 'twins', 'disks'],
]
// So that the calm phase does not end with one long file on an idle cluster.
const longestCalm = ['chaos-control', 'images', 'causes', 'removal']
const killing = ['scale', 'rollout', 'suspend']
const last = ['platform', 'namespaces', 'permissions']

const files = (names: readonly string[]): string[] => names.map(name => `cases/${name}.test.ts`)
const order = [...first, ...killing, ...last]

interface Phase {
  readonly name: string
  readonly include: string[]
  readonly exclude?: string[]
  readonly maxWorkers: number
}

const phases: readonly Phase[] = [
  { name: 'first', include: files(first), maxWorkers: 1 },
  { name: 'calm', include: ['cases/*.test.ts'], exclude: files(order), maxWorkers: 3 },
  { name: 'killing', include: files(killing), maxWorkers: 3 },
  { name: 'last', include: files(last), maxWorkers: 1 },
]

/** main.ts gives the cases their cluster. */
export default defineConfig({
  test: {
    root: 'test/cluster',
    tags: testTags,
    sequence: { sequencer: inOrder(files([...order, ...longestCalm])) },
    projects: phases.map((phase, index) => ({
      test: {
        ...phase,
        root: 'test/cluster',
        tags: testTags,
        pool: 'forks' as const,
        // Of order 0, what has one worker would run after all others.
        sequence: { groupOrder: index + 1 },
        retry: retryOnOverload,
        testTimeout: 600_000,
        hookTimeout: 600_000,
      },
    })),
  },
})
