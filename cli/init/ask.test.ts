import { PassThrough } from 'node:stream'
import { expect, test } from 'vitest'
import { askerAt } from './ask.ts'

const question = { text: 'Which?', choices: { one: 'the first', second: 'the other' }, guess: 'one' }

function terminal() {
  const input = new PassThrough()
  const output = new PassThrough({ encoding: 'utf8' })
  const stop = new AbortController()
  return { input, output, stop, ask: askerAt(input, output, stop.signal) }
}

test('shows the choices, repeats a question until the answer is one, and takes the guess for an empty line', async () => {
  const { input, output, ask } = terminal()
  const first = ask(question)
  input.write('third\n second \n')
  expect(await first).toBe('second')
  expect(output.read()).toBe(
    '\nWhich?\n  one     the first\n  second  the other\n[one] Please write one of one, second.\n[one] ',
  )
  const second = ask(question)
  input.write('\n')
  expect(await second).toBeUndefined()
})

test('takes the guesses once the input has ended', async () => {
  const { input, ask } = terminal()
  input.end()
  expect([await ask(question), await ask(question)]).toEqual([undefined, undefined])
})

test('ends at an interruption', async () => {
  const { stop, ask } = terminal()
  const asked = ask(question)
  stop.abort(new Error('interrupted'))
  await expect(asked).rejects.toThrow('interrupted')
})
