import { expect, test } from 'vitest'
import { endText } from './process-end.ts'

test('the reason of a Go program that panics is its message, not the end of its stack', () => {
  const written = 'started\npanic: wrong app hash\n\ngoroutine 1 [running]:\nmain.main()\n\t/src/main.go:9 +0x25\n'
  expect(endText(2, null, written)).toBe('ended with exit code 2: panic: wrong app hash')
})

test.each([
  [
    'a fatal error of Go',
    2,
    'fatal error: out of memory\n\ngoroutine 1:\nmain.main()\n',
    ': fatal error: out of memory',
  ],
  [
    'a panic of Rust',
    101,
    "thread 'main' panicked at src/db.rs:7:5:\nno such column\nnote: run with `RUST_BACKTRACE=1`\n",
    ": thread 'main' panicked at src/db.rs:7:5: no such column",
  ],
  [
    'an exception of Node.js',
    1,
    'TypeError: no head\n    at main (a.js:1:1)\n\nNode.js v24.1.0\n',
    ': TypeError: no head',
  ],
  [
    'the cause of an exception of Java',
    1,
    'Exception in thread "main" java.lang.RuntimeException: no start\n\tat A.main(A.java:1)\nCaused by: java.io.EOFException\n\t... 1 more\nclosing\n',
    ': Caused by: java.io.EOFException',
  ],
  ['a sanitizer', 1, '==7==ERROR: AddressSanitizer: SEGV\n==7==ABORTING\n', ': ==7==ERROR: AddressSanitizer: SEGV'],
  ['no recovered panic', 1, '12:00:41 http: panic serving 10.0.0.1:80: nil\nError: no space\n', ': Error: no space'],
  ['an error above the usage', 1, 'Error: unknown flag\nUsage:\n  chaind start\n', ': Error: unknown flag'],
  ['an error without a mark above the usage', 1, 'no home\nUsage:\n  chaind\n\nFlags:\n  -h  help\n', ': no home'],
  [
    'the error before an orderly shutdown',
    1,
    '[ERR] no key\n[INF] closing\n[INF] done\n',
    ': [ERR] no key; then [INF] done',
  ],
  ['no logged error before a plain line', 1, '[ERR] a peer left\nno space left\n', ': no space left'],
  ['a line in colours', 1, '\u001b[31mERR\u001b[0m no space left\n', ': ERR no space left'],
  ['the last line without an error', 1, 'started\nno space left\n', ': no space left'],
  ['the last line after a clean end', 0, 'error: a peer left\nhalting\n', ': halting'],
  ['nothing of a silent program', 1, '', ''],
])('quotes %s', (_, code, written, words) => {
  expect(endText(code, null, written)).toBe(`ended with exit code ${code}${words}`)
})

test('keeps the reason at the end of a long error', () => {
  const written = `panic: failed to execute '${'{"key":"value"}'.repeat(100)}': insufficient fee\n`
  expect(endText(2, null, written)).toMatch(/panic: failed to execute .*….*: insufficient fee$/)
})

test('keeps a long error apart from the long line after it', () => {
  const written = `[ERR] ${'a'.repeat(300)}: no key\n[INF] ${'b'.repeat(300)} done\n`
  expect(endText(1, null, written)).toMatch(/: \[ERR\] a+…a+: no key; then \[INF\] b+…b+ done$/)
})
