import { expect, test } from 'vitest'
import { healthyRun } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { journalInto, parseJournal } from '../../journal/lines.ts'
import { startRecording } from '../recorder.ts'
import { recordStalls } from './background.ts'

test('the journal shows a stall of the event loop, also one with which the run ends', async () => {
  const lines: string[] = []
  const { experiment, testnet, injector } = healthyRun()
  const journal = journalInto(line => lines.push(line))
  const recorder = startRecording({ experiment, testnet, injector }, Date.now, journal)
  const over = new AbortController()
  const recording = recordStalls({ recorder, now: Date.now }, over.signal)
  const blockedAt = Date.now()
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600)
  over.abort()
  await recording
  recorder.append({ kind: 'end' })
  const [stall = { from: 0, to: 0 }, ...others] = parseJournal(lines.join('')).runnerStalls ?? []
  expect(others).toEqual([])
  expect(stall.to).toBeGreaterThan(blockedAt + 590)
  expect(stall.to - stall.from).toBeGreaterThan(490)
})
