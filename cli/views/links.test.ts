import { expect, test } from 'vitest'
import { linkWith } from '../../api/control/link.ts'
import { linksText } from './links.ts'

const line = linkWith({ delayMs: 100, jitterMs: 20, correlation: 0.25, loss: 0.005, rate: 250_000_000 })

test('links within one region take one line, and none when they are open', () => {
  expect(linksText([{ from: 'default', to: 'default', link: line }], 80)).toBe(
    'All links: delay 100 ms, jitter 20 ms, correlation 25 %, loss 0.5 %, at most 250 MB/s',
  )
  expect(linksText([{ from: 'default', to: 'default', link: { drop: false } }], 80)).toBeUndefined()
})

test('delays between regions are a table, other properties are listed by pair', () => {
  const ways = ['a', 'b', 'c'].flatMap(from => ['a', 'b', 'c'].map(to => ({ from, to })))
  const links = ways.map(({ from, to }) => ({
    from,
    to,
    link: from === to ? linkWith({ rate: 1_250_000 }) : from === 'a' ? line : linkWith({ delayMs: 7.25, loss: 0.01 }),
  }))
  expect(linksText(links, 80)).toBe(`One-way latency between regions, ms
FROM \\ TO    a       b       c
a            0  100±20  100±20
b          7.3       0     7.3
c          7.3     7.3       0
a to a, b to b, c to c: at most 1.25 MB/s
a to b, a to c: correlation 25 %, loss 0.5 %, at most 250 MB/s
b to a, b to c, c to a, c to b: loss 1 %`)
})
