// The clock fault of the native tracer, on a program that is always about to read the time, through the vDSO and past it.
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryRoot } from '../local/testnet-folder.ts'
import { sanitizedTracer } from '../support/sanitized-tracer.ts'

const run = promisify(execFile)
const fixtures = join(import.meta.dirname, '../fixtures')

test('changes the wall clocks of running and new programs, and nothing else, until the fault ends, and reports whether it could', async () => {
  const built = sanitizedTracer()
  if ('problem' in built) throw new Error(built.problem)
  const { root, remove } = temporaryRoot()
  onTestFinished(remove)
  const reader = join(root, 'reader')
  await run('cc', ['-pthread', '-o', reader, join(fixtures, 'clock-reader.c')])
  const unwritable = join(root, 'unwritable')
  await run('cc', ['-o', unwritable, join(fixtures, 'clock-unwritable.c')])
  const waiter = join(root, 'waiter')
  await run('cc', ['-pthread', '-o', waiter, join(fixtures, 'clock-waiter.c')])
  const sidecar = [process.execPath, join(fixtures, 'clock-readings.ts'), root, reader, unwritable, waiter]
  const { stdout } = await run(built.program, ['above', ...sidecar], { timeout: 100_000 })
  expect(JSON.parse(stdout)).toEqual({
    reportsWithoutClient: false,
    monotonicHours: 0,
    reportsDuring: true,
    newProgram: -1,
    isNewReaderOff: true,
    exemptProgram: 0,
    ownHours: 0,
    afterwards: { hours: 0, reports: false },
    failedWrite: { refusal: expect.stringMatching(/^the clock of process \d+ cannot be changed/), reports: false },
    // A jump of 48 hours, and on top of it a skew of one hour back.
    jumped: {
      reports: true,
      newProgram: 47,
      runningCommand: 48,
      newCommand: 48,
      exemptProgram: 0,
      waits: 'all ended on time\n',
    },
  })
})
