// Runs in the worker before each test file, and passes the file's times to reporter.ts.
import { flushCompileCache } from 'node:module'
import { afterAll } from 'vitest'
import { startCpuMeter } from './cpu-meter.ts'

const startedMs = performance.now()
const stopCpuMeter = startCpuMeter()

// The first hook that is registered runs last.
// biome-ignore lint/correctness/noEmptyPattern: Vitest reads the fixtures from this pattern
afterAll(({}, file) => {
  // Vitest kills its workers, so Node would not keep what it has compiled.
  flushCompileCache()
  file.meta.times = { cpu: stopCpuMeter(), wall: (performance.now() - startedMs) / 1_000 }
})
