import { expect, test } from 'vitest'
import { PreflightFailed } from '../../chaos/runner/phases/preflight.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { LocalError } from '../../local/errors.ts'
import {
  aborted,
  heal,
  idleFault,
  lateTimers,
  type RecordChange,
  reorgsUpTo,
  runWith,
} from '../../test/fixtures/chaos/record-changes.ts'
import { SlowStartError, UsageError } from '../errors.ts'
import { mayBeOfSlowness, mayHaveLackedRoom } from './repeat.ts'

const late = lateTimers(0, Infinity)
const unsteady: RecordChange = run => void Object.assign(run, { steady: false, windows: [] })
const slowHeal = heal({ withinMs: 300 })

test.each<[string, RecordChange[], string, boolean]>([
  ['a slow heal on a late machine', [slowHeal, late], 'inconclusive', true],
  ['no steady state on a late machine', [unsteady, late], 'inconclusive', true],
  ['no steady state after one short delay', [unsteady, lateTimers(0, 3_000)], 'inconclusive', false],
  ['no steady state on a quiet machine', [unsteady], 'inconclusive', false],
  ['an abort on a late machine', [unsteady, late, aborted], 'inconclusive', false],
  ['a fault without effect', [idleFault], 'inconclusive', false],
  ['a broken limit on a late machine', [reorgsUpTo(2), late], 'failed', false],
  ['a pass on a late machine', [late], 'passed', false],
])('a run with %s', (_name, changes, result, isRepeated) => {
  const record = runWith(...changes)
  const verdict = judge(record)
  expect([verdict.result, mayHaveLackedRoom({ verdict, record })]).toEqual([result, isRepeated])
})

test.each<[string, Error, boolean]>([
  ['nodes that are still starting', new LocalError('not-ready', '2 of 4 nodes are not ready', 'wait'), true],
  ['pods that are still starting', new SlowStartError('net is not ready', 'wait'), true],
  ['pods that keep crashing', new UsageError('net is not ready', 'wait', 'not-ready'), false],
  ['blocks that come later than the file says', new PreflightFailed(['late'], { mayBeOfSlowness: true }), true],
  ['a check that fails before the faults', new PreflightFailed(['the check is broken']), false],
  ['a client that crashes at its start', new LocalError('node-failed', 'a crashed', 'correct that'), false],
  ['a bug of Trellis', new TypeError('x is undefined'), false],
])('a busy machine and %s', (_name, error, explains) => expect(mayBeOfSlowness(error)).toBe(explains))
