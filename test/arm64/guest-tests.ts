// Runs the tests of the tracer inside the virtual machine, with Vitest's runner alone: Vite would need minutes there.
import type { RunnerTask, SerializedConfig } from 'vitest'
import { startTests } from 'vitest/internal/browser'

const files: Readonly<Record<string, () => Promise<unknown>>> = {
  clock: () => import('../process/native-clock.test.ts'),
  failpoints: () => import('../process/native-failpoints.test.ts'),
  breakpoints: () => import('../process/native-breakpoints.test.ts'),
  disk: () => import('../process/native-disk.test.ts'),
}
const config = {
  root: '/',
  setupFiles: [],
  name: '',
  sequence: { hooks: 'stack', setupFiles: 'list', seed: 0 },
  maxConcurrency: 1,
  testTimeout: 360_000,
  hookTimeout: 360_000,
  tags: [{ name: 'full' }],
  tagsFilter: ['!full'],
}
// The runner and `expect.poll` read the settings and the running test there.
const worker = { config, ctx: {}, current: undefined as unknown }
Object.assign(globalThis, { __vitest_worker__: worker })

const report = ({ name, result }: RunnerTask): void =>
  console.log(`${result?.state}: ${name}`, ...(result?.errors ?? []).map(error => `\n${error.message}\n${error.diff}`))

const results = await startTests(process.argv.slice(2), {
  config: config as unknown as SerializedConfig,
  importFile: name => files[name]!(),
  onBeforeRunTask: task => (worker.current = task),
  onAfterRunTask: report,
})
results.forEach(report)
process.exit()
