import { expect, test } from 'vitest'
import { selectMetrics } from './read-metrics.ts'

const text = `# TYPE queue gauge
queue{kind="votes",peer="a} \\" b"} 2 1700000000000
queue{subkind="votes"} 1.5e1
queue{kind="blocks"} NaN
# TYPE queue_total counter
queue_total 7
delay {quantile="0.5"} -3
backlog{peer="a"} 0
backlog{peer="b"} +Inf
margin -Inf
`

test.each([
  ['queue', 17],
  ['queue{kind="votes"}', 2],
  ['queue{kind="votes", peer="a"}', undefined],
  ['queue{kind="blocks"}', undefined],
  ['queue_total', 7],
  ['delay', -3],
  ['backlog', 1e300],
  ['margin', -1e300],
])('%s is %s', (selector, value) => {
  expect(selectMetrics(text, { selectors: [selector], withGauges: false })).toEqual({ [selector]: value })
})

test('counters are not among the gauges', () => {
  expect(selectMetrics(text, { selectors: [], withGauges: true })).toEqual({ queue: 17 })
})
