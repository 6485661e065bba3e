import { expect, onTestFinished, test, vi } from 'vitest'
import { healthyRun } from '../../test/fixtures/chaos/recorded-runs.ts'
import { entriesOf, linesOf } from '../../test/support/journal-of-record.ts'
import type { RunRequest } from '../driver.ts'
import { timeLeftText } from '../model/time-left.ts'
import { receiveJournal } from './journal.ts'

test('the countdown of a fault that begins between two samples starts at its duration', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const run = healthyRun()
  const window = run.windows[0]!
  const at = window.plannedStart + 300
  const windows = [{ ...window, plannedStart: at, injectedAt: at, plannedEnd: at + 20_000 }]
  const shown: string[] = []
  const onProgress: RunRequest['onProgress'] = ({ faults }) => void shown.push(timeLeftText(faults[0]!, Date.now()))
  const { onText } = receiveJournal({ onProgress } as RunRequest)
  for (const line of linesOf(entriesOf({ ...run, windows }))) {
    vi.advanceTimersByTime(1_000)
    onText(line)
  }
  expect(shown.find(Boolean)).toBe('20 s left')
})
