// A recorded halt of CometBFT, cut into halves, as `watch` and the verdict show it. page.test.ts shows it to the page.

import { expect, test } from 'vitest'
import { judge } from '../../chaos/verdict/judge.ts'
import type { TestnetPicture } from '../../sdk/watch/picture.ts'
import { update } from '../../sdk/watch/state.ts'
import { initialState } from '../../tui/model/state.ts'
import { stateLine } from '../../tui/model/state-line.ts'
import { screenLines } from '../fixtures/dashboard-screen.ts'
import { followedPictures, readRecord } from './replay.ts'

const run = readRecord('records/halt.json.gz')
const pictures = followedPictures(run)
const after = (seconds: number): TestnetPicture => pictures.find(({ at }) => at >= run.faults!.from + 1_000 * seconds)!
const waits = /validator-0, validator-2: height \d+, round 0, (pre\w+); no \1 from validator-1, validator-3/

function watch(picture: TestnetPicture): string {
  const state = update(initialState('', true, 'halt'), { kind: 'testnet', picture })
  return screenLines(state, 80, 24, picture.at).join('\n')
}

test('80x24 has the halt, both sides, the missing votes and all nodes', () => {
  const text = watch(after(23))
  expect(text).toMatch(/✗ Halted .* last block 2\ds ago/)
  expect(text).toContain('(the limit is 15s); no side has the quorum')
  expect(text).toMatch(/side 1 +50 % +✗ no quorum .* validator-0 validator-2\n side 2 +50 % +✗ no quorum/)
  expect(text.replaceAll(/\s+/g, ' ')).toMatch(waits)
  expect(text.match(/validator-\d +● ready/g)).toHaveLength(4)
  expect(stateLine(after(23)).text).toMatch(/^halt halted, 4\/4 ready/)
})

test('the sides and the missing votes are shown before the halt, and not after the heal', () => {
  expect(watch(after(8))).toMatch(/● Ready.*✗ no quorum.*no pre\w+ from/s)
  expect(watch(pictures.at(-1)!)).not.toMatch(/Halted|quorum|wait for/)
})

test.each(['tie', 'smaller-wins', 'three-sides', 'dag'])('the lottery %s never counts as halted', name =>
  expect(followedPictures(readRecord(`records/${name}.json.gz`)).filter(({ progress }) => progress!.halt)).toEqual([]),
)

test('the record has a round only where it changed', () => {
  const rounds = run.record.samples.flatMap(({ node, status }) =>
    status?.consensus ? JSON.stringify([node, status.consensus]) : [],
  )
  expect(rounds.length).toBeGreaterThanOrEqual(4)
  expect(new Set(rounds).size).toBe(rounds.length)
})

test('a halt that is owed blocks has the rounds as its evidence, and a pass has none', () => {
  const { record } = run
  const haltOf = (testnet: typeof record.testnet) =>
    judge({ ...record, testnet }).findings.find(({ id }) => id === 'halt')!
  expect(haltOf(record.testnet).evidence).toEqual([])
  const owed = haltOf({ ...record.testnet, quorum: { numerator: 1, denominator: 3 }, blockWithin: '5s' })
  expect(owed.passed).not.toBe(true)
  expect(owed.evidence).toContainEqual(expect.stringMatching(waits))
})
