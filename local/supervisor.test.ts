import { expect, test } from 'vitest'
import { stateText } from './supervisor.ts'

test('nodes in the same state are listed together', () => {
  const starting = [...'abcdefgh'].map(name => ({ name, state: 'starting' as const }))
  expect(stateText([...starting, { name: 'i', state: 'waiting', reason: 'port 7 is taken' }])).toBe(
    'a, b, c, d, e, f and 2 more are starting; i is waiting (port 7 is taken)',
  )
})
