import { expect, test } from 'vitest'
import {
  createProcess,
  occupy,
  pauseProcess,
  play,
  resumeProcess,
  runnerProcess,
  type SimulatedProcess,
  schedule,
  virtualNow,
} from './clock.ts'

/** Runs events of `[process, due, cost]`; resolves to `[index, time]` in the order in which they ran. */
async function run(...events: (readonly [SimulatedProcess, number, number])[]): Promise<number[][]> {
  const start = virtualNow()
  const ran: number[][] = []
  for (const [index, [process, dueMs, costMs]] of events.entries())
    schedule(process, dueMs, () => {
      ran.push([index, virtualNow() - start])
      occupy(costMs)
    })
  await play(() => ran.length === events.length)
  return ran
}

test('events of a busy process wait in the order in which they were due, and other processes do not', async () => {
  const busy = createProcess(1, 1)
  const other = createProcess(2, 1)
  const ran = await run([busy, 0, 10], [busy, 10, 0], [busy, 2, 5], [busy, 1, 5], [other, 3, 0])
  expect(ran.join(' ')).toBe('0,0 4,3 3,10 2,15 1,20')
})

test('events that wait for a busy process also wait for the end of its pause', async () => {
  const process = createProcess(0, 1)
  schedule(runnerProcess, 5, () => pauseProcess(process))
  schedule(runnerProcess, 50, () => resumeProcess(process))
  expect((await run([process, 0, 10], [process, 1, 1], [process, 20, 0])).join(' ')).toBe('0,0 1,50 2,51')
})
