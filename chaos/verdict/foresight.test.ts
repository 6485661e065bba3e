import { expect, test } from 'vitest'
import { finalizedAt, runWith, withoutEvents } from '../../test/fixtures/chaos/record-changes.ts'
import { healthyRun, names } from '../../test/fixtures/chaos/recorded-runs.ts'
import { lacksAt } from '../../test/fixtures/sites.ts'
import { compile } from '../faults/compile.ts'
import { historyOf } from '../faults/history-of.ts'
import { findGapObstacles } from './foresight.ts'

test.each([
  ['process', {}, /no block names its producer.*`api.block.producer`/],
  ['compose', { isAnonymous: true }, /no block names its producer.*`api.block.producer`/],
  ['compose', {}, /name no `validator` of the file.*write `validators`/],
] as const)('at the site %s, blocks of unknown producers with %j get the advice %s', (site, fields, advice) => {
  const record = healthyRun()
  const { experiment, testnet, events } = record
  Object.assign(testnet, { blocks: 'turns', lacks: lacksAt(site) })
  for (const { event } of events)
    if (event.kind === 'block') Object.assign(event, { producer: '', from: 'peer' }, fields)
  const run = { experiment, testnet, compiled: compile(experiment, testnet.nodes) }
  expect(findGapObstacles(run)).toEqual([])
  expect(findGapObstacles(run, historyOf(record))).toEqual([{ text: expect.stringMatching(advice) }])
})

test.each([
  [{ finality: 'reported' }, [{ text: expect.stringContaining('`chain.promises.finality: instant`') }]],
  [{ finality: 'reported', finalityDistance: 64 }, []],
  [{ finality: 'reported', acceptGaps: ['fork'] }, []],
  [{ finality: 'none' }, []],
])('a steady state without a final block, with the promises %j', (promises, obstacles) => {
  const record = runWith(finalizedAt(0, Infinity, names, 'm0', 0), withoutEvents('finalized'))
  const { experiment, testnet } = record
  Object.assign(testnet, promises)
  const run = { experiment, testnet, compiled: compile(experiment, testnet.nodes) }
  expect(findGapObstacles(run, historyOf(record))).toEqual(obstacles)
})
