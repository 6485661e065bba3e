import { expect, test } from 'vitest'
import { Chance } from '../../foundation/math/chance.ts'
import { TypeChoice } from './type-choice.ts'

test('a type that has not succeeded is preferred, but less and less', () => {
  const choice = new TypeChoice([{ name: 'new' }, { name: 'done' }, { name: 'never', whyLeftOut: 'excluded' }])
  choice.noteSuccess('done')
  const chance = new Chance('types')
  const chosen = Array.from({ length: 4_000 }, () => choice.next(chance))
  const shareIn = (some: typeof chosen): number => some.filter(type => type === 'new').length / some.length
  expect(new Set(chosen)).toEqual(new Set(['new', 'done']))
  expect(shareIn(chosen.slice(0, 50))).toBeGreaterThan(0.7)
  expect(shareIn(chosen.slice(-2_000))).toBeLessThan(0.56)
  expect(choice.next(chance, () => false)).toBeUndefined()
})
