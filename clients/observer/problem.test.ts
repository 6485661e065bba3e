import { expect, test } from 'vitest'
import { ClientProblem } from './problem.ts'

test('only a line that the API knows as a crash is one, whatever the words of another problem', () => {
  const watch = { head: undefined, headSince: 0, problem: { text: 'consensus failure: reported', since: 0 } }
  const problem = new ClientProblem({ crashIn: line => (line === 'panic' ? 'printed' : undefined) }, watch)
  expect([problem.read('started'), problem.text]).toEqual([undefined, 'consensus failure: reported'])
  expect([problem.read('panic'), problem.text]).toEqual(['printed', 'printed'])
})
