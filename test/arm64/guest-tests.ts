// Runs the tests of the tracer inside the virtual machine, with Vitest's runner alone: Vite would need minutes there.
import { startTests, type Task, type VitestRunnerConfig } from '@vitest/runner'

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
// `expect.poll` reads its settings and the running test there.
const worker = { config, current: undefined as unknown }
Object.assign(globalThis, { __vitest_worker__: worker })

const report = ({ name, result }: Task): void =>
  console.log(`${result?.state}: ${name}`, ...(result?.errors ?? []).map(error => `\n${error.message}\n${error.diff}`))

const results = await startTests(process.argv.slice(2), {
  config: config as unknown as VitestRunnerConfig,
  importFile: name => files[name]!(),
  onBeforeRunTask: task => (worker.current = task),
  onAfterRunTask: report,
})
results.forEach(report)
process.exit()
