// The waits and clocks of single programs in a time lapse. clients/time-lapse.test.ts has whole testnets.
// @module-tag full
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { findNativeTracer } from '../../foundation/native-program.ts'
import { timeLapseEnvironment, toTrueTime } from '../../foundation/time-lapse.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'

const tracer = findNativeTracer()
if ('problem' in tracer) console.log(`skipped: ${tracer.problem}`)

describe.skipIf('problem' in tracer)('a time lapse', () => {
  const { root, remove } = temporaryRoot()
  afterAll(remove)
  const waiter = join(root, 'waiter')
  beforeAll(() => void execFileSync('cc', ['-static', '-o', waiter, join(import.meta.dirname, '../fixtures/waiter.c')]))
  const lapse = { factor: 50, origin: Date.now() - 60_000 }
  const outputOf = (...command: string[]): string =>
    String(
      execFileSync((tracer as { program: string }).program, ['above', ...command], {
        env: { ...process.env, ...timeLapseEnvironment(lapse) },
      }),
    )

  test('shortens every kind of wait, and ends none early', () => {
    const waits = outputOf(waiter).trim().split('\n')
    expect(waits).toHaveLength(12)
    for (const line of waits) {
      const ms = Number(line.split(' ')[1])
      expect(ms, line).toBeGreaterThanOrEqual(4_999)
      // Unchanged, it would take 250 s by the program's clock.
      expect(ms, line).toBeLessThan(150_000)
    }
  })

  test('gives the programs that a node starts the date that the runner computes', () => {
    const before = Date.now()
    const dates = outputOf('sh', '-c', `date +%s%3N; "${process.execPath}" -p 'String(Date.now())'`).trim().split('\n')
    expect(
      dates.map(date => toTrueTime(lapse, Number(date))).filter(at => at >= before && at <= Date.now() + 1),
    ).toHaveLength(2)
  })
})
