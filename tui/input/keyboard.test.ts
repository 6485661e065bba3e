import { PassThrough } from 'node:stream'
import * as fc from 'fast-check'
import { createElement } from 'react'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { ink } from '../../test/fixtures/dashboard-screen.ts'
import type { UserInput } from './apply-input.ts'
import { MAX_PASTE_CHARS } from './paste-guard.ts'

const { Keyboard } = await import('./keyboard.ts')

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }))
afterEach(() => void vi.useRealTimers())

/** React renders in one turn of the event loop, and runs the effects in a later one. */
const TURNS_OF_A_RENDER = 5

async function nextTurns(count: number): Promise<void> {
  for (let turn = 0; turn < count; turn++) await new Promise(resolve => setImmediate(resolve))
}

/** Sends the texts to a keyboard in Ink, one in each read. A number is a pause in milliseconds. Silence follows. */
async function inputsOf(...steps: readonly (string | number)[]): Promise<UserInput[]> {
  const inputs: UserInput[] = []
  const stdin = Object.assign(new PassThrough(), { isTTY: true, setRawMode: () => {} })
  const keyboard = createElement(Keyboard, { onInput: input => inputs.push(input) })
  const app = ink.render(keyboard, {
    stdin,
    stdout: new PassThrough().resume(),
    exitOnCtrlC: false,
    patchConsole: false,
  })
  for (const step of [...steps, 50]) {
    if (typeof step === 'string') stdin.write(step)
    else vi.advanceTimersByTime(step)
    await nextTurns(typeof step === 'string' ? 1 : TURNS_OF_A_RENDER)
  }
  app.unmount()
  return inputs
}
const names = async (...steps: readonly (string | number)[]): Promise<string[]> =>
  (await inputsOf(...steps)).flatMap(input => (input.kind === 'keys' ? input.names : [`paste ${input.text}`]))
const marked = (text: string): string => `\u001b[200~${text}\u001b[201~`

test.each<[string, string[]]>([
  ['j', ['j']],
  ['G', ['G']],
  ['é', ['é']],
  [' ', [' ']],
  ['\r', ['enter']],
  ['\n', ['enter']],
  ['\t', ['tab']],
  ['\u001b', ['esc']],
  ['\u001b[A', ['up']],
  ['\u001bOA', ['up']],
  ['\u001b[1;5B', ['down']],
  ['\u001b[5~\u001b[6~', ['pageup', 'pagedown']],
  ['\u001b[H\u001bOF\u001b[1~\u001b[4~', ['home', 'end', 'home', 'end']],
  ['\u007f\b\u001b[3~', ['backspace', 'backspace', 'backspace']],
  ['\u0003\u0004\u001a', ['ctrl-c', 'ctrl-d', 'ctrl-z']],
  // These were typed one after the other, but are read together.
  ['\u001bj', ['esc', 'j']],
  ['\u001b\u001b', ['esc', 'esc']],
  // These are unknown: F1 in three terminals, a change of focus, and a zero byte.
  ['\u001bOP\u001b[11~\u001b[[A\u001b[I\u0000', []],
])('%j is %j', async (text, keys) => expect(await names(text)).toEqual(keys))

test('a sequence in pieces is one key, and an escape before a pause is esc', async () => {
  expect(await names('\u001b', '[', 'A')).toEqual(['up'])
  expect(await names('\u001b', 50, '[', 'A')).toEqual(['esc', '[', 'A'])
})

test.each([
  ['jjjj', ['j', 'j', 'j', 'j']],
  ['r\r', ['r', 'enter']],
  ['\u001b[Ay', ['up', 'y']],
  ['y\u0003', ['y', 'ctrl-c']],
])('the keys of the read %j are reported together', async (text, keys) =>
  expect(await inputsOf(text)).toEqual([{ kind: 'keys', names: keys }]),
)

describe('pasted text is not read as keys', () => {
  const junk = 'q\ry\u0003\u0004\u001b[A'
  test.each<[string, string[]]>([
    ['marked', [marked(junk)]],
    ['marked, in pieces', ['\u001b[200', `~${junk.slice(0, 4)}`, junk.slice(4), '\u001b[2', '01~']],
    ['with an end mark inside', [marked(`${junk}\u001b[201~q`)]],
    ['without marks', [junk.repeat(100), 'q']],
  ])('%s', async (_name, chunks) => {
    expect(new Set((await inputsOf(...chunks)).map(({ kind }) => kind))).toEqual(new Set(['paste']))
  })
  test('keys work again after a paste, even without its end mark', async () => {
    expect(await names(marked('x'), 200, 'q')).toEqual(['paste x', 'q'])
    expect(await names('\u001b[200~lost', 100, 'y', 2_600, 'q')).toEqual(['q'])
  })
  test('no paste is read as keys or kept whole, whatever its text and pieces', () =>
    fc.assert(
      fc.property(
        fc.array(fc.oneof(fc.constantFrom('\u001b', '\u001b[201~', '\u001b[20', 'q', '\r', 'y'), fc.string()), {
          maxLength: 400,
        }),
        fc.integer({ min: 1, max: 50 }),
        async (parts, size) => {
          const text = marked(parts.join(''))
          const chunks = Array.from({ length: Math.ceil(text.length / size) }, (_, at) =>
            text.slice(at * size, (at + 1) * size),
          )
          for (const input of await inputsOf(...chunks)) expect(input.kind).toBe('paste')
        },
      ),
      { numRuns: 30 },
    ))
  test('only the beginning of a long paste is kept', async () => {
    expect(await inputsOf(marked('x'.repeat(5_000)))).toEqual([{ kind: 'paste', text: 'x'.repeat(MAX_PASTE_CHARS) }])
  })
  test('an escape at the end of a piece of a paste is no key, however late the next piece is', async () => {
    const inputs = await inputsOf(`${'text '.repeat(200)}\u001b`, 1_000)
    expect(inputs.map(({ kind }) => kind)).toEqual(['paste', 'paste'])
  })
})
