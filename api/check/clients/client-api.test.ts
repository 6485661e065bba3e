import { expect, test } from 'vitest'
import { checkExpression } from './client-api.ts'

test.each([
  [['api', 'notReady'], "$get('/health').loading", ['cannot send a request with `$get`']],
  [['lookup', 'absent'], "$rpc('known', [$id]) = false", ['cannot send a request with `$rpc`']],
  [['api', 'notReady'], '$exists(get)', []],
  [['api', 'head', 'peers'], "$get('/peers')", []],
])('allows requests in expressions, except in those that test an answer: %s: %s', (path, text, messages) => {
  expect(checkExpression(path, text, []).map(({ message }) => message)).toEqual(messages)
})
