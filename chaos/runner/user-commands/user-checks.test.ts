import { expect, test } from 'vitest'
import { RecordFold } from '../../journal/fold.ts'
import type { RunRecord } from '../../journal/record.ts'
import type { Commands } from '../../target/target.ts'
import type { Session } from '../session.ts'
import { startRepeatedChecks } from './user-checks.ts'

test('keeps the first tries before, during and after a fault', async () => {
  const windows = [{ injectedAt: 1_000, liftedAt: 2_000 }]
  const fold = new RecordFold({ kind: 'run', record: { windows } as RunRecord })
  const { record } = fold
  let time = -200
  const over = Promise.withResolvers<void>()
  const run: Commands['run'] = async (_, { onStart }) => {
    time += 200
    onStart()
    if (time === 3_000) over.resolve()
    return { exitCode: 0, output: '' }
  }
  const session = {
    experiment: { checks: [{ name: 'p', command: ['p'], node: 'a', everyMs: 1, timeoutMs: 1_000 }] },
    record,
    target: { commands: { run } },
    signal: new AbortController().signal,
    now: () => time,
    recorder: { append: fold.apply.bind(fold) },
    waitUntil: () => {},
    testnet: { nodes: [] },
  }
  const end = await startRepeatedChecks(session as unknown as Session)
  await over.promise
  await end()
  expect(record.checks![0]!.passes.map(({ from }) => from)).toEqual([0, 200, 1_000, 1_200, 2_000, 2_200])
})
