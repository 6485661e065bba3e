// The clock fault of the native tracer, on a program that is always about to read the time.
// @module-tag full
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { buildNativeTracer } from '../../foundation/native-build.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'

const run = promisify(execFile)
const fixtures = join(import.meta.dirname, '../fixtures')

test('changes the wall clocks of running and new programs, and nothing else, until the fault ends by itself', async () => {
  const built = buildNativeTracer()
  if ('problem' in built) throw new Error(built.problem)
  const { root, remove } = temporaryRoot()
  onTestFinished(remove)
  const reader = join(root, 'reader')
  await run('cc', ['-pthread', '-o', reader, join(fixtures, 'clock-reader.c')])
  const sidecar = [process.execPath, join(fixtures, 'clock-readings.ts'), root, reader]
  const { stdout } = await run(built.program, ['above', ...sidecar], { timeout: 100_000 })
  expect(JSON.parse(stdout)).toEqual({
    monotonicHours: 0,
    newProgram: -1,
    exemptProgram: 0,
    ownHours: 0,
    afterwards: 0,
  })
})
