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
    const faults = [{ name: 'cut', state, until: 18_000, targets: [], sides: [] }]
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
      [8, 'waiting', { phase: 'steady-state', until: 60_000 }],
      [0, 'waiting', {}],
      [0, 'injecting', {}],
      [10, 'active', {}],
      [0, 'lifting', {}],
      [0, 'over', {}],
      [1, 'over', { phase: 'heal', until: 27_000 }],
    ),
  ).toEqual(['steady state: waiting for it', 'fault cut, 10 s left', 'fault cut, 5 s left', 'healing: waiting for it']))

test('a longer wait for a fault gets a line', () =>
  expect(logOf([8, 'waiting', {}], [1, 'active', {}])).toEqual(['fault: waiting for it', 'fault cut, 10 s left']))

test('a phase gets another line when it waits for something else, and not when the nodes change', () =>
  expect(
    logOf(
      [10, 'over', { phase: 'observe', until: 100_000 }],
      [10, 'over', { phase: 'observe', until: 100_000, silent: ['a'] }],
      [1, 'over', { phase: 'observe', until: 100_000, message: 'a block' }],
      [20, 'over', { phase: 'observe', until: 100_000, message: 'a vote' }],
    ),
  ).toEqual(['observing: waiting for it', 'observing: waiting for a block', 'observing: waiting for a vote']))

test('a line that stays true says for how long, also after a note', () =>
  expect(
    logOf([31, 'waiting', { phase: 'preflight' }], [30, 'waiting', { phase: 'preflight', notes: ['slow'] }]),
  ).toEqual([
    'checking: waiting for it',
    'checking: waiting for it (for 30 s)',
    'note: slow',
    'checking: waiting for it (for 60 s)',
  ]))
