// The page in Chromium, behind its real server, with a recorded partition in place of a testnet.
// @module-tag full

import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import type { RunHistory } from '../../chaos/history/history.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { servePage } from '../../cli/open/server.ts'
import type { Driver } from '../../sdk/driver.ts'
import type { OnFeed } from '../../sdk/watch/feed.ts'
import type { TestnetPicture, WatchedExperiment } from '../../sdk/watch/picture.ts'
import { type Chromium, findChromium, type Page, startChromium } from '../support/chromium.ts'
import { visitorOf } from '../web/visitor.ts'
import { followedPictures, picturesOf, readRecord } from './replay.ts'

const path = findChromium()
if (path === undefined) console.log('skipped: the page needs a Chromium in PATH, or CHROMIUM=/path/to/one')

const run = readRecord('records/tie.json.gz')
const { faults } = run
const { sides } = run.record.windows[0]!

function experimentAt(at: number): WatchedExperiment {
  const state = at < faults!.from ? 'waiting' : at < faults!.to ? 'active' : 'over'
  const over = at === run.rounds.at(-1)!.at
  return {
    name: 'split',
    testnet: 'tie',
    phase: over ? 'failed' : 'fault',
    message: '',
    startedAt: null,
    over,
    faults: [{ name: 'split', state, until: null, targets: 6, sides: [3, 3], members: sides }],
    verdict: over ? ['Safety', 'passed: No fork: none', 'Liveness', 'failed: Healed (broken promise): 2 branches'] : [],
    timeline: [],
  }
}

describe.skipIf(path === undefined)('the page', () => {
  let chromium: Chromium
  let page: Page
  const { shows, textOf } = visitorOf(() => page)
  beforeAll(async () => {
    chromium = await startChromium(path!)
  })
  afterAll(() => chromium?.close())

  /** Opens the page of a recorded testnet, and returns the function that feeds it. */
  async function open({ record }: RunHistory): Promise<OnFeed> {
    const listener = Promise.withResolvers<OnFeed>()
    const place = {
      place: 'a record',
      feed: (emit: OnFeed) => ({ setFocus: () => listener.resolve(emit), close: () => {} }),
      genesis: async () => undefined,
      peers: async () => [],
      finishedRun: async () => ({ record, verdict: judge(record) }),
    } satisfies Partial<Driver> as unknown as Driver
    const server = await servePage(
      { driver: place, testnet: record.testnet.name, readonly: true, transport: 'relay' },
      0,
    )
    onTestFinished(server.close)
    page = await chromium.open(server.url)
    return await listener.promise
  }

  test('shows a halt with its sides and missing votes, and no card of a light node that cannot run', async () => {
    const halt = readRecord('records/halt.json.gz')
    const emit = await open(halt)
    const pictures = followedPictures(halt)
    for (const picture of pictures) if (picture.at < halt.faults!.to) emit({ kind: 'testnet', picture })
    await shows('#summary', /^Halted · a partition cuts 2 from 2 nodes$/)
    await shows(
      '#progress',
      /halted at height \d+ .* Side 2 ✗ no quorum 50 % of the voting power.* no pre\w+ from validator-/,
    )
    await shows('#blocks', /Transactions/)
    expect(await page.evaluate(`document.querySelector('#light')`)).toBeNull()
    emit({ kind: 'testnet', picture: pictures.at(-1)! })
    await shows('#summary', /^One chain$/)
  })

  test('shows the cut without links, finality that stands still, the winner, and the verdict with its report', async () => {
    const emit = await open(run)
    const show = (pictures: readonly TestnetPicture[]): void => {
      for (const picture of pictures)
        emit({ kind: 'testnet', picture: { ...picture, experiments: [experimentAt(picture.at)] } })
    }
    const pictures = picturesOf(run, run.rounds)

    show(pictures.filter(({ at }) => at < faults!.to))
    await shows('#network .key', /^709d 3 nodes .* d20a 3 nodes .* the cut: nothing passes between the sides$/)
    expect(await page.evaluate(`document.querySelector('.canvases').ariaLabel`)).toBe('6 nodes in 2 sides, on 2 chains')
    await shows('.key-figures', /Finalized 4 ▲ still for \d+s/)
    await shows('#experiment', /split is running/)

    show(pictures.filter(({ at }) => at >= faults!.to))
    await shows('#chains', /finality stands still .* branch 709d \(won\) branch d20a \(abandoned\)/)
    await shows('.run', /Open the report Liveness ✗ ✗ Healed \(broken promise\): 2 branches Safety ✔$/)
    expect(await textOf('.key-figures')).not.toContain('still')
    const report = await fetch(await page.evaluate<string>(`document.querySelector('.run a').href`))
    expect(await report.text()).toContain('branch 709d (won)')
    expect(page.complaints).toEqual([])
  })
})
