// Tests of the simulator and of the truth, without the verdict.
// @module-tag untimed
import { describe, expect, test } from 'vitest'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { Chance } from '../../foundation/math/chance.ts'
import { conflictOf } from './health.ts'
import { recordedRuns } from './records.ts'
import { SimulatedRun } from './run.ts'
import { stories } from './stories.ts'
import { quorumWeight } from './testnet.ts'
import { caseOf, type TrialKind, trialKinds } from './trial.ts'

test('a seed always gives the same valid record', () => {
  for (const kind of trialKinds) {
    const text = JSON.stringify(caseOf(7, kind).record)
    expect(JSON.stringify(caseOf(7, kind).record)).toBe(text)
    expect(parseRunRecord(text).testnet.name).toBe('simulated')
  }
})

test('honest nodes finalize only with the quorum, and never conflicting blocks', () => {
  let finalizations = 0
  for (let seed = 1; seed <= 150; seed++) {
    const chance = new Chance(`honest/${seed}`)
    const { network, record } = new SimulatedRun(stories['cut-heals'](chance), chance).play()
    expect(conflictOf(network)).toBe(false)
    for (const { node, block, at } of network.finalizations) {
      const heard = [...network.reach.heardBy(node, block.madeAt, at)].reduce((sum, { weight }) => sum + weight, 0)
      expect(heard, `seed ${seed}, ${node.name}, block ${block.height}`).toBeGreaterThanOrEqual(
        quorumWeight(record.testnet),
      )
      finalizations++
    }
  }
  expect(finalizations).toBeGreaterThan(1_000)
})

/** For each kind of story, the only correct results when the record shows its problem. */
const purposes: Record<TrialKind, string> = {
  heals: 'passed',
  'cut-heals': 'passed',
  'needs-no-finality': 'passed',
  'without-effect': 'inconclusive',
  dies: 'failed',
  'stops-answering': 'failed',
  crashes: 'failed',
  'never-merges': 'failed',
  'merges-late': 'failed',
  'parts-again': 'failed',
  'follows-no-more': 'failed',
  'keeps-its-chain': 'failed',
  halts: 'failed',
  'half-stops-mining': 'failed',
  slows: 'failed',
  'finality-stops': 'failed',
  'finalizes-both-sides': 'failed',
  'finalizes-alone': 'failed',
  'is-changed': 'inconclusive',
  'is-overloaded': 'failed',
  'is-never-steady': 'inconclusive',
  'is-aborted': 'inconclusive',
  'breaks-a-limit': 'failed',
  'restarts-with-less': 'failed',
  'all-crash': 'failed',
  'reverts-final-block': 'failed',
  'changes-history': 'failed',
  'differs-in-state': 'failed',
  'signs-twice': 'failed',
  hangs: 'failed',
  'hangs-in-spells': 'failed',
  'waits-for-proposer': 'failed',
  'fails-to-shut-down': 'failed',
  'loses-history': 'failed',
  'includes-nothing': 'failed',
  'mishandles-one': 'failed',
  'stops-proposing': 'failed',
  'stops-signing': 'failed',
  'changes-validators': 'failed',
  'has-silent-stake': 'failed',
  exits: 'failed',
  damaged: 'failed,inconclusive',
}

test.each(Object.entries(purposes) as [TrialKind, string][])('%s: some runs must be %s', (kind, purpose) => {
  const seen = new Set<string>()
  for (let seed = 1; seed <= 60 && !seen.has(purpose); seed++) seen.add(caseOf(seed, kind).truth.allowed.join())
  expect([...seen]).toContain(purpose)
})

test.each([
  'restarts-with-less',
  'all-crash',
  'loses-history',
  'slows',
  'hangs-in-spells',
  'waits-for-proposer',
  'fails-to-shut-down',
  'signs-twice',
  'hangs',
  'includes-nothing',
  'changes-validators',
  'has-silent-stake',
  'breaks-a-limit',
] as const)('%s: some runs are innocent, and must pass', kind => {
  const seeds = Array.from({ length: 60 }, (_, index) => index + 1)
  expect(seeds.some(seed => caseOf(seed, kind).truth.allowed.join() === 'passed')).toBe(true)
})

describe('a simulated record looks like a real one', () => {
  /** Names of the fields that objects of each sort have. */
  const fieldsOf = (record: RunRecord): Record<string, Set<string>> => {
    const fields: Record<string, Set<string>> = {}
    const add = (sort: string, value: object): void => {
      fields[sort] ??= new Set()
      for (const key of Object.keys(value)) fields[sort].add(key)
    }
    add('record', record)
    for (const node of record.testnet.nodes) add('node', node)
    for (const window of record.windows) {
      add('window', window)
      for (const hit of window.hits ?? []) add('hit', hit)
      for (const { links } of window.counters) for (const link of links) add('link', link)
    }
    for (const { status } of record.samples) if (status) add('status', status)
    for (const { event } of record.events) add(event.kind, event)
    return fields
  }
  const simulated: Record<string, Set<string>> = {}
  for (let seed = 1; seed <= 41; seed++)
    for (const [sort, names] of Object.entries(fieldsOf(caseOf(seed, seed > 40 ? 'includes-nothing' : 'heals').record)))
      simulated[sort] = simulated[sort]?.union(names) ?? names

  test.each(recordedRuns)('%s', (_, copy) => {
    for (const [sort, names] of Object.entries(fieldsOf(copy())))
      expect(
        [...names].filter(name => !simulated[sort]?.has(name)),
        sort,
      ).toEqual([])
  })
})
