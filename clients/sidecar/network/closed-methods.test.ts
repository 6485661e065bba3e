import { expect, test } from 'vitest'
import { screenCalls } from './closed-methods.ts'

const screen = (text: string) => screenCalls(text, { closedMethods: ['stop', 'admin_*'] })

test.each([
  ['a call', '{"jsonrpc":"2.0","id":1,"method":"eth_chainId","params":[]}'],
  ['a batch', '[{"id":1,"method":"stopwatch"},{"id":"b","method":"b"}]'],
  ['numbers that a double would change', '{"id":1,"method":"send","params":[0.00000001,123456789012345678901]}'],
])('passes %s unchanged', (_, text) => {
  expect(screen(text)).toEqual({ allowed: text })
})

test.each([
  ['a key in another case', '{"method":"help","METHOD":"stop"}'],
  ['a repeated key', '{"method":"stop","method":"help"}'],
])('gives the client no second method through %s', (_, text) => {
  expect(screen(text)).toEqual({ allowed: '{"method":"help"}' })
})

test.each([
  ['a name', '{"id":7,"method":"stop"}', { id: 7, error: { code: -32_601 } }],
  ['a prefix, with an escape', '{"id":7,"method":"\\u0061dmin_peers"}', { id: 7, error: { code: -32_601 } }],
  [
    'a batch with one',
    '[{"id":1,"method":"a"},{"id":2,"method":"stop"}]',
    [
      { id: 1, error: {} },
      { id: 2, error: {} },
    ],
  ],
  ['two messages in one', '{"method":"a"}{"method":"stop"}', { error: { code: -32_600 } }],
  ['no method', '{"Method":"stop"}', { error: { code: -32_600 } }],
  ['a batch in a batch', '[[{"method":"stop"}]]', { error: { code: -32_600 } }],
])('refuses %s', (_, text, answer) => {
  expect(JSON.parse(screen(text).refusal!)).toMatchObject(answer)
})
