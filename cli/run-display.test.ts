import { expect, onTestFinished, test, vi } from 'vitest'
import type { FaultProgress, RunProgress } from '../chaos/progress/progress.ts'
import { ProgressDisplay } from './progress.ts'
import { RunDisplay } from './run-display.ts'
import type { Terminal } from './terminal.ts'

type Step = readonly [seconds: number, state: FaultProgress['state'], progress: Partial<RunProgress>]

/** Returns the lines that a log gets of a run with these steps. */
function logOf(...steps: Step[]): string[] {
  vi.useFakeTimers({ now: 0 })
  onTestFinished(() => void vi.useRealTimers())
  const lines: string[] = []
  const log = new ProgressDisplay({ live: false, columns: () => 80, write: text => void lines.push(text.trim()) })
  const display = new RunDisplay(log, { live: false } as Terminal)
  for (const [seconds, state, progress] of steps) {
    const faults = [{ name: 'cut', state, until: 7_000, targets: [], sides: [] }]
    const nothing = { message: 'it', until: null, heads: [], views: [], silent: [], notes: [] }
    display.update({ ...nothing, phase: 'inject', faults, ...progress })
    vi.advanceTimersByTime(seconds * 1_000)
  }
  display.close()
  return lines
}

test('a log gets a line for each phase and each fault, and none for the moments between them', () =>
  expect(
    logOf(
      [1, 'waiting', { phase: 'steady-state', until: 60_000 }],
      [0, 'injecting', {}],
      [6, 'active', {}],
      [0, 'lifting', {}],
      [0, 'over', {}],
      [1, 'over', { phase: 'heal', until: 27_000 }],
    ),
  ).toEqual([
    'steady state, at most 60 s left: waiting for it',
    'fault cut, 6 s left',
    'fault cut, 1 s left',
    'healing, at most 20 s left: waiting for it',
  ]))

test('a phase gets another line when it waits for something else, and not for its countdown', () =>
  expect(
    logOf(
      [20, 'over', { phase: 'observe', until: 100_000 }],
      [1, 'over', { phase: 'observe', until: 100_000, message: 'a block' }],
      [20, 'over', { phase: 'observe', until: 100_000, message: 'a vote' }],
    ),
  ).toEqual([
    'observing, at most 100 s left: waiting for it',
    'observing, at most 80 s left: waiting for a block',
    'observing, at most 75 s left: waiting for a vote',
  ]))

test('a line that stays true says for how long, also after a note', () =>
  expect(
    logOf([31, 'waiting', { phase: 'preflight' }], [30, 'waiting', { phase: 'preflight', notes: ['slow'] }]),
  ).toEqual([
    'checking: waiting for it',
    'checking: waiting for it (for 30 s)',
    'note: slow',
    'checking: waiting for it (for 60 s)',
  ]))
