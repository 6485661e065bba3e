import { expect, test } from 'vitest'
import { shareOf, wholeOf } from './shares.ts'
import { percentage } from './units.ts'

/** Every percentage with one or two decimals, and the hundredths of a percent that it has. */
const percentages = Array.from({ length: 10_000 }, (_, index) => index + 1).flatMap(
  (hundredths): [string, number][] => {
    const whole = Math.floor(hundredths / 100)
    const rest = hundredths % 100
    const texts = [`${whole}.${String(rest).padStart(2, '0')}%`]
    if (rest % 10 === 0) texts.push(`${whole}.${rest / 10}%`)
    if (rest === 0) texts.push(`${whole}%`)
    return texts.map(text => [text, hundredths])
  },
)
const MAX_COUNT = 1_000

test('the share of every count is that of whole numbers, for every percentage with up to two decimals', () => {
  const wrong: string[] = []
  for (const [text, hundredths] of percentages) {
    const share = percentage(text)
    for (let count = 1; count <= MAX_COUNT; count++) {
      const exact = (count * hundredths + 9_999 - ((count * hundredths + 9_999) % 10_000)) / 10_000
      if (shareOf(count, share) !== exact) wrong.push(`${text} of ${count}: ${shareOf(count, share)}, not ${exact}`)
    }
  }
  expect(wrong.slice(0, 5)).toEqual([])
})

test('the whole of which a part is the share, for every percentage with up to two decimals', () => {
  const wrong: string[] = []
  for (const [text, hundredths] of percentages) {
    for (let part = 1; part <= 32; part++) {
      const exact = (part * 10_000 - ((part * 10_000) % hundredths)) / hundredths
      const found = wholeOf(part, percentage(text))
      if (found !== exact) wrong.push(`${part} is ${text} of ${found}, not ${exact}`)
    }
  }
  expect(wrong.slice(0, 5)).toEqual([])
})

test('a percentage is the number that its digits say', () => {
  for (const [text, hundredths] of percentages) expect(percentage(text)).toBe(Number(`${hundredths}e-4`))
})
