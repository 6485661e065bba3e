import { expect, test } from 'vitest'
import { wrap } from './width.ts'

test.each([
  ['healed in 5.3 s after', ['healed in', '5.3 s after']],
  ['at least 80 %, or', ['at least', '80 %, or']],
  ['no crash (8 nodes)', ['no crash', '(8 nodes)']],
  ['on miner-3 again', ['on miner-3', 'again']],
  ['see issue 12 https://a.b/c', ['see issue 12', 'https://a.b/c']],
])('keeps a number with its unit, and with nothing else: %s', (text, lines) => expect(wrap(text, 13)).toEqual(lines))

test('a line does not break within a short command', () =>
  expect(wrap('see with `trellis status` why', 18)).toEqual(['see with', '`trellis status`', 'why']))
