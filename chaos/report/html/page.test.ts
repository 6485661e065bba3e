import { globSync, readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import type { LogLine } from '../../../api/observing/log-line.ts'
import { threadText } from '../../../api/observing/thread-dump.ts'
import { doubtKinds, findingIds, MAX_SHOWN_OPERATIONS } from '../../../api/results/verdict.ts'
import { busyRun } from '../../../test/fixtures/chaos/busy-run.ts'
import { ends, reorgsUpTo, withoutEvents } from '../../../test/fixtures/chaos/record-changes.ts'
import { healthyRun, names, times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { historyOf } from '../../faults/history-of.ts'
import type { RunRecord, StatusDigest } from '../../journal/record.ts'
import { MAX_RUN_NODES } from '../../model/testnet-facts.ts'
import { judge } from '../../verdict/judge.ts'
import { proofLines } from '../operation-text.ts'
import { verdictText } from '../terminal/text.ts'
import { branchesOf } from './figures/branches.ts'
import { delaySpreads } from './figures/delays.ts'
import { MAX_CHART_ROWS, rowNames } from './figures/heads-chart.ts'
import { connectionsAcross } from './figures/peers.ts'
import { verdictHtml } from './page.ts'
import type { TimelineData } from './timeline/rows.ts'

type Change = (run: RunRecord) => void
const changed = (change: Change = () => {}): RunRecord => {
  const run = structuredClone(healthyRun())
  change(run)
  return run
}
const page = (change?: Change, logs?: readonly LogLine[]): string => {
  const run = changed(change)
  return verdictHtml(run, judge(run), logs)
}
const withoutScripts = (html: string): string => html.replaceAll(/<script.*?<\/script>/gs, '')
const dataOf = (html: string): TimelineData =>
  JSON.parse(gunzipSync(Buffer.from(/id="all-rows">(.*?)</.exec(html)![1]!, 'base64')).toString())
const line = (at: number, text: string): LogLine => ({ at, node: 'b', source: 'client', text })
/** The text of a page, element by element. */
const words = (html: string): string =>
  withoutScripts(html)
    .replace(/<style>.*?<\/style>/s, '')
    .replaceAll(/<[^>]*>/g, ' ')

test('the page of a healthy run', async () => {
  await expect(withoutScripts(page())).toMatchFileSnapshot('../golden/halves.html')
})

test.each<{ name: string; change: Change; says: (string | RegExp)[] }>([
  {
    name: 'a failed run says what failed',
    change: reorgsUpTo(2),
    says: ['✘ Failed', /b {2,}5 blocks, 1 reorg ✘|5 blocks, 1 reorg ✘/, 'The limit is 2 blocks.'],
  },
  {
    name: 'a reorg that only the samples show is in the chart',
    change: withoutEvents('reorg'),
    says: [/b +5 blocks, 1 reorg +d +5 blocks, 1 reorg/],
  },
  {
    name: 'a run that never was steady has no fault, no reorganisation and no transaction to show',
    change: run => {
      run.steady = false
      run.windows = []
      run.operations = []
      run.events = []
      run.phases = run.phases.filter(({ phase }) => ['preflight', 'steady-state', 'done'].includes(phase))
      run.notes = ['heads at 5 (a)']
    },
    says: ['○ Inconclusive', 'not injected', 'heads at 5 (a)', 'No delivery'],
  },
  {
    name: 'a fault that could not be injected has its lane and its reason',
    change: run => {
      Object.assign(run.windows[0]!, { injectedAt: null, liftedAt: null, endedAt: null })
      run.windows[0]!.failures = [{ node: 'a', message: 'no rows here' }]
    },
    says: ['cut (partition): not injected', 'cut: a: no rows here'],
  },
  {
    name: 'a node that was silent shows as such',
    change: run => {
      for (const sample of run.samples)
        if (sample.node === 'c' && sample.at > 30_000 && sample.at < 35_000) sample.status = null
    },
    says: [/c: no answer, \+1\d/, 'no answer'],
  },
  {
    name: 'an empty record',
    change: run => Object.assign(run, { samples: [], events: [], windows: [], phases: [], operations: [] }),
    says: ['Inconclusive'],
  },
])('$name', ({ change, says }) => {
  const text = words(page(change))
  for (const expected of says) expect(text).toMatch(expected)
  expect(text).not.toMatch(/NaN|undefined|Infinity|null/)
})

test('escapes all text from the record, so that it cannot add elements, attributes or scripts', () => {
  const nasty = `"></script><!--<script>alert(1)</script>&'\u0000<img src=x onerror=alert(1)>`
  const run = changed(record => {
    record.experiment = { ...record.experiment, name: nasty, testnet: nasty }
    record.testnet.name = nasty
    record.notes = [nasty]
    record.operations![0]!.reason = nasty
    record.operations![0]!.outcome = 'failed'
    record.windows[0]!.failures = [{ node: nasty, message: nasty }]
    record.testnet.nodes[0]!.name = nasty
    for (const sample of record.samples) if (sample.node === 'a') sample.node = nasty
  })
  const html = verdictHtml(run, judge(run), [{ ...line(times.injected + 1, nasty), node: nasty }])
  for (const part of ['<script>alert', '<!--', '<img', '\u0000']) expect(html).not.toContain(part)
  expect(html.match(/<\/script>/g)).toHaveLength(3)
  expect(dataOf(html).rows.find(([, , kind]) => kind === 'log')![5]).toBe(nasty.replace('\u0000', ' '))
  expect(html.match(/<h1>/g)).toHaveLength(1)
  expect(html).toContain('&lt;script>')
})

test('only the frame of the document has raw HTML', () => {
  const root = new URL('../../../', import.meta.url)
  const files = globSync(['chaos/report/**/*.ts', 'web/**/*.{ts,tsx}'], { cwd: root, exclude: ['**/*.test.ts'] })
  const withRawHtml = files.filter(file =>
    /(?:inner|outer|Adjacent)HTML/i.test(readFileSync(new URL(file, root), 'utf8')),
  )
  expect(withRawHtml).toEqual(['chaos/report/html/document.ts'])
})

test('the page has no external resources, inline styles or event handlers', () => {
  const html = page()
  expect(html).not.toMatch(/https?:|\ssrc=|\shref="(?!#)|\sstyle=|\son\w+=|@import|url\((?!#)/)
  expect(html).toContain(`default-src 'none'`)
})

test('both branches have a name from their first block on, and the one that won goes on', () => {
  const { runs, fates } = branchesOf(historyOf(healthyRun()))
  expect([...fates.values()].map(({ name, fate }) => `${name} ${fate}`)).toEqual([
    'trunk shared',
    'l21 won',
    'r21 abandoned',
  ])
  for (const node of ['a', 'c']) expect(runs.get(node)!.map(({ branch }) => branch?.name)).toEqual(['trunk', 'l21'])
  for (const node of ['b', 'd']) {
    expect(runs.get(node)!.map(({ branch }) => branch?.name)).toEqual(['trunk', 'r21', 'l21'])
    const apart = runs.get(node)![1]!
    expect(apart.from).toBeGreaterThanOrEqual(times.injected)
    expect(Math.abs(apart.to - times.merged)).toBeLessThanOrEqual(500)
  }
})

test('opens with the sentence, the chart and the timeline, and folds only the evidence of findings that passed', () => {
  const html = page(reorgsUpTo(2))
  expect([...html.matchAll(/<h2>(.*?)<\/h2>/g)].slice(0, 2).map(([, title]) => title)).toEqual([
    'Heads by node',
    'Timeline',
  ])
  expect(html).toContain(`✘ Failed</span> ${judge(changed(reorgsUpTo(2))).reason}</h1>`)
  expect(html).toMatch(/id="finding-effect".*<details>/)
  expect(html).toMatch(/id="finding-limits"(?!.*<details>)/)
  expect(words(html)).not.toMatch(/\d×|\d{4} bytes|Times below/)
})

test('has the deciding finding with its cause, the others by group, then the remarks, and the steps of the heal', () => {
  const html = page(reorgsUpTo(2))
  expect([...html.matchAll(/<h3>(.*?)<\/h3>/g)].map(([, title]) => title).join()).toBe(
    'Safety,Durability,Liveness,Validity of the test,Remarks',
  )
  expect(words(html)).toMatch(/✘ +Your limits +failed \(broken promise\)/)
  expect(html).toContain('<li>the deepest reorg reverted 5 blocks, on b')
  expect(html).toContain('one stable head on all nodes, 850 ms after the last fault')
})

test('counts connections across by pair, whichever end reports them', () => {
  const change = (at: number, node: string, peer: string, what: 'connected' | 'disconnected') => ({
    node,
    event: {
      at,
      kind: 'peer',
      change: what,
      peer: `id-${peer}`,
      name: peer,
      direction: 'outbound',
      reason: '',
    } as const,
  })
  const run = changed(record => {
    record.events = [
      change(10, 'a', 'b', 'connected'),
      change(20, 'b', 'a', 'connected'),
      change(30, 'a', 'c', 'connected'),
      change(40, 'a', 'b', 'disconnected'),
      change(50, 'b', 'a', 'disconnected'),
      change(60, 'd', 'c', 'connected'),
    ]
  })
  expect(connectionsAcross(historyOf(run))).toEqual([
    { at: 10, value: 1 },
    { at: 50, value: 0 },
    { at: 60, value: 1 },
  ])
})

test('delays include only blocks made and delivered in the same phase', () => {
  const spreads = delaySpreads(historyOf(healthyRun()))
  expect(spreads.map(({ name, quantiles }) => [name, quantiles?.p50, quantiles?.p95])).toEqual([
    ['before', 40, 40],
    ['during', 40, 40],
    ['after', 40, 40],
  ])
  expect(spreads.every(({ count }) => count > 10)).toBe(true)
})

/** No node has a new block after the cut has begun. */
const halt: Change = run => {
  const heads = new Map<string, StatusDigest>()
  for (const sample of run.samples) {
    if (sample.at <= times.injected) heads.set(sample.node, sample.status!)
    else sample.status = heads.get(sample.node)!
  }
  run.events = run.events.filter(({ event }) => event.at <= times.injected)
}

test('a halt hollows out the bars of the first chart, and what follows from it is folded', () => {
  expect(page()).not.toContain('class="stall"')
  const html = page(halt)
  expect(html.match(/>stayed at height \d+ for [\d.]+ s</g)).toHaveLength(names.length)
  expect(html).toMatch(/<h2>Findings<\/h2>\n.*id="finding-halt".*\n<details class="more"><summary>\d+ more finding/)
})

test('the timeline opens at the first bad moment, or else at the first fault', () => {
  const openingOf = ({ rows, opening }: TimelineData) => rows[opening]!
  expect(openingOf(dataOf(page()))[5]).toBe('cut begins at 4 nodes: a, c | b, d')
  expect(openingOf(dataOf(page(halt)))[5]).toBe(judge(changed(halt)).reason)
})

test('the timeline of a failure begins with the failing node, and that of a pass with all nodes', () => {
  const chosenIn = (html: string) => /<option value="([^"]*)" selected/.exec(html)?.[1]
  expect(chosenIn(page(ends(['d'], 30_000, 2, 'panic')))).toBe('d')
  expect(chosenIn(page())).toBeUndefined()
})

test('a failure shows its stacks and the command for its data, and neither can add an element', () => {
  const run = changed(halt)
  const threads = names.map(node => ({ node, text: threadText('<i>', 'BLOCKED', ['<img src=x>']) }))
  const html = verdictHtml(run, judge(run), [], { threads, restore: 'trellis up --from <i>.tgz' })
  expect(html).toContain('4 × BLOCKED</b> in <code>&lt;img src=x></code>')
  expect(html).toContain('trellis up --from &lt;i>.tgz</code> starts the nodes again; the file has their keys')
  expect(withoutScripts(html)).not.toMatch(/<i>|<img/)
})

test('each new kind of line links to its first entry, errors first, and the timeline marks all its entries', () => {
  const texts = ['round 1', 'panic: no parent', '\tchain.go:3', 'block 9', 'round 2']
  const html = page(undefined, [line(1_000, 'block 1'), ...texts.map(text => line(30_001, text))])
  const { rows } = dataOf(html)
  const linked = [...html.matchAll(/<a class="entry[^>]* data-row="(\d+)"/g)].map(([, row]) => rows[Number(row)]![5])
  expect(linked).toEqual(['panic: no parent\n\tchain.go:3', 'round 1'])
  expect(rows.filter(row => row[4]).map(row => row[5])).toEqual(['round 1', linked[0], 'round 2'])
})

test('the replay places the nodes by their side of the cut', () => {
  const moment = / checked\/><div class="moment">(.*)/.exec(page())![1]!
  const xOf = (label: string): number => Number(new RegExp(`x="([\\d.]+)"[^>]*>${label}<`).exec(moment)![1])
  const isOnFirstSide = (node: string) => Math.abs(xOf(node) - xOf('side 1')) < Math.abs(xOf(node) - xOf('side 2'))
  expect(names.filter(isOnFirstSide)).toEqual(['a', 'c'])
})

test('groups rows by side and bounds them', () => {
  expect(rowNames(historyOf(healthyRun()))).toEqual(['a', 'c', 'b', 'd'])
  const crowd = changed(run => {
    const [node] = run.testnet.nodes
    run.testnet.nodes = Array.from({ length: MAX_RUN_NODES }, (_, index) => ({
      ...node!,
      name: `n${index}`,
      peerId: `id${index}`,
    }))
  })
  const rows = rowNames(historyOf(crowd))
  expect(new Set(rows).size).toBe(MAX_CHART_ROWS)
})

const docsPage = (path: string): string => readFileSync(new URL(`../../../docs/${path}`, import.meta.url), 'utf8')

test('the pages explain every finding, and every reason for an inconclusive run', () => {
  for (const id of findingIds) expect(docsPage('how-it-works/verdicts.md')).toContain(`\`${id}\``)
  for (const id of findingIds.filter(id => id !== 'conditions' && id !== 'effect'))
    expect(docsPage('guides/run-failed.md')).toContain(`\`${id}\``)
  for (const kind of doubtKinds) expect(docsPage('guides/run-inconclusive.md')).toContain(`(\`${kind}\`)`)
})

test('docs/guides/reports.md lists the figures of every finding', () => {
  const lines = docsPage('guides/reports.md').matchAll(/^- `([\w-]+)`: (.*)$/gm)
  const rows = new Map([...lines].map(([, id, figures]) => [id, figures!]))
  const killed = changed(run => {
    run.experiment = {
      ...run.experiment,
      faults: (['kill', 'latency', 'bandwidth', 'loss', 'clock'] as const).map(kind => ({
        name: kind,
        atMs: 0,
        durationMs: 20_000,
        select: { names: [names[0]!] },
        action: { kind, rate: 1, loss: 0.5, delayMs: 10, jitterMs: 0, correlation: 0, offsetMs: 100 } as never,
      })),
    }
    run.windows = run.experiment.faults.map(({ name }) => ({ ...run.windows[0]!, fault: name }))
    for (const { links } of run.windows.flatMap(({ counters }) => counters))
      for (const link of links) link.delayedBytes = 1e6
  })
  for (const run of [healthyRun(), killed, changed(run => run.samples.splice(200))]) {
    for (const { id, figures } of judge(run).findings)
      for (const name of Object.keys(figures)) expect(rows.get(id), `${id}: ${name}`).toContain(`\`${name}\``)
  }
})

test('a short proof keeps the operation that went wrong', () => {
  const read = { kind: 'read', outcome: 'ok', node: 'a', key: 'k' } as const
  const operations = [1, 2, 3, 4, 5].map(start => ({ ...read, value: `v${start}`, start, end: start }))
  expect(proofLines({ operations, at: 4 }, 2).join().match(/v\d/g)).toEqual(['v3', 'v4'])
})

test('shows only the operations behind a finding, on the timeline and in the text', () => {
  const run = busyRun(2_500)
  const lost = { kind: 'send', outcome: 'ok', id: 'the-lost-one', node: 'a', start: 5_000, end: 5_007 } as const
  run.operations.push(lost)
  const verdict = judge(run)
  const html = verdictHtml(run, verdict)
  const text = 'send the-lost-one: accepted, after 7 ms'
  const rows = dataOf(html).rows.filter(([, , kind]) => kind === 'operation')
  expect(rows).toContainEqual([5_000, 'a', 'operation', 'info', 0, text])
  expect(rows.length).toBeLessThanOrEqual(MAX_SHOWN_OPERATIONS)
  expect(verdictText(verdict, { color: false })).toContain(`a: ${text}`)
  expect(words(html)).toMatch(/Transactions a second.*Time to inclusion.*lower bounds.*Time to finality/s)
  expect(html.length).toBeLessThan(1.5 * page().length)
})
