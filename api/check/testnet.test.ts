import { expect, test } from 'vitest'
import { parseResources } from '../../chaos/experiment/resources.ts'
import { bad, good } from '../../test/fixtures/api/testnet-cases.ts'
import { InputError } from '../errors.ts'

test.each(good)('%s is a Testnet', (_name, text) => {
  const parsed = parseResources(text, 'demo.yaml')
  expect(parsed).toHaveLength(1)
  expect(parsed[0]?.value.kind).toBe('Testnet')
})

test.each(bad)('$name is refused', ({ text, problems }) => {
  const reported = problemsOf(text)
  expect(reported.map(({ path }) => path)).toEqual(problems.map(([path]) => path))
  for (const [index, [, message, fix]] of problems.entries()) {
    expect(reported[index]?.message).toContain(message)
    expect(reported[index]?.fix).toContain(fix)
    expect(reported[index]?.fix).not.toBe('')
    expect(reported[index]).toMatchObject({ file: 'demo.yaml', line: 1 })
  }
})

function problemsOf(text: string) {
  try {
    parseResources(text, 'demo.yaml')
  } catch (error) {
    if (error instanceof InputError) return error.problems
    throw error
  }
  return []
}
