import { expect, test } from 'vitest'
import { explainExit } from './node-exit.ts'

const line = (level: string, msg: string, fields = {}): string =>
  JSON.stringify({ time: '2026-01-01T00:00:00.000Z', level, msg, ...fields })
const halted = { code: 0, reason: 'ended with exit code 0: halting' }

test.each([
  ['the client of a sidecar', 1, null, ['halting', line('error', 'client ended', { exit: halted })], halted],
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
  expect(explainExit(code, signal, lines)).toEqual(expected)
})
