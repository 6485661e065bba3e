import { expect, test } from 'vitest'
import { describeExit } from '../../api/observing/node-exit.ts'
import { CRASHED_AT_START } from '../../runtime/supervisor/restart-policy.ts'
import { cannotRunError, notReadyError } from './start-failure.ts'

const exitAfter = (output: readonly string[], code = 1) =>
  describeExit({ at: 0, code, signal: null, output: output.join('\n') })

/** Returns the lines that a user sees when the client has crashed with this output. */
function shownFor(output: readonly string[], more: object = {}): string[] {
  const node = { name: 'a-0', state: 'failed' as const, reason: CRASHED_AT_START, exits: [exitAfter(output)], ...more }
  const { message, fix, detail } = cannotRunError('net', node, output)
  return [`${message}; ${fix}`, ...detail]
}

const headline = 'a-0 crashed twice at its start: it ended with exit code 1'

test('an error of one line is in the message, and a longer one below it, whole and once', () => {
  expect(shownFor(['no such flag'])).toEqual([`${headline}: no such flag; correct that and run it again`])
  const output = ['loading', `Error: ${'a long text '.repeat(50)}`, '    at main (client.js:3)']
  expect(shownFor(output)).toEqual([`${headline}; correct that and run it again. The node printed:`, ...output])
})

test('a very long output loses its middle, but not the panic in it', () => {
  const lines = (text: string): string[] => Array.from({ length: 100 }, (_, index) => `${text} ${index}`)
  const shown = shownFor([...lines('step'), 'panic: no genesis', ...lines('goroutine')])
  expect(shown[0]).toContain(`${headline}: panic: no genesis;`)
  expect([shown[1], shown[11], shown.at(-1)]).toEqual(['step 0', '… 151 more lines …', 'goroutine 99'])
})

test('the help for flags is left out, and so causes no hint about namespaces', () => {
  const help = ['Usage:', '  chaind start [flags]', 'Flags:', '  --halt  blocks are refused from here', 'Global Flags:']
  const shown = shownFor(['starting', ...help, '  --home', 'no genesis'], { inside: { host: '', udpPorts: [] } })
  expect(shown.slice(1)).toEqual(['starting', 'no genesis'])
})

test.each([
  ['dial tcp: lookup example.org: no such host', true, true],
  ['dial tcp: lookup example.org: no such host', false, false],
  ['unknown flag: --prot', true, false],
])('after "%s", with a namespace: %s, the hint about namespaces appears: %s', (line, isInside, appears) => {
  const shown = shownFor([line], isInside ? { inside: { host: '10.99.0.1', udpPorts: [] } } : {})
  expect(shown.join().includes('namespaces')).toBe(appears)
})

test('a timeout names the nodes by state, and blames the machine only when nothing else explains it', () => {
  const starting = (name: string) => ({ name, state: 'starting' }) as const
  expect(notReadyError([starting('a-0'), starting('a-1')], 3, 4_000)).toMatchObject({
    code: 'not-ready',
    message: '2 of 3 nodes are not ready after 4 s: a-0, a-1 are starting',
    fix: expect.stringContaining('start fewer nodes'),
  })
  expect(
    notReadyError([starting('a-0'), { ...starting('a-1'), exits: [exitAfter(['boom'])] }], 3, 4_000),
  ).toMatchObject({
    code: 'node-failed',
    message: expect.stringContaining(
      'a-0 is starting; a-1 is starting (after a crash: it ended with exit code 1: boom)',
    ),
    fix: expect.stringMatching(/^correct that/),
  })
})
