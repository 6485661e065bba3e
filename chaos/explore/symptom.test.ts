import { expect, test } from 'vitest'
import type { Verdict } from '../../api/results/verdict.ts'
import { failsLike } from './symptom.ts'

/** The lines after the first are those of the stack. */
function crash(output: string, cause = 'proof') {
  const [lastWords, ...evidence] = output.split('\n')
  const value = `a-1 crashed 0.3 s after its restart: it ended with exit code 2: ${lastWords}`
  const findings = [{ id: 'crash', passed: false, cause, value, evidence }]
  return { finding: 'crash', verdict: { result: 'failed', findings } as unknown as Verdict }
}
const nilAt = (line: string): string =>
  `panic: nil pointer dereference\nruntime.sigpanic() /go/src/runtime/signal_unix.go:9\nmain.step() /src/${line}`

test.each([
  ['panic: wrong state root at height 12, expected 0a3f', 'panic: wrong state root at height 310, expected c77e'],
  ['panic: the index is damaged at block 12', 'ERROR: opening the store: the index is damaged at block 7'],
  ['panic: late-0 cannot open /tmp/net-abcdef/index.db', 'panic: full-1 cannot open /tmp/net-fedcba/index.db'],
  ['panic: block 9 has no par…', 'panic: block 9 has no paren…'],
  ["thread 'main' panicked at src/db.rs:10:5: no value", "thread 'worker' panicked at src/db.rs:10:5: no value"],
  [nilAt('vote.go:7'), 'panic: nil pointer dereference'],
  ['dialing a peer', 'imported a block from a-2'],
])('crashes with %j and %j are alike', (first, second) => {
  expect([failsLike(crash(first), crash(second)), failsLike(crash(second), crash(first))]).toEqual([true, true])
})

test.each([
  ['panic: cannot open the store: bad index', 'panic: cannot open the store: lock taken'],
  ['Error: no undo data', 'imported a block from a-2'],
  ['panic: open /data/state: EOF', 'panic: open /data/wal: EOF'],
  ["thread 'main' panicked at src/db.rs:10:5: no value", "thread 'main' panicked at src/db.rs:99:5: no value"],
  [nilAt('vote.go:7'), nilAt('sync.go:7')],
  ['KeyError: 12', 'AssertionError'],
  ['java.lang.NullPointerException', 'java.lang.IllegalStateException: double vote'],
])('crashes with %j and %j differ', (first, second) => {
  expect([failsLike(crash(first), crash(second)), failsLike(crash(second), crash(first))]).toEqual([false, false])
})

test('a missed limit does not repeat a proof', () => expect(failsLike(crash('', 'promise'), crash(''))).toBe(false))
