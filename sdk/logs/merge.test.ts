import { expect, test } from 'vitest'
import { formatLog, type LogLine, parseLog } from '../../api/observing/log-line.ts'
import { mergeLogs } from './merge.ts'
import { hasAllChosen, selectLines } from './select.ts'

/** Has one line in each millisecond. */
const logOf = (node: string, count: number, text = (at: number) => `block ${at}`): LogLine[] =>
  Array.from({ length: count }, (_, at) => ({ at, node, source: 'client', text: text(at) }))
const merged = (logs: LogLine[][], run?: Parameters<typeof mergeLogs>[1]): LogLine[] =>
  mergeLogs(
    logs.map(lines => ({ size: lines.length, read: () => lines })),
    run,
    2_000,
  )

test('logs within the bound are merged by time, and are whole', () => {
  expect(merged([logOf('a', 3), logOf('b', 2)]).map(({ at, node }) => `${node}${at}`)).toEqual([
    'b0',
    'a0',
    'b1',
    'a1',
    'a2',
  ])
})

test('a node that floods gets what the others leave, and keeps the lines that matter', () => {
  const flood = logOf('flood', 50_000, at => (at === 33_333 ? 'wrong state root' : `block ${at}`))
  const exits = [{ node: 'flood', at: 20_000, code: 2, reason: 'ended' }]
  const lines = merged([flood, logOf('quiet', 900)], { phases: [{ phase: 'inject', at: 10_000 }], exits })
  const of = (node: string, source = 'client') => lines.filter(line => line.node === node && line.source === source)
  expect([of('quiet').length, of('flood').length]).toEqual([900, 1_100])
  expect(of('flood').map(({ at }) => at)).toEqual(
    expect.arrayContaining([0, 9_950, 10_050, 19_950, 20_000, 33_333, 49_999]),
  )
  const counts = of('flood', 'trellis').map(({ text }) => Number.parseInt(text, 10))
  expect(counts.reduce((sum, count) => sum + count)).toBe(50_000 - 1_100)
})

test('long lines count as several', () => {
  expect(merged([logOf('a', 1_000, () => 'x'.repeat(5_000))])).toHaveLength(100 + 1)
})

test('a log is read back from its text', () => {
  const lines: LogLine[] = [
    ...logOf('a', 2, at => ['', '{"time":1}'][at]!),
    { at: 5, node: 'a', source: 'trellis', text: ' x' },
  ]
  expect(parseLog(formatLog(lines), 'a')).toEqual(lines)
})

test('what our own node logs about faults is a line of Trellis', () => {
  const json = (msg: string) => JSON.stringify({ time: '1970-01-01T00:00:01.000Z', level: 'info', msg })
  const lines = parseLog(`${json('faults')}\n${json('reorg')}`, 'a', { source: 'client', endAt: 0 })
  expect(lines.map(({ source }) => source)).toEqual(['trellis', 'client'])
})

test('our JSON lines become text, and a line without a time gets that of the next one', () => {
  const json =
    '{"time":"1970-01-01T00:00:01.000Z","level":"warn","msg":"peer lost","node":"a","peer":"b","why":"no answer"}'
  const lines = parseLog(`warning\n${json}\nout of memory`, 'a', { source: 'client', endAt: 7_000 })
  expect(lines.map(({ at, text }) => `${at} ${text}`)).toEqual([
    '1000 warning',
    '1000 WARN peer lost peer=b why="no answer"',
    '7000 out of memory',
  ])
})

test.each([
  [{ tail: 2 }, [5, 7], true],
  [{ tail: 0 }, [], true],
  [{ tail: 9 }, [1, 3, 5, 7], false],
  [{ since: (now: number) => now - 5 }, [5, 7], true],
  [{ since: () => 0 }, [1, 3, 5, 7], false],
])('of the lines of the client, %o chooses %j', (options, times, isEnough) => {
  const lines = logOf('a', 9).map((line): LogLine => ({ ...line, source: line.at % 2 ? 'client' : 'trellis' }))
  const selection = { source: 'client', ...options } as const
  expect(selectLines(lines, selection, 10).map(({ at }) => at)).toEqual(times)
  expect(hasAllChosen(lines, selection, 10)).toBe(isEnough)
})
