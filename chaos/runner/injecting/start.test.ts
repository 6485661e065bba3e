import { expect, test } from 'vitest'
import { healthyRun } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { historyOf } from '../../faults/history-of.ts'
import { heightAt, type RunRound } from '../../history/rounds.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import { startRecording } from '../recorder.ts'
import type { Session } from '../session.ts'
import type { Failpoint } from './failpoint.ts'
import { waitForStart } from './start.ts'

test('a fault without targets waits for its height', async () => {
  const run = healthyRun()
  const { experiment, testnet, injector } = run
  const now = () => 0
  const recorder = startRecording({ experiment, testnet, injector }, now)
  const rounds: RunRound[] = []
  /** Replays the rounds of the run until `find` has a result. */
  const until = async (find: () => unknown) => {
    for (const round of historyOf(run).rounds) {
      rounds.push(round)
      if (find() !== undefined) break
    }
    return find()
  }
  const session = {
    testnet,
    recorder,
    record: recorder.record,
    sampler: { rounds, until },
    halts: [],
    compiled: [],
    signal: new AbortController().signal,
    now,
    enteredAt: now,
    showWait: (_message: string, _until: number, wait: Promise<unknown>) => wait,
    compiledFault: () => compiled,
  }
  const fault = { ...experiment.faults[0], when: { height: 10, delayMs: 0 } }
  const compiled = { fault, targets: [], traits: {} } as unknown as CompiledFault
  const failpoint = { release: async () => {} } as Failpoint

  const options = { startedAt: 0, failpoint, calledOff: undefined }
  expect(await waitForStart(session as unknown as Session, compiled, options)).toBe(true)
  expect(heightAt(rounds, Infinity)).toBe(10)
})
