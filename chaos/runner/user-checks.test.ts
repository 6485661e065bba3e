import { expect, test } from 'vitest'
import { RecordFold } from '../journal/fold.ts'
import type { RunRecord } from '../journal/record.ts'
import type { Session } from './session.ts'
import { startRepeatedChecks } from './user-checks.ts'

test('keeps tries from the time of a fault, also when earlier ones are reported after its start, as by a pod', async () => {
  const windows = [{ injectedAt: 1_000, liftedAt: 2_000 }]
  const fold = new RecordFold({ kind: 'run', record: { windows } as RunRecord })
  const { record } = fold
  async function* repeat() {
    for (let from = 0; from < 3_000; from += 200) yield { from, to: from + 10, exitCode: 0, output: '' }
  }
  const session = {
    experiment: { checks: [{ name: 'p', command: ['p'], node: 'a', everyMs: 190, timeoutMs: 1_000 }] },
    record,
    target: { commands: { repeat } },
    signal: new AbortController().signal,
    now: () => 3_000,
    recorder: { append: fold.apply.bind(fold) },
    waitUntil: () => {},
    testnet: { nodes: [] },
  }
  const end = await startRepeatedChecks(session as unknown as Session)
  await end()
  expect(record.checks![0]!.passes.map(({ from }) => from)).toEqual([0, 200, 1_000, 1_200, 2_000, 2_200])
})
