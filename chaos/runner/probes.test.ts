import { expect, test } from 'vitest'
import type { RunRecord } from '../journal/record.ts'
import { startProbes } from './probes.ts'
import type { Session } from './session.ts'

test('keeps tries from the time of a fault, also when earlier ones are reported after its start, as by a pod', async () => {
  const record = { windows: [{ injectedAt: 1_000, liftedAt: 2_000 }] } as RunRecord
  async function* repeat() {
    for (let from = 0; from < 3_000; from += 200) yield { from, to: from + 10, exitCode: 0, output: '' }
  }
  const session = {
    experiment: { probes: [{ name: 'p', command: ['p'], node: 'a', everyMs: 190, timeoutMs: 1_000 }] },
    record,
    target: { commands: { repeat } },
    signal: new AbortController().signal,
    now: () => 3_000,
    save: async () => {},
    waitUntil: () => {},
  }
  const end = await startProbes(session as unknown as Session)
  await end()
  expect(record.probes![0]!.passes.map(({ from }) => from)).toEqual([0, 200, 1_000, 1_200, 2_000, 2_200])
})
