// Compares the figures in node/stacks/writing-a-peer.md with the code.
import { readFile } from 'node:fs/promises'
import { expect, test } from 'vitest'
import { offenceWeights } from '../peers/score.ts'
import { peerRates as casper } from './casper/limits.ts'
import { peerRates as gossipsub } from './gossipsub/limits.ts'
import { peerRates as kademlia } from './kademlia/limits.ts'
import { compactRate, messageRates, strayRate } from './limits.ts'
import { peerRates as websocket } from './websocket/limits.ts'

const page = await readFile(new URL('writing-a-peer.md', import.meta.url), 'utf8')
const rows = page.split('\n').flatMap(line => (line.startsWith('| ') ? [line.split('|').map(cell => cell.trim())] : []))

test('the page lists every offence with its points', () => {
  const documented = rows.flatMap(([, names = '', points]) =>
    [...names.matchAll(/`([a-z-]+)`/g)].flatMap(([, name]) =>
      name! in offenceWeights ? [[name!, Number(points)]] : [],
    ),
  )
  expect(Object.fromEntries(documented)).toEqual(offenceWeights)
})

test('the page lists every rate of every stack', () => {
  // The only table with four columns, which are six cells between and around the bars.
  const table = rows.filter(({ length }) => length === 6).slice(1)
  const documented = table.map(([, , , perSecond, burst]) => ({ perSecond: Number(perSecond), burst: Number(burst) }))
  const own = ({ interest, gossip, question, control }: typeof gossipsub) => [interest, gossip, question, control]
  expect(documented).toEqual([
    ...Object.values(messageRates),
    ...own(gossipsub),
    websocket.control,
    casper.control,
    casper.offer,
    casper.address,
    kademlia.question,
    kademlia.fetch,
    kademlia.call,
    compactRate,
    strayRate,
  ])
})
