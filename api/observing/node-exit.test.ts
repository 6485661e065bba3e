import { expect, test } from 'vitest'
import { describeExit, type EndRequest, isCrash, lastOutputOf, linesToRead, readExits } from './node-exit.ts'

const line = (level: string, msg: string, fields = {}): string =>
  JSON.stringify({ time: '2026-01-01T00:00:00.000Z', level, msg, ...fields })
const halted = { at: 7, code: 0, reason: 'ended with exit code 0: halting' }

test.each([
  [
    'a defect of a node, without its stack',
    1,
    null,
    [line('error', 'defect', { error: 'Error: no head\n    at main' }), line('info', 'block')],
    { code: 1, reason: 'ended with exit code 1: defect: Error: no head' },
  ],
  ['a program that writes plain text', 1, null, ['old data'], { code: 1, reason: 'ended with exit code 1: old data' }],
  ['a program that wrote nothing', 7, null, [], { code: 7, reason: 'ended with exit code 7' }],
  ['a kill', null, 'SIGKILL', [line('error', 'http')], { code: null, reason: 'was ended by SIGKILL' }],
])('explains the end of %s', (_, code, signal, lines, expected) => {
  const exits = readExits({ at: 7, code, signal }, lines)
  expect(exits).toMatchObject([expected])
  expect(exits.every(isCrash)).toBe(true)
})

test.each<[EndRequest['sent'], number | string, boolean, string]>([
  [['SIGTERM'], 0, false, 'got SIGTERM, and 2.0 s later ended with exit code 0'],
  [['SIGTERM'], 130, false, 'got SIGTERM, and 2.0 s later ended with exit code 130'],
  [['SIGTERM'], 143, false, 'got SIGTERM, and 2.0 s later ended with exit code 143'],
  [['SIGTERM'], 'SIGTERM', false, 'got SIGTERM, and 2.0 s later was ended by SIGTERM'],
  [['SIGKILL'], 'SIGKILL', false, 'was ended by SIGKILL'],
  [['SIGTERM'], 2, true, 'got SIGTERM, and 2.0 s later ended with exit code 2: panic: closed'],
  [['SIGTERM'], 'SIGABRT', true, 'got SIGTERM, and 2.0 s later was ended by SIGABRT'],
  [['SIGTERM', 'SIGKILL'], 'SIGKILL', true, 'still ran 2.0 s after SIGTERM, and was ended by SIGKILL'],
])('after %j, an end with %s is a crash: %s', (sent, end, crashes, reason) => {
  const how = typeof end === 'number' ? { code: end, signal: null } : { code: null, signal: end }
  const [exit] = readExits({ at: 3_000, ...how }, ['panic: closed'], { askedBy: 'experiment', at: 1_000, sent })
  expect(exit).toMatchObject({ askedBy: 'experiment', sent, tookMs: 2_000, reason, output: 'panic: closed' })
  expect(isCrash(exit!)).toBe(crashes)
})

test("the ends of a client's processes take the place of the node's, and a process that Trellis ended says so", () => {
  const exits = [halted, { ...halted, at: 507, process: 'signer', askedBy: 'trellis' as const }]
  expect(
    readExits({ at: 9_000, code: 0, signal: null, client: { exits } }, [], { askedBy: 'user', at: 0 }),
  ).toMatchObject([
    { at: 7, askedBy: 'user' },
    { at: 507, askedBy: 'trellis', process: 'signer' },
  ])
})

test('a kill does not claim a crash that came before it', () => {
  const client = { error: 'it panicked', exits: [{ at: 7, code: 2, reason: 'panicked' }] }
  expect(readExits({ at: 9, code: 1, signal: null, client }, [], { askedBy: 'experiment', at: 8 })).toEqual(
    client.exits,
  )
})

test("finds a panic above a long stack in a container's log", () => {
  const stack = Array.from({ length: 500 }, () => ['main.(*Store).Save(0xc0000a2000)', '\t/src/store.go:31 +0x27'])
  const log = ['committed a block', 'panic: wrong app hash', '', 'goroutine 1 [running]:', ...stack.flat()]
  const exit = describeExit({ at: 7, code: 2, signal: null, ...lastOutputOf(log.slice(-linesToRead(2))) })
  expect(exit.reason).toBe('ended with exit code 2: panic: wrong app hash')
})
