import { expect, test } from 'vitest'
import { parseResources } from '../../chaos/experiment/resources.ts'
import { bad, good } from '../../test/fixtures/api/testnet-cases.ts'
import { InputError } from '../parsing/errors.ts'

test.each(good)('%s is a Testnet', (_name, text) => {
  const parsed = parseResources(text, 'demo.yaml')
  expect(parsed).toHaveLength(1)
  expect(parsed[0]?.value.kind).toBe('Testnet')
})

test.each([
  ['{}', 'does not say when it comes'],
  ['{ every: 50, lasts: 1d }', 'a wait has no fixed boundary'],
  ['{ every: 50, at: "2030-01-01T00:00:00Z" }', 'is a time, but `every` counts blocks'],
  ['{ every: 1d, at: 5 }', 'is a height, but `every` is a duration'],
  ['{ at: "2030-13-01T00:00:00Z" }', 'is no valid date'],
  ['{ every: 0 }', 'below the minimum'],
  ['{ lasts: 9999d }', 'at most 3650d'],
])('the entry %s of a calendar is refused', (entry, message) => {
  const spec = `{ chain: { calendar: { epoch: ${entry} } }, groups: [{ name: miner, role: miner }] }`
  const text = `{ apiVersion: trellis.dev/v1alpha1, kind: Testnet, metadata: { name: demo }, spec: ${spec} }`
  expect(problemsOf(text)).toMatchObject([
    { path: expect.stringContaining('spec.chain.calendar.epoch'), message: expect.stringContaining(message) },
  ])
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
