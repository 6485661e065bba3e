// How soon the page shows a testnet and a partition, and how smoothly it draws 1,000 nodes.
import { setTimeout as delay } from 'node:timers/promises'
import { servePage } from '../../cli/open/server.ts'
import type { Driver } from '../../sdk/driver.ts'
import { localDriver } from '../../sdk/local/driver.ts'
import type { FeedEvent } from '../../sdk/watch/picture.ts'
import { commandLine, experimentYaml, realNodes, testnetYaml } from '../local/command-line.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'
import { type Chromium, type Page, requireChromium, startChromium } from '../support/chromium.ts'
import { ManyNodes } from '../watch/many-nodes.ts'
import { printedAddress, visitorOf } from '../web/visitor.ts'
import { type Bench, median, type Row } from './row.ts'

const MANY_NODES = 1_000
/** This is as many deliveries of a block as the page's feed follows. */
const DELIVERIES_PER_BLOCK = 64
const BLOCK_MS = 500
const DRAWING_MS = 10_000

export const pageBench: Bench = async ({ long }) => {
  const chromium = await startChromium(requireChromium())
  try {
    return [...(await delays(chromium, long ? 9 : 3)), await frameRate(chromium)]
  } finally {
    await chromium.close()
  }
}

/** The time of the first frame in which the header has this text, in milliseconds since the epoch. */
const shownAt = (page: Page, text: string): Promise<number> =>
  page.evaluate(`(async () => {
    do await new Promise(requestAnimationFrame)
    while (!document.querySelector('#summary')?.textContent.includes('${text}'))
    return Date.now()
  })()`)

async function delays(chromium: Chromium, trials: number): Promise<Row[]> {
  await using cleanup = new AsyncDisposableStack()
  const cli = cleanup.adopt(commandLine(realNodes), ({ remove }) => remove())
  await cli.up(testnetYaml('shown', { miner: 4 }, '{ blockInterval: 1s }'))
  const open = cleanup.adopt(cli.start(['open', '--no-browser', '--port', '0']), ({ child }) => void child.kill())
  const { href } = await printedAddress(open)
  const file = cli.file(
    'cut.yaml',
    experimentYaml('shown', '{ name: cut, duration: 1m, partition: { shape: halves } }'),
  )
  // The partition begins when the first node applies its link rule.
  let applied: number[] = []
  const feed = localDriver({ TRELLIS_HOME: cli.home }).feed(heard => {
    if (heard.kind === 'node-event' && heard.event.kind === 'faults' && heard.event.change === 'applied')
      applied.push(heard.event.at)
  })
  cleanup.defer(feed.close)
  feed.setFocus({ testnet: 'shown', node: undefined, blocks: 0 })
  const pictures: number[] = []
  const partitions: number[] = []
  for (let trial = 0; trial < trials; trial++) {
    const page = await chromium.open(href)
    pictures.push((await shownAt(page, 'chain')) - (await page.evaluate<number>('performance.timeOrigin')))
    applied = []
    const run = cli.start(['chaos', 'run', file])
    const at = await shownAt(page, 'partition')
    run.child.kill('SIGINT')
    await run.ended
    partitions.push(at - Math.min(...applied))
    await page.close()
  }
  return Object.entries({
    'from navigation to the first picture': pictures,
    'from the start of a partition until it is named': partitions,
  }).map(([name, times]) => ({
    name,
    value: median(times),
    unit: 'ms',
    aim: '<= 1,000 ms',
    note: `median of ${trials}, slowest ${Math.round(Math.max(...times))} ms`,
  }))
}

async function frameRate(chromium: Chromium): Promise<Row> {
  await using cleanup = new AsyncDisposableStack()
  const { root } = cleanup.adopt(temporaryRoot(), ({ remove }) => remove())
  const nodes = cleanup.adopt(await ManyNodes.start(root, 'many', MANY_NODES), started => started.stop())
  await nodes.become('cut')
  const place = withDeliveries(localDriver({ TRELLIS_HOME: root }))
  const server = await servePage({ driver: place, testnet: 'many', readonly: true, transport: 'relay' }, 0)
  cleanup.defer(server.close)
  const page = await chromium.open(server.url)
  await page.look({ width: 1_280 })
  await visitorOf(() => page).shows('#network .key', /nodes at height/)
  await delay(2 * BLOCK_MS)
  const value = await page.evaluate<number>(`(async () => {
    const since = performance.now()
    let frames = 0
    for (; performance.now() - since < ${DRAWING_MS}; frames++) await new Promise(requestAnimationFrame)
    return 1000 * frames / (performance.now() - since)
  })()`)
  return { name: '1,000 nodes with blocks in flight', value, unit: 'frames/s', aim: '>= 30', note: 'no GPU' }
}

/** Adds deliveries of blocks, which stub nodes do not report. */
const withDeliveries = (place: Driver): Driver => ({
  ...place,
  feed: emit => {
    let names: string[] = []
    const feed = place.feed(event => {
      if (event.kind === 'testnet') names = event.picture.nodes.map(({ name }) => name)
      emit(event)
    })
    const timer = setInterval(() => {
      for (const [index, node] of names.slice(0, DELIVERIES_PER_BLOCK).entries())
        emit(delivery(names.at(-1 - index)!, node))
    }, BLOCK_MS)
    const close = (): void => {
      clearInterval(timer)
      feed.close()
    }
    return { ...feed, close }
  },
})

function delivery(from: string, node: string): FeedEvent {
  const at = Date.now()
  const block = { hash: String(Math.floor(at / BLOCK_MS)), parent: '', height: 1, producer: '', transactions: 0 }
  return { kind: 'node-event', testnet: 'many', node, event: { kind: 'block', at, from, delayMs: 0, ...block } }
}
