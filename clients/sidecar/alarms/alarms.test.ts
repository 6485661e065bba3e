import { appendFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { type Alarm, type AlarmSettings, exceptPanic } from '../../../api/client/alarm.ts'
import { Events } from '../../../runtime/observe/events.ts'
import { cometbftApiSpec } from '../../cometbft/spec.ts'
import { Alarms } from './alarms.ts'

function folder(): string {
  const dataDir = mkdtempSync(join(tmpdir(), 'trellis-alarms-'))
  onTestFinished(() => rmSync(dataDir, { recursive: true }))
  return dataDir
}

function sidecar(settings: AlarmSettings = {}, dataDir = folder()) {
  const events = new Events()
  const killed = new AbortController()
  const watch = new Alarms({ dataDir, settings, events, log: { warn() {} } }).watch(undefined, killed.signal)
  onTestFinished(() => watch.close())
  const read = watch.stream()
  const kept = () => events.standing().filter((event): event is Alarm => event.kind === 'alarm')
  return {
    events,
    killed,
    kept,
    write: (output: string) => output.split('\n').forEach(read),
    asserts: (text: string) => appendFileSync(watch.env.ANTITHESIS_SDK_LOCAL_OUTPUT!, text),
    end() {
      watch.close()
      return kept().map(({ name, text }) => `${name} | ${text}`)
    },
  }
}

function alarmsIn(output: string, settings?: AlarmSettings): string[] {
  const { write, end } = sidecar(settings)
  write(output)
  return end()
}

const RACE =
  'WARNING: DATA RACE\nWrite at 0x0c by goroutine 8:\n  main.add()\n      /src/pool.go:31 +0x3c\n=================='
const STACK =
  'goroutine 7 [running]:\nmain.rescue()\n\t/src/main.go:5 +0x1\npanic({0x6f, 0x7c})\n\truntime/panic.go:860 +0x1\nmain.get()\n\t/src/db.go:9 +0x2'

test.each([
  ['rejected msg on chID 0x40 from b089: unsolicited BlockResponse from peer b089', 0],
  ['assignment to entry in nil map', 2],
])('a connection of CometBFT that panics with "%s" raises %i alarms', (words, count) => {
  const panicked = `E[2026-12-31|01:51:16.905] MConnection panicked module=p2p err="${words}" stack=${JSON.stringify(STACK)}`
  const stopped = `E[2026-12-31|01:51:16.905] Stopping peer for error module=p2p err="recovered from panic: ${words}"`
  for (const own of [undefined, { panic: 'gives up' }, { panic: { except: 'harmless' } }])
    expect(alarmsIn(`${panicked}\n${stopped}`, exceptPanic(own, cometbftApiSpec.intendedPanic))).toHaveLength(count)
  expect(alarmsIn(`${panicked}\n${stopped}`), 'with another client').toHaveLength(2)
})

test.each([
  ['leveldb: closed', 0],
  ['write tcp 10.0.0.1:26657->10.0.0.2:43340: write: broken pipe', 0],
  ['index out of range', 1],
])('a request to CometBFT that panics with "%s" raises %i alarms', (words, count) => {
  const line = `E[2026-12-31|04:11:25.254] panic in RPC HTTP handler module=rpc-server err="${words}" stack=${JSON.stringify(STACK)}`
  expect(alarmsIn(line, exceptPanic(undefined, cometbftApiSpec.intendedPanic))).toHaveLength(count)
})

test('an old Tendermint that cannot send the error of such a request either raises no alarm', () => {
  const output = `Panic during RPC panic recovery: write tcp 10.0.0.1:26657->10.0.0.2:43340: i/o timeout\n${STACK}`
  expect(alarmsIn(output, exceptPanic(undefined, cometbftApiSpec.intendedPanic))).toEqual([])
  expect(alarmsIn(output), 'with another client').toHaveLength(1)
})

const RECOVERED = JSON.stringify(`recovered: runtime error: integer divide by zero\nstack:\n${STACK}: panic`)
const IN_TRANSACTION = `3:04AM ERR panic recovered in runTx err=${RECOVERED} module=server`

test.each([
  [IN_TRANSACTION, 'transaction-panic'],
  [`{"level":"error","err":${RECOVERED},"message":"panic recovered in runTx"}`, 'transaction-panic'],
  [
    '3:04AM INF proposal tallied results="handling x/gov proposal msg [id:1] PANICKED: runtime error: index out of range"',
    'transaction-panic',
  ],
  [`3:04AM ERR CONSENSUS FAILURE!!! err=${RECOVERED}`, 'panic'],
  [`3:04AM ERR worker died err=${RECOVERED}`, 'panic'],
  ['3:04AM ERR panic recovered in ProcessProposal panic="runtime error: index out of range"', 'panic'],
  [`panic: recovered: no funds\nstack:\n${STACK}`, 'panic'],
])('%j raises the alarm %s', (output, name) => {
  expect(alarmsIn(output).map(alarm => alarm.split(' ')[0])).toEqual([name])
})

test.each([
  ['division', { division: 'divide by zero' }],
  ['panic', { panic: { match: 'divide by zero' } }],
])("the user's pattern for %s goes before a panic in a transaction", (name, settings) => {
  expect(alarmsIn(IN_TRANSACTION, settings).map(alarm => alarm.split(' ')[0])).toEqual([name])
})

test('panics in transactions hide no other panic, and count as such where their own alarm is off', () => {
  const flood = Array.from({ length: 50 }, (_, index) => `${IN_TRANSACTION} try=${index}`).join('\n')
  expect(alarmsIn(`${flood}\npanic: no block`)).toContain('panic | panic: no block')
  expect(alarmsIn(IN_TRANSACTION, { 'transaction-panic': false })).toEqual([expect.stringMatching(/^panic /)])
})

test.each([
  [RACE, 'race | WARNING: DATA RACE (pool.go:31)'],
  ['WARNING: ThreadSanitizer: data race (pid=9)', 'race | WARNING: ThreadSanitizer: data race (pid=9)'],
  ['==9==ERROR: LeakSanitizer: detected memory leaks', 'sanitizer | ==9==ERROR: LeakSanitizer: detected memory leaks'],
  ['==9==WARNING: MemorySanitizer: use-of-it', 'sanitizer | ==9==WARNING: MemorySanitizer: use-of-it'],
  ['a.c:3:5: runtime error: signed overflow', 'sanitizer | a.c:3:5: runtime error: signed overflow'],
  [`panic: no block\n\n${STACK}`, 'panic | panic: no block (db.go:9)'],
  [`12:00:41 we go on after: nil\n${STACK}`, 'panic | 12:00:41 we go on after: nil (db.go:9)'],
  [
    `ERR task failed stack="${JSON.stringify(STACK).slice(1)}`,
    'panic | ERR task failed stack="goroutine 7 [running]: (db.go:9)',
  ],
  [
    "thread 'db' (12) panicked at src/db.rs:7:5:\nno column",
    "panic | thread 'db' (12) panicked at src/db.rs:7:5: no column",
  ],
  ...[
    'level=error msg="panic: no block"',
    'ERROR: panic: no block',
    '[Recovery] panic recovered:',
    "Thread 'main' panicked at 'no block', db.rs:7",
  ].map(line => [line, `panic | ${line}`]),
])('finds the alarm in %j', (output, alarm) => {
  expect(alarmsIn(`12:00:40 started\n${output}\n12:00:42 imported /src/other.go:1`)).toEqual([alarm])
})

test.each([
  "  --panic-on-error   don't panic: exit instead",
  'panic: false',
  'level=panic msg=started',
  'ERR panic recovered in runTx err="out of gas in location: WritePerByte; gasWanted: 200000"',
  'built with AddressSanitizer and the race detector',
  '==9==WARNING: AddressSanitizer failed to allocate 0x10 bytes',
  'goroutine 1 [running]:\nruntime.Goexit()\n\truntime/panic.go:636 +0x5e',
  'VM runtime error: out of gas',
  'WARN [01-05|03:04:05.678] Served eth_call conn=127.0.0.1:4 reqid=1 duration=1ms err="execution reverted: assert(false)"',
  '2027-01-05 03:04:05.678 [DBG] RPCS: Rejected transaction 0a1b: failed to validate input 0a1b:0',
  '    └─ ← [Revert] panic: arithmetic underflow or overflow (0x11)',
])('finds none in %j', output => {
  expect(alarmsIn(output)).toEqual([])
})

test.each<[AlarmSettings, string[]]>([
  [{ race: false }, []],
  [{ race: { except: 'pool\\.go' } }, []],
  [{ race: { except: 'other\\.go' } }, ['race']],
  [{ corrupt: 'bad (block|sum)' }, ['race', 'corrupt']],
  [{ corrupt: { match: 'bad', except: 'sum' } }, ['race']],
  [{ panic: 'bad sum' }, ['race', 'panic']],
])('the settings %j leave %j', (settings, names) => {
  expect(alarmsIn(`${RACE}\nbad sum`, settings).map(alarm => alarm.split(' ')[0])).toEqual(names)
})

test('a pattern that would backtrack without end is matched, and a flood leaves few alarms', () => {
  expect(alarmsIn(`${'a'.repeat(100_000)}!`.slice(-4_000), { slow: '^(a+)+$' })).toEqual([])
  expect(alarmsIn(Array.from({ length: 2_000 }, (_, index) => `panic: ${index}`).join('\n')).length).toBeLessThan(17)
})

test('after a kill of the node a race counts, but a panic does not', () => {
  const { killed, write, end } = sidecar()
  killed.abort()
  write(`panic: closed\n${STACK}\n${RACE}`)
  expect(end()).toEqual(['race | WARNING: DATA RACE (pool.go:31)'])
})

test('an alarm is unprovoked only until a run has asked for the alarms, and only in the first sidecar', () => {
  const dataDir = folder()
  const first = sidecar({}, dataDir)
  first.write(`${RACE}\npanic: early`)
  first.kept()
  vi.setSystemTime(Date.now() + 1)
  onTestFinished(() => void vi.useRealTimers())
  first.write('panic: late')
  first.end()
  const next = sidecar({}, dataDir)
  next.write('panic: after a restart')
  next.end()
  expect(next.kept().map(({ isUnprovoked }) => isUnprovoked)).toEqual([true, true, undefined, undefined])
})

const violation = (message: string): string =>
  `${JSON.stringify({ antithesis_assert: { assert_type: 'always', message, hit: true, condition: false } })}\n`

test('an assertion is read while its process runs, also after rubbish and in two parts', async () => {
  const { asserts, kept } = sidecar()
  asserts(`null\n{"antithesis_assert":1}\n${'x'.repeat(2 << 20)}\n${violation('a')}${violation('b').slice(0, 30)}`)
  await expect.poll(kept, { timeout: 20_000 }).toHaveLength(1)
  asserts(violation('b').slice(30))
  await expect.poll(kept, { timeout: 20_000 }).toMatchObject([{ text: 'always "a"' }, { text: 'always "b"' }])
})

test('the next sidecar reports what a killed one had begun to read, or had not read, and nothing twice', async () => {
  const dataDir = folder()
  const killed = sidecar({}, dataDir)
  killed.asserts(violation('read'))
  await expect.poll(killed.kept, { timeout: 20_000 }).toHaveLength(1)
  killed.write('WARNING: DATA RACE')
  await Promise.resolve()
  killed.asserts(violation('unread'))
  expect(sidecar({}, dataDir).end()).toEqual([
    'assertion | always "read"',
    'assertion | always "unread"',
    'race | WARNING: DATA RACE',
  ])
})
