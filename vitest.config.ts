import { join } from 'node:path'
import { defineConfig } from 'vitest/config'
import { inOrder } from './test/in-order.ts'
import SlowestFiles from './test/slowest-files.ts'
import { cacheFolder } from './tools/cache-folder.ts'

// As bin/trellis has it, for the processes that tests start themselves.
process.env.NODE_COMPILE_CACHE ??= join(cacheFolder(), 'compiled')

const shared = { pool: 'forks' as const, testTimeout: 120_000, hookTimeout: 120_000 }
const networks = { ...shared, testTimeout: 360_000, hookTimeout: 360_000 }

// `npm test` runs `unit` and `everyday`, `npm run test:all` runs everything. Unit and property tests are beside the code
// they test; tests with whole networks of processes are in test/. A project begins when the one before it has ended.
// `*.api.test.ts` use a real API server (test/cluster/api-tier.setup.ts); `*.kernel.test.ts` use network namespaces. Both
// are skipped, with the reason, where those are missing.
const apiTests = '**/*.api.test.ts'
const kernelTests = '**/*.kernel.test.ts'
const everydayTests = 'test/everyday/**'
// What judges how a network heals, or measures it, does not run beside tests that start hundreds of processes.
const judgingTests = [
  'test/clients/namespaces.test.ts',
  'test/local/{judge,repeat}.test.ts',
  'test/observability/observability.test.ts',
  'test/process/{chaos,chaos-library,joining,matrix}.test.ts',
  'test/readme.test.ts',
  'test/runner/run.test.ts',
  'test/stacks/life.test.ts',
  'test/watch/partition.test.ts',
  'test/web/page.test.ts',
  'test/web/light-node.test.ts',
]
// Their results do not depend on the speed of the machine, so CI runs them in the time that the cases in a cluster leave.
const untimedTests = ['test/process/{simulated-*,gossip-model}.test.ts', 'test/chart/templates.test.ts']
// Runs three testnets at a time, and judges them.
const clientFaults = 'test/clients/faults.test.ts'
// They start first, so that no project ends with one long file on an idle machine.
const longestTests = [
  'chaos/adversary/adversary',
  'test/everyday/simulated',
  'test/operator/command.api',
  'test/operator/crash.api',
  'test/process/kill',
  'test/process/simulated-examples',
  'test/stacks/life',
  'test/process/chaos',
  'test/clients/namespaces',
  'test/readme',
  'test/process/chaos-library',
  'test/process/joining',
  'test/observability/observability',
  'test/process/matrix',
].map(name => `${name}.test.ts`)

export default defineConfig({
  test: {
    reporters: ['default', new SlowestFiles()],
    sequence: { sequencer: inOrder(longestTests) },
    projects: [
      {
        test: {
          ...shared,
          name: 'unit',
          include: ['{api,foundation,clients,companion,node,operator,chaos,sim,tui,web,tools,dashboards}/**/*.test.ts'],
          exclude: [apiTests],
          // Files share their modules: to load these anew for each file takes as long as the tests.
          isolate: false,
          // Many wait for connections.
          maxWorkers: 3,
          sequence: { groupOrder: 0 },
        },
      },
      {
        test: {
          ...networks,
          name: 'everyday',
          include: ['test/everyday/**/*.test.ts'],
          globalSetup: ['test/cluster/api-tier.setup.ts'],
          maxWorkers: 2,
          sequence: { groupOrder: 1 },
        },
      },
      {
        test: {
          ...networks,
          name: 'api',
          include: [`{api,operator,tools,test}/${apiTests}`],
          exclude: [everydayTests],
          globalSetup: ['test/cluster/api-tier.setup.ts'],
          // They wait for most of their time, as do those of the next project.
          maxWorkers: 4,
          sequence: { groupOrder: 2 },
        },
      },
      {
        test: {
          ...networks,
          name: 'process',
          include: ['test/**/*.test.ts'],
          exclude: [
            'test/cluster/**',
            everydayTests,
            apiTests,
            kernelTests,
            clientFaults,
            ...judgingTests,
            ...untimedTests,
          ],
          maxWorkers: 3,
          sequence: { groupOrder: 3 },
        },
      },
      {
        test: {
          ...networks,
          name: 'judging',
          include: judgingTests,
          maxWorkers: 3,
          sequence: { groupOrder: 5 },
        },
      },
      {
        test: {
          ...shared,
          name: 'untimed',
          include: untimedTests,
          testTimeout: 900_000,
          hookTimeout: 900_000,
          maxWorkers: 2,
          sequence: { groupOrder: 7 },
        },
      },
      { test: { ...networks, name: 'clients', include: [clientFaults], sequence: { groupOrder: 6 } } },
      {
        test: {
          ...networks,
          name: 'kernel',
          include: [`test/agent/${kernelTests}`],
          globalSetup: ['test/agent/tools.setup.ts'],
          maxWorkers: 1,
          sequence: { groupOrder: 4 },
        },
      },
    ],
  },
})
