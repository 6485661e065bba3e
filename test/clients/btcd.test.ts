// btcd behind relays. The partition is short, because btcd stalls by chance after long ones.
// @module-tag full
// @module-tag judging
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { exampleOf } from '../guide-examples.ts'
import { commandLine } from '../local/command-line.ts'
import { expectCoinsAndLoad, twoMiners } from './bitcoin.ts'
import { expectVerdict } from './experiment.ts'
import { hasClient } from './testnet.ts'

describe.skipIf(!(await hasClient('btcd')))('two miners of btcd', () => {
  const guide = exampleOf('docs/guides/presets/btcd.md')
  const cli = commandLine()
  beforeAll(() => cli.up(twoMiners('btcd', guide)))
  afterAll(() => cli.remove())

  test('have coins for applications, and their load continues after a restart', () => expectCoinsAndLoad(cli, 'simnet'))

  test('heal after a partition, although the node that reorged is paused at that moment', async () => {
    const when = { after: 'cut', event: 'reorged' }
    const halves = guide.shortExperiment('8s')
    const faults = [...halves.faults, { name: 'nap', when, duration: '2s', select: { pick: 'event-node' }, pause: {} }]
    const { passed, finding, record } = await expectVerdict(cli, 'passed', { faults, heal: { within: '60s' } })
    const { cause } = record.starts!.find(({ fault }) => fault === 'nap')!
    expect(record.windows.at(-1)).toMatchObject({ fault: 'nap', targets: [cause!.node] })
    expect([passed.transactions, passed.history, passed.fork]).toEqual([true, true, undefined])
    expect(finding('answers')).toMatchObject({ passed: true, evidence: [] })
    expect(finding('results').value).toContain('fits `hash`, `merkleroot`')
  })
})
